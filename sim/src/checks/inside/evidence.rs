//! The evidence that the [witness](crate::world::witness) gathers inside the nodes.

use std::collections::BTreeMap;
use std::fmt::{self, Write};

use holdfast_ledger::command::{Command, Submitted};
use holdfast_ledger::entities::PlaceStatus;
use holdfast_ledger::id::{CategoryId, OrderId, PlaceId, TicketId, UserId};
use holdfast_ledger::outcome::Outcome;

/// The steps of all nodes.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct InsideEvidence {
    /// The entries with commands, in the order in which they were first applied. Restores have undone some.
    pub log: Vec<Committed>,
    pub reads: Vec<ReadIndex>,
    /// In the order in which they happened.
    pub proposals: Vec<ProposalStep>,
    pub claims: Vec<DiskClaim>,
    /// What full scans of the state have found during the run, each with its log index.
    pub violations: Vec<(u64, String)>,
}

/// Returns the name of a command's variant.
pub fn kind_of(command: &Command) -> String {
    let mut name = FirstWord::default();
    _ = write!(name, "{command:?}");
    name.0
}

/// Ends the formatting after the first word, because the fields of a command are long.
#[derive(Default)]
struct FirstWord(String);

impl fmt::Write for FirstWord {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.push_str(text);
        Err(fmt::Error)
    }
}

/// A committed entry, and its effect on lines and waiting lists.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Committed {
    pub lineage: u16,
    pub index: u64,
    /// Ledger time, in milliseconds.
    pub time_ms: u64,
    pub decisions: Vec<(Submitted, Outcome)>,
    /// The changes of places in lines, in the order of their events.
    pub places: Vec<(TicketId, PlaceId, PlaceStatus)>,
    /// The waiting lists that somebody has asked to join.
    pub lists: BTreeMap<CategoryId, WaitingList>,
    /// The users whose locks have expired in the entry.
    pub expired: Vec<UserId>,
    /// The orders of the entry's payments that have a change which their buyer has not seen, and those that it updates.
    pub changed: Vec<OrderId>,
}

/// The waiting list of a category, after an entry.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WaitingList {
    /// The users who wait, in no order.
    pub waiting: Vec<UserId>,
    /// The largest party that the free stock fits.
    pub room: u32,
    pub is_standing: bool,
    /// The entry's new orders in the category, in the order of their events.
    pub orders: Vec<NewOrder>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NewOrder {
    pub id: OrderId,
    pub user: UserId,
    /// The number of its tickets in the category.
    pub quantity: u32,
    /// Whether the waiting list has placed it.
    pub is_served: bool,
}

/// A read index that a node has returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadIndex {
    pub number: u32,
    pub index: u64,
    /// The last entry that any node had applied when the read began.
    pub applied_before: u64,
}

/// A step in the life of a command. Equal commands have the same `hash`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProposalStep {
    /// `is_keyed`: the ledger applies it once, so a node may write it to the log several times.
    Proposed { hash: u128, kind: String, is_keyed: bool },
    /// Its caller was told that nothing was done.
    NotDone { hash: u128 },
    /// Its caller got a refusal that no idempotency key records.
    Refused { hash: u128 },
    /// A new entry of some node's log contains it.
    Logged { hash: u128 },
}

/// A node's reliance on its log, and what a power loss at that moment would have left of the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DiskClaim {
    pub number: u32,
    pub reliance: Reliance,
    /// An entry's index, or the term of a vote.
    pub needed: u64,
    /// The same on the disk. `None` if it has none.
    pub durable: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reliance {
    AcknowledgedEntry,
    AcknowledgedVote,
    FlushedState,
}
