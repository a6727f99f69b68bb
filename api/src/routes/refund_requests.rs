//! Buyers' requests for a refund. A buyer asks at the order, and an operator answers there.
//!
//! An operator grants a request by the refund itself, and refuses it with a reason that the buyer reads. Since version
//! 3 of the cluster.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::Command;
use holdfast_ledger::limits::REASON_LETTERS_MAX;
use holdfast_ledger::query;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::routes::orders::{OrderView, respond};
use crate::wire::cards;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, Complaints, Members, Raw, path_id};
use crate::wire::headers::marked;
use crate::wire::shapes::{IdempotencyParam, Problem};

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(ask))
}

/// The reason for a request, or for its refusal.
#[derive(Deserialize, ToSchema)]
#[schema(as = Reason)]
pub struct ReasonBody<'a> {
    /// Up to 500 letters.
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    reason: Raw<'a>,
}

impl Members for ReasonBody<'_> {
    const KNOWN: &'static [&'static str] = &["reason"];
}

impl ReasonBody<'_> {
    /// Returns the reason; empty if there is none.
    pub fn read(&self) -> Result<String, ApiError> {
        let mut complaints = Complaints::default();
        let reason = complaints.optional(self.reason, fields::text, "reason", "Must be a text");
        let reason = reason.map(|reason| tidy(&reason)).unwrap_or_default();
        if reason.chars().count() > REASON_LETTERS_MAX {
            complaints.add("reason", "too_long", format!("Use at most {REASON_LETTERS_MAX} letters"));
        }
        // The reason is stored as it is.
        if cards::has_number(&reason) {
            complaints.add("reason", "raw_card_number", "Leave the card number out: we know which card was charged");
        }
        complaints.settle(Some(reason))
    }

    /// Returns the reason, which must be given.
    pub fn required(&self) -> Result<String, ApiError> {
        let reason = self.read()?;
        if reason.is_empty() {
            return Err(ApiError::bad_field("reason", "invalid", "Give the buyer a reason"));
        }
        Ok(reason)
    }
}

/// `POST /api/orders/:orderId/refund-request` `{reason}`: asks for the money of the caller's own complete order. An
/// operator answers, and the order shows the answer. Since version 3 of the cluster.
#[utoipa::path(
    post, path = "/api/orders/{id}/refund-request", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = ReasonBody,
    responses(
        (status = 201, description = "The order, with the request", body = OrderView),
        (status = 409, description = "It is not paid, or the buyer has asked before", body = Problem),
    )
)]
async fn ask(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let reason = body.parse_known::<ReasonBody>()?.read()?;
    let done = idempotency::once(&app, &caller, &headers, Command::AskRefund { order, reason }).await??;
    // The request is read from this node's state, so this node must have it.
    let seen = app.read_own(done.index, |state| query::order(state, order)).await?;
    Ok(marked(respond(&app, StatusCode::CREATED, order, seen, None).await?, done.replayed))
}
