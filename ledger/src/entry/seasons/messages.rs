//! Finds the recipients of a season's message, for the job in `show_jobs.rs` that sends it.

use super::renewals::table_of;
use crate::entities::SeasonJob;
use crate::entry::Entry;
use crate::entry::shows::show_jobs::RunningJob;
use crate::id::{ID_BYTES, JobId, OrderId};
use crate::storage::rows::id_in;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    pub fn season_job(&self, id: JobId) -> Result<Option<SeasonJob>, StoreError> {
        self.state.row(Table::SeasonJobs, id.as_bytes())
    }

    /// Collects the payers of the next orders that hold a seat which is not renewed. Returns the number of rows read.
    pub(in crate::entry) fn collect_holders(
        &mut self,
        job: &mut RunningJob,
        SeasonJob { season, holders }: SeasonJob,
        limit: usize,
    ) -> Result<usize, StoreError> {
        let table = table_of(holders);
        let found = self.next_keys(job, table, holders.id().as_bytes(), limit)?;
        for key in &found {
            let id = OrderId(id_in(table, key, ID_BYTES)?);
            let order = self.order_required(id)?;
            let seats = self.state.held_seats(season, holders, (id, &order))?;
            let open = seats.iter().filter(|seat| seat.renewed_by.is_none()).count() as u32;
            if open > 0 {
                job.row.tickets_done += open;
                let is_paid = order.total_minor() > 0 && order.issued.is_none();
                self.update_recipient(job, order.user, is_paid, |it| it.order = it.order.or(Some(id)))?;
            }
        }
        Ok(found.len())
    }
}
