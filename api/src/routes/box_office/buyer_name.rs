//! The name in an order, under which staff and gates find its buyer.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::Command;
use holdfast_ledger::limits::BUYER_NAME_CHARS_MAX;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::declared::Need;
use crate::extract::holder::Holder;
use crate::extract::{PathText, idempotency};
use crate::routes::orders::owned;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::{marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

const ERASED_BUYER: &str = "The buyer's personal data was erased, so this order cannot get a name";

request! {
    /// The name of an order's buyer.
    #[schema(as = BuyerName)]
    pub struct NameBody<'a> {
        /// Up to 100 characters. An empty one or `null` removes the name.
        #[schema(required)]
        name: Change<String>,
    }
}

/// Reads the member `name`, which may be empty.
pub fn read_name(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    let name = errors.require(fields::text(raw).map(|text| tidy(&text)), "name", "Must be a string")?;
    errors.check_length(&name, "name", BUYER_NAME_CHARS_MAX);
    Some(name)
}

/// `PUT /api/orders/:orderId/name`: sets the buyer's name in one of the caller's orders of an organised show. The
/// show's staff and gates see it. Send it before the payment if the show has `asksName`.
/// Staff can correct the name in a sold order, and in a hold.
#[utoipa::path(
    put, path = "/api/orders/{id}/name", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    request_body = NameBody,
    responses(
        (status = 204, description = "The order has this name"),
        (status = 409, description = "The order has expired or is cancelled", body = Problem),
    )
)]
pub async fn set_buyer_name(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let name = {
        let mut errors = FieldErrors::default();
        let sent = body.parse_known::<NameBody>()?.name;
        let name = if sent.is_some_and(|name| name.get() == "null") {
            Some(String::new())
        } else {
            read_name(sent, &mut errors)
        };
        errors.settle(name)?
    };
    let order = path_id(&id, "orderId")?;
    // A key needs `buy` for its user's own order, and `sell` to work as staff.
    if caller.is_program() {
        let seen = app.read(Consistency::Linearizable, |state| query::order(state, order)).await?;
        if seen.value.as_ref().is_some_and(|order| order.user == caller.signed_in.user) {
            caller.check_scope(Need::Buy)?;
        } else if caller.check_scope(Need::Sell).is_err() {
            owned(seen.value, &caller, seen.index)?;
        }
    }
    let command = Command::SetBuyerName { order, name };
    let done = idempotency::once(&app, &caller, &headers, command).await?.map_err(|rejected| {
        let is_erased = rejected.refusal == Refusal::UserNotFound;
        let error = ApiError::from(rejected);
        if is_erased { error.message(ERASED_BUYER) } else { error }
    })?;
    Ok(marked(no_content(done.index), done.replayed))
}
