//! The arguments of the box office's commands.

use serde::{Deserialize, Serialize};

use crate::entities::{ImportFile, ImportKey, IssueMethod, Language};
use crate::id::{CategoryId, OrderId, ShowId, TicketId};
use crate::money::Decimal;
use crate::secret::Secret;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// An order that staff issue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issue {
    pub show: ShowId,
    /// One for each ticket. In each category, either all of them name a seat, or none does.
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
        /// The code of a discount. A confirmation ignores it, because its order has locked its prices.
        2 => code: Secret, since Feature::Discounts.since();
        /// The total as the member of staff saw it. New complimentary tickets ignore it.
        3 => total: Decimal, since Feature::Discounts.since();
        /// The order replaces the show's live holds with its external id. A confirmation ignores it, like the next.
        4 => replaces: (), since Feature::HoldChanges.since();
        /// A ticket that names no price has the standard one, and not the current one.
        5 => standard_prices: (), since Feature::StandardPrices.since();
        /// The buyer's language. A buyer's own order keeps the one that it has.
        6 => language: Language, since Feature::HoldChanges.since();
        /// The money of a bank transfer has come again, after staff had returned it. Only a confirmation reads it.
        7 => paid_again: (), since Feature::CheckedBankMoney.since();
        /// The seats that it takes although their holders can still renew them.
        8 => despite_renewal: Vec<TicketId>, since Feature::Seasons.since();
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

tagged_fields! {
    /// The tagged fields of an [`Exchange`].
    pub struct ExchangeFields {
        /// The add-ons that it does not name stay on their date, also if the order keeps no ticket there.
        1 => leaves_add_ons: (), since Feature::AddOnExchanges.since();
        /// As in [`IssueFields`].
        2 => despite_renewal: Vec<TicketId>, since Feature::Seasons.since();
    }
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
    /// One for each ticket that is no add-on.
    Seats(Vec<TicketId>),
    Best(CategoryId),
}

/// A part of a list of tickets that were sold elsewhere.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    /// Imported tickets that the list has cancelled since. They end first, so the orders can have their places.
    pub voided: Vec<ImportKey>,
    pub orders: Vec<ImportedOrder>,
    /// Whether the buyers of the orders get their tickets by email.
    pub notify: bool,
}

tagged_fields! {
    /// The tagged fields of an [`Import`].
    pub struct ImportFields {
        /// The file that the new tickets are from.
        1 => file: ImportFile, since Feature::ImportFiles.since();
        2 => barcodes: Vec<LateBarcode>, since Feature::ImportFiles.since();
        3 => prices: Vec<LatePrice>, since Feature::LatePrices.since();
        /// As in [`IssueFields`].
        4 => despite_renewal: Vec<TicketId>, since Feature::Seasons.since();
    }
}

/// The price of a ticket that was imported without one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LatePrice {
    /// A key by which the show knows the ticket.
    pub known: ImportKey,
    pub price_minor: u64,
}

/// The barcode of a ticket that was imported without one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LateBarcode {
    /// The key with which the ticket was imported.
    pub known: ImportKey,
    pub barcode: ImportKey,
}

/// Tickets of one buyer in an [`Import`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedOrder {
    /// Its number in the other system.
    pub external_id: Option<String>,
    /// The buyer's name, which may be empty.
    pub name: String,
    pub email: Option<String>,
    pub tickets: Vec<ImportedTicket>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedTicket {
    pub key: ImportKey,
    pub stock: ImportStock,
    /// The price that was paid, which a cancellation lists to repay.
    pub price_minor: u64,
}

/// The place of an imported ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ImportStock {
    /// A seat that is free or kept back.
    Seat(TicketId),
    /// A standing ticket, or the best free seat. The seats of an order are adjacent as far as possible.
    Category(CategoryId),
}
