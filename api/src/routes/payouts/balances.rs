//! A seller's balances, statement and terms.

use std::io;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use holdfast_events::wire::name;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Permission, StatementRow, StatementSource};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, Cursor};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, QueryOf, ReadQuery, acting};
use crate::model::payouts::{BalanceView, PayoutTermsView, SignedAmount, StatementRowView};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

const CSV: &str = "text/csv";

/// `GET /api/sales/balance`: returns the seller's balance in each currency.
#[utoipa::path(
    get, path = "/api/sales/balance", tag = "tickets", security(("session" = [])),
    params(PageQuery),
    responses((status = 200, description = "A page of balances", body = Vec<BalanceView>))
)]
pub async fn seller_balance(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let own = BalanceFilter::Seller(acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?);
    let seen = listing.read(&app, |state, after, limit| query::balances(state, own, after, limit)).await?;
    Ok(listing.respond(&seen, BalanceView::new))
}

/// `GET /api/sales/terms`: returns whether the seller's next sale is paid out, and on which terms.
#[utoipa::path(
    get, path = "/api/sales/terms", tag = "tickets", security(("session" = [])),
    params(ReadQuery),
    responses((status = 200, description = "The terms", body = PayoutTermsView))
)]
pub async fn payout_terms(
    State(app): State<App>,
    caller: Caller,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::View, freshness).await?;
    let seen = app.read(freshness, |state| state.payout_control()).await?;
    Ok(json(StatusCode::OK, &PayoutTermsView::new(&seen.value.policy, seller), seen.index))
}

#[derive(Deserialize, ToSchema, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum StatementFormat {
    Json,
    Csv,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct StatementQuery {
    /// `csv` returns all rows as one file, like `Accept: text/csv`.
    #[param(inline)]
    format: Option<StatementFormat>,
}

/// `GET /api/sales/statement`: returns the changes of the seller's balances, newest first.
#[utoipa::path(
    get, path = "/api/sales/statement", tag = "tickets", security(("session" = [])),
    params(StatementQuery, PageQuery),
    responses(
        (status = 200, description = "A page of rows, or the file", content(
            (Vec<StatementRowView> = "application/json"), (String = "text/csv"),
        )),
    )
)]
pub async fn seller_statement(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    QueryOf(StatementQuery { format }): QueryOf<StatementQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    if format == Some(StatementFormat::Csv) || headers.get(header::ACCEPT).is_some_and(|accept| accept == CSV) {
        return Ok(file(app, seller));
    }
    let seen = listing.read(&app, |state, after, limit| query::statement(state, seller, after, limit)).await?;
    Ok(listing.respond(&seen, view))
}

fn view(row: &StatementRow) -> StatementRowView {
    let (order_id, payout_id, note) = match row.source.clone() {
        StatementSource::Order(order) => (Some(order), None, None),
        StatementSource::Payout(payout, reference) => (None, Some(payout), Some(reference)),
        StatementSource::Adjustment(reason) => (None, None, Some(reason)),
    };
    let (kind, currency, at) = (row.kind, row.currency, rfc3339(row.at_ms));
    StatementRowView {
        kind,
        amount: SignedAmount::new(row.amount_minor, currency),
        currency,
        at,
        order_id,
        payout_id,
        note,
    }
}

/// Streams the statement page by page. No cell has a user's text, so none needs quotes.
fn file(app: App, seller: UserId) -> Response {
    let line = |row: StatementRowView| {
        let ids = [row.order_id.map(|id| id.to_string()), row.payout_id.map(|id| id.to_string())];
        let [order, payout] = ids.map(Option::unwrap_or_default);
        format!("{},{},{},{},{order},{payout}\r\n", name(row.kind), row.amount, row.currency, row.at.as_str())
    };
    let pages = stream::try_unfold((app, Some(None)), move |(app, next): (App, Option<Option<Cursor>>)| async move {
        let Some(after) = next else { return Ok(None) };
        let read = |state: &Ledger| query::statement(state, seller, after.as_ref(), PAGE_ROWS_MAX);
        let page = app.node.read(Consistency::Stale, read).await.map_err(io::Error::other)?;
        io::Result::Ok(Some((page.rows.iter().map(view).map(line).collect::<String>(), (app, page.next.map(Some)))))
    });
    let columns = stream::iter([Ok("kind,amount,currency,at,orderId,payoutId\r\n".into())]);
    let headers = [
        (header::CONTENT_TYPE, CSV),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"statement.csv\""),
        (header::CACHE_CONTROL, "private, no-store"),
    ];
    (headers, Body::from_stream(columns.chain(pages))).into_response()
}
