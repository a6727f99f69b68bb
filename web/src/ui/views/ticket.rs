//! Tickets, as the API returns them.

use holdfast_events::wire::types::TicketStatus;
use holdfast_language::t;
use holdfast_ledger::entities::Split;
use holdfast_model::listings::{ListedWith, remarks_label};
use holdfast_model::tickets::TicketView;
use holdfast_model::times::VenueTime;
use serde::Deserialize;

use super::seat::Seat;
use crate::ui::money::{Amount, AmountExt};
use crate::ui::when::Moment;

/// A ticket, with its seat in one member and its ids as they appear in forms and paths.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "TicketView<'static>")]
pub struct Ticket {
    pub id: String,
    pub title: String,
    pub price: Amount,
    pub currency: String,
    pub user_id: String,
    pub version: u64,
    pub status: TicketStatus,
    pub next_price: Option<Amount>,
    pub seat: Seat,
    pub sale_ends_at: Option<Moment>,
    /// It stays on sale after its event has begun.
    pub sells_after_start: bool,
    /// Nobody can buy it any more, though it is neither sold nor withdrawn.
    pub sale_ended: bool,
    /// Its seller is banned, or has erased the account.
    pub seller_gone: bool,
    /// Only tickets of organised shows have one.
    pub category_id: Option<String>,
    /// The reseller's ticket, if this one was listed in a resale.
    pub resale_of: Option<String>,
    /// It is off sale because it was refunded.
    pub refunded: bool,
    pub order_id: Option<String>,
    /// While it is locked or offered.
    pub reserved_until: Option<Moment>,
    pub reserved_for_seconds: Option<u64>,
    pub line_length: u64,
    pub note: Option<String>,
    pub face_value: Option<Amount>,
    /// Present if it was listed together with others.
    pub listing: Option<ListedWith>,
    pub withdrawn_by_operator: bool,
    /// The operator's reason, if the visitor may read it.
    pub withdrawal_reason: Option<String>,
}

impl From<TicketView<'static>> for Ticket {
    fn from(view: TicketView<'static>) -> Ticket {
        Ticket {
            seat: view.details().seat,
            id: view.id.to_string(),
            title: view.title.into_owned(),
            price: view.price,
            currency: view.currency.to_string(),
            user_id: view.user_id.to_string(),
            version: view.version,
            status: view.status,
            next_price: view.next_price,
            sale_ends_at: view.sale_ends_at,
            sells_after_start: view.sells_after_start == Some(true),
            sale_ended: view.sale_ended == Some(true),
            seller_gone: view.seller_gone == Some(true),
            category_id: view.category_id.map(|id| id.to_string()),
            resale_of: view.resale_of.map(|id| id.to_string()),
            refunded: view.refunded == Some(true),
            order_id: view.order_id.map(|id| id.to_string()),
            reserved_until: view.reserved_until,
            reserved_for_seconds: view.reserved_for_seconds,
            line_length: view.line_length.into(),
            note: view.note.map(Into::into),
            face_value: view.face_value,
            listing: view.listing,
            withdrawn_by_operator: view.withdrawn_by_operator == Some(true),
            withdrawal_reason: view.withdrawal_reason.map(Into::into),
        }
    }
}

impl Ticket {
    /// Returns whether the end of its lock needs a date, as while its buyer's bank transfer is awaited.
    pub fn is_held_for_long(&self) -> bool {
        self.reserved_for_seconds > Some(12 * 3_600)
    }

    pub fn price(&self) -> String {
        self.price.shown(&self.currency)
    }

    pub fn next_price(&self) -> Option<String> {
        self.next_price.as_ref().map(|price| price.shown(&self.currency))
    }

    /// Returns its note and its face value in one line. Empty without both.
    pub fn remarks(&self) -> String {
        let label = |currency| remarks_label(self.note.as_deref(), self.face_value, currency);
        self.currency.parse().map(label).unwrap_or_default()
    }

    /// Returns the rule of its listing.
    pub fn split(&self) -> Split {
        self.listing.as_ref().map_or(Split::Any, |listing| listing.split.into())
    }

    /// `Section 12, row 4, seat 7`; empty if none is given.
    pub fn place(&self) -> String {
        self.seat.place()
    }

    /// Returns the place, or the title if none is given. For lists of one event.
    pub fn short_name(&self) -> String {
        Some(self.place()).filter(|place| !place.is_empty()).unwrap_or_else(|| self.title.clone())
    }

    /// Like [`Ticket::short_name`], with what the title adds to the seat, such as `Child`.
    pub fn place_and_kind(&self) -> String {
        let kind = self.seat.kind_in(&self.title, &Default::default());
        let admits = &self.seat.admits;
        match self.place() {
            place if place.is_empty() => admits.after_kind(&self.title),
            place => holdfast_model::labels::in_one_line(&[place, kind]),
        }
    }

    /// Returns event and venue in one line, without parts that the title already contains. Empty if neither is given.
    pub fn event(&self) -> String {
        self.seat.event_beside(&self.title)
    }

    pub fn starts(&self) -> Option<VenueTime> {
        self.seat.when()
    }

    pub fn sale_ends(&self) -> Option<VenueTime> {
        Some(self.seat.at_venue(self.sale_ends_at.as_ref()?))
    }

    /// Returns whether the ticket's sale has ended because its event has begun.
    pub fn has_begun(&self) -> bool {
        self.sale_ended && self.sale_ends_at.is_none()
    }

    /// Its seller can set a price: immediately, or for the time after the current buyer's.
    pub fn can_be_priced(&self) -> bool {
        match self.status {
            TicketStatus::Available | TicketStatus::Locked | TicketStatus::Offered => true,
            TicketStatus::Sold | TicketStatus::Withdrawn => false,
        }
    }

    /// Returns whether a buyer has locked or bought the ticket.
    pub fn has_buyer(&self) -> bool {
        match self.status {
            TicketStatus::Locked | TicketStatus::Offered | TicketStatus::Sold => true,
            TicketStatus::Available | TicketStatus::Withdrawn => false,
        }
    }

    /// Returns whether it is a standing ticket of an organised show, which buyers order by quantity.
    pub fn is_by_quantity(&self) -> bool {
        self.category_id.is_some() && self.seat.seat.is_none() && self.resale_of.is_none()
    }

    pub fn is_available(&self) -> bool {
        self.status == TicketStatus::Available
    }

    /// Returns whether the ticket can be bought now.
    pub fn is_on_sale(&self) -> bool {
        self.is_available() && !self.sale_ended && !self.seller_gone
    }

    /// Returns whether a buyer has locked the ticket and not paid yet, or has it offered.
    pub fn is_held(&self) -> bool {
        matches!(self.status, TicketStatus::Locked | TicketStatus::Offered)
    }

    pub fn is_sold(&self) -> bool {
        self.status == TicketStatus::Sold
    }

    pub fn is_withdrawn(&self) -> bool {
        self.status == TicketStatus::Withdrawn
    }

    /// Returns the style class for the colour of the state.
    pub fn tone(&self) -> &'static str {
        match self.status {
            TicketStatus::Available if self.is_on_sale() => "good",
            TicketStatus::Locked | TicketStatus::Offered => "wait",
            TicketStatus::Available | TicketStatus::Sold | TicketStatus::Withdrawn => "off",
        }
    }

    /// Returns the state in words.
    pub fn state(&self) -> &'static str {
        match self.status {
            TicketStatus::Available if self.has_begun() => t!("ticket-the-event-has-begun"),
            TicketStatus::Available if self.sale_ended => t!("event-the-sale-has-ended"),
            TicketStatus::Available if self.seller_gone => t!("event-not-for-sale"),
            TicketStatus::Available => t!("available"),
            TicketStatus::Locked => t!("page-held-by-a-buyer"),
            TicketStatus::Offered => t!("ticket-kept-next-in-line"),
            TicketStatus::Sold => t!("sold"),
            TicketStatus::Withdrawn if self.withdrawn_by_operator => t!("listing-withdrawn-by-shop"),
            TicketStatus::Withdrawn if self.refunded => t!("ticket-refunded-off-sale"),
            TicketStatus::Withdrawn => t!("off-sale"),
        }
    }
}
