//! The waitlist of a ticket that another buyer holds: joining it, the caller's place, leaving it.
//!
//! The ledger keeps the line. The log entry that ends a lock also offers the ticket to the next buyer, for a limited
//! time. Nobody else can lock it meanwhile. The buyer accepts the offer by ordering the ticket.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::convert;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Ticket;
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::query::{self, Position};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::line::PlaceView;
use holdfast_model::seat::SeatView;
use http::{HeaderMap, StatusCode};

use crate::app::clock::ReadTime;
use crate::app::{App, Ledger, Reading};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PathText, ReadQuery, address_quota, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::Read, Load::Exempt)
        .route(routes!(join), Need::Buy, Load::Begin)
        .takes_if_match()
        .errors(&["cooling_down line_closed line_full managed_by_show no_line outbox_full own_ticket sale_ended"])
        .errors(&["seller_banned show_cancelled ticket_available ticket_reserved_by_you ticket_sold"])
        .errors(&["show_merged ticket_withdrawn too_many_locks_from_address too_many_places"])
        .route(routes!(leave), Need::Buy, Load::Exempt)
        .takes_if_match()
        .errors(&["place_not_found"])
        .route(routes!(list), Need::Read, Load::Exempt)
}

/// A ticket, and a user's position in its line.
struct TicketLine {
    ticket: Ticket,
    position: Option<Position>,
    /// The end of the current lock or offer.
    held_until_ms: Option<u64>,
}

fn place_view<'a>(id: TicketId, stand: &'a TicketLine, time: ReadTime) -> PlaceView<'a> {
    let TicketLine { ticket, position, held_until_ms } = stand;
    let stands = position.as_ref();
    let offered_until_ms = stands.and_then(|stands| stands.offered_until_ms);
    let left_s = |until_ms: u64| time.seconds_until(until_ms);
    PlaceView {
        ticket_id: id,
        title: ticket.title.as_str().into(),
        seat: SeatView::new(ticket),
        ticket_status: convert::ticket_status(ticket.holding, ticket.withdrawn).0,
        status: match (stands, offered_until_ms) {
            (None, _) => "none",
            (Some(_), None) => "waiting",
            (Some(_), Some(_)) => "offered",
        }
        .into(),
        position: stands.filter(|_| offered_until_ms.is_none()).map(|stands| stands.ahead.saturating_add(1)),
        line_length: ticket.waiting,
        joined_at: stands.map(|stands| rfc3339(stands.joined_ms)),
        offered_until: offered_until_ms.map(rfc3339),
        offer_expires_in_seconds: offered_until_ms.map(left_s),
        reserved_until: held_until_ms.map(rfc3339),
        reserved_for_seconds: held_until_ms.map(left_s),
        server_time: rfc3339(time.now_ms),
    }
}

/// `GET /api/tickets/:id/line`: returns the caller's place in the line for a ticket.
#[utoipa::path(
    get, path = "/api/tickets/{id}/line", tag = "tickets", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The caller's place", body = PlaceView))
)]
async fn show(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let (user, ticket) = (caller.signed_in.user, path_id(&id, "id")?);
    respond(StatusCode::OK, ticket, app.read(freshness, |state| standing(state, user, ticket)).await?)
}

/// `POST /api/tickets/:id/line`: joins the line for a ticket that another buyer holds. A repeated request keeps the
/// same place.
#[utoipa::path(
    post, path = "/api/tickets/{id}/line", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 201, description = "The caller's place", body = PlaceView),
        (status = 409, description = "The ticket is available, or the line is full or closed", body = Problem),
        (status = 410, description = "A ticket was taken off sale", body = Problem),
    )
)]
async fn join(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    let command = Command::JoinLine { ticket };
    let done = address_quota::propose(&app, &caller, limited, &headers, command).await??;
    let user = caller.signed_in.user;
    let seen = app.read_own(done.index, |state| standing(state, user, ticket)).await?;
    Ok(marked(respond(StatusCode::CREATED, ticket, seen)?, done.replayed))
}

/// `DELETE /api/tickets/:id/line`: leaves the line, or declines the offer. The next buyer gets the offer immediately.
#[utoipa::path(
    delete, path = "/api/tickets/{id}/line", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses((status = 204, description = "Left"))
)]
async fn leave(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::LeaveLine { ticket: path_id(&id, "id")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

fn respond(status: StatusCode, id: TicketId, seen: Reading<Option<TicketLine>>) -> Result<Response, ApiError> {
    let stand = seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found").log_index(seen.index))?;
    Ok(json(status, &place_view(id, &stand, seen.time), seen.index))
}

fn standing(state: &Ledger, user: UserId, id: TicketId) -> Result<Option<TicketLine>, StoreError> {
    // The tickets of a draft have no line.
    let Some(ticket) = super::shows::visible_ticket(state, id, None)? else { return Ok(None) };
    let (position, held_until_ms) = (query::line_position(state, user, id)?, query::held_until_ms(state, &ticket)?);
    Ok(Some(TicketLine { ticket, position, held_until_ms }))
}

/// `GET /api/line`: returns all lines that the caller waits in.
#[utoipa::path(
    get, path = "/api/line", tag = "tickets", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "All of the caller's places", body = Vec<PlaceView>))
)]
async fn list(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let user = caller.signed_in.user;
    let find = |state: &Ledger| {
        let places = query::places_of_user(state, user)?.into_iter();
        let stands =
            places.map(|(_, place)| Ok(standing(state, user, place.ticket)?.map(|found| (place.ticket, found))));
        stands.filter_map(Result::transpose).collect::<Result<Vec<_>, StoreError>>()
    };
    let seen = app.read(freshness, find).await?;
    let views: Vec<_> = seen.value.iter().map(|(id, stand)| place_view(*id, stand, seen.time)).collect();
    Ok(json(StatusCode::OK, &views, seen.index))
}
