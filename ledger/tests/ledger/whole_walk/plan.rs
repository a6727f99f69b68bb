//! Turns a seed into a list of moves. The list does not depend on the ledger, so any move can be left out.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::money::Currency;
use holdfast_ledger::version::{FIRST, Feature, Version, Versions};

use super::steps::{self, TOPICS};
use super::world::{Dice, World};

const OPENING_ROUNDS: usize = 5;
/// The number of moves after the opening.
pub const MOVES: usize = 500;

/// A command with its caller. `None` if the ledger has no target for it.
pub type Sent = Option<(Actor, Command)>;

/// One thing that a person, a service or the cluster does.
pub struct Step {
    /// The commands that it can send, separated by spaces.
    names: &'static str,
    weight: usize,
    /// Whether it also runs a few times before the first random move.
    opens: bool,
    pub send: fn(&World) -> Sent,
}

/// Declares a step. One whose target is rare can have a high weight, because it mostly sends nothing.
pub const fn step(names: &'static str, weight: usize, send: fn(&World) -> Sent) -> Step {
    Step { names, weight, opens: false, send }
}

/// Declares a step that sets a shop up. It sends nothing once the shop has enough.
pub const fn opening(names: &'static str, weight: usize, send: fn(&World) -> Sent) -> Step {
    Step { names, weight, opens: true, send }
}

impl Step {
    pub fn commands(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.names.split_whitespace()
    }

    /// Returns the name under which pairs are counted.
    pub fn name(&self) -> &'static str {
        self.commands().next().unwrap_or_default()
    }
}

/// Steps that a seed switches on together.
pub struct Topic {
    pub name: &'static str,
    pub steps: &'static [Step],
}

#[derive(Clone, Copy)]
pub struct Move {
    pub step: &'static Step,
    /// The index of its entry. Ids are made from it, so they stay the same without the earlier moves.
    pub index: u64,
    /// The seed of its choices.
    pub seed: u64,
    pub manner: Manner,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Manner {
    Plain,
    /// The target may be in any state.
    Careless,
    /// The command shares the next one's entry, which is chosen before this one is applied.
    Racing,
    /// The command has an idempotency key, and is sent again in the next entry.
    Retried,
}

pub struct Plan {
    pub version: Version,
    pub currency: Currency,
    pub topics: Vec<&'static str>,
    pub moves: Vec<Move>,
}

impl Plan {
    pub fn of(seed: u64) -> Plan {
        let dice = Dice::new(seed);
        let newest = Versions::SHIPPED.max;
        let version = match dice.below(10) {
            0 => FIRST + dice.below(Feature::Shows.since().into()) as Version,
            1..=2 => Feature::Shows.since() + dice.below((newest - Feature::Shows.since()).into()) as Version,
            _ => newest,
        };
        let currency = dice.any(["USD", "USD", "USD", "USD", "JPY", "KWD"]).parse().expect("a currency");

        let mut topics = draw_topics(&dice);
        if version < Feature::Shows.since() {
            topics.push(steps::LOOSE_TICKETS.name);
        }
        let moves = draw_moves(&dice, &topics);
        let topics = TOPICS.iter().map(|topic| topic.name).filter(|name| topics.contains(name)).collect();
        Plan { version, currency, topics, moves }
    }
}

/// Returns the names of the sale and of a few other topics.
pub fn draw_topics(dice: &Dice) -> Vec<&'static str> {
    let mut names = vec![steps::SALE.name];
    names.extend((0..3 + dice.below(4)).map(|_| TOPICS[1 + dice.below(TOPICS.len() - 1)].name));
    if names.contains(&steps::BANK_TRANSFERS.name) {
        names.push(dice.any(steps::BESIDE_BANK_TRANSFERS));
    }
    names
}

/// Returns the opening of these topics, and then [`MOVES`] random moves.
pub fn draw_moves(dice: &Dice, names: &[&str]) -> Vec<Move> {
    let topics = TOPICS.iter().filter(|topic| names.contains(&topic.name));
    let steps: Vec<&Step> = topics.flat_map(|topic| topic.steps).collect();

    let round = steps.iter().filter(|step| step.opens).map(|step| (*step, Manner::Plain));
    let mut drawn: Vec<_> = std::iter::repeat_n(round, OPENING_ROUNDS).flatten().collect();
    // Each seed stresses some steps and neglects others.
    let weighted = |step: &&'static Step| std::iter::repeat_n(*step, step.weight * dice.any([1, 2, 2, 4]));
    let urn: Vec<&Step> = steps.iter().flat_map(weighted).collect();
    for _ in 0..MOVES {
        let manner = match dice.below(16) {
            0 => Manner::Careless,
            1..=2 => Manner::Racing,
            3 => Manner::Retried,
            _ => Manner::Plain,
        };
        drawn.push((urn[dice.below(urn.len())], manner));
    }
    (2..).zip(drawn).map(|(index, (step, manner))| Move { step, index, seed: dice.roll(), manner }).collect()
}
