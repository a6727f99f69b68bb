//! How pages present the API's responses. Most types are the model's own, which also has their wording.

mod card;
mod days;
mod named_price;
pub mod open_payment;
mod order;
mod seat;
mod show;
mod ticket;

pub use card::Card;
pub use holdfast_events::order_number::{order_id, order_number};
pub use named_price::NamedPrice;
pub use order::{Line, Order, Payment, Unchanged};
pub use seat::{Seat, event_page};
pub use show::{Category, Closed, Counts, Show, ShowList, Waiting, WaitingExt};
pub use ticket::Ticket;

use holdfast_model::tickets::ChangeView;
use holdfast_model::times::countdown;
use serde::Deserialize;

/// Whether the visitor stands in a ticket's line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    #[serde(rename = "none")]
    Elsewhere,
    Waiting,
    /// The ticket is kept for them.
    Offered,
}

/// The visitor's place in a ticket's line.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Place {
    pub ticket_id: String,
    #[serde(default)]
    pub title: String,
    pub status: Standing,
    pub position: Option<u64>,
    pub line_length: u64,
    pub offer_expires_in_seconds: Option<u64>,
    /// The time that the buyer who has the ticket has left.
    pub reserved_for_seconds: Option<u64>,
    #[serde(flatten)]
    pub seat: Seat,
}

impl Place {
    pub fn is_offered(&self) -> bool {
        self.status == Standing::Offered
    }

    pub fn position(&self) -> u64 {
        self.position.unwrap_or_default()
    }

    pub fn offer_s(&self) -> u64 {
        self.offer_expires_in_seconds.unwrap_or_default()
    }

    pub fn countdown(&self) -> String {
        countdown(self.offer_s())
    }
}

/// One change in a history.
pub type Change = ChangeView;

#[cfg(test)]
pub mod sample;
