//! What staff do with an order of their show: refund it, put its seats on sale again, and send its tickets.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Claims, Command, MoneyAction};
use holdfast_ledger::id::{OrderId, ShowId};
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use super::view::{Reader, respond_to_command};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::no_body::OptionalBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathTexts, address_quota, idempotency};
use crate::routes::expected::ActionBody;
use crate::routes::refund_part::RefundBody;
use crate::routes::refund_requests::{ReasonBody, ticket_ids};
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, path_id, request};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

pub(super) fn ids(PathTexts(show, order): &PathTexts) -> Result<(ShowId, OrderId), ApiError> {
    Ok((path_id(show, "id")?, path_id(order, "orderId")?))
}

/// `POST /api/shows/:id/orders/:orderId/refund`: refunds this date's part of an order. The body has `ticketIds` or
/// `amount`; without a body, all that is left is refunded. For an issued order, it records that the caller has repaid
/// the money. For the organiser and managers.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/refund", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<RefundBody>,
    responses(
        (status = 202, description = "The refund is owed or done; the order lists it", body = OrderView),
        (status = 409, description = "Nothing was charged, or less is left; no money moves", body = Problem),
    )
)]
pub async fn refund_show_order(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let (part, expected) = RefundBody::read(&body)?;
    let command = MoneyAction::RefundShowOrder { show, order, part }.expecting(expected);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::ACCEPTED, (Reader::new(show, &caller), order), &done).await
}

/// `POST /api/shows/:id/orders/:orderId/repaid`: records that the box office has repaid all that an issued order or a
/// bank transfer is owed. It moves no money. For the organiser and managers.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/repaid", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<ActionBody>,
    responses(
        (status = 200, description = "The order is owed nothing", body = OrderView),
    )
)]
pub async fn record_repaid(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let command = MoneyAction::RecordRepaid { show, order }.expecting(ActionBody::read(&body)?);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

/// `POST /api/shows/:id/orders/:orderId/unpaid`: ends an order whose invoice was never paid, or a bank transfer that was
/// confirmed by mistake. Its tickets are void, and it gets a credit note without a repayment. As after a refund, standing
/// tickets go on sale at once, and seats have `offSale` until they are sent to `…/relist`. For the organiser and managers.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/unpaid", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<ActionBody>,
    responses(
        (status = 200, description = "The order has ended", body = OrderView),
        (status = 409, description = "The order is not on invoice", body = Problem),
    )
)]
pub async fn record_unpaid(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let command =
        MoneyAction::RecordUnpaid { show, order, tagged: Default::default() }.expecting(ActionBody::read(&body)?);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

/// `POST /api/shows/:id/orders/:orderId/withdraw-refunds`: ends all that the box office owes for an order, without
/// money. The buyer can read the reason. For the organiser and managers.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/withdraw-refunds", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = ReasonBody,
    responses((status = 200, description = "The box office owes nothing for the order", body = OrderView))
)]
pub async fn withdraw_repayments(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let (reason, expected) = ReasonBody::read(&body)?;
    let command =
        MoneyAction::WithdrawClaim { order, claims: Claims::OfBoxOffice(show), reason, tagged: Default::default() }
            .expecting(expected);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

request! {
    /// The seats to put on sale again.
    #[schema(as = RefundedSeats)]
    #[serde(rename_all = "camelCase")]
    pub struct RelistBody<'a> {
        ticket_ids: Required<Vec<EntityId>>,
    }
}

/// `POST /api/shows/:id/orders/:orderId/relist`: puts refunded seats on sale again. A seat whose refund is in
/// progress follows when the money has arrived. For the organiser and managers.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/relist", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = RelistBody,
    responses(
        (status = 200, description = "The order", body = OrderView),
        (status = 409, description = "The buyer keeps a ticket, or the show is cancelled", body = Problem),
    )
)]
pub async fn relist_refunded(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let tickets = ticket_ids(body.parse_known::<RelistBody>()?.ticket_ids)?;
    let tickets = tickets.ok_or_else(|| ApiError::bad_field("ticketIds", "required", "Name the refunded seats"))?;
    let done = idempotency::once(&app, &caller, &headers, Command::RelistRefunded { show, order, tickets }).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

request! {
    /// The right address of an order's buyer.
    #[schema(as = BuyerEmail)]
    pub struct BuyerEmailBody<'a> {
        email: Required<String>,
    }
}

/// `PUT /api/shows/:id/orders/:orderId/email`: sets or corrects the address of an order that was bought as a guest, also
/// after an account has received it, and sends its tickets there. A correction replaces the codes, and the old address
/// is told. For the show's staff.
#[utoipa::path(
    put, path = "/api/shows/{id}/orders/{orderId}/email", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = BuyerEmailBody,
    responses(
        (status = 200, description = "The order. The email is queued", body = OrderView),
        (status = 409, description = "It was bought with an account, or from other sellers too", body = Problem),
    )
)]
pub async fn correct_buyer_email(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    path: PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<BuyerEmailBody, OrderView>();
    let (show, order) = ids(&path)?;
    let command = {
        let mut errors = FieldErrors::default();
        let email = new_email(body.parse_known::<BuyerEmailBody>()?.email, &mut errors);
        Command::CorrectBuyerEmail { show, order, email: errors.settle(email)? }
    };
    let limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

/// `POST /api/shows/:id/orders/:orderId/resend`: emails the buyer the upcoming tickets of this order again. For the
/// show's staff.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/resend", tag = "box office", security(("session" = [])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The order. The email is queued", body = OrderView),
    )
)]
pub async fn resend_order(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    path: PathTexts,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let command = Command::ResendOrder { show, order };
    let limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}
