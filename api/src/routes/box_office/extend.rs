//! More time for an order: a buyer extends their lock, and staff a hold.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use super::view::{Reader, respond_to_command};
use crate::app::App;
use crate::extract::declared::Need;
use crate::extract::holder::Holder;
use crate::extract::{PathText, idempotency};
use crate::routes::orders;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::{IdempotencyParam, Problem};

/// `POST /api/orders/:orderId/extend`: extends a live lock, as often as the policy allows. The show's staff
/// extend a hold in this way.
#[utoipa::path(
    post, path = "/api/orders/{id}/extend", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 200, description = "The order, with its new deadline", body = OrderView),
        (status = 409, description = "The lock cannot be extended", body = Problem),
    )
)]
pub async fn extend(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let hold = orders::left_to_staff(&app, &caller, order).await?.filter(|hold| hold.user != caller.signed_in.user);
    let Some(show) = hold.and_then(|hold| hold.shows.first().copied()) else {
        caller.check_scope(Need::Buy)?;
        let done = idempotency::once(&app, &caller, &headers, Command::ExtendLock { order }).await??;
        return orders::respond_to_command(&app, StatusCode::OK, &done).await;
    };
    caller.check_scope(Need::Sell)?;
    let command = Command::ExtendHold { order, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}
