//! The listing of a loose ticket: reading it, and changing all its tickets in one step.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, ListingChange, ListingCorrection};
use holdfast_ledger::entities::{Holding, Permission, Ticket};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::listings::{ListingView, SplitName};
use holdfast_model::tickets::TicketView;
use http::{HeaderMap, StatusCode};

use super::body::TicketBody;
use super::price::{self, BAD_PRICE};
use super::view::Views;
use super::{chargeable, currency_of, remarks};
use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, PathText, ReadQuery, idempotency};
use crate::routes::shows::visibility::visible_ticket;
use crate::wire::error::code_groups::{FACE_VALUES, OUT_OF_STOCK, PRICES};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{FieldErrors, path_id, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{Amount, IdempotencyParam, Time};

const CHANGES: &str = "event_fixed managed_by_show seat_taken show_cancelled show_is_organised show_merged \
    ticket_not_editable ticket_withdrawn withdrawn_by_operator";

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show_listing), Need::SellOrRead, Load::Look)
        .errors(&["managed_by_show"])
        .route(routes!(change_listing), Need::Sell, Load::Exempt)
        .errors(&[CHANGES, FACE_VALUES, OUT_OF_STOCK, PRICES])
        .route(routes!(withdraw_listing), Need::Sell, Load::Exempt)
        .errors(&["managed_by_show show_cancelled", OUT_OF_STOCK])
        .route(routes!(relist_listing), Need::Sell, Load::Exempt)
        .errors(&["line_closed", CHANGES, FACE_VALUES, OUT_OF_STOCK, PRICES])
}

request! {
    /// A change of the tickets of a listing. Sold ones get only the event, the section and the row, as a correction.
    #[schema(as = ListingChange, example = json!({"price": 45, "split": "any"}))]
    #[serde(rename_all = "camelCase")]
    pub struct ListingBody<'a> {
        /// Of each ticket that is on sale. A locked one gets it at its release.
        price: Change<Amount>,
        /// Only for tickets that were listed together.
        split: Change<SplitName>,
        note: Change<String>,
        face_value: Change<Amount>,
        event_name: Change<String>,
        venue: Change<String>,
        starts_at: Change<Time>,
        time_zone: Change<String>,
        section: Change<String>,
        row: Change<String>,
    }
    READ_ONLY = ["currency", "quantities", "tickets"];
}

impl ListingBody<'_> {
    /// Reads the event and the place, like those of one ticket.
    fn correction(&self, errors: &mut FieldErrors) -> Option<Box<ListingCorrection>> {
        let mut body = TicketBody::default();
        (body.event_name, body.venue) = (self.event_name, self.venue);
        (body.starts_at, body.time_zone) = (self.starts_at, self.time_zone);
        (body.section, body.row) = (self.section, self.row);
        let correction = ListingCorrection { details: body.details(errors), timing: body.timing(errors) };
        (correction != ListingCorrection::default()).then(|| Box::new(correction))
    }
}

async fn read_change(app: &App, id: &str, body: &JsonBody) -> Result<ListingChange, ApiError> {
    let currency = currency_of(app, id).await?;
    let (sent, mut errors) = (body.parse_known::<ListingBody>()?, FieldErrors::default());
    let split = |raw: crate::wire::fields::Raw| serde_json::from_str::<SplitName>(raw?.get()).ok();
    let change = ListingChange {
        price: sent.price.and_then(|raw| price::read(Some(raw), currency, BAD_PRICE, &mut errors)),
        split: errors.optional(sent.split, split, "split", "Must be any, no_single or whole").map(Into::into),
        note: remarks::note(sent.note, &mut errors),
        face_value_minor: remarks::face_value_minor(sent.face_value, currency, &mut errors),
        on_sale: None,
        correction: sent.correction(&mut errors),
    };
    let change = errors.settle(Some(change))?;
    chargeable::new_price(app, change.price, currency)?;
    Ok(change)
}

struct FoundListing {
    named: Ticket,
    tickets: Vec<(TicketId, Ticket)>,
    quantities: Vec<u32>,
    /// Whether the reader may know why an operator has withdrawn a ticket.
    has_reasons: bool,
}

fn find(app: &App, state: &Ledger, id: TicketId, identity: &Identity) -> Result<Option<FoundListing>, StoreError> {
    let Some(named) = visible_ticket(state, id, identity.caller())? else { return Ok(None) };
    let has_reasons = match identity {
        Identity::SignedIn(caller) => {
            let roles = query::user(state, caller.signed_in.user)?.map(|user| user.roles);
            roles.is_some_and(|roles| (roles.operator_read || roles.operator_admin) && !caller.is_program())
                || query::may(state, caller.principal(), named.seller, Permission::View)?
        }
        Identity::Service(_) => true,
        Identity::Anonymous | Identity::Unknown(_) => false,
    };
    let tickets = query::listing(state, id, &named)?;
    let quantities = query::listing_quantities(state, &named, &tickets, app.time_of(state).now_ms)?;
    Ok(Some(FoundListing { named, tickets, quantities, has_reasons }))
}

/// Returns the value that all have, if they have the same.
fn shared<'a, T: PartialEq>(tickets: &[&'a Ticket], value: impl Fn(&'a Ticket) -> Option<T>) -> Option<T> {
    let first = value(tickets.first()?);
    first.filter(|first| tickets.iter().all(|ticket| value(ticket).as_ref() == Some(first)))
}

fn respond(id: TicketId, seen: Reading<Option<FoundListing>>, reader: Option<&Caller>) -> Result<Response, ApiError> {
    let found = seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found").log_index(seen.index))?;
    if let Some(show) = found.named.allocation.and(found.named.show) {
        return Err(refused(&Refusal::ManagedByShow { ticket: id, show }, seen.now_ms).log_index(seen.index));
    }
    let all = || found.tickets.iter().map(|(_, ticket)| ticket);
    let rank = |ticket: &Ticket| (matches!(ticket.holding, Holding::Sold { .. }), ticket.withdrawn);
    let first_rank = all().map(rank).min();
    let offered: Vec<_> = all().filter(|ticket| Some(rank(ticket)) == first_rank).collect();
    let currency: Currency = found.named.currency;
    let price = |minor| Price::new(minor, currency);
    let views = Views::new(seen.version, seen.now_ms).read_by(reader);
    let tickets = found.tickets.iter().map(|(id, ticket)| TicketView {
        withdrawal_reason: ticket.tagged.barred.as_deref().filter(|_| found.has_reasons).map(Cow::from),
        ..views.of(*id, ticket)
    });
    let view = ListingView {
        price: shared(&offered, |it| Some(it.price_next_minor.unwrap_or(it.price_minor))).map(price),
        currency,
        note: shared(&offered, |it| it.tagged.note.as_deref()).map(Cow::from),
        face_value: shared(&offered, |it| it.tagged.face_value_minor).map(price),
        event_name: shared(&offered, |it| it.details.event_name.as_deref()).map(Cow::from),
        venue: shared(&offered, |it| it.details.venue.as_deref()).map(Cow::from),
        starts_at: shared(&offered, |it| it.details.starts_ms).map(rfc3339),
        time_zone: shared(&offered, |it| it.timing.zone.as_deref()).map(Cow::from),
        section: shared(&offered, |it| it.details.section.as_deref()).map(Cow::from),
        row: shared(&offered, |it| it.details.row.as_deref()).map(Cow::from),
        split: found.named.tagged.group.as_ref().map(|group| group.split.into()),
        quantities: found.quantities.clone(),
        tickets: tickets.collect(),
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

/// Responds with the listing of a ticket that a command has concerned.
pub async fn respond_with_listing(app: &App, caller: &Caller, id: TicketId, done: &Done) -> Result<Response, ApiError> {
    let seen = app.read_own(done.index, |state| find(app, state, id, &Identity::SignedIn(*caller))).await?;
    Ok(marked(respond(id, seen, Some(caller))?, done.replayed))
}

async fn propose(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    id: &str,
    change: ListingChange,
) -> Result<Response, ApiError> {
    let ticket = path_id(id, "id")?;
    crate::extract::precondition::check_untagged(headers)?;
    let done = idempotency::once(app, caller, headers, Command::ChangeListing { ticket, change }).await??;
    respond_with_listing(app, caller, ticket, &done).await
}

/// `GET /api/tickets/:id/listing`: returns a loose ticket with those that were listed together with it, and the
/// quantities that can be ordered.
#[utoipa::path(
    get, path = "/api/tickets/{id}/listing", tag = "tickets", security((), ("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The listing", body = ListingView))
)]
async fn show_listing(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    respond(id, app.read(freshness, |state| find(&app, state, id, &identity)).await?, identity.caller())
}

/// `PUT /api/tickets/:id/listing`: changes all tickets of the listing, or none. An omitted member stays, and `null`
/// removes it.
#[utoipa::path(
    put, path = "/api/tickets/{id}/listing", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    request_body = ListingBody, responses((status = 200, description = "The listing", body = ListingView))
)]
async fn change_listing(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let change = read_change(&app, &id, &body).await?;
    propose(&app, &caller, &headers, &id, change).await
}

/// `DELETE /api/tickets/:id/listing`: takes all unsold tickets of the listing off sale, and locked ones at their release.
#[utoipa::path(
    delete, path = "/api/tickets/{id}/listing", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses((status = 200, description = "The listing", body = ListingView))
)]
async fn withdraw_listing(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    propose(&app, &caller, &headers, &id, ListingChange { on_sale: Some(false), ..ListingChange::default() }).await
}

/// `POST /api/tickets/:id/listing/relist`: puts the withdrawn tickets of the listing on sale again, with the body's
/// changes. It leaves out those that were refunded, or that an operator has withdrawn.
#[utoipa::path(
    post, path = "/api/tickets/{id}/listing/relist", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam), request_body = ListingBody,
    responses((status = 200, description = "The listing", body = ListingView))
)]
async fn relist_listing(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let change = ListingChange { on_sale: Some(true), ..read_change(&app, &id, &body).await? };
    propose(&app, &caller, &headers, &id, change).await
}
