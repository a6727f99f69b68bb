//! Signed tickets: a compact JWS for the buyer, which anybody can check with the public keys.
//!
//! A signed ticket names the ticket, the order, the buyer's id, and the log index of the entry that completed the
//! order. It has no personal data and never expires. But an order can be refunded, so each [`check`] also reads the
//! order.
//!
//! The ledger keeps retired keys. Tickets that were signed with one stay valid; sessions under it end.
//!
//! A QR code holds the ticket's [code](crate::app::ticket_code), which is much shorter. While the cluster is at version
//! 1, it can have nodes that do not know codes, so it holds the whole JWS.
//!
//! A node signs the same ticket as the same text each time, because the time in it is the order's and Ed25519 uses no
//! randomness.

pub mod check;

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::Price;
use holdfast_ledger::entities::{Dispute, Order, OrderStatus, Payment, PaymentStatus, PaymentStep, Ticket};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::Feature;
use holdfast_raft::node::Consistency;
use http::{HeaderValue, StatusCode, header};
use qrcode::render::svg::Color;
use qrcode::{EcLevel, QrCode, QrResult};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::ticket_code;
use crate::app::token::Purpose;
use crate::app::{App, Ledger};
use crate::extract::paging::Listing;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, PathText, PathTexts, ReadQuery};
use crate::routes::orders::owned;
use crate::routes::tickets::SeatView;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Problem};

/// The side of a QR code, in pixels at least.
const QR_PIXELS_MIN: u32 = 320;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(of_order))
        .routes(routes!(held))
        .routes(routes!(file))
        .routes(routes!(check::verify, check::verify_sent))
}

/// The claims of a signed ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Claims {
    order: OrderId,
    ticket: TicketId,
    /// The buyer.
    sub: UserId,
    /// The log index of the entry that completed the order.
    index: u64,
}

/// A complete order, as far as its tickets need it.
struct Bought {
    order: Order,
    tickets: BTreeMap<TicketId, Ticket>,
    completed_index: u64,
    completed_ms: u64,
}

impl Bought {
    fn views<'a>(&'a self, app: &'a App, id: OrderId) -> impl Iterator<Item = BoughtView<'a>> {
        self.order.lines.iter().filter_map(move |line| {
            let ticket = self.tickets.get(&line.ticket)?;
            Some(BoughtView {
                ticket_id: line.ticket,
                order_id: id,
                title: &ticket.title,
                price: Price::new(line.price_minor, self.order.currency),
                currency: self.order.currency,
                seat: SeatView::new(ticket),
                token: self.token(app, id, line.ticket),
                code: code(app, id, line.ticket),
                qr: format!("/api/orders/{id}/tickets/{}.svg", line.ticket),
                file: format!("/api/orders/{id}/tickets/{}.jws", line.ticket),
            })
        })
    }

    fn token(&self, app: &App, id: OrderId, ticket: TicketId) -> String {
        let claims = Claims { order: id, ticket, sub: self.order.user, index: self.completed_index };
        app.tokens.sign(Purpose::Ticket, claims, self.completed_ms / 1_000, None)
    }
}

/// Returns the short form of a signed ticket, if all nodes of the cluster know it.
fn code(app: &App, order: OrderId, ticket: TicketId) -> Option<String> {
    let is_known = Feature::ShortTicketCodes.enabled(app.cluster_version());
    is_known.then(|| ticket_code::sign(&app.tokens.key(), &app.settings.issuer, order, ticket))
}

/// A ticket of a complete order on the wire.
#[derive(Serialize, ToSchema)]
#[schema(as = BoughtTicket)]
#[serde(rename_all = "camelCase")]
struct BoughtView<'a> {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    title: &'a str,
    #[schema(value_type = Amount)]
    price: Price,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// The signed ticket: a compact JWS.
    token: String,
    /// Its short form, for QR codes that a client makes itself. The check at the door accepts both. Since version 2 of
    /// the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<String>,
    /// The address of its QR code: an SVG image with the address at which anybody can check the ticket, and its short
    /// form.
    qr: String,
    /// The address of the file to download.
    file: String,
}

/// `GET /api/orders/:orderId/tickets`: the signed tickets of the caller's own complete order.
#[utoipa::path(
    get, path = "/api/orders/{id}/tickets", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "A signed ticket for each ticket of the order", body = Vec<BoughtView>),
        (status = 409, description = "The order is not complete, or was refunded", body = Problem),
    )
)]
async fn of_order(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let (bought, index) = bought(&app, &caller, id, freshness).await?;
    Ok(json(StatusCode::OK, &bought.views(&app, id).collect::<Vec<_>>(), index))
}

/// `GET /api/users/me/tickets`: the signed tickets that the caller holds, the newest order first. `limit` counts orders.
#[utoipa::path(
    get, path = "/api/users/me/tickets", tag = "orders", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "The tickets of a page of orders", body = Vec<BoughtView>))
)]
async fn held(State(app): State<App>, caller: Caller, listing: Listing) -> Result<Response, ApiError> {
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::tickets_held(state, caller.signed_in.user, after, limit)?, Vec::new());
        for held in page.rows {
            let valid = found(state, held.order)?.filter(|found| !found.is_refunded);
            rows.extend(valid.map(|found| (held.order, found.bought)));
        }
        Ok(Page { rows, next: page.next })
    };
    let seen = listing.read(&app, find).await?;
    let rows = seen.value.rows.iter().flat_map(|(id, bought)| bought.views(&app, *id)).collect();
    Ok(listing.answer_page(&Page { rows, next: seen.value.next.clone() }, seen.index, |view| view))
}

/// Returns the order, if it is the caller's and complete, and the log index that was read.
async fn bought(app: &App, caller: &Caller, id: OrderId, freshness: Consistency) -> Result<(Bought, u64), ApiError> {
    let seen = app.read(freshness, |state| Ok((query::order(state, id)?, found(state, id)?))).await?;
    let (order, found) = seen.value;
    let order = owned(order, caller, seen.index)?;
    let conflict = |code, message| ApiError::conflict(code, message).member("orderId", &id).log_index(seen.index);
    if !is_paid(&order) {
        return Err(conflict("order_not_complete", "The order is not complete; its tickets come when it is"));
    }
    match found {
        Some(FoundOrder { bought, is_refunded: false }) => Ok((bought, seen.index)),
        _ => Err(conflict("order_refunded", "The order was refunded; its tickets are void")),
    }
}

/// A complete order as it is found in the state.
struct FoundOrder {
    bought: Bought,
    is_refunded: bool,
}

/// Returns whether the buyer has paid, even if money was refunded since.
fn is_paid(order: &Order) -> bool {
    matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded)
}

/// Returns whether the buyer has the money of a payment again, or is about to get it. A refund returns it, and so does
/// the buyer's bank when the seller has lost a dispute.
fn is_given_back(payment: &Payment) -> bool {
    payment.status == PaymentStatus::Refunded
        || payment.next == Some(PaymentStep::Refund)
        || payment.dispute == Some(Dispute::Lost)
}

fn found(state: &Ledger, id: OrderId) -> Result<Option<FoundOrder>, StoreError> {
    let Some(order) = query::order(state, id)?.filter(is_paid) else {
        return Ok(None);
    };
    let mut tickets = BTreeMap::new();
    for line in &order.lines {
        tickets.extend(query::ticket(state, line.ticket)?.map(|ticket| (line.ticket, ticket)));
    }
    let mut is_refunded = order.status == OrderStatus::Refunded;
    for payment in &order.payments {
        is_refunded |= query::payment(state, *payment)?.is_some_and(|payment| is_given_back(&payment));
    }
    let history = query::history(state, id.0, None, PAGE_ROWS_MAX)?;
    let completes = |event_type| matches!(event_type, EventType::OrderCompleted | EventType::OrderReinstated);
    let completed = history.rows.iter().rev().find(|(_, change)| completes(change.event_type));
    // An order has few changes, and all are kept. Without the change, the index and the time of the lock are used.
    let (completed_index, completed_ms) =
        completed.map_or((order.fence.index, order.created_ms), |(_, change)| (change.index, change.time_ms));
    Ok(Some(FoundOrder { bought: Bought { order, tickets, completed_index, completed_ms }, is_refunded }))
}

/// `GET /api/orders/:orderId/tickets/:file`: one signed ticket of the caller's own order. `{ticket}.svg` is a QR code
/// of the address at which anybody can check it. `{ticket}.jws` is a file to keep.
#[utoipa::path(
    get, path = "/api/orders/{id}/tickets/{file}", tag = "orders", security(("session" = [])),
    responses(
        (status = 200, description = "The image or the file", content(
            (String = "image/svg+xml"),
            (String = "application/jose"),
        )),
        (status = 409, description = "The order is not complete, or was refunded", body = Problem),
    )
)]
async fn file(State(app): State<App>, caller: Caller, PathTexts(id, file): PathTexts) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let (ticket, kind) = file.rsplit_once('.').ok_or_else(|| ApiError::not_found("file_not_found"))?;
    let ticket: TicketId = path_id(ticket, "ticketId")?;
    let (bought, _) = bought(&app, &caller, id, Consistency::Linearizable).await?;
    if !bought.tickets.contains_key(&ticket) {
        return Err(ApiError::not_found("ticket_not_found"));
    }
    let token = || bought.token(&app, id, ticket);
    let attachment = format!("attachment; filename=\"ticket-{ticket}.jws\"");
    let (content_type, disposition, body) = match kind {
        "svg" => ("image/svg+xml", "inline".to_string(), svg(&app, &code(&app, id, ticket).unwrap_or_else(token))?),
        "jws" => ("application/jose", attachment, token()),
        _ => return Err(ApiError::not_found("file_not_found")),
    };
    let disposition = HeaderValue::try_from(disposition).expect("an id is a header value");
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static(content_type)),
        (header::CONTENT_DISPOSITION, disposition),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
    ];
    Ok((headers, body).into_response())
}

/// Returns the image of a ticket's QR code.
fn svg(app: &App, code: &str) -> Result<String, ApiError> {
    let qr = qr(&app.settings.public_url, code)
        .map_err(|_| ApiError::undone("qr_too_long", "The address of this server is too long for a QR code"))?;
    Ok(qr.render::<Color>().min_dimensions(QR_PIXELS_MIN, QR_PIXELS_MIN).build())
}

/// Returns a QR code of the address at which the ticket can be checked.
fn qr(public_url: &str, code: &str) -> QrResult<QrCode> {
    let address = format!("{}/verify?token={code}", public_url.trim_end_matches('/'));
    QrCode::with_error_correction_level(address, EcLevel::L)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::signing_key::SigningKey;
    use holdfast_ledger::id::Id;

    /// A phone at a dark door reads few squares more easily than many.
    #[test]
    fn a_qr_code_has_few_squares() {
        let (order, ticket) = (OrderId(Id::mint(1, 12_345_678, 0)), TicketId(Id::mint(1, 1_234_567, 399)));
        let code = ticket_code::sign(&SigningKey::from_seed(&[1; 32]), "holdfast", order, ticket);
        for (url, squares) in [("https://tickets.example/", 41), ("https://tickets.the-longest-club.example", 45)] {
            assert!(qr(url, &code).unwrap().width() <= squares, "{url}");
        }
    }
}
