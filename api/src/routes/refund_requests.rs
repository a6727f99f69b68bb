//! Buyers' refund requests.
//!
//! An operator grants a request by refunding the order, or refuses it with a reason that the buyer sees. A
//! request lists tickets, and [their sellers](super::refund_decisions) can decide too.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Command, Expected};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::limits::{ORDER_TICKETS_MAX, REASON_CHARS_MAX};
use holdfast_ledger::query;
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::{PathText, idempotency};
use crate::routes::expected::{ExpectedBody, read_expected};
use crate::routes::orders::respond;
use crate::wire::cards;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::marked;
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(ask), Need::Buy, Load::Exempt)
        .takes_if_match()
        .errors(&["already_refunded not_refundable order_refunded refund_asked refund_deadline_passed refund_failed"])
        .errors(&["refund_refused ticket_not_found ticket_resold ticket_transferred too_many_requests"])
        .original()
}

request! {
    /// The reason for which a buyer gets no money.
    #[schema(as = Reason)]
    pub struct ReasonBody<'a> {
        /// Up to 500 characters.
        reason: Required<String>,
        expected: Option<ExpectedBody>,
    }
}

impl ReasonBody<'_> {
    pub fn read(body: &JsonBody) -> Result<(String, Expected), ApiError> {
        let sent = body.parse_known::<ReasonBody>()?;
        let reason = read_reason(sent.reason)?;
        if reason.is_empty() {
            return Err(ApiError::bad_field("reason", "invalid", "Give the buyer a reason"));
        }
        Ok((reason, read_expected(sent.expected)?))
    }
}

/// Returns the reason; empty if there is none.
fn read_reason(raw: Raw<'_>) -> Result<String, ApiError> {
    let mut errors = FieldErrors::default();
    let reason = errors.optional(raw, fields::text, "reason", "Must be a string");
    let reason = reason.map(|reason| tidy(&reason)).unwrap_or_default();
    if reason.chars().count() > REASON_CHARS_MAX {
        errors.add("reason", "too_long", format!("Use at most {REASON_CHARS_MAX} characters"));
    }
    // The reason is stored as it is.
    if cards::has_number(&reason) {
        errors.add("reason", "raw_card_number", "Leave the card number out: we know which card was charged");
    }
    errors.settle(Some(reason))
}

request! {
    /// A refund request.
    #[schema(as = NewRefundRequest)]
    #[serde(rename_all = "camelCase")]
    struct RequestBody<'a> {
        /// Up to 500 characters.
        reason: Option<String>,
        /// Default: all tickets that can be refunded.
        ticket_ids: Change<Vec<EntityId>>,
    }
}

/// Reads the member `ticketIds`, if it is there.
pub fn ticket_ids(raw: Raw<'_>) -> Result<Option<Vec<TicketId>>, ApiError> {
    let read = |raw| {
        let ids: Vec<TicketId> = fields::array(Some(raw), ORDER_TICKETS_MAX)?
            .into_iter()
            .map(|id| fields::id(Some(id)))
            .collect::<Option<_>>()?;
        let is_repeated = (0..ids.len()).any(|at| ids[..at].contains(&ids[at]));
        (!ids.is_empty() && !is_repeated).then_some(ids)
    };
    let invalid = || ApiError::bad_field("ticketIds", "invalid", "Name one or more tickets of the order, each once");
    raw.map(|raw| read(raw).ok_or_else(invalid)).transpose()
}

/// `POST /api/orders/:orderId/refund-request` `{reason, ticketIds}`: requests a refund of tickets in one of the
/// caller's complete orders. The seller or an operator decides, and the order shows the decision. After a change of
/// show, date or seat, the request is granted immediately, unless the seller has sent the ticket.
#[utoipa::path(
    post, path = "/api/orders/{id}/refund-request", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = RequestBody,
    responses(
        (status = 201, description = "The order, with the request", body = OrderView),
        (status = 409, description = "Not paid, past the deadline, or already requested", body = Problem),
    )
)]
async fn ask(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let body = body.parse_known::<RequestBody>()?;
    let reason = read_reason(body.reason)?;
    let command = Command::AskTicketRefund { order, tickets: ticket_ids(body.ticket_ids)?, reason };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    // The refund request is read from this node's state, so this node must have applied it.
    let seen = app.read_own(done.index, |state| query::order(state, order)).await?;
    Ok(marked(respond(&app, StatusCode::CREATED, order, seen, None).await?, done.replayed))
}
