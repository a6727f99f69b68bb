//! A seller's balances and terms.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::query;
use holdfast_ledger::query::BalanceFilter;
use holdfast_model::payouts::{BalanceView, PayoutTermsView};
use http::StatusCode;

use crate::app::App;
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, ReadQuery, acting};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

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
