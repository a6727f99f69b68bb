//! The arguments of the box office's commands.

use serde::{Deserialize, Serialize};

use crate::entities::IssueMethod;
use crate::id::{CategoryId, OrderId, ShowId, TicketId};
use crate::money::Decimal;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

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

/// An order that staff issue, or hold for a customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaffOrder {
    pub show: ShowId,
    /// As in an [`Issue`], like the name and the address.
    pub items: Vec<IssueItem>,
    /// `None`: the tickets are only held.
    pub method: Option<IssueMethod>,
    pub name: String,
    pub email: Option<String>,
}

impl From<Issue> for StaffOrder {
    fn from(Issue { show, items, method, name, email }: Issue) -> StaffOrder {
        StaffOrder { show, items, method: Some(method), name, email }
    }
}

/// The statement of staff that the buyer of an order has paid them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    pub show: ShowId,
    pub order: OrderId,
    pub method: IssueMethod,
    /// If it is empty, the order keeps its name.
    pub name: String,
    /// The address for the tickets of a hold, or of a guest who has none yet.
    pub email: Option<String>,
}

tagged_fields! {
    /// The tagged fields of a [`StaffOrder`] and of a [`Confirmation`].
    pub struct IssueFields {
        /// The organiser's own id of the order.
        1 => external_id: String, since Feature::Holds.since();
    }
}

/// One ticket of an [`Issue`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IssueItem {
    pub stock: IssueStock,
    /// `None`: the current price, or the one with the amount in `price_seen`.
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
