//! The totals of sales and refunds: of a seller, of a show, over time, and of the whole shop.
//!
//! They are counters in the ledger, so they are exact at any size.

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::{Rfc3339, parse_rfc3339, rfc3339};
use holdfast_ledger::entities::{Permission, RefundSum, RefundSums, Show, Takings};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page, TakingsRow};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::takings::{RefundSumView, RefundSumsView, ShowMoneyView, TakingsView};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger, Reading};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::paging::Paging;
use crate::extract::roles::OperatorReader;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, PathText, QueryOf, ReadQuery, acting};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, Problem};

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;
/// How far back the shop's takings are added up, in days.
const SINCE_DAYS_MAX: u64 = 32;

pub fn routes() -> ApiRoutes {
    let of_sellers = ApiRoutes::default()
        .route(routes!(totals), Need::Read, Load::Exempt)
        .errors(&["sales_not_recorded"])
        .route(routes!(by_show), Need::Read, Load::Exempt)
        .errors(&["sales_not_recorded"])
        .route(routes!(by_day), Need::Read, Load::Exempt)
        .errors(&["sales_not_recorded"]);
    of_sellers
        .route(routes!(of_show), Need::SellOrRead, Load::Exempt)
        .errors(&["sales_not_recorded"])
        .route(routes!(by_hour), Need::SellOrRead, Load::Exempt)
        .errors(&["sales_not_recorded"])
        .route(routes!(of_shop), Need::SignIn, Load::Exempt)
        .errors(&["sales_not_recorded"])
}

fn takings_view(&TakingsRow { from_ms, currency, takings, resales, .. }: &TakingsRow) -> TakingsView {
    let price = |minor: i128| u64::try_from(minor).ok().map(|minor| Price::new(minor, currency));
    let bounded = |minor: i128| minor.clamp(i64::MIN.into(), i64::MAX.into()) as i64;
    TakingsView {
        from: (from_ms > 0).then(|| rfc3339(from_ms)),
        currency,
        sales: takings.sales,
        sales_refunded: takings.sales_refunded,
        sold: Price::new(takings.sold_minor, currency),
        sold_minor: takings.sold_minor,
        refunded: price(takings.returned_minor()),
        refunded_minor: bounded(takings.returned_minor()),
        earned: price(takings.earned_minor()),
        earned_minor: bounded(takings.earned_minor()),
        sales_replaced: resales.replaced,
        resale_refunded_minor: resales.refunded_minor,
    }
}

/// A seller's takings in one show.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = ShowTakings)]
#[serde(rename_all = "camelCase")]
struct ShowTakingsView<'a> {
    /// Absent for the tickets that belong to no show, like the next three members.
    #[schema(value_type = Option<EntityId>)]
    show_id: Option<ShowId>,
    event_name: Option<&'a str>,
    starts_at: Option<Rfc3339>,
    time_zone: Option<&'a str>,
    #[serde(flatten)]
    takings: TakingsView,
}

fn refund_sums_view((currency, sums): (Currency, RefundSums)) -> RefundSumsView {
    let [owed, pending, done, failed] =
        [sums.owed, sums.pending, sums.done, sums.failed].map(|RefundSum { refunds, amount_minor }| RefundSumView {
            refunds,
            amount: Price::new(amount_minor, currency),
            amount_minor,
        });
    RefundSumsView { currency, owed, pending, done, failed }
}

/// Runs a query, unless the ledger has not recorded its earlier sales yet.
fn recorded<T>(state: &Ledger, read: impl FnOnce() -> Result<T, StoreError>) -> Result<Option<T>, StoreError> {
    query::sales_are_recorded(state).then(read).transpose()
}

/// Returns the result of [`recorded`], or 409.
fn required<T>(seen: &Reading<Option<T>>) -> Result<&T, ApiError> {
    seen.value.as_ref().ok_or_else(|| not_recorded().log_index(seen.index))
}

/// Returns the error of a node that is still migrating the sales of an old shop.
pub fn not_recorded() -> ApiError {
    ApiError::conflict("sales_not_recorded", "The shop is still recording its earlier sales")
}

/// `GET /api/sales/totals`: returns the totals of all the caller's sales, one for each currency.
#[utoipa::path(
    get, path = "/api/sales/totals", tag = "tickets", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The totals", body = Vec<TakingsView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn totals(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, freshness).await?;
    let seen = app.read(freshness, |state| recorded(state, || query::takings_of_seller(state, seller))).await?;
    Ok(json(StatusCode::OK, &required(&seen)?.iter().map(takings_view).collect::<Vec<_>>(), seen.index))
}

/// `GET /api/sales/shows`: returns the caller's totals for each show, the newest show first.
#[utoipa::path(
    get, path = "/api/sales/shows", tag = "tickets", security(("session" = [])), params(PageQuery),
    responses(
        (status = 200, description = "A page of totals", body = Vec<ShowTakingsView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn by_show(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        recorded(state, || {
            let Page { rows, next } = query::takings_by_show(state, seller, after, limit)?;
            let show = |row: &TakingsRow| row.show.map_or(Ok(None), |show| query::show(state, show));
            let rows = rows.into_iter().map(|row| Ok((row, show(&row)?))).collect::<Result<_, StoreError>>()?;
            Ok(Page { rows, next })
        })
    };
    let seen = listing.read(&app, read).await?;
    Ok(listing.respond_with_page(required(&seen)?, seen.index, show_takings))
}

fn show_takings((row, show): &(TakingsRow, Option<Show>)) -> ShowTakingsView<'_> {
    let details = show.as_ref().map(|show| &show.details);
    ShowTakingsView {
        show_id: row.show,
        event_name: details.map(|details| details.name.as_str()),
        starts_at: details.map(|details| rfc3339(details.starts_ms)),
        time_zone: details.and_then(|details| details.zone.as_deref()),
        takings: takings_view(row),
    }
}

/// `GET /api/sales/days`: returns the caller's takings for each day in UTC that has any, newest first.
#[utoipa::path(
    get, path = "/api/sales/days", tag = "tickets", security(("session" = [])), params(PageQuery),
    responses(
        (status = 200, description = "A page of days", body = Vec<TakingsView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn by_day(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        recorded(state, || query::takings_by_day(state, seller, after, limit))
    };
    let seen = listing.read(&app, read).await?;
    Ok(listing.respond_with_page(required(&seen)?, seen.index, takings_view))
}

/// `GET /api/shows/:id/takings`: returns the caller's totals in a show, and for its organiser the refunds by status.
#[utoipa::path(
    get, path = "/api/shows/{id}/takings", tag = "shows", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The show's totals", body = ShowMoneyView),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn of_show(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let seller = acting::seller_in(&app, &caller, id, Permission::Sales, freshness).await?;
    let read = |state: &Ledger| {
        recorded(state, || {
            let Some(show) = super::shows::visible(state, id, Some(&caller))? else { return Ok(None) };
            let totals = query::takings_of_show(state, seller, id)?.iter().map(takings_view).collect();
            let sums = if show.organiser == Some(seller) { query::refund_sums(state, id)? } else { Vec::new() };
            Ok(Some(ShowMoneyView { totals, refunds: sums.into_iter().map(refund_sums_view).collect() }))
        })
    };
    let seen = app.read(freshness, read).await?;
    let money = required(&seen)?.as_ref().ok_or_else(|| ApiError::not_found("show_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, money, seen.index))
}

/// `GET /api/shows/:id/takings/hours`: returns the caller's takings in a show for each hour that has any, oldest first.
#[utoipa::path(
    get, path = "/api/shows/{id}/takings/hours", tag = "shows", security(("session" = [])), params(PageQuery),
    responses(
        (status = 200, description = "A page of hours", body = Vec<TakingsView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn by_hour(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    listing: Paging,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let seller = acting::seller_in(&app, &caller, id, Permission::Sales, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        recorded(state, || {
            let show = super::shows::visible(state, id, Some(&caller))?;
            show.map(|_| query::takings_by_hour(state, seller, id, after, limit)).transpose()
        })
    };
    let seen = listing.read(&app, read).await?;
    let page = required(&seen)?.as_ref().ok_or_else(|| ApiError::not_found("show_not_found").log_index(seen.index))?;
    Ok(listing.respond_with_page(page, seen.index, takings_view))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct SinceQuery {
    /// A time in the last 32 days (RFC 3339), rounded down to a quarter of an hour. Default: midnight in UTC.
    since: Option<String>,
}

/// `GET /api/operator/takings`: returns the takings of all sellers since a time, one for each currency.
#[utoipa::path(
    get, path = "/api/operator/takings", tag = "operators", security(("session" = ["operator-read"])),
    params(SinceQuery, ReadQuery),
    responses(
        (status = 200, description = "The totals", body = Vec<TakingsView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn of_shop(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(asked): QueryOf<SinceQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let seen = app.read(freshness, |state| recorded(state, || Ok(()))).await?;
    required(&seen)?;
    let since_ms = asked.since.as_deref().map_or(Some(seen.now_ms - seen.now_ms % DAY_MS), parse_rfc3339);
    let since_ms = since_ms.filter(|since_ms| seen.now_ms.saturating_sub(*since_ms) <= SINCE_DAYS_MAX * DAY_MS);
    let message = format!("since must be a time in the last {SINCE_DAYS_MAX} days, such as 2031-07-26T00:00:00Z");
    let since_ms = since_ms.ok_or_else(|| ApiError::bad_field("since", "invalid", message))?;
    let (mut sums, mut after) = (BTreeMap::<String, TakingsRow>::new(), None::<Cursor>);
    loop {
        // One read per page, so that a long read does not delay applying entries.
        let read = |state: &Ledger| query::takings_of_shop(state, since_ms, after.as_ref(), PAGE_ROWS_MAX);
        let page = app.read(Consistency::Stale, read).await?.value;
        for row in page.rows {
            let sum = TakingsRow { from_ms: 0, takings: Takings::default(), resales: Default::default(), ..row };
            let sum = sums.entry(row.currency.to_string()).or_insert(sum);
            sum.takings.add(&row.takings);
            sum.resales.add(&row.resales);
        }
        after = page.next;
        if after.is_none() {
            return Ok(json(StatusCode::OK, &sums.values().map(takings_view).collect::<Vec<_>>(), seen.index));
        }
    }
}
