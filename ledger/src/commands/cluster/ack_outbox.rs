//! `AckOutbox`: acknowledges that the stream has all events up to a number. The sweep may drop them after their
//! retention. By the cluster.
//!
//! A stream can lose events, and then gets them again from the outbox. So the ledger goes back to the stream's last
//! event, and drops nothing after it. Losses are counted, so that a late acknowledgement from before a loss has no
//! effect.
//!
//! Stories: "acknowledged events go after retention", "events lost by the stream are kept".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, upto: u64, losses: u32) -> Decided {
    caller.system()?;
    let meta = entry.meta();
    if upto > meta.event_seq {
        return Err(Refusal::Invalid { field: Field::Upto }.into());
    }
    if losses == meta.outbox_losses && upto > meta.outbox_acked {
        meta.outbox_acked = upto;
    } else if losses.checked_sub(1) == Some(meta.outbox_losses) {
        meta.outbox_losses = losses;
        // Dropped events need no acknowledgement.
        meta.outbox_acked = upto.max(meta.outbox_first - 1);
    } else {
        return unchanged();
    }
    Ok(Reply::Done)
}
