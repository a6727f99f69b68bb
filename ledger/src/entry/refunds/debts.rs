//! Keeps a seller's account while their buyers wait for money, because credit notes need the seller's name, and cash
//! needs their staff. Since version 8 of the cluster.

use crate::entities::{OrderRefund, ShowJob};
use crate::entry::{Entry, Stop};
use crate::id::{ShowId, UserId};
use crate::outcome::Refusal;
use crate::query;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The most owed refunds, the oldest first, among which an erasure looks for loose tickets. Shows have sums.
const ERASURE_REFUNDS_MAX: usize = 1_000;

impl<S: Write> Entry<'_, S> {
    /// Rejects the erasure of a seller who owes a refund.
    pub fn check_owes_nothing(&mut self, seller: UserId) -> Result<(), Stop> {
        if !Feature::Journal.enabled(self.state.meta.version) {
            return Ok(());
        }
        for show in self.latest_shows_of(seller)? {
            if self.show_owes(show)? {
                return Err(Refusal::RefundsOwed.into());
            }
        }
        if self.state.keys(Table::Sales, seller.as_bytes(), 1)?.is_empty() {
            return Ok(());
        }
        for key in self.state.keys(Table::RefundsOwed, &[], ERASURE_REFUNDS_MAX)? {
            let refund: OrderRefund = self.state.row_required(Table::Refunds, &key)?;
            for line in refund.lines.iter().filter(|line| line.amount_minor > 0) {
                if self.ticket_required(line.ticket)?.seller == seller {
                    return Err(Refusal::RefundsOwed.into());
                }
            }
        }
        Ok(())
    }

    fn show_owes(&mut self, id: ShowId) -> Result<bool, StoreError> {
        let show = self.show_required(id)?;
        if show.organiser.is_none() {
            return Ok(false);
        }
        // A cancellation that is still running has more refunds to owe.
        if show.is_cancelled() {
            for key in self.state.keys(Table::ShowJobs, id.as_bytes(), usize::MAX)? {
                let job: ShowJob = self.state.row_required(Table::ShowJobs, &key)?;
                if job.finished_ms.is_none() && job.tickets > 0 {
                    return Ok(true);
                }
            }
        }
        let mut sums = query::refund_sums(self.state, id)?.into_iter();
        Ok(sums.any(|(_, it)| it.owed.refunds + it.pending.refunds + it.failed.refunds > 0)
            || !self.state.keys(Table::RepaymentsDue, id.as_bytes(), 1)?.is_empty())
    }
}
