//! Reads seasons.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Holders, Permission, PriceAccess, Renews, SeasonCategory, ShowStatus};
use holdfast_ledger::id::{SeasonId, UserId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::outcome::Closed;
use holdfast_ledger::query::{self, Cursor, Page, SeasonDates};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seasons::{RenewsView, SeasonDateView, SeasonPriceView, SeasonView};
use holdfast_model::shows::SaleClosed;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;
use xxhash_rust::xxh3::xxh3_64;

use super::access::{check_code, found, may, sees_codes, visible};
use crate::app::{App, Ledger, Reading};
use crate::extract::paging::Paging;
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, Limited, PageQuery, PathText, QueryOf, ReadQuery};
use crate::routes::price_codes::CodeQuery;
use crate::routes::shows::view::{sale_closed, status_view};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json};
use crate::wire::shapes::EntityId;

/// A page reads all dates of its seasons, so it is shorter than others.
const PAGE_SEASONS_MAX: usize = 10;

pub fn read_view(
    app: &App,
    state: &Ledger,
    id: SeasonId,
    (reader, code): (Option<&Caller>, Option<&str>),
) -> Result<Option<SeasonView>, StoreError> {
    let Some(all) = visible(app, state, id, reader)? else { return Ok(None) };
    let (season, now_ms) = (&all.season, app.time_of(state).now_ms);
    let is_staff = may(state, reader, &all, Permission::View)?;
    let mut closed = all.coming.is_empty().then_some(SaleClosed::Ended);
    for (_, show) in all.coming_shows() {
        // A date's own period of sale does not bind the season.
        let own =
            query::closed(state, show, now_ms)?.filter(|it| !matches!(it, Closed::NotStarted { .. } | Closed::Ended));
        closed = closed.or(own.map(sale_closed));
    }
    let shown = season.dates.iter().zip(&all.shows).filter(|(_, show)| is_staff || show.status != ShowStatus::Draft);
    let mut dates = Vec::from_iter(shown.map(|(id, show)| SeasonDateView {
        show_id: *id,
        name: show.details.name.clone(),
        venue: show.details.venue.clone(),
        starts_at: rfc3339(show.details.starts_ms),
        time_zone: show.details.zone.clone(),
        status: status_view(show.status),
        coming: show.coming_ms(now_ms).is_some(),
    }));
    dates.sort_by(|one, other| one.starts_at.as_str().cmp(other.starts_at.as_str()));
    let first = all.coming.first().copied().filter(|_| is_staff || !all.has_draft());
    let frees = season.categories.iter().map(|it| first.map_or(Ok(None), |_| standing_free(state, &all, it)));
    let (frees, shows_codes) = (frees.collect::<Result<Vec<_>, _>>()?, sees_codes(state, reader, &all)?);
    let mut prices = Vec::new();
    for price in season.prices.iter().filter(|price| is_staff || price.named(0).is_visible(code)) {
        let (category, named) =
            (&season.categories[price.category], price.named(query::season_seats_at(state, id, price)?));
        prices.push(SeasonPriceView {
            category: category.name.clone(),
            category_id: first.and_then(|first| category.ids[first]),
            seated: category.is_seated,
            free: frees[price.category],
            name: price.name.clone(),
            total: Price::new(price.total_minor, season.currency),
            price: Price::new(season.price_minor(price, &all.coming), season.currency),
            from: price.rules.from_ms.map(rfc3339),
            until: price.rules.until_ms.map(rfc3339),
            limit: price.rules.limit,
            left: named.left(),
            sold: is_staff.then_some(named.taken),
            needs_code: price.rules.code.is_some(),
            code: price.rules.code.as_deref().filter(|_| shows_codes).map(String::from),
            closed: named.check(1, PriceAccess::Buyer { now_ms, code }).err().map(Into::into),
        });
    }
    Ok(Some(SeasonView {
        id,
        version: season.version,
        organiser_id: season.organiser,
        name: season.name.clone(),
        currency: season.currency,
        closed,
        waiting_room: all.coming_shows().any(|(_, show)| show.room_active),
        renewals_until: all.coming_shows().filter_map(|(_, show)| show.renewals_end_ms(now_ms)).max().map(rfc3339),
        first_show_id: first.map(|first| season.dates[first]),
        seats_max: (ORDER_TICKETS_MAX / all.coming.len().max(1)) as u32,
        accepts_codes: season.prices.iter().any(|price| price.rules.code.is_some()),
        in_use: state.season_is_in_use(id)?,
        show_ids: dates.iter().map(|date| date.show_id).collect(),
        dates,
        prices,
        renews: season.renews.map(|Renews { holders, until_ms }| match (holders, rfc3339(until_ms)) {
            (Holders::OfSeason(id), until) => RenewsView { season_id: Some(id), show_id: None, until },
            (Holders::OfDate(id), until) => RenewsView { season_id: None, show_id: Some(id), until },
        }),
    }))
}

/// Returns the fewest places that a standing category has free on a coming date.
fn standing_free(state: &Ledger, all: &SeasonDates, category: &SeasonCategory) -> Result<Option<u32>, StoreError> {
    let mut frees = Vec::new();
    for date in all.coming.iter().filter(|_| !category.is_seated) {
        let row = category.ids[*date].map_or(Ok(None), |id| query::category(state, id))?;
        frees.push(row.map_or(0, |row| row.stock.free));
    }
    Ok(frees.into_iter().min())
}

/// Responds with a season. For a read, `read` has the request's headers, so that `If-None-Match` can yield 304.
pub fn respond(
    status: StatusCode,
    seen: Reading<Option<SeasonView>>,
    read: Option<&HeaderMap>,
) -> Result<Response, ApiError> {
    let (view, index) = found(seen)?;
    let tag = Tag::of(view.version).with(&[xxh3_64(&serde_json::to_vec(&view).expect("our views have a JSON form"))]);
    if let Some(response) = read.and_then(|headers| tag.not_modified(headers, index)) {
        return Ok(response);
    }
    let mut response = json(status, &view, index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// `GET /api/seasons/:id`: returns a season with its dates and prices. While all its dates are drafts, only staff get it.
#[utoipa::path(
    get, path = "/api/seasons/{id}", tag = "seasons", security((), ("session" = [])), params(CodeQuery, ReadQuery),
    responses((status = 200, description = "The season", body = SeasonView))
)]
pub async fn season(
    State(app): State<App>,
    (identity, limited): (Identity, Limited),
    PathText(id): PathText,
    QueryOf(query): QueryOf<CodeQuery>,
    Fresh(freshness): Fresh,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (id, reader) = (path_id(&id, "id")?, identity.caller());
    let code = query.code.as_deref().map(str::trim).filter(|code| !code.is_empty());
    check_code(&app, (reader, limited), id, code).await?;
    respond(
        StatusCode::OK,
        app.read(freshness, |state| read_view(&app, state, id, (reader, code))).await?,
        Some(&headers),
    )
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct SeasonsQuery {
    /// By default, the organiser for whom the caller acts.
    #[param(value_type = Option<EntityId>)]
    organiser_id: Option<String>,
}

/// `GET /api/seasons`: returns an organiser's seasons, the newest first. A page has at most 10.
#[utoipa::path(
    get, path = "/api/seasons", tag = "seasons", security((), ("session" = [])), params(SeasonsQuery, PageQuery),
    responses((status = 200, description = "A page of seasons", body = Vec<SeasonView>))
)]
pub async fn list_seasons(
    State(app): State<App>,
    identity: Identity,
    QueryOf(query): QueryOf<SeasonsQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let named: Option<UserId> = query.organiser_id.map(|id| path_id(&id, "organiserId")).transpose()?;
    let reader = identity.caller();
    let find = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        let own = reader.map(|reader| query::workplace(state, reader.principal())).transpose()?;
        let Some(organiser) = named.or(own) else { return Ok(Page { rows: Vec::new(), next: None }) };
        let Page { rows, next } = query::seasons(state, organiser, after, limit.min(PAGE_SEASONS_MAX))?;
        let views = rows.into_iter().filter_map(|id| read_view(&app, state, id, (reader, None)).transpose());
        Ok(Page { rows: views.collect::<Result<_, _>>()?, next })
    };
    Ok(listing.respond(&listing.read(&app, find).await?, |view| view))
}
