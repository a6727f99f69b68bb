//! Shows: one date at one venue. Since version 6 of the cluster.
//!
//! An *organised* show is created by its organiser, and has categories. An *open* show is derived from the details of
//! loose tickets, and nobody owns it. It has no versions and emits no events.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::order::Order;
use super::question::Question;
use super::slot::{ClockChange, Slot};
use super::tax_rate::TaxRate;
use crate::id::{CategoryId, Id, OrderId, ProductionId, ShowId, UserId};
use crate::limits::{MOVE_REFUNDS_DEFAULT_MS, MOVE_REFUNDS_MIN_MS, REMINDER_LEAD_MS, TIME_MS_MAX};
use crate::money::Currency;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The status of a show. An open show is never a draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShowStatus {
    Draft,
    Published,
    /// Final. Nothing is sold, transferred or admitted, and every payer is refunded.
    Cancelled,
}

/// What an organiser says about a show. An open show has the name, venue, zone and start of its first ticket.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowDetails {
    pub name: String,
    /// Empty for an open show whose tickets name no venue.
    pub venue: String,
    /// Empty if the organiser has named none.
    pub city: String,
    /// The seller's name as buyers read it. May be empty.
    pub organiser_name: String,
    /// The IANA name of the venue's time zone. The proposer has checked that it exists.
    pub zone: Option<String>,
    pub starts_ms: u64,
    pub doors_ms: Option<u64>,
    /// `None`: the sale starts when the show is published.
    pub sale_starts_ms: Option<u64>,
    /// `None`: the sale ends when the show starts, or with its last slot. For an open show, the latest end that any of
    /// its tickets has had.
    pub sale_ends_ms: Option<u64>,
    /// May have several lines.
    pub description: String,
    pub refund_rule: String,
    /// Buyers may request a refund until this time. `None`: there is no deadline.
    pub refunds_end_ms: Option<u64>,
    /// The end of transfers and resale. `None`: they end when the show starts, or with its last slot.
    pub transfers_end_ms: Option<u64>,
    pub resale_forbidden: bool,
    /// The most tickets that one user may have locked or bought. `None`:
    /// [`TICKETS_PER_BUYER_DEFAULT`](crate::limits::TICKETS_PER_BUYER_DEFAULT). Open shows have no limit.
    pub tickets_per_buyer_max: Option<u32>,
    /// Whether only accounts with a verified address may buy. Otherwise each new guest has a limit of their own.
    pub verified_only: bool,
}

/// The details that an organised show has since version 7 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowExtras {
    /// The street address of the venue. May be empty.
    pub address: String,
    /// `None` if the organiser has named no end.
    pub ends_ms: Option<u64>,
    /// The time after midnight UTC at which a show of several days begins a new day. The proposer derives it from the
    /// zone. 0 for a show without an end.
    pub day_break_ms: u64,
    /// Whether the checkout asks for the buyer's name.
    pub asks_name: bool,
}

/// What corrections, moves and deletions have left behind in a show. Since version 7 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowPast {
    /// The earlier names under which tickets may have been locked. Their stored titles begin with one of them.
    pub names: Vec<String>,
    /// The city before the last move. `None` without a move, and for one from before version 7.
    pub city: Option<String>,
    pub categories_deleted: u32,
    /// Whether the draft was deleted. Its rows stay, and neither commands nor queries find them.
    pub is_deleted: bool,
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
    /// The id of the move's job. It was minted by the change, so orders with a lower id were placed before it.
    pub id: Id,
    pub name: String,
    pub venue: String,
    pub starts_ms: u64,
    /// Until this time, payers who bought before the move are refunded on request.
    pub refunds_end_ms: u64,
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
    /// The show's version when its picture was set, if it has one. For an open show it is that time.
    pub picture_version: Option<u64>,
    pub moved: Option<Move>,
    /// When the holders are reminded. `None` for a draft, after the reminder, and if it was too late for one.
    pub reminder_ms: Option<u64>,
    /// The open show to which an edit last moved one of this open show's tickets.
    pub successor: Option<ShowId>,
    /// Whether every lock needs a pass from the show's waiting room.
    pub room_active: bool,
    pub created_ms: u64,
    /// Whether nothing is sold, because a restore has undone the show's cancellation. Since version 7 of the cluster.
    #[serde(skip)]
    pub suspended: bool,
    /// `None` for an open show, and until the migration reaches the show. Read it with [`Show::production`].
    #[serde(skip)]
    pub stored_production: Option<ProductionId>,
    #[serde(skip)]
    pub extras: ShowExtras,
    #[serde(skip)]
    pub past: ShowPast,
    #[serde(skip)]
    pub tagged: ShowFields,
}

tagged_fields! {
    pub struct ShowFields {
        /// The rate of its new categories.
        1 => tax_rate: TaxRate, since Feature::PriceMeanings.since();
        /// Never empty. Read them with [`Show::questions`].
        2 => questions: Vec<Question>, since Feature::Questions.since();
        /// The most standing tickets on one day.
        3 => capacity: u32, since Feature::DayTickets.since();
        4 => bank_transfer: super::bank_transfer::BankTerms, since Feature::BankTransfers.since();
        /// The open show into which an operator has merged this open show.
        8 => merged_into: ShowId, since Feature::Listings.since();
        /// Never empty. No command has it.
        9 => seasons: Vec<super::renewal::ShowSeason>, since Feature::Seasons.since();
        /// The slot of each category that has one. Never empty, and no command has it.
        14 => slots: BTreeMap<CategoryId, Slot>, since Feature::TimedEntry.since();
        15 => clock_change: ClockChange, since Feature::TimedEntry.since();
    }
}

impl Show {
    /// Returns whether lists and searches contain the show.
    pub fn is_listed(&self) -> bool {
        let has_tickets = self.stock.live() > 0 && self.tagged.merged_into.is_none();
        self.status == ShowStatus::Published && (self.organiser.is_some() || has_tickets)
    }

    pub fn tax_rate(&self) -> TaxRate {
        self.tagged.tax_rate.unwrap_or_default()
    }

    pub fn is_cancelled(&self) -> bool {
        self.status == ShowStatus::Cancelled
    }

    /// Returns the time from which tickets can be neither transferred nor resold.
    pub fn transfers_end_ms(&self) -> u64 {
        self.details.transfers_end_ms.or_else(|| self.last_entry_ends_ms()).unwrap_or(self.details.starts_ms)
    }

    /// Returns the last move, if the buyer of this order paid without having seen it.
    pub fn move_after(&self, id: OrderId, order: &Order) -> Option<&Move> {
        self.moved.as_ref().filter(|moved| moved.id > order.move_seen.unwrap_or(id.0))
    }

    /// Returns whether a move entitles the payer of this order to a refund at `now_ms`. It never does for a season
    /// order, or every new time of a game would.
    pub fn move_entitles(&self, id: OrderId, order: &Order, now_ms: u64) -> bool {
        order.season().is_none() && self.move_after(id, order).is_some_and(|moved| now_ms < moved.refunds_end_ms)
    }

    /// Returns the deadline for refunds after a move to `starts_ms`: the wanted one, or the default. `None` if the wanted
    /// one leaves buyers too little time. Neither is required to be after the start.
    pub fn move_refunds_end_ms(&self, starts_ms: u64, wanted_ms: Option<u64>, now_ms: u64) -> Option<u64> {
        let after = |span_ms| starts_ms.min(now_ms + span_ms);
        let end_ms = wanted_ms.unwrap_or(after(MOVE_REFUNDS_DEFAULT_MS));
        let earlier_ms = self.moved.as_ref().map_or(0, |moved| moved.refunds_end_ms);
        (after(MOVE_REFUNDS_MIN_MS)..=TIME_MS_MAX).contains(&end_ms).then_some(end_ms.max(earlier_ms))
    }

    /// Sets the reminder to a day before the start, if that is after `now_ms`.
    pub(crate) fn schedule_reminder(&mut self, now_ms: u64) {
        self.reminder_ms = self.details.starts_ms.checked_sub(REMINDER_LEAD_MS).filter(|at_ms| *at_ms > now_ms);
    }

    /// Lets the reminder follow a move. Holders who were just reminded are not reminded again within a day.
    pub(crate) fn reschedule_reminder(&mut self, now_ms: u64) {
        self.schedule_reminder(now_ms + if self.reminder_ms.is_some() { 0 } else { REMINDER_LEAD_MS });
    }

    /// Returns the time from which no new lock is granted.
    pub fn sale_ends_ms(&self) -> u64 {
        self.details.sale_ends_ms.or_else(|| self.last_entry_ends_ms()).unwrap_or(self.details.starts_ms)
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
