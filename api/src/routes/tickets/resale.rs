//! Resale: a payer lists their ticket as a new one, which others order like any ticket.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_model::tickets::TicketView;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use utoipa::ToSchema;

use super::price::{self, BAD_PRICE};
use super::{chargeable, currency_of, ticket_response};
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::holder::Holder;
use crate::extract::{PathText, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, path_id, request};
use crate::wire::headers::{json, located, marked};
use crate::wire::shapes::{Amount, EntityId, IdempotencyParam, Problem};

request! {
    pub(super) struct NewResale<'a> {
        /// At most the price paid, less refunds.
        price: Required<Amount>,
    }
}

/// `POST /api/tickets/:id/resale`: lists a ticket that the caller has paid for and holds. Its code is suspended while
/// the listing exists. When a buyer's payment is captured, the caller is refunded the price on their own charge.
#[utoipa::path(
    post, path = "/api/tickets/{id}/resale", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    request_body = NewResale,
    responses(
        (status = 201, description = "The listing: a new ticket with `resaleOf`", body = TicketView,
            headers(("Location" = String, description = "The listing"))),
        (status = 409, description = "The ticket cannot be resold, or not at this price", body = Problem),
    )
)]
pub(super) async fn list_resale(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (ticket, currency): (TicketId, _) = (path_id(&id, "id")?, currency_of(&app, &id).await?);
    let mut errors = FieldErrors::default();
    let price = price::read(body.parse_known::<NewResale>()?.price, currency, BAD_PRICE, &mut errors);
    let price = errors.settle(price)?;
    chargeable::new_price(&app, Some(price), currency)?;
    let done = idempotency::once(&app, &caller, &headers, Command::ListResale { ticket, price }).await??;
    let Reply::Ticket { ticket: listing, .. } = done.reply else { unreachable!("a resale replies with its listing") };
    let response = ticket_response(&app, &caller, StatusCode::CREATED, listing, &done).await?;
    Ok(located(response, &format!("/api/tickets/{listing}")))
}

/// The result of a withdrawal.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct ResaleWithdrawal {
    #[schema(value_type = EntityId)]
    listing_id: TicketId,
    /// `ended`, or `listed` while a buyer has the listing.
    status: &'static str,
}

/// `DELETE /api/tickets/:id/resale`: withdraws the caller's resale, named by their ticket or by its listing. Their code
/// is then valid again.
#[utoipa::path(
    delete, path = "/api/tickets/{id}/resale", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 200, description = "The resale has ended", body = ResaleWithdrawal),
        (status = 202, description = "A buyer has locked it. It ends unless they pay", body = ResaleWithdrawal),
        (status = 409, description = "A buyer has paid for it", body = Problem),
    )
)]
pub(super) async fn withdraw_resale(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::WithdrawResale { ticket: path_id(&id, "id")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Ticket { ticket: listing_id, .. } = done.reply else {
        unreachable!("a resale replies with its listing")
    };
    let seen = app.read_own(done.index, |state| query::ticket(state, listing_id)).await?;
    let (code, status) = match seen.value.is_some_and(|listing| listing.withdrawn) {
        true => (StatusCode::OK, "ended"),
        false => (StatusCode::ACCEPTED, "listed"),
    };
    Ok(marked(json(code, &ResaleWithdrawal { listing_id, status }, seen.index), done.replayed))
}
