//! Tickets as their holders see them.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{Id, OrderId, TicketId, TransferId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Obstacle;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::display;
use crate::line_category::LineCategory;
use crate::seasons::CardView;
use crate::seat::SeatView;
use crate::times::VenueTime;
use crate::transfers::OfferedTicket;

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
    /// The season's card that also opens it.
    pub card: Option<CardView>,
}

impl<'a> HeldView<'a> {
    /// Returns the name of the show, or else the title.
    pub fn name(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    /// Returns what the title adds to the show and the place: `Reduced` for `Hamlet, Stalls (Reduced)` in the stalls.
    pub fn kind(&self) -> String {
        let place = [&self.seat.section, &self.seat.row, &self.seat.seat].map(Option::as_deref);
        let kind = match &self.category.category_name {
            Some(name) => display::category_kind(name, self.category.price_name.as_deref(), self.name(), place),
            None => display::ticket_kind(&self.title, self.name(), place).into(),
        };
        self.seat.admits.kind_alone(&kind)
    }

    /// Returns the id in the URL of the page that shows it: its show, or else its order.
    pub fn key(&self) -> Id {
        self.seat.show_id.map_or(self.order_id.0, |show| show.0)
    }

    pub fn page(&self) -> String {
        format!("/my/tickets/{}", self.key())
    }

    /// Returns whether `id` is the ticket's own, that of its order or that of its show.
    pub fn is_named_by(&self, id: &str) -> bool {
        id.parse().is_ok_and(|id| [self.key(), self.order_id.0, self.ticket_id.0].contains(&id))
    }

    /// Returns when it was used, in the venue's time zone.
    pub fn admitted(&self) -> Option<VenueTime> {
        Some(self.seat.at_venue(self.admitted_at.as_ref()?))
    }

    /// Returns whether to link to the resale. A capture takes moments, so the link is there right after the purchase.
    pub fn offers_resale(&self) -> bool {
        self.cannot_resell.as_deref().is_none_or(|code| code == Obstacle::NotCaptured.code())
    }

    /// Returns the ticket as a transfer names it.
    pub fn named(&self) -> OfferedTicket<'a> {
        OfferedTicket { ticket_id: self.ticket_id, title: self.title.clone(), seat: self.seat.clone() }
    }
}
