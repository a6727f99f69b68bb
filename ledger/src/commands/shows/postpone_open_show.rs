//! `PostponeOpenShow`: gives the loose tickets of an open show a later start. By an operator. Since version 9 of the
//! cluster.
//!
//! - Each ticket changes as if its seller had corrected it. So it joins the open show of the new start, its buyer is
//!   told, and the deadline of its delivery and its payout follow. Withdrawn tickets stay.
//! - One command moves a bounded number of tickets, and is repeated until it changes nothing.
//! - A ticket stays if its seat is listed for the new start already. The command is rejected if only such are left.
//!
//! Story: "an operator postpones an open show".

use crate::entry::listings::relocation::Destination;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::ShowId;
use crate::identity::MINUTE_MS;
use crate::limits::TIME_MS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, starts_ms: u64) -> Decided {
    caller.operator()?;
    let show = entry.show(id)?.ok_or(Refusal::ShowNotFound)?;
    let (is_organised, was_ms) = (show.organiser.is_some(), show.details.starts_ms);
    if is_organised {
        return Err(Refusal::ShowIsOrganised { show: id }.into());
    }
    entry.check_not_cancelled(Some(id))?;
    if entry.state.migration_is_due() {
        return Err(Refusal::ShowsNotReady.into());
    }
    if starts_ms / MINUTE_MS <= was_ms / MINUTE_MS || starts_ms > TIME_MS_MAX {
        return Err(Refusal::Invalid { field: Field::Move }.into());
    }
    if starts_ms <= entry.now_ms() {
        return Err(Refusal::StartInPast.into());
    }
    let batch = entry.relocate(id, &Destination::Start(starts_ms))?;
    match batch.refusal {
        _ if batch.moved > 0 => Ok(Reply::Done),
        Some(Refusal::SeatTaken { .. }) => Err(Refusal::SeatTaken { ticket: None }.into()),
        Some(refusal) => Err(refusal.into()),
        None => unchanged(),
    }
}
