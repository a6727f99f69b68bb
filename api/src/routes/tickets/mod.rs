//! Tickets: reading all, and creating and changing the caller's own.

mod body;
mod bulk;
pub mod chargeable;
mod creation;
mod edit;
mod known;
mod list;
mod listing;
mod price;
mod remarks;
mod resale;
mod timing;
pub mod view;

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, Edit, TicketEdit};
use holdfast_ledger::entities::Ticket;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::tickets::TicketView;
use holdfast_raft::node::Consistency;
use holdfast_raft::shown::Subject;
use http::{HeaderMap, StatusCode, header};
use serde::de::IgnoredAny;

use xxhash_rust::xxh3::xxh3_64;

use self::body::{TicketBody, TicketChange};
pub use self::listing::respond_with_listing;
use self::price::{BAD_PRICE, BAD_PRICE_EDIT, RelistBody};
pub use self::price::{PriceRange, price_or_free};
pub use self::view::Views;
use self::view::held_until;
use crate::app::{App, Done, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::precondition::if_match;
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, PathText, QueryOf, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::error::code_groups::{FACE_VALUES, OUT_OF_STOCK, PRICES, UNTRANSFERABLE};
use crate::wire::fields::{FieldErrors, filled, path_id};
use crate::wire::headers::{Tag, json, located, marked};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam, IfNoneMatchParam, NextPrice, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list::list), Need::Read, Load::Look)
        .long_pages()
        .original()
        .route(routes!(create), Need::Sell, Load::Begin)
        .errors(&["delivery_after_start seat_taken show_cancelled show_is_organised too_many_listings", PRICES])
        .errors(&["show_merged", FACE_VALUES])
        .original()
        .route(routes!(bulk::create_many), Need::Sell, Load::Begin)
        .errors(&["currency_differs delivery_after_start event_fixed sale_ends_after_start seat_taken show_cancelled"])
        .errors(&["event_fixed show_is_organised ticket_not_editable ticket_resold ticket_withdrawn too_many_listings"])
        .errors(&["show_merged too_many_tickets", FACE_VALUES, PRICES])
        .original()
        .route(routes!(show), Need::SellOrRead, Load::Look)
        .route(routes!(edit), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["delivery_after_start managed_by_show sale_ends_after_start seat_taken show_cancelled"])
        .errors(&["show_is_organised ticket_not_editable ticket_withdrawn", OUT_OF_STOCK, PRICES])
        .errors(&["show_merged", FACE_VALUES])
        .original()
        .route(routes!(withdraw), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["managed_by_show ticket_sold", OUT_OF_STOCK])
        .original()
        .route(routes!(schedule_price), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["managed_by_show show_cancelled ticket_not_editable ticket_withdrawn", OUT_OF_STOCK, PRICES])
        .errors(&[FACE_VALUES])
        .original()
        .route(routes!(resale::list_resale), Need::Buy, Load::Begin)
        .takes_if_match()
        .errors(&["charge_disputed charge_not_captured charge_too_old nothing_paid resale_forbidden"])
        .errors(&["resale_not_ready resale_price_too_high seller_banned", PRICES, UNTRANSFERABLE])
        .original()
        .route(routes!(resale::withdraw_resale), Need::Buy, Load::Exempt)
        .takes_if_match()
        .errors(&["resale_not_found ticket_resold"])
        .original()
        .route(routes!(relist), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["line_closed managed_by_show seat_taken show_cancelled show_is_organised ticket_not_withdrawn"])
        .errors(&["show_merged withdrawn_by_operator", FACE_VALUES, OUT_OF_STOCK, PRICES])
        .original()
        .merge(listing::routes())
}

/// `POST /api/tickets`: creates a ticket for sale. If the caller has a ticket with the same `externalId`, the response
/// is that ticket, unchanged.
#[utoipa::path(
    post, path = "/api/tickets", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    request_body = TicketBody,
    responses((
        status = 201, description = "Created", body = TicketView,
        headers(("Location" = String, description = "The ticket")),
    ))
)]
pub async fn create(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let listing = body.parse_known::<TicketBody>()?.new_listing();
    let listing = listing.and_then(|listing| chargeable::new_listing(&app, listing));
    let done = creation::one(&app, &caller, &headers, listing.map_err(FieldErrors::into_error)?).await?;
    let Reply::Ticket { ticket, .. } = done.reply else { unreachable!("creating a ticket replies with its id") };
    Ok(located(respond_to_command(&app, &caller, StatusCode::CREATED, &done).await?, &format!("/api/tickets/{ticket}")))
}

/// `PUT /api/tickets/:id`: updates a ticket. An omitted member stays, and `null` removes it. While a buyer has the
/// ticket, everything but its price can be corrected. A ticket always keeps its `currency` and its `externalId`.
#[utoipa::path(
    put, path = "/api/tickets/{id}", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam, IfMatchParam), request_body = TicketChange,
    responses(
        (status = 200, description = "The updated ticket", body = TicketView),
        (status = 410, description = "A ticket was taken off sale", body = Problem),
        (status = 412, description = "The version in If-Match is stale", body = Problem),
    )
)]
pub async fn edit(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let currency = currency_of(&app, &id).await?;
    let (sent, version) = (body.parse_known::<TicketBody>()?, if_match(&headers)?);
    let mut errors = FieldErrors::default();
    let edit = sent.edit(currency, &mut errors);
    let edit = errors.settle(Some(edit))?;
    let edit = TicketEdit { ticket: path_id(&id, "id")?, version, ..edit };
    chargeable::new_price(&app, edit.price, currency)?;
    let done = edit::propose(&app, &caller, &headers, edit).await?;
    respond_to_command(&app, &caller, StatusCode::OK, &done).await
}

/// `POST /api/tickets/:id/relist` `{price}`: puts a ticket on sale again that was taken off sale or refunded.
#[utoipa::path(
    post, path = "/api/tickets/{id}/relist", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    request_body = RelistBody,
    responses(
        (status = 200, description = "The relisted ticket", body = TicketView),
        (status = 409, description = "It is on sale, or a buyer has it", body = Problem),
    )
)]
pub async fn relist(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let currency = currency_of(&app, &id).await?;
    let price = body.parse_known::<RelistBody>()?.price(currency)?;
    let ticket = path_id(&id, "id")?;
    chargeable::new_price(&app, price, currency)?;
    let command = Command::RelistTicket { ticket, price };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, &caller, StatusCode::OK, &done).await
}

/// `PUT /api/tickets/:id/next-price` `{price}`: sets a price that takes effect at the next release, or immediately if
/// nobody holds the ticket. `{"price": null}` cancels it.
#[utoipa::path(
    put, path = "/api/tickets/{id}/next-price", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam), request_body = NextPrice,
    responses(
        (status = 200, description = "The updated ticket", body = TicketView),
        (status = 410, description = "A ticket was taken off sale", body = Problem),
    )
)]
pub async fn schedule_price(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let currency = currency_of(&app, &id).await?;
    let members: BTreeMap<String, IgnoredAny> = body.parse()?;
    let price = {
        // `null` cancels the planned price. A new one under another name, such as `nextPrice`, must not.
        let names_price = members.is_empty() || members.contains_key("price");
        let body: TicketBody = body.parse_known()?;
        let mut errors = FieldErrors::default();
        let price = filled(body.price).and_then(|_| body.price(currency, BAD_PRICE, &mut errors));
        if !names_price {
            errors.add("price", "invalid", BAD_PRICE_EDIT);
        }
        errors.settle(Some(price))?
    };
    let ticket = path_id(&id, "id")?;
    chargeable::new_price(&app, price, currency)?;
    let command = match members.is_empty() {
        true => Edit::NextPrice(ticket).into_command(),
        false => Command::SchedulePrice { ticket, price },
    };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    ticket_response(&app, &caller, StatusCode::OK, ticket, &done).await
}

#[derive(serde::Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct WithdrawQuery {
    /// `true`: also keeps back a sold seat of an organised show. Its ticket stays valid, and the seat does not go on sale
    /// after an exchange or a refund.
    even_if_sold: Option<bool>,
}

/// `DELETE /api/tickets/:id`: takes the ticket off sale. If a buyer holds it, this happens at its release. Returns the
/// ticket.
#[utoipa::path(
    delete, path = "/api/tickets/{id}", tag = "tickets", security(("session" = [])),
    params(WithdrawQuery, IdempotencyParam),
    responses((status = 200, description = "The ticket", body = TicketView))
)]
pub async fn withdraw(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(query): QueryOf<WithdrawQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    let command = match query.even_if_sold == Some(true) {
        true => Command::KeepSeat { ticket, tagged: Default::default() },
        false => Command::WithdrawTicket { ticket },
    };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    ticket_response(&app, &caller, StatusCode::OK, ticket, &done).await
}

/// Returns the currency in which the price of a ticket is written. `None` if there is no such ticket, for which the
/// ledger rejects the request.
async fn currency_of(app: &App, id: &str) -> Result<Option<Currency>, ApiError> {
    let Ok(id) = id.parse::<TicketId>() else { return Ok(None) };
    let find = |state: &Ledger| Ok(query::ticket(state, id)?.map(|ticket| ticket.currency));
    // A currency never changes, but this node may not have applied the ticket yet.
    match app.read(Consistency::Stale, find).await?.value {
        None => Ok(app.read(Consistency::Linearizable, find).await?.value),
        currency => Ok(currency),
    }
}

/// Responds with the ticket that a command has created or changed.
async fn respond_to_command(app: &App, caller: &Caller, status: StatusCode, done: &Done) -> Result<Response, ApiError> {
    let Reply::Ticket { ticket, .. } = done.reply else {
        unreachable!("a command on a ticket replies with the ticket")
    };
    ticket_response(app, caller, status, ticket, done).await
}

async fn ticket_response(
    app: &App,
    caller: &Caller,
    status: StatusCode,
    id: TicketId,
    done: &Done,
) -> Result<Response, ApiError> {
    let take = |subject| match subject {
        Subject::Ticket { ticket, held_until_ms } => Some((ticket, held_until_ms)),
        _ => None,
    };
    let seen = app.result_of(done, take, |state| ticket_held(state, id)).await?;
    let (ticket, held_until_ms) = seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found"))?;
    let views = Views::new(seen.version, seen.now_ms).read_by(Some(caller));
    let view = held_until(views.of(id, &ticket), held_until_ms, seen.time);
    let mut response = json(status, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag(&ticket, held_until_ms, views.has_ended(&ticket), false).value());
    Ok(marked(response, done.replayed))
}

/// Returns the entity tag of a ticket. The line, the deadline of a lock and the end of the sale change without a new
/// version.
fn tag(ticket: &Ticket, held_until_ms: Option<u64>, has_ended: bool, is_seller_gone: bool) -> Tag {
    let mut rest: Vec<u64> = held_until_ms.into_iter().collect();
    if held_until_ms.is_some() || ticket.waiting > 0 {
        rest.push(ticket.waiting.into());
    }
    // No line is that long.
    rest.extend(has_ended.then_some(u64::MAX));
    rest.extend(is_seller_gone.then_some(u64::MAX - 1));
    // The details and the price that a ticket takes from its organised show also change without a new version.
    rest.extend(ticket.allocation.map(|_| xxh3_64(&codec::encode(&(ticket.listing(), ticket.price_minor)))));
    let tag = Tag::of(ticket.version);
    let tag = if rest.is_empty() { tag } else { tag.with(&rest) };
    if held_until_ms.is_some() { tag.weak() } else { tag }
}

/// Returns a ticket, and the end of its lock or offer.
fn ticket_held(state: &Ledger, id: TicketId) -> Result<Option<(Ticket, Option<u64>)>, StoreError> {
    let Some(ticket) = query::ticket(state, id)? else { return Ok(None) };
    let held_until_ms = query::held_until_ms(state, &ticket)?;
    Ok(Some((ticket, held_until_ms)))
}

/// `GET /api/tickets/:id`: returns one ticket.
#[utoipa::path(
    get, path = "/api/tickets/{id}", tag = "tickets", security((), ("session" = [])),
    params(ReadQuery, IfNoneMatchParam),
    responses(
        (status = 200, description = "The ticket", body = TicketView),
        (status = 304, description = "Not modified"),
    )
)]
pub async fn show(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    headers: HeaderMap,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let find = |state: &Ledger| {
        let ticket = match identity {
            // An email names the price of its reader's ticket.
            Identity::Service(_) => query::ticket(state, id)?,
            _ => super::shows::visibility::visible_ticket(state, id, identity.caller())?,
        };
        let Some(ticket) = ticket else { return Ok(None) };
        let held_until_ms = query::held_until_ms(state, &ticket)?;
        let is_gone = query::user(state, ticket.seller)?.is_none_or(|seller| !seller.in_good_standing());
        Ok(Some((ticket, held_until_ms, is_gone)))
    };
    let seen = app.read(freshness, find).await?;
    let found = seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found").log_index(seen.index));
    let (ticket, held_until_ms, is_gone) = found?;
    let views = Views::new(seen.version, seen.now_ms).read_by(identity.caller());
    let tag = tag(&ticket, held_until_ms, views.has_ended(&ticket), is_gone);
    if let Some(response) = tag.not_modified(&headers, seen.index) {
        return Ok(response);
    }
    let view = views.whole((id, &ticket), (held_until_ms, seen.time), is_gone);
    let mut response = json(StatusCode::OK, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}
