//! Signed tickets: a compact JWS for the holder, which anybody can check with the public keys.
//!
//! A signed ticket names the ticket, the order, the issue, the holder's id, and the log index of the entry that
//! completed the order. It has no personal data and never expires. But a ticket can be refunded, transferred or resold,
//! so each [`check`] also reads the ledger.
//!
//! The ledger keeps retired keys. Tickets that were signed with one stay valid; sessions under it end.
//!
//! A QR code holds the ticket's [code](crate::app::ticket_code), which is much shorter. While the cluster is at version
//! 1, it can have nodes that do not support codes, so it holds the whole JWS.
//!
//! Signing is deterministic: a node always produces the same string for a ticket, because the time in it is the order's
//! and Ed25519 uses no randomness.

pub mod check;
mod emailed;
mod held;

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::entities::{Change, Order, OrderStatus};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query::{self, HeldTicket};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
#[cfg(not(madsim))]
use holdfast_printing::Code as QrCode;
use holdfast_raft::node::Consistency;
use http::{HeaderValue, header};
use serde::{Deserialize, Serialize};

pub use self::emailed::Pass;
pub use self::held::HeldOrder;
use crate::app::token::Purpose;
use crate::app::{App, Ledger, ticket_code};
use crate::extract::PathTexts;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::shapes::Problem;

/// The minimum side length of a QR code, in pixels.
#[cfg(not(madsim))]
const QR_PIXELS_MIN: usize = 320;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(held::of_order), Need::DoorCodes, Load::Exempt)
        .errors(&["order_not_complete order_refunded"])
        .original()
        .route(routes!(held::held), Need::DoorCodes, Load::Exempt)
        .route(routes!(held::held_ticket), Need::DoorCodes, Load::Exempt)
        .route(routes!(emailed::emailed), Need::SignIn, Load::Exempt)
        .route(routes!(file), Need::DoorCodes, Load::Exempt)
        .errors(&["order_not_complete order_refunded qr_too_long sent_by_seller ticket_listed ticket_not_found"])
        .original()
        .route(routes!(check::verify), Need::Read, Load::Exempt)
        .route(routes!(check::verify_sent), Need::Read, Load::Exempt)
}

/// The claims of a signed ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Claims {
    order: OrderId,
    ticket: TicketId,
    /// The holder.
    sub: UserId,
    /// The log index of the entry that completed the order.
    index: u64,
    /// Left out until the first transfer.
    #[serde(default, skip_serializing_if = "is_zero")]
    issue: u32,
}

fn is_zero(issue: &u32) -> bool {
    *issue == 0
}

/// The entry that completed an order.
#[derive(Debug, Clone, Copy)]
struct Completion {
    index: u64,
    time_ms: u64,
}

impl Completion {
    fn read(state: &Ledger, id: OrderId, order: &Order) -> Result<Completion, StoreError> {
        Ok(Completion::of(order, &query::order_history(state, id, order)?))
    }

    fn of(order: &Order, history: &[(u64, Change)]) -> Completion {
        let completes = |event_type| matches!(event_type, EventType::OrderCompleted | EventType::OrderReinstated);
        // An order has few changes, and all are kept. Without the change, the index and the time of the lock are used.
        match history.iter().rev().find(|(_, change)| completes(change.event_type)) {
            Some((_, change)) => Completion { index: change.index, time_ms: change.time_ms },
            None => Completion { index: order.fence.index, time_ms: order.created_ms },
        }
    }

    /// Returns the signed form of one of the order's tickets.
    fn token(self, app: &App, held: &HeldTicket) -> String {
        let Code { ticket, order, issue } = held.code;
        let claims = Claims { order, ticket, sub: held.holder, index: self.index, issue };
        app.tokens.sign(Purpose::Ticket, claims, self.time_ms / 1_000, None)
    }
}

/// Returns the short form of a signed ticket.
pub fn code(app: &App, code: Code) -> String {
    ticket_code::sign(&app.tokens.key(), &app.settings.issuer, code)
}

/// Returns whether the buyer has paid, even if money was refunded since.
fn is_paid(order: &Order) -> bool {
    matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded)
}

/// `GET /api/orders/:orderId/tickets/:file`: returns one signed ticket that the caller holds. `{ticket}.svg` is a QR
/// code of the URL at which anybody can verify it. `{ticket}.jws` is a file to keep.
#[utoipa::path(
    get, path = "/api/orders/{id}/tickets/{file}", tag = "orders", security(("session" = [])),
    responses(
        (status = 200, description = "The image or the file", content(
            (String = "image/svg+xml"),
            (String = "application/jose"),
        )),
        (status = 409, description = "The order is not complete or was refunded, or the ticket is listed", body = Problem),
    )
)]
async fn file(
    State(app): State<App>,
    Holder(caller): Holder,
    PathTexts(id, file): PathTexts,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let file = file_name(&file)?;
    let (order, index) = held::held_of_order(&app, &caller, id, Consistency::Linearizable).await?;
    respond_with_file(&app, &order, file, index)
}

/// Splits the name of a ticket's file into the ticket and the extension.
pub fn file_name(file: &str) -> Result<(TicketId, &str), ApiError> {
    let (ticket, kind) = file.rsplit_once('.').ok_or_else(|| ApiError::not_found("file_not_found"))?;
    Ok((path_id(ticket, "ticketId")?, kind))
}

/// Responds with the QR code or the signed form of one of an order's tickets.
pub fn respond_with_file(
    app: &App,
    order: &HeldOrder,
    (ticket, kind): (TicketId, &str),
    index: u64,
) -> Result<Response, ApiError> {
    let held = order.held.tickets.iter().find(|held| held.code.ticket == ticket);
    let held = held.ok_or_else(|| ApiError::not_found("ticket_not_found"))?;
    if let Some(obstacle) = held.no_code() {
        return Err(refused(&Refusal::of_ticket(ticket, obstacle), 0).log_index(index));
    }
    let attachment = format!("attachment; filename=\"ticket-{ticket}.jws\"");
    let (content_type, disposition, body) = match kind {
        #[cfg(not(madsim))]
        "svg" => ("image/svg+xml", "inline".to_string(), svg(app, &code(app, held.code))?),
        "jws" => ("application/jose", attachment, order.completion.token(app, held)),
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
#[cfg(not(madsim))]
fn svg(app: &App, code: &str) -> Result<String, ApiError> {
    let qr = QrCode::of_ticket(&app.shop().public_url, code)
        .map_err(|_| ApiError::undone("qr_too_long", "The address of this server is too long for a QR code"))?;
    Ok(qr.svg_file(QR_PIXELS_MIN))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::signing_key::SigningKey;
    use holdfast_ledger::id::Id;

    /// In poor light, a phone reads a QR code with fewer modules more easily.
    #[test]
    fn a_qr_code_has_few_modules() {
        let (order, ticket) = (OrderId(Id::mint(1, 12_345_678, 0)), TicketId(Id::mint(1, 1_234_567, 399)));
        let code = ticket_code::sign(&SigningKey::from_seed(&[1; 32]), "holdfast", Code { ticket, order, issue: 100 });
        // The side includes a quiet zone of four modules all around.
        for (url, side) in [("https://tickets.example/", 49), ("https://tickets.the-longest-club.example", 53)] {
            assert!(QrCode::of_ticket(url, &code).unwrap().side() <= side, "{url}");
        }
    }
}
