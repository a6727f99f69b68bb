//! The tickets that commands create and order, with the prices that their callers know, and their answers.

use serde::{Deserialize, Serialize};

use crate::entities::TicketDetails;
use crate::id::TicketId;
use crate::money::{Currency, Decimal};
use crate::secret::Secret;

/// The state of a ticket that the buyer saw before they ordered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Seen {
    /// No price was named, so any price is accepted.
    Nothing,
    /// Exactly this price.
    Price(Decimal),
    /// This price or a lower one.
    PriceMax(Decimal),
    /// The ticket at this version. The order is rejected only if the *price* has changed since.
    Version(u64),
}

/// One ticket of a new order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wanted {
    pub ticket: TicketId,
    pub seen: Seen,
}

/// A new ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewTicket {
    pub title: String,
    pub price: Decimal,
    pub currency: Currency,
    /// The seller's own id of the ticket. A second creation with the same id returns the first ticket.
    pub external_id: Option<String>,
    pub details: TicketDetails,
}

/// An answer to one of a show's questions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewAnswer {
    /// The question's id.
    pub question: String,
    /// `None` for a question of the order, or if the question concerns only one ticket.
    pub ticket: Option<TicketId>,
    /// [`TICKED`](crate::entities::TICKED) for a tick. An empty value removes the answer. It may be about health.
    pub value: Secret,
}
