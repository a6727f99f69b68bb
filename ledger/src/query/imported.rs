//! Queries about tickets that were sold elsewhere. Empty below version 9 of the cluster.

use crate::entities::{ImportKey, Order};
use crate::id::{OrderId, ShowId, TicketId};
use crate::identity::Digest;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::Code;

/// A ticket that a show has imported.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownTicket {
    /// Its first code, for which its barcode stands. It may be void by now.
    pub code: Code,
    /// The ticket that its order has for it now, which differs after an exchange. `None` after a refund.
    pub held: Option<TicketId>,
}

pub fn imported_ticket<S: Read>(
    state: &State<S>,
    show: ShowId,
    key: ImportKey,
) -> Result<Option<KnownTicket>, StoreError> {
    let row: Option<(TicketId, OrderId)> = state.row(Table::ImportedTickets, &key.bytes(show))?;
    let Some((ticket, id)) = row else { return Ok(None) };
    let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
    let held = order.first_line_of(ticket).map(|at| order.lines[at].ticket);
    let held = held.filter(|held| !order.has_returned(*held) && !order.refunds.refunding.contains(held));
    Ok(Some(KnownTicket { code: Code { ticket, order: id, issue: 0 }, held }))
}

/// Returns the digest of the barcode that stands for a code, if there is one.
pub fn barcode_of<S: Read>(state: &State<S>, code: Code) -> Result<Option<Digest>, StoreError> {
    if code.issue > 0 { Ok(None) } else { state.row(Table::Barcodes, &keys::pair(code.ticket.0, code.order.0)) }
}
