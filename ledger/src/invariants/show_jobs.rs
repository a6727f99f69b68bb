//! Checks the jobs of shows, and what a finished cancellation leaves.

use super::Scan;
use crate::entities::{Category, Dispute, JobKind, JobStage, Show, ShowJob, StockClass, Ticket};
use crate::entry::shows::show_jobs::due_key;
use crate::id::{ID_BYTES, JobId, ShowId, TicketId};
use crate::query::Stake;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that a job is due until it is done, and that each of its recipients waits or has had a notice.
    pub(super) fn check_job(&mut self, key: &[u8], job: &ShowJob) -> Result<(), StoreError> {
        let show_id = ShowId(self.id(Table::ShowJobs, key, 0)?);
        let id = JobId(self.id(Table::ShowJobs, key, ID_BYTES)?);
        let show: Show = self.state.row_required(Table::Shows, show_id.as_bytes())?;
        let is_done = job.stage == JobStage::Done;
        if !is_done {
            self.index(Table::ShowJobsDue, &due_key(job.kind, id, show_id), &())?;
        }
        let waiting = self.count(Table::JobRecipients, id.as_bytes())?;
        *self.indexed.entry(Table::JobRecipients).or_default() += if is_done { 0 } else { waiting };
        let (known, found) = (waiting + u64::from(job.notices), u64::from(job.recipients));
        let adds_up = known == found || (known < found && job.kind.is_superseded(id, &show));
        let has_cause = job.kind != JobKind::Cancellation || show.is_cancelled();
        self.holds(adds_up && has_cause && is_done == job.finished_ms.is_some(), || {
            format!("job {id} of the {:?} show {show_id} has {waiting} recipients left: {job:?}", show.status)
        });
        Ok(())
    }

    /// Checks that a cancelled show has one job for that and no reminder. Once the job is done, nobody locks, waits for
    /// or is offered a ticket, and no payer's money is left, unless their claim was withdrawn.
    pub(super) fn check_cancelled(&mut self, id: ShowId, show: &Show) -> Result<(), StoreError> {
        let mut jobs = self.state.jobs_of(id)?;
        jobs.retain(|(_, job)| job.kind == JobKind::Cancellation);
        self.holds(jobs.len() == 1 && show.reminder_ms.is_none(), || {
            format!("show {id} is cancelled by {} jobs, with a reminder at {:?}", jobs.len(), show.reminder_ms)
        });
        if jobs.iter().any(|(_, job)| job.stage != JobStage::Done) {
            return Ok(());
        }
        let mut left = self.count(Table::TicketsByShow, &keys::show_tickets(id, StockClass::Locked))?;
        left += u64::from(show.stock.free);
        for category in &show.categories {
            let category: Category = self.state.row_required(Table::Categories, category.as_bytes())?;
            left += u64::from(category.waiting.iter().sum::<u32>());
        }
        self.holds(left == 0, || format!("show {id} is cancelled, and has {left} locks, parties or tickets on sale"));
        for ticket in
            self.state.ids_under(Table::TicketsByShow, &keys::show_tickets(id, StockClass::Sold), usize::MAX)?
        {
            let row: Ticket = self.state.row_required(Table::Tickets, ticket.as_bytes())?;
            let stake = self.state.stake(TicketId(ticket), &row)?;
            let is_settled = stake.as_ref().map_or(Ok(true), |stake| self.is_refunded_or_waived(stake))?;
            self.holds(is_settled && row.custody.offer.is_none(), || {
                format!("show {id} is cancelled, and its ticket {ticket} has {stake:?} and {:?}", row.custody)
            });
        }
        Ok(())
    }

    /// Returns whether no more is left of a ticket's price than the amount of its withdrawn claims.
    fn is_refunded_or_waived(&self, stake: &Stake) -> Result<bool, StoreError> {
        if stake.refundable_minor == 0 {
            return Ok(true);
        }
        let order = self.state.row_required(Table::Orders, stake.order.as_bytes())?;
        // A dispute that was lost before version 4 has returned the money, and left the order complete.
        if self.state.last_payment(&order)?.is_some_and(|payment| payment.dispute == Some(Dispute::Lost)) {
            return Ok(true);
        }
        let claims = self.state.refunds_of(stake.order, &order)?.into_iter().map(|(_, claim)| claim);
        let withdrawals =
            claims.filter(|it| it.amount_of(stake.ticket).is_some()).filter_map(|it| it.tagged.withdrawal);
        Ok(stake.refundable_minor <= withdrawals.map(|it| it.amount_minor).sum())
    }
}
