//! Plays moves on a ledger, and runs the checks after every entry.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_ledger::command::{Actor, Batch, Command, IdempotencyKey, Submitted};
use holdfast_ledger::entities::Operation;
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::Version;

use super::checks::{self, Checked, History};
use super::failure::{Failure, Line};
use super::frozen::is_frozen_fault;
use super::plan::{Manner, Move, Plan};
use super::provider;
use super::tally::Tally;
use super::world::{Dice, World};

/// Noon of 1 January 2026, when stories begin too.
pub const START_MS: u64 = 1_767_268_800_000;

/// The number of moves after which another order gets the focus.
const FOCUS_MOVES: u64 = 80;

pub struct Walk<'a> {
    pub world: World,
    pub history: History,
    first_version: Version,
    /// The state to which a restore goes back. Without one, it continues the present state.
    backup: Option<(MemoryStore, History)>,
    /// The commands of the next entry, each with the name of its step.
    waiting: Vec<(&'static str, Submitted)>,
    /// The index of the next entry.
    index: u64,
    lines: Vec<Line>,
    tally: &'a mut Tally,
}

impl<'a> Walk<'a> {
    pub fn new(plan: &Plan, tally: &'a mut Tally) -> Walk<'a> {
        tally.begin_walk();
        let world = World::new(State::open(MemoryStore::default()).unwrap(), START_MS, plan.currency);
        let history = History::new(plan.version);
        Walk {
            world,
            history,
            first_version: plan.version,
            backup: None,
            waiting: Vec::new(),
            index: 1,
            lines: Vec::new(),
            tally,
        }
    }

    /// Plays the moves and the ending. A panic of the ledger is a failure like any other.
    pub fn run(mut self, moves: &[Move]) -> Result<(), Failure> {
        let message = match catch_unwind(AssertUnwindSafe(|| self.play_all(moves))) {
            Ok(Ok(())) => return Ok(()),
            Ok(Err(message)) => message,
            Err(panic) => match panic.downcast::<String>() {
                Ok(message) => *message,
                Err(panic) => panic.downcast_ref::<&str>().unwrap_or(&"a panic").to_string(),
            },
        };
        Err(Failure { message, index: self.index, lines: self.lines, world: Box::new(self.world) })
    }

    fn play_all(&mut self, moves: &[Move]) -> Checked {
        self.send_all(vec![(Actor::System, Command::RaiseVersion { to: self.first_version, certificate: None })])?;
        moves.iter().try_for_each(|it| self.play(it))?;
        self.world.is_careless = false;
        self.world.dice = Dice::new(0);
        self.apply_waiting()?;
        self.end()
    }

    fn play(&mut self, Move { step, index, seed, manner }: &Move) -> Checked {
        self.index = *index;
        self.world.dice = Dice::new(*seed);
        self.world.is_careless = *manner == Manner::Careless;
        let Some((actor, command)) = (step.send)(&self.world) else { return Ok(()) };
        let name = super::tally::name_of(&command);
        assert!(step.commands().any(|it| it == name), "the step {} does not declare {name}", step.name());
        let key = IdempotencyKey { key: index.to_string(), request_hash: 0 };
        let submitted = Submitted { actor, idempotency: (*manner == Manner::Retried).then_some(key), command };
        if submitted.needs() > self.world.state.meta().version || is_frozen_fault(&self.world, &submitted.command) {
            return Ok(());
        }
        match submitted.command {
            Command::RaiseLineage { .. } => self.restore(),
            Command::RaiseVersion { to, .. } => checks::check_raise(&self.world, to)?,
            Command::NoteOperation { operation: Operation::TakeBackup, .. } => {
                self.backup = Some((self.world.state.store().clone(), self.history.clone()));
            }
            _ => {}
        }
        self.waiting.push((step.name(), submitted.clone()));
        // The provider has acted already, so a service's report does not wait for another one.
        if *manner == Manner::Racing && submitted.actor.user().is_some() {
            return Ok(());
        }
        self.apply_waiting()?;
        if *manner == Manner::Retried {
            self.waiting.push((step.name(), submitted));
        }
        Ok(())
    }

    fn restore(&mut self) {
        self.waiting.clear();
        if let Some((store, history)) = self.backup.clone() {
            self.world.state = State::open(store).unwrap();
            self.history = history;
            self.world.provider.borrow_mut().note_restore(self.world.state.meta().version);
        }
    }

    /// Applies commands that no step has chosen, as one entry.
    pub fn send_all(&mut self, commands: Vec<(Actor, Command)>) -> Checked {
        let submitted = commands.into_iter().map(|(actor, command)| Submitted { actor, idempotency: None, command });
        self.waiting.extend(submitted.map(|submitted| ("", submitted)));
        self.apply_waiting()
    }

    fn apply_waiting(&mut self) -> Checked {
        if self.waiting.is_empty() {
            return Ok(());
        }
        let (steps, commands): (Vec<_>, Vec<_>) = self.waiting.drain(..).unzip();
        let batch = Batch { time_ms: self.world.now_ms(), commands };
        let index = self.index.max(self.world.state.meta().index + 1);
        let seq = self.world.state.meta().event_seq;
        let first_line = self.lines.len();
        self.lines.extend(batch.commands.iter().map(|submitted| Line::new(index, batch.time_ms, submitted)));

        let now_ms = batch.time_ms.max(self.world.state.meta().now_ms);
        let foreseen = query::early_refusal(&self.world.state, &batch.commands[0], now_ms).unwrap();
        let applied = self.world.state.apply(index, &batch).map_err(|error| error.to_string())?;
        for (line, outcome) in self.lines[first_line..].iter_mut().zip(&applied.outcomes) {
            provider::note_outcome(&self.world, &line.submitted.command, &outcome.settled);
            line.settled = Some(outcome.settled.clone());
        }
        if let Some(refusal) = foreseen {
            self.tally.meet("an early refusal");
            if applied.outcomes[0].settled.as_ref().err() != Some(&refusal) {
                return Err(format!("the early refusal {refusal:?} is not the command's outcome"));
            }
        }
        self.world.refocus(index / FOCUS_MOVES);
        self.world.clock_ms.set(batch.time_ms + 1_000);
        self.tally.count_entry(&self.world, seq, &steps, &self.lines[first_line..]);
        self.history.check(&self.world, self.tally)
    }
}
