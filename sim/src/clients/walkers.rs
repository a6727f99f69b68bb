//! Walkers send the commands that the [generator](crate::generator) of the ledger's walk draws, so a command with a step there meets
//! crashes, restores and retries here.
//!
//! A walker draws from the state of the node that it talks to, however old that is, and proposes the command there. It
//! plays only people: the real services and nodes send their own commands.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::State;
use holdfast_ledger::command::{Actor, Command, IdempotencyKey, Submitted};
use holdfast_ledger::entities::Roles;
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::storage::store::{MemoryStore, Order, Read, StoreError, Write};
use holdfast_ledger::storage::tables::Table;
use holdfast_raft::state::StateStore;
use parking_lot::Mutex;

use super::client::{Client, RETRY_MAX};
use super::workload::pause;
use crate::checks::inside::evidence::kind_of;
use crate::generator::plan::{MOVES, Manner, Move, Step, draw_moves};
use crate::generator::steps::TOPICS;
use crate::generator::world::{Dice, World};
use crate::reach::is_required;
use crate::schedule::Walk;
use crate::workload::{BoxFuture, Workload};
use crate::world::archive::peek;
use crate::world::clocks::elapsed;
use crate::world::environment::Environment;

/// The number of moves that a walker tries before it pauses. Most have no target.
const TRIES_MAX: usize = 30;
/// The number of moves after which another order gets the focus.
const FOCUS_MOVES: u64 = 160;
/// The mean pause before a command without a decision is sent again, in milliseconds.
const RETRY_MS: u64 = 100;
/// One of this many turns looks for a command that the run still lacks.
const LACKING_TURNS: usize = 4;
/// The number of steps that such a turn tries.
const LACKING_TRIES_MAX: usize = 15;
/// A run lacks a command until it was accepted this often.
const ACCEPTED_MIN: u32 = 3;
/// How long nobody looks for a command after it was sent. A refused one mostly needs other steps first.
const REST: Duration = Duration::from_millis(300);

/// The walkers of a run, who share one list of moves.
pub struct Walkers {
    walk: Walk,
    env: Arc<Environment>,
    moves: Mutex<Moves>,
}

struct Moves {
    dice: Dice,
    left: std::vec::IntoIter<Move>,
    taken: u64,
    /// The commands that seeds must reach, each with how often it was accepted, and the end of its [`REST`].
    required: BTreeMap<&'static str, (u32, Duration)>,
}

impl Workload for Walkers {
    fn name(&self) -> &'static str {
        "walk"
    }

    fn clients(&self) -> u32 {
        self.walk.walkers
    }

    /// Makes the only account an operator, whose commands have idempotency keys, and plays the opening.
    fn setup<'a>(&'a self, client: &'a mut Client) -> BoxFuture<'a, Option<()>> {
        Box::pin(async {
            let user = UserId(self.world_at(1)?.key(Table::Users)?.last());
            let roles = Roles { seller: true, operator_read: true, operator_admin: true };
            let command = Command::SetRoles { user, roles };
            send(client, &Submitted { actor: Actor::System, idempotency: None, command }).await;
            while self.moves.lock().left.len() > MOVES {
                self.take_turn(client, false).await;
                pause(client, 1).await;
            }
            Some(())
        })
    }

    fn run(&self, mut client: Client, _: u32) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            while !client.is_closing() {
                let seeks_lacking = self.moves.lock().dice.one_in(LACKING_TURNS);
                self.take_turn(&mut client, seeks_lacking).await;
                pause(&mut client, self.walk.pause_ms).await;
            }
        })
    }
}

impl Walkers {
    pub fn new(walk: Walk, env: Arc<Environment>) -> Walkers {
        let dice = Dice::new(env.seed);
        let left = draw_moves(&dice, &walk.topics()).into_iter();
        let required = steps(&walk).flat_map(Step::commands).filter(|name| is_required(name));
        let required = required.map(|name| (name, (0, Duration::ZERO))).collect();
        Walkers { walk, env, moves: Mutex::new(Moves { dice, left, taken: 0, required }) }
    }

    async fn take_turn(&self, client: &mut Client, seeks_lacking: bool) {
        let Some((submitted, manner)) = self.draw(client.node(), seeks_lacking) else { return client.change_node() };
        let is_accepted = send(client, &submitted).await;
        if let Some((accepted, rests_until)) = self.moves.lock().required.get_mut(kind_of(&submitted.command).as_str())
        {
            *accepted += u32::from(is_accepted);
            *rests_until = elapsed() + REST;
        }
        if manner == Manner::Retried {
            client.change_node();
            send(client, &submitted).await;
        }
    }

    /// Takes moves until one has a command for the state of this machine.
    fn draw(&self, machine: u32, seeks_lacking: bool) -> Option<(Submitted, Manner)> {
        let (mut world, mut moves) = (self.world_at(machine)?, self.moves.lock());
        world.refocus(moves.taken / FOCUS_MOVES);
        if seeks_lacking && let Some(submitted) = self.draw_lacking(&mut world, &mut moves) {
            return Some((submitted, Manner::Plain));
        }
        (0..TRIES_MAX).find_map(|_| {
            if moves.left.len() == 0 {
                moves.left = draw_moves(&moves.dice, &self.walk.topics()).into_iter();
            }
            let Move { step, seed, manner, .. } = moves.left.next()?;
            Some((moves.take(&mut world, step, seed, manner)?, manner))
        })
    }

    /// Draws a command that the run lacks. The walk's weights are for far more moves than a run has.
    fn draw_lacking(&self, world: &mut World, moves: &mut Moves) -> Option<Submitted> {
        let steps: Vec<_> = steps(&self.walk).filter(|step| step.commands().any(|name| moves.lacks(name))).collect();
        (0..LACKING_TRIES_MAX).find_map(|_| {
            let (step, seed) = (moves.dice.among(&steps)?, moves.dice.roll());
            moves.take(world, step, seed, Manner::Plain).filter(|it| moves.lacks(&kind_of(&it.command)))
        })
    }

    fn world_at(&self, machine: u32) -> Option<World> {
        let node = self.env.live.lock().get(&machine)?.clone();
        let state = peek(&node, copy)?;
        let now_ms = node.agreed_time_ms().max(state.meta().now_ms);
        Some(World::new(state, now_ms, "USD".parse().expect("a currency")))
    }
}

impl Moves {
    fn lacks(&self, command: &str) -> bool {
        self.required
            .get(command)
            .is_some_and(|(accepted, rests_until)| *accepted < ACCEPTED_MIN && *rests_until <= elapsed())
    }

    /// Returns the command of a step, if it has one that a walker may send.
    fn take(&mut self, world: &mut World, step: &Step, seed: u64, manner: Manner) -> Option<Submitted> {
        self.taken += 1;
        (world.dice, world.is_careless) = (Dice::new(seed), manner == Manner::Careless);
        let now_ms = world.now_ms();
        let sent = (step.send)(world);
        // A step may have moved the walk's clock, but only faults move those of a run.
        world.clock_ms.set(now_ms);
        let (actor, command) = sent.filter(|(actor, command)| is_for_walkers(actor, command))?;
        let key = IdempotencyKey { key: format!("move-{}", self.taken), request_hash: seed.into() };
        let submitted = Submitted { idempotency: actor.user().map(|_| key), actor, command };
        (submitted.needs() <= world.state.meta().version).then_some(submitted)
    }
}

fn steps(walk: &Walk) -> impl Iterator<Item = &'static Step> {
    let names = walk.topics();
    TOPICS.iter().filter(move |topic| names.contains(&topic.name)).flat_map(|topic| topic.steps)
}

fn copy(state: &State<StateStore>) -> Result<State<MemoryStore>, StoreError> {
    let mut store = MemoryStore::default();
    for &table in Table::ALL {
        for (key, row) in state.store().range(table, &[], None, Order::Ascending, usize::MAX)? {
            store.put(table, &key, row)?;
        }
    }
    State::open(store)
}

/// Returns whether a command is one that a person may send in a run.
fn is_for_walkers(actor: &Actor, command: &Command) -> bool {
    use Command::*;
    match command {
        // The nodes send these themselves.
        Tick | AckOutbox { .. } | AdvanceRoom { .. } | CountTokens { .. } | NoteOperation { .. } => false,
        RegisterNodeKey { .. } | RetireNodeKey { .. } => false,
        // The schedule has these.
        SetPolicy(_) | RaiseVersion { .. } | RaiseLineage { .. } | PreferLeaders { .. } => false,
        // The notifications service would call its address over the real network.
        PutWebhook { .. } | PutOrganiserWebhook { .. } => false,
        _ => !matches!(actor, Actor::Service(_)),
    }
}

/// Proposes a command at one node after the other until it is decided, and records the response. Returns whether it has
/// changed the ledger.
async fn send(client: &mut Client, submitted: &Submitted) -> bool {
    let until = elapsed() + RETRY_MAX;
    while !client.is_closing() && elapsed() < until {
        if let Some(response) = client.propose(submitted).await {
            let is_accepted = response.outcome.settled.as_ref().is_ok_and(|reply| *reply != Reply::Unchanged);
            client.shared().decisions.lock().push((submitted.clone(), response));
            return is_accepted;
        }
        pause(client, RETRY_MS).await;
    }
    false
}
