//! The stages of a cancellation's job, and the check that keeps a live order from becoming a sale until the job has
//! ended it. Since version 6 of the cluster.
//!
//! No ticket of a cancelled show is locked, offered, sold or edited, so none appears behind the job's cursor.

use crate::entities::{
    CancelReason, Holding, LeftReason, Order, OrderRefund, OrderStatus, PlaceStatus, RefundReason, StockClass,
};
use crate::entry::Entry;
use crate::entry::shows::show_jobs::RunningJob;
use crate::id::{Id, OrderId, RefundId, ShowId, UserId};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns a cancelled show among those of a live order's tickets, if there is one.
    pub fn cancelled_show_of(&mut self, order: &Order) -> Result<Option<ShowId>, StoreError> {
        // Without a running job, all such orders have ended.
        if self.state.meta.shows.jobs_due == 0 || at_work(Bug::CompleteAfterCancel) {
            return Ok(None);
        }
        for line in &order.lines {
            let show = self.ticket_required(line.ticket)?.show;
            if self.is_cancelled(show)? {
                return Ok(show);
            }
        }
        Ok(None)
    }

    /// Ends the next locks and offers. An order ends as a whole, also if it has tickets of other shows.
    pub(super) fn end_locks(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        let tickets = self.next_tickets(job, StockClass::Locked, limit)?;
        for id in &tickets {
            let mut ticket = self.ticket_required(*id)?;
            match ticket.holding {
                Holding::Locked { order: order_id } => {
                    let mut order = self.order_required(order_id)?;
                    if !(at_work(Bug::CompleteAfterCancel) && order.status == OrderStatus::AwaitingPayment) {
                        self.cancel_order(order_id, &mut order, CancelReason::Withdrawn)?;
                    }
                }
                Holding::Offered { place, .. } => {
                    self.end_offer(*id, &mut ticket, place, PlaceStatus::Left(LeftReason::Closed))?;
                }
                // Its order ended with an earlier ticket of this step.
                Holding::Free | Holding::Sold { .. } => {}
            }
        }
        Ok(tickets.len())
    }

    /// Takes the next parties off the show's waiting lists. Since version 8, each gets a notice.
    pub(super) fn end_waiting_lists(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        let mut ended = 0;
        for category in self.show_required(job.show)?.categories.clone() {
            for key in self.state.keys(Table::WaitingLists, category.as_bytes(), limit - ended)? {
                let user: UserId = self.state.row_required(Table::WaitingLists, &key)?;
                self.remove_party(user, category)?;
                if self.has(Feature::WaitingNews) {
                    self.update_recipient(job, user, false, |_| ())?;
                }
                ended += 1;
            }
            if ended == limit {
                break;
            }
        }
        Ok(ended)
    }

    /// Owes the refunds for the orders of the next sold tickets.
    pub(super) fn refund_sold(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        let tickets = self.next_tickets(job, StockClass::Sold, limit)?;
        for id in &tickets {
            if let Some(stake) = self.state.stake(*id, &self.ticket_required(*id)?)? {
                self.refund_order(job, stake.order)?;
            }
        }
        Ok(tickets.len())
    }

    /// Owes one refund for all of an order's lines in the show, when the cursor reaches the first of them.
    fn refund_order(&mut self, job: &mut RunningJob, id: OrderId) -> Result<(), StoreError> {
        let order = self.order_required(id)?;
        // A restore can recover a refund that is older than the job, and that leaves out some of the order's tickets.
        let first = if self.has(Feature::RecoveredCancellations) { job.id.0 } else { Id::default() };
        let is_of_job = |(id, refund): &(RefundId, OrderRefund)| {
            id.0 >= first && refund.reason == RefundReason::Cancellation && refund.concerns(job.show)
        };
        // A refund that has failed meanwhile is left to an operator.
        if self.state.refunds_of(id, &order)?.iter().any(is_of_job) {
            return Ok(());
        }
        let mut lines = Vec::new();
        for line in order.lines {
            let ticket = self.ticket_required(line.ticket)?;
            if ticket.show != Some(job.show) || ticket.holding != (Holding::Sold { order: id }) {
                continue;
            }
            // This may hand the seat to the buyer of a listing, so the stake is read afterwards.
            self.end_transfer_and_listing(line.ticket)?;
            if let Some(stake) = self.state.stake(line.ticket, &self.ticket_required(line.ticket)?)? {
                self.add_recipients(job, &stake)?;
                job.row.tickets_done += u32::from(stake.holder.is_some());
                lines.push((line.ticket, stake.refundable_minor));
            }
        }
        self.owe_refund(id, &lines, RefundReason::Cancellation).map(drop)
    }

    /// Withdraws the next free tickets of an open show, so that no list or search offers them.
    pub(super) fn withdraw_free(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        if self.show_required(job.show)?.organiser.is_some() {
            return Ok(0);
        }
        let tickets = self.next_tickets(job, StockClass::Free, limit)?;
        for id in &tickets {
            let mut ticket = self.ticket_required(*id)?;
            self.update_ticket(*id, &mut ticket, None, |ticket| ticket.withdrawn = true)?;
        }
        Ok(tickets.len())
    }
}
