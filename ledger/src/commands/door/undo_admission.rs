//! `UndoAdmission`: makes a used ticket unused again. By any scanner that could admit it. Since version 6 of the
//! cluster.
//!
//! - With `scan`, only that scan's admission is undone, so a retry never undoes a later one.
//! - A replaced gate undoes only a scan of its own, which it must name.
//! - Each undo is audited, and a ticket has a bounded number of them.
//!
//! Story: "a scan is undone".

use crate::command::Scanner;
use crate::entities::{Admission, LastScan};
use crate::entry::door::guest_lists::expected_at;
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
    let is_own = scan.is_some() && last.is_some_and(|last| (last.id, last.gate) == (scan, checkpoint.gate));
    if checkpoint.replaced_ms.is_some() && !is_own {
        return Err(Refusal::GateRevoked.into());
    }
    let ticket = entry.ticket_at(&checkpoint, id)?;
    let is_meant = scan.is_none() || last.is_some_and(|last| last.id == scan);
    if is_meant && last.is_some_and(|last| last.is_undone) {
        return unchanged();
    }
    let admission: Option<Admission> = entry.state.row(Table::Admissions, id.as_bytes())?;
    let order = admission.filter(|_| is_meant).ok_or(Refusal::NotAdmitted { ticket: id })?.order;
    // An admission from before version 6 has no scan.
    let last = last.unwrap_or(LastScan { id: None, gate: None, order, issue: 0, is_undone: false, undos: 0 });
    if last.undos >= UNDOS_PER_TICKET_MAX {
        return Err(Refusal::TooMany { what: Bound::Undos, max: UNDOS_PER_TICKET_MAX }.into());
    }
    if let Some((door, _)) = expected_at(&ticket) {
        entry.count_admission(door, (id, &ticket), -1)?;
    }
    entry.state.remove(Table::Admissions, id.as_bytes())?;
    entry.state.put(Table::LastScans, id.as_bytes(), &LastScan { is_undone: true, undos: last.undos + 1, ..last })?;
    Ok(Reply::Done)
}
