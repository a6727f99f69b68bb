//! What a refund that a restore has lost says about the lost history. Since version 7 of the cluster.
//!
//! | the refund is for | what had happened | what the ledger does |
//! |---|---|---|
//! | a resale | another buyer has paid for the seat | takes the reseller's ticket back, whatever the price was |
//! | a cancellation | the show was cancelled | suspends its sale, until an operator cancels it again |
//! | a ticket, but not all that is left of its price | another refund had the rest | since version 10, reserves the rest for an operator's decision |
//!
//! The restore may also have lost an exchange. So since version 9, a refund can name the show that was cancelled.

use super::owed_refunds::Refunding;
use crate::entities::{Holding, LOST_IN_RESTORE, Offer, Order, OrderStatus, RefundReason, ShowStatus, Ticket};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{RefundId, ShowId, TicketId};
use crate::outcome::{Closed, Refusal};
use crate::refund_book::RefundBook;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    /// Returns whether an id is from a lost history, so that no entity of this ledger has it, now or later.
    pub fn is_lost_id(&self, RefundId(id): RefundId) -> Result<bool, StoreError> {
        let versions = self.state.keys(Table::History, id.as_bytes(), 1)?.len() + self.state.changes_in_row(id)?.len();
        Ok(id.lineage() < self.state.meta.lineage && versions == 0)
    }

    /// Follows a recovered refund of these tickets. The caller saves `refunding`.
    pub fn follow_recovered(
        &mut self,
        refunding: &mut Refunding,
        reason: RefundReason,
        tickets: impl Iterator<Item = TicketId>,
    ) -> Result<(), Stop> {
        for id in tickets {
            let ticket = self.ticket_required(id)?;
            let is_held = ticket.holding == Holding::Sold { order: refunding.id } && !ticket.is_resold();
            match (reason, ticket.show) {
                (RefundReason::Resale, _) if is_held && !self.is_listing_paid(&ticket)? => refunding.retired.push(id),
                (RefundReason::Cancellation, Some(show)) => self.suspend_sale(show)?,
                _ => {}
            }
        }
        Ok(())
    }

    /// Reserves what the recovered claims after the first `known` have left of their tickets' prices. The book has all
    /// of the provider's report.
    ///
    /// The refund of a ticket takes all that no other refund has, so the rest belonged to one that the provider does not
    /// list. That may have been unsent, rejected, withdrawn or paid in another way, so the ledger must not pay it.
    pub fn reserve_remainders(&mut self, book: &mut RefundBook, known: usize) {
        let recovered = || book.refunds[known..].iter().filter(|(_, it)| it.reason.takes_tickets_back());
        let lines = book.lines.iter().filter(|line| recovered().any(|(_, it)| it.amount_of(line.ticket).is_some()));
        let amounts: Vec<_> = lines.map(|line| (line.ticket, book.left(line))).filter(|(_, left)| *left > 0).collect();
        if !amounts.is_empty() {
            book.add(RefundId(self.mint()), RefundReason::Amount, &amounts).fail(LOST_IN_RESTORE);
        }
    }

    /// Returns whether a buyer has paid for the ticket's listing. Rejects the command while their charge may still
    /// complete their order, because the end of the listing would cancel that order.
    fn is_listing_paid(&mut self, ticket: &Ticket) -> Result<bool, Stop> {
        let Some(Offer::Resale(resale)) = ticket.custody.offer else { return Ok(false) };
        let is_undecided = match self.ticket_required(self.resale_required(resale)?.listing)?.holding {
            Holding::Sold { .. } => return Ok(true),
            Holding::Locked { order } => self.order_required(order)?.status == OrderStatus::AwaitingPayment,
            Holding::Free | Holding::Offered { .. } => false,
        };
        match is_undecided || self.state.deployment()?.unreconciled_from.is_some() {
            true => Err(Refusal::PaymentConflict.into()),
            false => Ok(false),
        }
    }

    /// Suspends the sale of a published show, unless the restore has lost the show too.
    pub fn suspend_sale(&mut self, id: ShowId) -> Result<(), StoreError> {
        if self.show(id)?.is_none_or(|show| show.status != ShowStatus::Published || show.suspended) {
            return Ok(());
        }
        self.update_show(id, EventType::ShowUpdated, |show| show.suspended = true).map(drop)
    }

    /// Rejects the purchase of a ticket whose show is suspended.
    pub fn check_not_suspended(&mut self, show: Option<ShowId>) -> Result<(), Stop> {
        match show {
            Some(show) if self.show_required(show)?.suspended => {
                Err(Refusal::NotOnSale { show, reason: Closed::Suspended }.into())
            }
            _ => Ok(()),
        }
    }

    /// Rejects the payment of an order with such a ticket. Only a restored ledger has any.
    pub fn check_none_suspended(&mut self, order: &Order) -> Result<(), Stop> {
        if self.state.meta.lineage == 0 {
            return Ok(());
        }
        order.lines.iter().try_for_each(|line| self.check_not_suspended(self.ticket_required(line.ticket)?.show))
    }
}
