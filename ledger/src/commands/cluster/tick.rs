//! `Tick`: lets time pass. The sweep at the end of the entry reclaims and drops due rows. By the cluster.
//!
//! The leader decides nothing here: the entry's time determines what is due, so a stale tick ends nothing early.
//!
//! Stories: "stale tick ends nothing early", "clock goes back".

use crate::entry::{Caller, Decided, Entry};
use crate::outcome::Reply;
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    caller.system()?;
    if at_work(Bug::ReleaseOnStaleTick) {
        entry.release_moved_locks()?;
    }
    Ok(Reply::Done)
}
