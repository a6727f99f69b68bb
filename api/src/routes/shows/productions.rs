//! The dates of a production, the commands that create and change them, and the deletion of drafts and categories.

use holdfast_ledger::command::{ChangeFields, Command, DateDetails, Dates, ShowChange};
use holdfast_ledger::entities::{Show, ShowExtras, ShowFields, ShowStatus};
use holdfast_model::shows::ShowView;
use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::{DATES_PER_CHANGE_MAX, PAGE_ROWS_MAX};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::{Bound, Refusal};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::version::is_raised;
use holdfast_raft::node::Consistency;
use http::HeaderMap;
use serde::Deserialize;
use utoipa::IntoParams;

use super::view::{StockedShow, show_view};
use super::visibility::{found, own_show, visible};
use crate::app::{App, Ledger};
use crate::extract::paging::LongListing;
use crate::extract::session::{Caller, Identity};
use crate::extract::{PageQuery, PathText, PathTexts, QueryOf, idempotency};
use crate::routes::door::entry_window::zone_of;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::{marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct AllDatesQuery {
    /// `true`: applies the change to all dates of the show's production that have neither begun nor been cancelled.
    all_dates: Option<bool>,
}

impl AllDatesQuery {
    pub fn is_set(&self) -> bool {
        self.all_dates == Some(true)
    }

    pub fn dates(&self) -> Dates {
        if self.is_set() { Dates::All } else { Dates::One }
    }
}

/// Returns the command that creates a draft.
pub fn creation(app: &App, (date, currency, mut tagged): (DateDetails, Currency, ShowFields)) -> Command {
    tagged.clock_change = tagged.clock_change.filter(|_| is_raised(app.cluster_version()));
    if tagged != ShowFields::default() {
        return Command::CreateTaggedDate { date: Box::new(date), currency, tagged };
    }
    if date.extras == ShowExtras::default() && date.production.is_none() {
        return Command::CreateShow { details: Box::new(date.details), currency };
    }
    Command::CreateDate { date: Box::new(date), currency }
}

/// Returns the command that changes a show, if it has the version `expected` or still the one that was read.
pub async fn revision(
    app: &App,
    (id, show): (ShowId, &Show),
    expected: Option<u64>,
    (change, mut tagged): (ShowChange, ChangeFields),
    all_dates: bool,
) -> Result<Command, ApiError> {
    let (version, date) = (expected.or(Some(show.version)), &change.date);
    // The other dates would keep their moment, and so get another time of day.
    if all_dates && date.details.zone != show.details.zone {
        let message = "A new time zone cannot be applied to all dates. Change each date, with its start";
        return Err(ApiError::bad_field("timeZone", "invalid", message));
    }
    if date.details.zone != show.details.zone {
        tagged.times_in_zone = Some(times_in_zone(app, show, date).await?);
    }
    tagged.clock = tagged.clock.filter(|_| is_raised(app.cluster_version()));
    if tagged != ChangeFields::default() {
        return Ok(Command::ChangeTaggedShow { show: id, version, change: Box::new(change), all_dates, tagged });
    }
    Ok(Command::ChangeShow { show: id, version, change: Box::new(change), all_dates })
}

/// Returns each time in the periods of a show's prices, with the time at which the new zone has the same clock.
async fn times_in_zone(app: &App, show: &Show, new: &DateDetails) -> Result<BTreeMap<u64, u64>, ApiError> {
    let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
    let (was, is) = (zone_of(&show.details), zone_of(&new.details));
    let prices = categories.iter().flat_map(|(_, category)| &category.prices);
    let times = prices.flat_map(|price| [price.rules.from_ms, price.rules.until_ms]).flatten();
    Ok(times.filter_map(|ms| Some((ms, was.same_clock_in(&is, ms)?))).collect())
}

/// Rejects a new start in the past, as the ledger would.
pub fn check_start(app: &App, show: &Show, change: &ShowChange) -> Result<(), ApiError> {
    let (starts_ms, now_ms) = (change.date.details.starts_ms, app.now_ms());
    if show.status == ShowStatus::Published && starts_ms != show.details.starts_ms && starts_ms <= now_ms {
        return Err(refused(&Refusal::StartInPast, now_ms));
    }
    Ok(())
}

/// Returns the other dates of a show's production that have neither begun nor been cancelled.
pub async fn coming_dates(app: &App, id: ShowId, show: &Show) -> Result<Vec<(ShowId, Show)>, ApiError> {
    let (from_ms, mut dates, mut after) = (app.now_ms(), Vec::new(), None);
    loop {
        let read = |state: &Ledger| query::dates_of_production(state, show, from_ms, after.as_ref(), PAGE_ROWS_MAX);
        let Page { rows, next } = app.read(Consistency::Stale, read).await?.value;
        dates.extend(rows.into_iter().filter(|(other, date)| *other != id && !date.is_cancelled()));
        if dates.len() >= DATES_PER_CHANGE_MAX {
            return Err(refused(&Refusal::TooMany { what: Bound::Dates, max: DATES_PER_CHANGE_MAX as u32 }, from_ms));
        }
        after = next;
        if after.is_none() {
            return Ok(dates);
        }
    }
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DatesQuery {
    /// The earliest start, in RFC 3339. Without it, past dates are included.
    from: Option<String>,
    /// The latest start (exclusive).
    to: Option<String>,
}

/// `GET /api/shows/:id/dates`: returns the dates of a show's production, itself included, the soonest first. Only the
/// organiser's staff get drafts. An open show has no production. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/shows/{id}/dates", tag = "shows", security((), ("session" = [])), params(DatesQuery, PageQuery),
    responses((status = 200, description = "A page of shows", body = Vec<ShowView>))
)]
pub async fn dates(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    QueryOf(query): QueryOf<DatesQuery>,
    LongListing(mut listing): LongListing,
) -> Result<Response, ApiError> {
    let (id, reader) = (path_id(&id, "id")?, identity.caller());
    let time_ms = |text: &Option<String>, field: &'static str| {
        let malformed = || ApiError::bad_field(field, "invalid", format!("{field} must be an RFC 3339 time"));
        text.as_deref().map(|text| parse_rfc3339(text).ok_or_else(malformed)).transpose()
    };
    let (from_ms, to_ms) = (time_ms(&query.from, "from")?.unwrap_or(0), time_ms(&query.to, "to")?);
    let show = found(listing.read_first(&app, |state| visible(state, id, reader)).await?)?.value;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::dates_between(state, &show, (from_ms, to_ms), after, limit)?, Vec::new());
        for (id, date) in page.rows {
            if date.status != ShowStatus::Draft || visible(state, id, reader)?.is_some() {
                rows.push(StockedShow::read(&app, state, id, date)?);
            }
        }
        Ok(Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.read_long(&app, find).await?, show_view))
}

/// `DELETE /api/shows/:id`: deletes a draft. Its seats still count against the organiser's quota.
#[utoipa::path(
    delete, path = "/api/shows/{id}", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 204, description = "The draft is deleted"),
        (status = 409, description = "The show is not a draft", body = Problem),
    )
)]
pub async fn delete_draft(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let done = idempotency::once(&app, &caller, &headers, Command::DeleteShow { show: path_id(&id, "id")? }).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

/// `DELETE /api/shows/:id/categories/:categoryId`: deletes a category with its seats, unless a ticket of it is locked
/// or sold.
#[utoipa::path(
    delete, path = "/api/shows/{id}/categories/{categoryId}", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam),
    responses(
        (status = 204, description = "The category is deleted"),
        (status = 409, description = "Buyers hold tickets of it, or wait for them", body = Problem),
    )
)]
pub async fn delete_category(
    State(app): State<App>,
    caller: Caller,
    PathTexts(id, category): PathTexts,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (show, category) = (path_id(&id, "id")?, path_id(&category, "categoryId")?);
    own_show(&app, &caller, show).await?;
    let command = Command::DeleteCategory { show, category, all_dates: query.is_set() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}
