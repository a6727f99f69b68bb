//! Charges that pay for no order, and an operator's decision about them.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::payments::lost_charges::LostChargeView;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::LostChargeStatus;
use holdfast_ledger::query;
use http::{HeaderMap, StatusCode};

use crate::app::App;
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PageQuery, PathText, QueryOf, idempotency};
use crate::services::lost_charges::{LostChargeQuery, page};
use crate::wire::error::ApiError;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

/// `GET /api/operator/lost-charges`: returns the charges that pay for no order, because they arrived too late or a
/// restore has lost their payment.
#[utoipa::path(
    get, path = "/api/operator/lost-charges", tag = "operators", security(("session" = ["operator-read"])),
    params(LostChargeQuery, PageQuery),
    responses((status = 200, description = "A page of those that are neither refunded nor kept", body = Vec<LostChargeView>))
)]
pub async fn list(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(filter): QueryOf<LostChargeQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    page(&app, filter, listing).await
}

/// `POST /api/operator/lost-charges/:key/refund`: requests a refund of a lost charge. `key` is the provider's id of the
/// charge.
#[utoipa::path(
    post, path = "/api/operator/lost-charges/{key}/refund", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The refund is requested", body = LostChargeView),
        (status = 409, description = "It is refunded already", body = Problem),
    )
)]
pub async fn refund(
    State(app): State<App>,
    operator: Operator,
    PathText(intent_id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    settle(&app, operator, &headers, intent_id, LostChargeStatus::Refunding).await
}

/// `POST /api/operator/lost-charges/:key/keep`: keeps the money, because the buyer gets their tickets in another way.
#[utoipa::path(
    post, path = "/api/operator/lost-charges/{key}/keep", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The money is kept", body = LostChargeView),
        (status = 409, description = "It is refunded already", body = Problem),
    )
)]
pub async fn keep(
    State(app): State<App>,
    operator: Operator,
    PathText(intent_id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    settle(&app, operator, &headers, intent_id, LostChargeStatus::Kept).await
}

/// `POST /api/operator/lost-charges/:key/paid`: records that what is left of the charge was paid back in another way,
/// such as by a bank transfer. It moves no money.
#[utoipa::path(
    post, path = "/api/operator/lost-charges/{key}/paid", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "It counts as refunded", body = LostChargeView),
        (status = 409, description = "Its refund is in progress", body = Problem),
    )
)]
pub async fn record_paid(
    State(app): State<App>,
    operator: Operator,
    PathText(intent_id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    settle(&app, operator, &headers, intent_id, LostChargeStatus::Refunded).await
}

async fn settle(
    app: &App,
    Operator(caller): Operator,
    headers: &HeaderMap,
    intent_id: String,
    status: LostChargeStatus,
) -> Result<Response, ApiError> {
    let command = Command::SettleLostCharge { intent_id: intent_id.clone(), status };
    let done = idempotency::once(app, &caller, headers, command).await??;
    let seen = app.read_own(done.index, |state| query::lost_charge(state, &intent_id)).await?;
    let charge = seen.value.ok_or_else(|| ApiError::not_found("payment_not_found").log_index(seen.index))?;
    Ok(marked(json(StatusCode::OK, &LostChargeView::new(&intent_id, &charge), seen.index), done.replayed))
}
