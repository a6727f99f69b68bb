//! Exchanges paid tickets for other seats, or for another date.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, Exchange, ExchangeFields, ExchangeStock};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::{Field, Refusal};
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use super::actions::ids;
use super::view::{Reader, respond_to_command};
use crate::app::{App, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathTexts, address_quota, idempotency};
use crate::routes::refund_requests::ticket_ids;
use crate::routes::seasons::in_orders::read_overrides;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, request};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

const ONE_SEAT_EACH: &str = "Choose one new seat for each ticket";

request! {
    /// Tickets of an order, and what the buyer gets for them.
    #[schema(as = Exchange)]
    #[serde(rename_all = "camelCase")]
    pub struct ExchangeBody<'a> {
        /// Add-ons among tickets become the new date's add-ons of the same name.
        ticket_ids: Required<Vec<EntityId>>,
        to: Required<TargetBody>,
        /// `true`: the add-ons that `ticketIds` omits stay on their date. By default, they go along with its last ticket.
        leave_add_ons: Option<bool>,
        /// The `ticketIds` of the error `seat_renewable`, to take these seats from their holders.
        override_renewals: Option<Vec<EntityId>>,
    }
}

request! {
    /// The new tickets: either `ticketIds` or `categoryId`.
    #[schema(as = ExchangeTarget)]
    #[serde(rename_all = "camelCase")]
    struct TargetBody<'a> {
        /// The same show, or another date of its production.
        show_id: Required<EntityId>,
        /// One seat for each old ticket that is no add-on, in the same order.
        ticket_ids: Option<Vec<EntityId>>,
        /// The best adjacent seats of this category, or standing tickets.
        category_id: Option<EntityId>,
    }
}

impl TargetBody<'_> {
    fn read(&self, quantity: usize, errors: &mut FieldErrors) -> Option<(ShowId, ExchangeStock)> {
        let show = errors.require(fields::id(self.show_id), "showId", "Must be the id of a show");
        let stock = match (self.ticket_ids, self.category_id) {
            (Some(_), None) => {
                let seats = ticket_ids(self.ticket_ids).ok().flatten().filter(|seats| seats.len() <= quantity);
                errors.require(seats, "ticketIds", ONE_SEAT_EACH).map(ExchangeStock::Seats)
            }
            (None, Some(_)) => errors
                .require(fields::id(self.category_id), "categoryId", "Must be the id of a category")
                .map(ExchangeStock::Best),
            _ => errors.require(None, "ticketIds", "Choose either seats or a category"),
        };
        show.zip(stock)
    }
}

impl ExchangeBody<'_> {
    fn read(&self) -> Result<(Exchange, ExchangeFields), ApiError> {
        let (tickets, mut errors) = (ticket_ids(self.ticket_ids)?, FieldErrors::default());
        let tickets =
            tickets.ok_or_else(|| ApiError::bad_field("ticketIds", "required", "Name the tickets to exchange"))?;
        let to = errors.require(self.to, "to", "Name the new tickets");
        let to = to.and_then(|raw| errors.object("to", raw, |to: TargetBody, errors| to.read(tickets.len(), errors)));
        let leaves_add_ons = errors.flag(self.leave_add_ons, "leaveAddOns").then_some(());
        let despite_renewal = read_overrides(self.override_renewals, &mut errors);
        let (to, stock) = errors.settle(to)?;
        Ok((Exchange { tickets, to, stock }, ExchangeFields { leaves_add_ons, despite_renewal }))
    }
}

/// Older routes return 400 or 404 for a ticket that is taken or unknown. Here, only what the path names can be missing.
fn as_conflict(refused: RefusedCommand) -> ApiError {
    // Only the ledger knows which of the old tickets are add-ons, which get no seat.
    if refused.refusal == (Refusal::Invalid { field: Field::Tickets }) {
        return ApiError::bad_field("to.ticketIds", "invalid", ONE_SEAT_EACH);
    }
    let is_of_path = matches!(refused.refusal, Refusal::ShowNotFound | Refusal::OrderNotFound);
    let error = ApiError::from(refused);
    match error.status() {
        StatusCode::BAD_REQUEST | StatusCode::NOT_FOUND if !is_of_path => error.with_status(StatusCode::CONFLICT),
        _ => error,
    }
}

/// `POST /api/shows/:id/orders/:orderId/exchange`: replaces paid tickets with other seats, or with tickets for another
/// date of the production. Each keeps the price that was paid. The old codes are void, and the buyer is emailed the
/// new ones. For the show's staff.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/exchange", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = ExchangeBody,
    responses(
        (status = 200, description = "The order, with its tickets for the new date", body = OrderView),
        (status = 409, description = "An old or a new ticket does not allow it; nothing changes", body = Problem),
    )
)]
pub async fn exchange_tickets(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    path: PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let (exchange, tagged) = body.parse_known::<ExchangeBody>()?.read()?;
    let reader = Reader::new(exchange.to, &caller);
    let command = Command::ExchangeTickets { show, order, exchange, tagged };
    let limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let done = idempotency::once(&app, &caller, &headers, command).await?.map_err(as_conflict)?;
    respond_to_command(&app, StatusCode::OK, (reader, order), &done).await
}
