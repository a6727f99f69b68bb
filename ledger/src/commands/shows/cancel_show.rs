//! `CancelShow`: cancels a published show for good. By its organiser or an operator. Since version 6 of the cluster.
//!
//! - From this write on nothing is locked, paid for, transferred, resold or admitted.
//! - A job then ends live locks, waiting lists, transfers and listings. It owes each payer what is left of the price of
//!   their lines in this show, and tells each payer and holder once. Other lines of a paid order stay valid.
//! - An open show is cancelled by operators only, and not before the migration has found all its tickets and sales.
//! - A repeated command changes nothing.
//!
//! Stories: "a cancelled show refunds its payers", "operators cancel an open show", "a cancellation refunds what a
//! recovered refund has left".

use crate::entities::{JobKind, ShowStatus};
use crate::entry::expected::Stake;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{JobId, ShowId};
use crate::outcome::{Closed, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_message;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, message: &str) -> Decided {
    if caller.operator().is_err() {
        super::create_show::own_show(entry, caller, id)?;
    }
    let show = entry.show(id)?.ok_or(Refusal::ShowNotFound)?;
    let (organiser, status) = (show.organiser, show.status);
    check_message(message)?;
    match status {
        ShowStatus::Draft => return Err(Refusal::NotOnSale { show: id, reason: Closed::Draft }.into()),
        ShowStatus::Cancelled => return unchanged(),
        ShowStatus::Published => {}
    }
    if organiser.is_none() && entry.state.migration_is_due() {
        return Err(Refusal::ShowsNotReady.into());
    }
    let ticket_count = Some(entry.tickets_sold(id)?);
    entry.check_expected(Stake { ticket_count, ..Stake::default() })?;
    let version = entry.update_show(id, EventType::ShowCancelled, |show| {
        show.status = ShowStatus::Cancelled;
        (show.reminder_ms, show.suspended) = (None, false);
    })?;
    entry.note_cancellation(id)?;
    let job = JobId(entry.mint());
    entry.begin_job(id, job, JobKind::Cancellation, message)?;
    Ok(Reply::ShowJob { show: id, job, version })
}
