//! Tickets as their holders see them.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{OrderId, TicketId, TransferId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::line_category::LineCategory;
use crate::seat::SeatView;

/// What the holder can do with a ticket at the door.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = HeldTicketState)]
#[serde(rename_all = "snake_case")]
pub enum HeldState {
    Valid,
    Admitted,
    /// In an open transfer. The code is valid until somebody accepts.
    Offered,
    /// Listed for resale. It has no code meanwhile.
    Listed,
}

/// The open resale of a ticket.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = OpenResale)]
#[serde(rename_all = "camelCase")]
pub struct ResaleView {
    #[schema(value_type = EntityId)]
    pub listing_id: TicketId,
    pub price: Price,
    /// Whether a buyer has locked the listing, or has paid and the payment is not captured yet.
    pub locked: bool,
    /// Whether the listing ends when that buyer releases it.
    pub ending: bool,
    pub expires_at: Rfc3339,
}

/// A ticket as its holder sees it.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = BoughtTicket)]
#[serde(rename_all = "camelCase")]
pub struct HeldView<'a> {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// The short form of `orderId`, by which the door finds the ticket.
    pub order_number: String,
    pub title: Cow<'a, str>,
    /// The price paid. Absent if the ticket was received.
    pub price: Option<Price>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[serde(flatten)]
    pub category: LineCategory,
    /// The ticket's own name, if its show asks for one.
    pub holder_name: Option<Cow<'a, str>>,
    /// Present if its show asks something about each ticket: `true` unless a required answer is missing, as after a
    /// transfer. `GET /api/orders/{orderId}/answers` has the questions.
    pub answered: Option<bool>,
    pub state: HeldState,
    /// Whether the caller received the ticket by a transfer, and another user paid for it.
    pub received: bool,
    /// Increases with each transfer. The code signs this number.
    pub issue: u32,
    pub admitted_at: Option<Rfc3339>,
    /// The signed ticket: a compact JWS. Absent while the ticket is listed, like the next three.
    pub token: Option<String>,
    /// Its short form, for QR codes that a client makes itself. The check at the door accepts both.
    pub code: Option<String>,
    /// The URL of the QR code, an SVG image. It encodes the URL at which anybody can verify the ticket, including its
    /// short form.
    pub qr: Option<String>,
    /// The URL of the file to download.
    pub file: Option<String>,
    /// The open transfer.
    #[schema(value_type = Option<EntityId>)]
    pub transfer_id: Option<TransferId>,
    pub resale: Option<ResaleView>,
    /// The error code with which a transfer would be rejected. Absent if the ticket can be sent.
    pub cannot_send: Option<Cow<'static, str>>,
    /// The error code with which a resale would be rejected. Absent if the ticket can be resold.
    pub cannot_resell: Option<Cow<'static, str>>,
    /// The maximum resale price: the price paid, less refunds.
    pub resale_price_max: Option<Price>,
}
