//! Shows: one date at one venue. Since version 6 of the cluster.
//!
//! An *organised* show is created by its organiser, and has categories. An *open* show is derived from the details of
//! loose tickets, and nobody owns it. It has no versions and emits no events.

use serde::{Deserialize, Serialize};

use crate::id::{CategoryId, Id, ShowId, UserId};
use crate::money::Currency;

/// The status of a show. An open show is always published.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShowStatus {
    Draft,
    Published,
}

/// What an organiser says about a show. An open show has the name, venue, zone and start of its first ticket.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowDetails {
    pub name: String,
    /// Empty for an open show whose tickets name no venue.
    pub venue: String,
    /// The IANA name of the venue's time zone. The proposer has checked that it exists.
    pub zone: Option<String>,
    pub starts_ms: u64,
    pub doors_ms: Option<u64>,
    /// `None`: the sale starts when the show is published.
    pub sale_starts_ms: Option<u64>,
    /// `None`: the sale ends when the show starts. For an open show, the latest end that any of its tickets has had.
    pub sale_ends_ms: Option<u64>,
    /// May have several lines.
    pub description: String,
    pub refund_rule: String,
    /// The most tickets that one user may have locked or bought. `None`:
    /// [`TICKETS_PER_BUYER_DEFAULT`](crate::limits::TICKETS_PER_BUYER_DEFAULT). Open shows have no limit.
    pub tickets_per_buyer_max: Option<u32>,
    /// Whether only accounts with a verified address may buy. Otherwise each new guest has a limit of their own.
    pub verified_only: bool,
}

/// Numbers of tickets by status. Offered tickets count as locked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stock {
    pub free: u32,
    pub locked: u32,
    pub sold: u32,
    pub withdrawn: u32,
}

/// The counter of a [`Stock`] that a ticket belongs to. The numbers are part of stored keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum StockClass {
    Free = 0,
    Locked = 1,
    Sold = 2,
    Withdrawn = 3,
}

impl Stock {
    /// Returns the number of tickets that are on sale, locked or sold.
    pub fn live(&self) -> u32 {
        self.free + self.locked + self.sold
    }

    pub(crate) fn of(&mut self, class: StockClass) -> &mut u32 {
        match class {
            StockClass::Free => &mut self.free,
            StockClass::Locked => &mut self.locked,
            StockClass::Sold => &mut self.sold,
            StockClass::Withdrawn => &mut self.withdrawn,
        }
    }

    pub(crate) fn add(&mut self, other: &Stock) {
        self.free += other.free;
        self.locked += other.locked;
        self.sold += other.sold;
        self.withdrawn += other.withdrawn;
    }
}

/// The last change of a published show's name, venue or start, with the values before it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    /// Minted by the change, so orders with a lower id were placed before it.
    pub id: Id,
    pub name: String,
    pub venue: String,
    pub starts_ms: u64,
}

/// A show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Show {
    pub version: u64,
    /// `None` for an open show.
    pub organiser: Option<UserId>,
    pub status: ShowStatus,
    pub details: ShowDetails,
    /// The currency of all categories. For an open show, that of its first ticket.
    pub currency: Currency,
    /// In the order of their creation.
    pub categories: Vec<CategoryId>,
    /// The number of segments, which are numbered from 0.
    pub segments: u32,
    /// The number of seats in all segments.
    pub seats: u32,
    /// The tickets of an open show, including those that cannot be bought any more. An organised show counts in its
    /// categories. [`query::availability`](crate::query::availability) has the numbers for buyers, for both kinds.
    pub stock: Stock,
    /// The show's version when its picture was set, if it has one.
    pub picture_version: Option<u64>,
    pub moved: Option<Move>,
    /// The open show to which an edit last moved one of this open show's tickets.
    pub successor: Option<ShowId>,
    pub created_ms: u64,
}

impl Show {
    /// Returns whether lists and searches contain the show.
    pub fn is_listed(&self) -> bool {
        self.status == ShowStatus::Published && (self.organiser.is_some() || self.stock.live() > 0)
    }

    /// Returns the time from which no new lock is granted.
    pub fn sale_ends_ms(&self) -> u64 {
        self.details.sale_ends_ms.unwrap_or(self.details.starts_ms)
    }

    /// Returns the most tickets of an organised show that one user may have locked or bought.
    pub fn tickets_per_buyer_max(&self) -> u32 {
        self.details.tickets_per_buyer_max.unwrap_or(crate::limits::TICKETS_PER_BUYER_DEFAULT)
    }
}

/// One size of a show's picture. The numbers are part of stored keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum PictureSize {
    Large = 0,
    Small = 1,
}

/// An encoded image. The ledger does not decode it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Picture(#[serde(with = "serde_bytes")] pub Vec<u8>);

impl std::fmt::Debug for Picture {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Picture({} bytes)", self.0.len())
    }
}

/// The rules for organisers, which operators may change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowPolicy {
    /// Whether only accounts that an operator has approved may create shows.
    pub approval_required: bool,
    /// The number of shows that one account may create, unless an operator has given it another limit.
    pub shows_per_organiser_max: u32,
}

impl Default for ShowPolicy {
    fn default() -> ShowPolicy {
        ShowPolicy { approval_required: false, shows_per_organiser_max: 2_000 }
    }
}

/// An account as an organiser.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Organiser {
    pub approved: bool,
    /// Replaces the policy's limit for this account.
    pub shows_max: Option<u32>,
    /// The number of shows that the account has created.
    pub shows: u32,
}
