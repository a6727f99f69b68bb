//! What buyers are still owed, and the shows whose cancellation a restore has undone.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Claims, Command, MoneyAction};
use holdfast_ledger::query;
use holdfast_model::orders::OrderView;
use holdfast_model::refunds::{HeldRefunds, OwedRefund, RefundView, SuspendedShow};
use http::{HeaderMap, StatusCode};

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{Fresh, PageQuery, PathText, PathTexts, ReadQuery, idempotency};
use crate::routes::expected::ActionBody;
use crate::routes::refund_requests::ReasonBody;
use crate::routes::refunds::refund_view;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

/// `GET /api/operator/refunds-owed`: returns the refunds that are in progress or have failed, by order, oldest first.
#[utoipa::path(
    get, path = "/api/operator/refunds-owed", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery), responses((status = 200, description = "A page of refunds", body = Vec<OwedRefund>))
)]
pub async fn refunds_owed(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let seen = listing.read(&app, query::refunds_owed).await?;
    Ok(listing.respond(&seen, |(order_id, id, refund)| OwedRefund {
        order_id: *order_id,
        currency: refund.currency,
        refund: RefundView { failure: refund.failure.clone(), ..refund_view((*id, refund.clone())) },
    }))
}

/// `POST /api/operator/orders/:orderId/refunds/:refundId/paid`: records that a failed refund was paid in another way,
/// such as by a bank transfer. It moves no money.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/refunds/{refundId}/paid", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam), request_body = Option<ActionBody>,
    responses(
        (status = 200, description = "The order, with the refund done", body = OrderView),
        (status = 409, description = "The refund has not failed, or a dispute is open", body = Problem),
    )
)]
pub async fn record_manual_refund(
    State(app): State<App>,
    operator: Operator,
    PathTexts(id, refund): PathTexts,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (order, refund) = (path_id(&id, "orderId")?, path_id(&refund, "refundId")?);
    let command = MoneyAction::RecordManualRefund { order, refund }.expecting(ActionBody::read(&body)?);
    super::orders::act(&app, operator, &headers, order, command, StatusCode::OK).await
}

/// `POST /api/operator/orders/:orderId/refunds/:refundId/withdraw`: ends a refund that is owed or has failed, without
/// money. The buyer can read the reason.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/refunds/{refundId}/withdraw", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam), request_body = ReasonBody,
    responses(
        (status = 200, description = "The order, with the refund withdrawn", body = OrderView),
        (status = 409, description = "The provider may have the refund", body = Problem),
    )
)]
pub async fn withdraw_refund(
    State(app): State<App>,
    operator: Operator,
    PathTexts(id, refund): PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (order, refund) = (path_id(&id, "orderId")?, path_id(&refund, "refundId")?);
    let (reason, expected) = ReasonBody::read(&body)?;
    let command = MoneyAction::WithdrawClaim { order, claims: Claims::One(refund), reason, tagged: Default::default() }
        .expecting(expected);
    super::orders::act(&app, operator, &headers, order, command, StatusCode::OK).await
}

/// `POST /api/operator/orders/:orderId/settle-overpayment`: takes an overpaid order off the list of payments that need
/// an operator. It moves no money.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/settle-overpayment", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam),
    responses((status = 200, description = "The order", body = OrderView))
)]
pub async fn settle_overpayment(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let command = Command::SettleOverpayment { order, tagged: Default::default() };
    super::orders::act(&app, operator, &headers, order, command, StatusCode::OK).await
}

/// `GET /api/operator/refunds-held`: returns the sums of the refunds that wait for the shop's balance at the provider.
#[utoipa::path(
    get, path = "/api/operator/refunds-held", tag = "operators", security(("session" = ["operator-read"])),
    params(ReadQuery), responses((status = 200, description = "A sum for each currency", body = Vec<HeldRefunds>))
)]
pub async fn refunds_held(
    State(app): State<App>,
    _: OperatorReader,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let seen = app.read(freshness, query::refunds_held).await?;
    let sums = seen.value.into_iter().map(|(currency, sum)| HeldRefunds {
        currency,
        refunds: sum.refunds,
        amount_minor: sum.amount_minor,
    });
    Ok(json(StatusCode::OK, &sums.collect::<Vec<_>>(), seen.index))
}

/// `GET /api/operator/suspended-shows`: returns the shows for whose cancellation a restored ledger has found a refund.
/// Each sells nothing until it is cancelled again, or its sale is resumed.
#[utoipa::path(
    get, path = "/api/operator/suspended-shows", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery), responses((status = 200, description = "A page of shows", body = Vec<SuspendedShow>))
)]
pub async fn suspended_shows(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let seen = listing.read(&app, query::shows_suspended).await?;
    Ok(listing.respond(&seen, |(id, show)| SuspendedShow {
        id: *id,
        name: show.details.name.as_str().into(),
        venue: show.details.venue.as_str().into(),
    }))
}

/// `POST /api/operator/suspended-shows/:showId/resume`: lets a suspended show sell again.
#[utoipa::path(
    post, path = "/api/operator/suspended-shows/{id}/resume", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam),
    responses((status = 200, description = "The show is not suspended"))
)]
pub async fn resume_sale(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::ResumeSale { show: path_id(&id, "showId")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(json(StatusCode::OK, &serde_json::Map::new(), done.decided_at), done.replayed))
}
