//! Jobs: the work that follows a change of a whole show, a few tickets in each entry. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use super::show::Show;
use crate::id::{JobId, OrderId, TicketId};
use crate::money::Currency;

/// The cause of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobKind {
    Cancellation,
    Move,
    /// The organiser writes to all payers and holders.
    Message,
    /// The show starts in a day.
    Reminder,
}

/// The rows that a job is reading. Only a cancellation has `WaitingLists` and `Free`. Other jobs have `Locked` only if
/// their show has orders that await a bank transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum JobStage {
    Locked,
    WaitingLists,
    Sold,
    /// The free tickets of an open show.
    Free,
    /// The recipients, who get one notice each.
    Notices,
    Done,
}

/// A job. Its row stays as a record when it is done.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowJob {
    pub kind: JobKind,
    /// The organiser's or operator's words to the recipients. May be empty, or have several lines.
    pub message: String,
    pub stage: JobStage,
    /// The last key that the stage has read. Empty at its beginning.
    pub cursor: Vec<u8>,
    /// The number of sold tickets when the job began, and from the end of the stage `Sold` the number that it found.
    pub tickets: u32,
    pub tickets_done: u32,
    /// The number of people found so far.
    pub recipients: u32,
    /// The number of notices emitted. A superseded job drops its remaining recipients.
    pub notices: u32,
    pub created_ms: u64,
    pub finished_ms: Option<u64>,
}

impl JobKind {
    /// Returns whether a later change of the show has made the notices of the job `id` untrue.
    pub fn is_superseded(self, id: JobId, show: &Show) -> bool {
        let has_moved = show.moved.as_ref().is_some_and(|moved| moved.id > id.0);
        match self {
            JobKind::Cancellation => false,
            JobKind::Message => show.is_cancelled(),
            JobKind::Move | JobKind::Reminder => show.is_cancelled() || has_moved,
        }
    }
}

/// What a job has found of one person, who has paid for tickets of the show, holds some, or has waited for some.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipient {
    /// One of the orders that they have paid for. `None` if they only hold tickets.
    pub order: Option<OrderId>,
    /// Whether any order behind their tickets cost money.
    pub is_paid: bool,
    /// The number of tickets that they hold.
    pub held: u32,
    /// The first of these, at most [`NOTICE_TICKETS_MAX`](crate::limits::NOTICE_TICKETS_MAX).
    pub tickets: Vec<TicketId>,
    /// The sums that a cancellation owes them, in minor units.
    pub refunds: Vec<(Currency, u64)>,
}
