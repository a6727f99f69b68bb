//! The steps of a node that the simulator witnesses. In any other build a report does nothing.
//!
//! A client sees a broken promise of replication only if several rare things coincide, such as an early flush and a
//! power loss right after it. The simulator compares these steps with each other and with the disks, and so notices
//! the broken promise itself.

use holdfast_ledger::State;
use holdfast_ledger::command::Batch;
use holdfast_ledger::outcome::Applied;
use openraft::EntryPayload;

use crate::batch::Group;
use crate::response::{CommandResponse, Unavailable};
use crate::state::store::StateStore;
use crate::types::{Entry, LogId, NodeId, StoredMembership, Vote};

/// The number that the beginning and the end of a proposal or a read share.
pub type RequestNumber = u64;

/// One step of a node.
pub enum Step<'a> {
    /// A caller proposes commands. `forwarded`: the caller is another node.
    ProposalBegins { request: RequestNumber, group: &'a Group, forwarded: bool },
    /// The caller gets a response for each command, or an error.
    ProposalEnds { request: RequestNumber, response: Result<&'a [CommandResponse], &'a Unavailable> },
    /// A caller asks for a read index.
    ReadBegins { request: RequestNumber },
    /// The caller gets a read index, or none.
    ReadEnds { request: RequestNumber, index: Option<u64> },
    /// Entries are added to the log. They are not durable yet.
    Appended { entries: &'a [Entry] },
    /// The log reports the entries before `end` as durable.
    Synced { end: u64 },
    /// openraft is told that this vote is durable, and may send it.
    Voted { vote: Vote },
    /// This candidate has got the vote of the process at `addr`. It may not count yet.
    Granted { voter: NodeId, addr: &'a str, term: u64 },
    /// This leader begins to decide whether a voter may have its leadership.
    TransferBegins,
    /// It has decided that this voter may.
    TransferAllowed { to: NodeId },
    /// This node knows that the entry is committed, and is about to apply it.
    Applying { entry: &'a Entry },
    /// An entry with commands has been applied, with this state as its result.
    Applied { log_id: LogId, batch: &'a Batch, applied: &'a Applied, state: &'a State<StateStore> },
    /// The state up to this entry is handed to its database, which may make it durable at any time.
    Flushing { last: Option<LogId> },
}

/// Returns the membership that an entry sets, if it sets one.
pub fn membership_of(entry: &Entry) -> Option<StoredMembership> {
    let EntryPayload::Membership(membership) = &entry.payload else { return None };
    Some(StoredMembership::new(Some(entry.log_id), membership.clone()))
}

#[cfg(madsim)]
mod witnessed {
    use std::cell::{Cell, RefCell};
    use std::sync::Arc;

    use super::{RequestNumber, Step};

    /// Receives every step that is reported on its thread, on the simulated machine that takes it.
    pub type Witness = Arc<dyn Fn(Step<'_>)>;

    thread_local! {
        static WITNESS: RefCell<Option<Witness>> = const { RefCell::new(None) };
        static REQUESTS: Cell<RequestNumber> = const { Cell::new(0) };
    }

    /// Sends this thread's steps to `witness` from now on; `None` stops that.
    pub fn watch(witness: Option<Witness>) {
        WITNESS.set(witness);
    }

    /// Returns a number that no other request on this thread has.
    pub fn next_request() -> RequestNumber {
        REQUESTS.replace(REQUESTS.get() + 1)
    }

    /// Reports a step.
    pub fn report(step: Step<'_>) {
        if let Some(witness) = WITNESS.with_borrow(Clone::clone) {
            witness(step);
        }
    }
}

#[cfg(not(madsim))]
mod witnessed {
    use super::{RequestNumber, Step};

    /// Returns 0 in this build.
    #[inline(always)]
    pub fn next_request() -> RequestNumber {
        0
    }

    /// Does nothing in this build.
    #[inline(always)]
    pub fn report(_step: Step<'_>) {}
}

pub use witnessed::*;
