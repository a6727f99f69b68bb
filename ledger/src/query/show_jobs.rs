//! Queries about the jobs of a show, and about whom a move or a cancellation would concern.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{ShowJob, StockClass};
pub use crate::entry::shows::show_jobs::Stake;
use crate::id::{JobId, ShowId, TicketId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns all jobs of a show, the oldest first.
pub fn show_jobs<S: Read>(state: &State<S>, show: ShowId) -> Result<Vec<(JobId, ShowJob)>, StoreError> {
    state.jobs_of(show)
}

pub fn show_job<S: Read>(state: &State<S>, show: ShowId, job: JobId) -> Result<Option<ShowJob>, StoreError> {
    state.row(Table::ShowJobs, &keys::pair(show.0, job.0))
}

/// Returns the stakes in a show's sold tickets, as a job would find them.
pub fn stakes<S: Read>(
    state: &State<S>,
    show: ShowId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<Stake>, StoreError> {
    let prefix = keys::show_tickets(show, StockClass::Sold);
    let list = List { table: Table::TicketsByShow, prefix: &prefix, order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        state.stake(id, &state.row_required(Table::Tickets, id.as_bytes())?)
    })
}
