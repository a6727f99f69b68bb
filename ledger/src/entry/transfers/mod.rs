//! Changes of transfers, with their tickets and events. Since version 6 of the cluster.

pub(crate) mod custody;
mod requested;
pub(crate) mod resale_ends;
mod resales;
pub(crate) mod resold;

use crate::entities::{Custody, Offer, OfferEnd, Ticket, Transfer, TransferStatus};
use crate::entry::Entry;
use crate::entry::emit::Emitted;
use crate::event::{EventBody, EventType, More};
use crate::id::{OrderId, TicketId, TransferId, UserId};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Returns a transfer, after it was ended if it had expired.
    pub fn transfer_seen(&mut self, id: TransferId) -> Result<Option<Transfer>, StoreError> {
        let Some(mut transfer) = self.state.row::<Transfer>(Table::Transfers, id.as_bytes())? else { return Ok(None) };
        let status = transfer.status_at(self.now_ms());
        if status != transfer.status {
            self.end_transfer(id, &mut transfer, status)?;
        }
        Ok(Some(transfer))
    }

    /// Writes a new transfer, and marks its tickets as offered. The caller has made all checks.
    pub fn create_transfer(&mut self, id: TransferId, transfer: &Transfer) -> Result<(), StoreError> {
        for (ticket, _) in &transfer.tickets {
            let mut row = self.ticket_required(*ticket)?;
            self.update_ticket(*ticket, &mut row, None, |row| row.open_offer(Offer::Transfer(id)))?;
        }
        self.index_offer(Offer::Transfer(id), transfer.sender, transfer.ends_ms)?;
        self.write_transfer(id, transfer)
    }

    /// Cancels a transfer if it is open.
    pub fn cancel_transfer(&mut self, id: TransferId, reason: OfferEnd) -> Result<(), StoreError> {
        let open = self.transfer_seen(id)?.filter(|transfer| transfer.status == TransferStatus::Offered);
        open.map_or(Ok(()), |mut transfer| self.end_transfer(id, &mut transfer, TransferStatus::Cancelled(reason)))
    }

    /// Ends an open transfer. If it is accepted, one change of each ticket voids the old code and validates the new.
    pub fn end_transfer(
        &mut self,
        id: TransferId,
        transfer: &mut Transfer,
        status: TransferStatus,
    ) -> Result<(), StoreError> {
        assert!(transfer.status == TransferStatus::Offered, "a transfer ends once");
        for (ticket, issue) in &mut transfer.tickets {
            let mut row = self.ticket_required(*ticket)?;
            assert_eq!(row.custody.offer, Some(Offer::Transfer(id)), "an open transfer has its tickets");
            if let (TransferStatus::Accepted { .. }, Some(order)) = (status, row.bought_by()) {
                self.forget_ticket_answers(transfer.sender, order, *ticket)?;
            }
            let next_issue = self.state.meta.next_issue(ticket.0, row.custody.issue);
            self.update_ticket(*ticket, &mut row, None, |row| {
                row.custody.offer = None;
                if let TransferStatus::Accepted { by } = status {
                    row.custody.holder = Some(by);
                    row.custody.accepted = Some(id);
                    row.custody.issue = next_issue;
                }
            })?;
            *issue = row.custody.issue;
        }
        self.state.unmark(Table::OffersByEnd, &keys::deadline(transfer.ends_ms, id.0))?;
        self.state.unmark(Table::OffersByUser, &keys::pair(transfer.sender.0, id.0))?;
        transfer.version = self.next_version(id.0, transfer.version);
        (transfer.status, transfer.email) = (status, None);
        self.write_transfer(id, transfer)
    }

    /// Reports that a ticket was taken back from a holder who has not paid for it, and so hears of no refund. The
    /// cancellation of a show has its own notices.
    pub fn report_voided(
        &mut self,
        id: TicketId,
        ticket: &Ticket,
        order: OrderId,
        was: Custody,
    ) -> Result<(), StoreError> {
        let Some((by, accepted)) = was.holder.zip(was.accepted) else { return Ok(()) };
        if by == self.order_required(order)?.user || self.is_cancelled(ticket.show)? {
            return Ok(());
        }
        let mut transfer: Transfer = self.state.row_required(Table::Transfers, accepted.as_bytes())?;
        transfer.version = self.next_version(accepted.0, transfer.version);
        self.state.put(Table::Transfers, accepted.as_bytes(), &transfer)?;
        let Transfer { version, sender, ends_ms, .. } = transfer;
        let (tickets, status) = (vec![(id, was.issue)], TransferStatus::Accepted { by });
        let body = EventBody::Transfer { sender, tickets, status, ends_ms, by_email: false };
        self.emit(Emitted {
            event_type: EventType::TransferVoided,
            entity: accepted.0,
            version,
            body,
            more: More::Nothing,
        })
    }

    /// Names the account that a guest has joined as the sender. This raises no version.
    pub fn change_sender(&mut self, id: TransferId, sender: UserId) -> Result<(), StoreError> {
        let transfer: Transfer = self.state.row_required(Table::Transfers, id.as_bytes())?;
        self.state.put(Table::Transfers, id.as_bytes(), &Transfer { sender, ..transfer })
    }

    fn write_transfer(&mut self, id: TransferId, transfer: &Transfer) -> Result<(), StoreError> {
        self.state.put(Table::Transfers, id.as_bytes(), transfer)?;
        let Transfer { version, sender, status, ends_ms, .. } = *transfer;
        let event_type = match status {
            TransferStatus::Offered => EventType::TransferOffered,
            TransferStatus::Accepted { .. } => EventType::TransferAccepted,
            TransferStatus::Cancelled(_) => EventType::TransferCancelled,
        };
        let (tickets, by_email) = (transfer.tickets.clone(), transfer.email.is_some());
        let body = EventBody::Transfer { sender, tickets, status, ends_ms, by_email };
        self.emit(Emitted { event_type, entity: id.0, version, body, more: More::Nothing })
    }
}
