//! Queries about productions, and about shows of several days.

use super::pages::{Cursor, Page};
use super::shows::{SellerFilter, filtered_shows_of_seller};
use crate::entities::{Admission, Show, Ticket};
use crate::id::{ShowId, TicketId};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Returns the dates of a show's production that start at `from_ms` or later, the soonest first, with drafts and
/// cancelled ones. Until productions are indexed, it reads all shows of the organiser. An open show has none.
pub fn dates_of_production<S: Read>(
    state: &State<S>,
    show: &Show,
    from_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    dates_between(state, show, (from_ms, None), after, limit)
}

/// Like [`dates_of_production`], for those that start before `to_ms`.
pub fn dates_between<S: Read>(
    state: &State<S>,
    show: &Show,
    (from_ms, to_ms): (u64, Option<u64>),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let Some((organiser, production)) = show.organiser.zip(show.production()) else {
        return Ok(Page { rows: Vec::new(), next: None });
    };
    let filter = SellerFilter { from_ms, to_ms, production: Some(production), ..SellerFilter::default() };
    filtered_shows_of_seller(state, organiser, &filter, after, limit)
}

/// Returns the show whose picture a date with slots has, unless it has its own: the first of its production.
pub fn picture_lender<S: Read>(state: &State<S>, show: &Show) -> Result<Option<(ShowId, Show)>, StoreError> {
    let Some(id) = show.production().filter(|_| show.is_timed()).map(|it| ShowId(it.0)) else { return Ok(None) };
    Ok(super::shows::show(state, id)?.map(|first| (id, first)))
}

/// Returns the show that stores a date's picture, and the version under which the date has it. That of a lent picture
/// is inverted, so that a cache never takes it for a later one of the date's own.
pub fn picture_source<S: Read>(state: &State<S>, id: ShowId, show: &Show) -> Result<Option<(ShowId, u64)>, StoreError> {
    Ok(match show.picture_version {
        Some(version) => Some((id, version)),
        None => picture_lender(state, show)?.and_then(|(id, first)| Some((id, !first.picture_version?))),
    })
}

/// Returns the admission that makes a scan at `now_ms` a second entry: in a show of several days, only one of that day.
/// An add-on admits once.
pub fn admission_at<S: Read>(state: &State<S>, id: TicketId, now_ms: u64) -> Result<Option<Admission>, StoreError> {
    let Some(admission) = state.admission(id)? else { return Ok(None) };
    let ticket: Ticket = state.row_required(Table::Tickets, id.as_bytes())?;
    let Some(show) = ticket.show.filter(|_| !ticket.is_add_on()) else {
        return Ok(Some(admission));
    };
    let show: Show = state.row_required(Table::Shows, show.as_bytes())?;
    Ok((show.day_at(admission.admitted_ms) >= show.day_at(now_ms)).then_some(admission))
}
