//! The stock of organised shows: categories, and the segments of their seating plans. Since version 6 of the cluster.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize};

use super::add_on::AddOnRules;
use super::days::Days;
use super::price::CategoryPrice;
use super::seat_map::Placement;
use super::show::Stock;
use super::slot::Slot;
use super::tax_rate::TaxRate;
use crate::id::{CategoryId, PlaceId, ShowId, TicketId, UserId};
use crate::limits::{PARTY_MAX, RUN_CLASSES};

/// A named price as events contain it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedPrice {
    pub name: String,
    pub price_minor: u64,
}

/// The free runs of one length class in a category. A run is a maximal stretch of free seats in a segment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunClass {
    pub count: u32,
    /// No run of the class has a lower rank and segment. A search starts here, so it passes no deleted keys.
    pub from: (u32, u32),
}

/// The kind of a category's stock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CategoryKind {
    /// Tickets without a seat. Their rows are minted by the locks that need them.
    Standing { capacity: u32, minted: u32 },
    Seated {
        /// The runs of length 1, 2 … and, in the last class, all longer ones.
        runs: Box<[RunClass; RUN_CLASSES]>,
        /// The lowest rank of the category's segments, or `u32::MAX` if it has none.
        best_rank: u32,
    },
}

/// One stock of an organised show, with its prices. Counters raise no version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Category {
    pub version: u64,
    pub show: ShowId,
    pub name: String,
    /// The standard price, in the show's currency. It may be 0.
    pub price_minor: u64,
    pub prices: Vec<CategoryPrice>,
    /// Whether only buyers who name the category get its tickets, as for wheelchair spaces.
    pub by_name_only: bool,
    pub kind: CategoryKind,
    /// In a standing category, `free` is the capacity less the locked and sold tickets, and at most what the show's
    /// capacity leaves. A closed slot has none.
    pub stock: Stock,
    /// The number of parties of 1, 2 … on the waiting list.
    pub waiting: [u32; PARTY_MAX],
    /// The rate of the tax that all its prices include. Since version 7 of the cluster, like the fields below.
    #[serde(skip)]
    pub tax_rate: TaxRate,
    /// Whether the category is hidden, and sells only at its prices with codes.
    #[serde(skip)]
    pub code_only: bool,
    /// The number of ids that its prices have used.
    #[serde(skip)]
    pub prices_minted: u32,
    /// For each size of party, the last waiting one that was told of a resale. Since version 8 of the cluster.
    #[serde(skip)]
    pub told_of_resale: BTreeMap<u32, PlaceId>,
    /// The days on which its tickets admit. `None`: all. Since version 11 of the cluster, like the fields below.
    #[serde(skip)]
    pub days: Option<Days>,
    /// The time of the last change of `days`, or of the time of `slot`. Earlier locks that have expired are not sold late.
    #[serde(skip)]
    pub days_changed_ms: Option<u64>,
    /// Present if it shares the capacity of its show.
    #[serde(skip)]
    pub share: Option<Share>,
    /// The number of its locked tickets that wait for a bank transfer.
    #[serde(skip)]
    pub awaiting_transfer: u32,
    /// Since version 12 of the cluster, like the field below.
    #[serde(skip)]
    pub add_on: AddOnRules,
    /// Present if its tickets admit at one time of the day.
    #[serde(skip)]
    pub slot: Option<Slot>,
}

/// The effects of a show's other categories on one that shares its capacity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// The number of tickets that would be free if all of the show's locks ended.
    pub unsold: u32,
    /// Whether a waiting party fits a category with which it has a day in common, or itself.
    pub is_promised: bool,
}

impl Category {
    /// Returns the capacity of a standing category, or `None` for a seated one.
    pub fn capacity(&self) -> Option<u32> {
        match self.kind {
            CategoryKind::Standing { capacity, .. } => Some(capacity),
            CategoryKind::Seated { .. } => None,
        }
    }

    pub fn is_closed(&self) -> bool {
        self.slot.is_some_and(|slot| slot.is_closed)
    }

    /// Returns the size of the largest party that the free stock seats together, at most [`PARTY_MAX`].
    pub fn largest_party(&self) -> u32 {
        let largest = match &self.kind {
            CategoryKind::Standing { .. } => self.stock.free,
            CategoryKind::Seated { runs, .. } => {
                runs.iter().rposition(|class| class.count > 0).map_or(0, |class| class as u32 + 1)
            }
        };
        largest.min(PARTY_MAX as u32)
    }

    /// Returns the most tickets that the box office can issue together: a standing category is not bound by a party.
    pub fn largest_order(&self) -> u32 {
        if self.capacity().is_some() { self.stock.free } else { self.largest_party() }
    }

    /// Returns whether a party of at most `size` is on the waiting list.
    pub(crate) fn has_party_within(&self, size: u32) -> bool {
        self.waiting.iter().take(size as usize).any(|parties| *parties > 0)
    }

    /// Returns whether free stock fits a party on the waiting list.
    pub fn has_fitting_party(&self) -> bool {
        self.has_party_within(self.largest_party())
    }

    /// Returns whether free stock fits a waiting party, also one of a category that shares it. Nobody else can buy until
    /// that party is served.
    pub fn is_promised(&self) -> bool {
        self.has_fitting_party() || self.share.is_some_and(|share| share.is_promised)
    }

    /// Returns the price of this name, or the standard price for `None`.
    pub fn price_of(&self, name: Option<&str>) -> Option<u64> {
        let Some(name) = name else { return Some(self.price_minor) };
        self.named_price(name).map(|price| price.price_minor)
    }
}

/// Physically adjacent seats of one row and category: the part that changes with every lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Segment {
    pub category: CategoryId,
    /// The lowest rank is the best.
    pub rank: u32,
    /// The position of the best seat.
    pub best: u8,
    /// Bit `n` is set if the seat at position `n` is free.
    pub free: u128,
}

/// The part of a segment that no lock changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentSeats<Label = String> {
    pub section: String,
    pub row: String,
    /// The label and the ticket of each position.
    pub seats: Vec<(Label, TicketId)>,
    /// Since version 7 of the cluster.
    #[serde(skip)]
    pub placement: Placement,
}

/// A label of [`SegmentSeats`] that is skipped, for a reader who needs only the tickets. Such a row is never written.
#[derive(Serialize)]
pub(crate) struct SkippedLabel;

impl<'de> Deserialize<'de> for SkippedLabel {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<SkippedLabel, D::Error> {
        <&[u8]>::deserialize(deserializer).map(|_| SkippedLabel)
    }
}

/// A seat in a show's plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatPosition {
    pub segment: u32,
    pub position: u8,
}

/// The place of a ticket in the stock of an organised show.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allocation {
    pub category: CategoryId,
    /// `None` for a standing ticket.
    pub seat: Option<SeatPosition>,
    /// The user against whose limit the locked or sold ticket counts.
    pub buyer: Option<UserId>,
}

/// A party on the waiting list of a category. Places are ordered by their ids.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingParty {
    pub place: PlaceId,
    pub quantity: u32,
    pub joined_ms: u64,
}
