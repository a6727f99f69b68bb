//! `UndoAdmission`: makes a used ticket unused again. By any scanner that could admit it. Since version 6 of the
//! cluster.
//!
//! - With `scan`, only that scan's admission is undone, so a retry never undoes a later one.
//! - Since version 12, the admissions of other days stay, and `scan` can name one of them. Without `scan`, an undo
//!   that follows an undo changes nothing, so a retry never undoes the day before.
//! - A replaced gate undoes only a scan of its own, which it must name.
//! - Each undo is audited, and a ticket has a bounded number of them.
//!
//! Stories: "a scan is undone", "a ticket keeps the admission of each day".

use crate::command::Scanner;
use crate::entities::{Admission, LastScan};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::limits::UNDOS_PER_TICKET_MAX;
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    scanner: &Scanner,
    id: TicketId,
    scan: Option<u64>,
) -> Decided {
    let checkpoint = entry.checkpoint_or_replaced(caller, scanner)?;
    let last: Option<LastScan> = entry.state.row(Table::LastScans, id.as_bytes())?;
    let admission: Option<Admission> = entry.state.row(Table::Admissions, id.as_bytes())?;
    let mut days = entry.state.admitted_days(id, admission.as_ref())?;
    let own_day = days.iter().rposition(|day| day.is_by(checkpoint.gate, scan));
    let is_own_last = scan.is_some() && last.is_some_and(|last| (last.id, last.gate) == (scan, checkpoint.gate));
    if checkpoint.replaced_ms.is_some() && !is_own_last && own_day.is_none() {
        return Err(Refusal::GateRevoked.into());
    }
    let ticket = entry.ticket_at(&checkpoint, id)?;
    let is_meant = scan.is_none() || last.is_some_and(|last| last.id == scan);
    if is_meant && last.is_some_and(|last| last.is_undone) {
        return unchanged();
    }
    let meant = own_day.or_else(|| days.iter().rposition(|day| scan.is_none() || day.scan == scan));
    let (at, Admission { order, .. }) = meant.zip(admission).ok_or(Refusal::NotAdmitted { ticket: id })?;
    // An admission from before version 6 has no scan.
    let last = last.unwrap_or(LastScan { id: None, gate: None, order, issue: 0, is_undone: false, undos: 0 });
    if last.undos >= UNDOS_PER_TICKET_MAX {
        return Err(Refusal::TooMany { what: Bound::Undos, max: UNDOS_PER_TICKET_MAX }.into());
    }
    let is_undone = last.is_undone || at + 1 == days.len();
    days.remove(at);
    entry.replace_admitted_days((id, &ticket), order, days)?;
    entry.state.put(Table::LastScans, id.as_bytes(), &LastScan { is_undone, undos: last.undos + 1, ..last })?;
    Ok(Reply::Done)
}
