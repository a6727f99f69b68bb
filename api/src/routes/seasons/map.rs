//! The plan of a season's first coming date, in which a seat is free if it is so on all coming dates.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{BLOCK_SEGMENTS, Permission};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::{Refusal, SeasonRefusal};
use holdfast_ledger::query::{self, PlanDifferences, SeasonDates, SeasonMap};
use holdfast_raft::node::Consistency;

use super::access::{found, may, visible};
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Identity;
use crate::extract::{PageQuery, PathText, QueryOf};
use crate::routes::shows::seat_map::{self, SeatsQuery};
use crate::routes::shows::sections::{self, SectionStock};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;

struct Plans {
    dates: SeasonDates,
    /// The first coming date, and the number of its segments.
    first: (ShowId, u32),
    differences: Arc<Vec<PlanDifferences>>,
    log_index: u64,
}

impl Plans {
    async fn read(app: &App, identity: &Identity, id: &str, listing: &mut Paging) -> Result<Plans, ApiError> {
        let (id, reader) = (path_id(id, "id")?, identity.caller());
        let find = |state: &Ledger| {
            let Some(dates) = visible(app, state, id, reader)? else { return Ok(None) };
            Ok((!dates.has_draft() || may(state, reader, &dates, Permission::View)?).then_some(dates))
        };
        let (dates, log_index) = found(listing.read_first(app, find).await?)?;
        let first = dates.coming_shows().next().map(|(id, show)| (id, show.segments));
        let first = first.ok_or_else(|| refused(&Refusal::Season(SeasonRefusal::Over), 0).log_index(log_index))?;
        // Segments are only appended, and only a deleted category takes some away.
        let plans =
            dates.coming_shows().map(|(id, show)| format!("{id}-{}-{},", show.segments, show.past.categories_deleted));
        let key = String::from_iter(plans);
        let differences = match app.season_plans.get(&key) {
            Some(known) => known,
            None => {
                let differences = Arc::new(compare(app, &dates, first.1).await?);
                app.season_plans.insert(&key, differences.clone());
                differences
            }
        };
        Ok(Plans { dates, first, differences, log_index })
    }

    fn map(&self) -> SeasonMap<'_> {
        SeasonMap::new(&self.dates, &self.differences)
    }
}

/// Compares the plan of each later date with the first. One read per block, so that none delays applying entries.
async fn compare(app: &App, dates: &SeasonDates, segments: u32) -> Result<Vec<PlanDifferences>, ApiError> {
    let mut all = Vec::new();
    for date in dates.coming.iter().skip(1).copied() {
        let mut differences = PlanDifferences::new();
        for block in 0..segments.div_ceil(BLOCK_SEGMENTS) {
            let read = app.node.read(Consistency::Stale, |state| query::plan_differences(state, dates, date, block));
            differences.extend(read.await?);
            tokio::task::yield_now().await;
        }
        all.push(differences);
    }
    Ok(all)
}

/// `GET /api/seasons/:id/seats`: returns the segments of the first coming date's plan, in pages. A seat is `free` if it
/// is free on every coming date, and its category has a price in the season.
#[utoipa::path(
    get, path = "/api/seasons/{id}/seats", tag = "seasons", security((), ("session" = [])), params(SeatsQuery, PageQuery),
    responses((status = 200, description = "A page of segments", body = Vec<seat_map::Segment>))
)]
pub async fn season_seats(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    QueryOf(query): QueryOf<SeatsQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let plans = Plans::read(&app, &identity, &id, &mut listing).await?;
    let mut seen = seat_map::read_page(&app, &listing, plans.first, query).await?;
    let mut segments = Vec::from_iter(seen.value.rows.iter().map(|row| (row.number, row.segment)));
    app.node.read(Consistency::Stale, |state| plans.map().keep_free(state, &mut segments)).await?;
    seen.value.rows.iter_mut().zip(segments).for_each(|(row, (_, segment))| row.segment = segment);
    let dates = Vec::from_iter(plans.dates.coming_shows().map(|(_, show)| show));
    seat_map::respond(&app, &listing, &identity, &dates, &seen).await
}

/// `GET /api/seasons/:id/sections`: returns the sections of the first coming date's plan, in pages, with the seats that
/// the season can sell. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/seasons/{id}/sections", tag = "seasons", security((), ("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of sections", body = Vec<SectionStock>))
)]
pub async fn season_sections(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let plans = Plans::read(&app, &identity, &id, &mut listing).await?;
    let mut map = plans.map();
    sections::respond(&app, &listing, plans.first, plans.log_index, |state, segments| map.keep_free(state, segments))
        .await
}
