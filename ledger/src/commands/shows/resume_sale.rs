//! `ResumeSale`: lets a suspended show sell again. By an operator or the cluster. Since version 7 of the cluster.
//!
//! A sale is suspended when a restored ledger finds a refund for the show's cancellation. Normally an operator cancels
//! the show again. This is for a show that does take place.
//!
//! Story: "a recovered cancellation suspends the sale".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::ShowId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, show: ShowId) -> Decided {
    caller.operator()?;
    if !entry.show(show)?.ok_or(Refusal::ShowNotFound)?.suspended {
        return unchanged();
    }
    let version = entry.update_show(show, EventType::ShowUpdated, |show| show.suspended = false)?;
    Ok(Reply::Show { show, version })
}
