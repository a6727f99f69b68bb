//! `UndoImport`: takes back tickets that a file has created. By staff who may refund. Since version 10 of the cluster.
//!
//! - A ticket that another file has created stays, and so does one that was admitted, exchanged, sent on or refunded.
//! - The others become void without an email, and their places go on sale. Nothing counts as repaid.
//! - The show forgets their keys and barcodes, so they can be imported again.
//!
//! Story: "an import is undone".

use std::collections::BTreeSet;

use crate::entities::{ImportFile, ImportKey, Permission, RefundReason, RefundStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::ShowId;
use crate::limits::BULK_TICKETS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::query::{self, FileTicket};
use crate::secret::Secret;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validity::Code;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show: ShowId,
    file: ImportFile,
    named: &[ImportKey],
) -> Decided {
    caller.user()?;
    entry.permitted_show(caller, show, Permission::Refunds)?;
    if named.len() > BULK_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: BULK_TICKETS_MAX as u32 }.into());
    }
    entry.check_not_cancelled(Some(show))?;
    if entry.state.outbox_waiting() >= entry.state.meta.policy.outbox_events_hard_max {
        return Err(Refusal::OutboxFull.into());
    }
    let mut unused = Vec::new();
    for key in BTreeSet::from_iter(named) {
        unused.extend(query::ticket_of_file(entry.state, show, file, *key)?.filter(|ticket| ticket.used.is_none()));
    }

    entry.is_silent = true;
    for ticket in &unused {
        void(entry, ticket.code)?;
        forget(entry, show, file, ticket)?;
    }
    entry.is_silent = false;
    Ok(Reply::Seats { added: unused.len() as u32, existing: (named.len() - unused.len()) as u32 })
}

fn void<S: Write>(entry: &mut Entry<S>, Code { ticket, order, .. }: Code) -> Result<(), StoreError> {
    let Some(added) = entry.owe_refund(order, &[(ticket, u64::MAX)], RefundReason::Operator)? else { return Ok(()) };
    let mut refunding = entry.open_refunds(order, entry.order_required(order)?)?;
    for (_, claim) in refunding.book.refunds.iter_mut().filter(|(id, _)| *id == added) {
        (claim.status, claim.tagged.undoes_import) = (RefundStatus::Done, Some(()));
    }
    entry.save_refunds(refunding)?;
    entry.relist_ticket(order, ticket)
}

fn forget<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    file: ImportFile,
    ticket: &FileTicket,
) -> Result<(), StoreError> {
    entry.list_in_file((show, file), ticket.key, false)?;
    entry.state.remove(Table::ImportedTickets, &ticket.key.bytes(show))?;
    let Some(digest) = query::barcode_of(entry.state, ticket.code)? else { return Ok(()) };
    let barcode = ImportKey::Barcode(Secret(digest));
    if barcode != ticket.key {
        entry.state.remove(Table::ImportedTickets, &barcode.bytes(show))?;
    }
    entry.state.remove(Table::Barcodes, &keys::pair(ticket.code.ticket.0, ticket.code.order.0))
}
