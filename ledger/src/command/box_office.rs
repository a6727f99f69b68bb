//! The arguments of the box office's commands.

use serde::{Deserialize, Serialize};

use crate::entities::IssueMethod;
use crate::id::{CategoryId, ShowId, TicketId};
use crate::money::Decimal;

/// An order that staff issue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issue {
    pub show: ShowId,
    /// One for each ticket. Either all of them name a seat, or none does.
    pub items: Vec<IssueItem>,
    pub method: IssueMethod,
    /// The buyer's name, which may be empty.
    pub name: String,
    /// The address to which the tickets are sent.
    pub email: Option<String>,
}

/// One ticket of an [`Issue`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IssueItem {
    pub stock: IssueStock,
    /// `None`: the standard price.
    pub price_name: Option<String>,
    /// The price that the member of staff saw. `None`: any price is accepted.
    pub price_seen: Option<Decimal>,
}

/// Where an issued ticket comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum IssueStock {
    /// The best available in a category, next to the order's other tickets of it. `None`: in the best category that
    /// has room.
    Best(Option<CategoryId>),
    /// A seat that is free or kept back.
    Seat(TicketId),
}

/// Paid tickets of one order, and what their buyer gets for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exchange {
    pub tickets: Vec<TicketId>,
    /// Their own show, or another date of its production.
    pub to: ShowId,
    pub stock: ExchangeStock,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExchangeStock {
    /// One for each ticket.
    Seats(Vec<TicketId>),
    Best(CategoryId),
}
