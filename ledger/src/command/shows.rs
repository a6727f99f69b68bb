//! The arguments of the commands about shows.

use serde::{Deserialize, Serialize};

use super::arguments::Wanted;
use crate::entities::Picture;
use crate::id::{CategoryId, ShowId};
use crate::money::Decimal;

/// A new category, or the new values of one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewCategory {
    /// Unique in the show, regardless of case and accents.
    pub name: String,
    /// The standard price. It may be 0.
    pub price: Decimal,
    /// Further prices by name, at most [`NAMED_PRICES_MAX`](crate::limits::NAMED_PRICES_MAX).
    pub prices: Vec<(String, Decimal)>,
    /// Given for a standing category, `None` for a seated one. A category keeps its kind.
    pub capacity: Option<u32>,
    pub by_name_only: bool,
}

/// Physically adjacent seats of one row. An aisle or a gap ends a segment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSegment {
    pub category: CategoryId,
    /// May be empty.
    pub section: String,
    /// May be empty.
    pub row: String,
    /// The labels in physical order, 1 to [`SEGMENT_SEATS_MAX`](crate::limits::SEGMENT_SEATS_MAX).
    pub seats: Vec<String>,
    /// The lowest rank is the best. `None`: the number of the show's earlier segments.
    pub rank: Option<u32>,
    /// The index of the best seat in `seats`. `None`: the middle.
    pub best: Option<u32>,
}

/// A show's picture in its two sizes, encoded by the proposer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPicture {
    /// At most [`PICTURE_LARGE_BYTES_MAX`](crate::limits::PICTURE_LARGE_BYTES_MAX).
    pub large: Picture,
    /// At most [`PICTURE_SMALL_BYTES_MAX`](crate::limits::PICTURE_SMALL_BYTES_MAX).
    pub small: Picture,
}

/// The order in which categories are tried. `Best` and `Cheapest` leave out add-ons, and those that are chosen
/// only by name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Preference {
    /// By the best rank of their segments, with standing categories last; then the highest price first.
    Best,
    /// The lowest total of the current prices first. With named prices, the lowest standard price.
    Cheapest,
    /// These, 1 to [`PREFERRED_CATEGORIES_MAX`](crate::limits::PREFERRED_CATEGORIES_MAX).
    Categories(Vec<CategoryId>),
}

/// A request for adjacent seats or standing tickets of an organised show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    pub show: ShowId,
    /// 1 to [`PARTY_MAX`](crate::limits::PARTY_MAX).
    pub quantity: u32,
    pub preference: Preference,
    /// The highest price of one ticket.
    pub price_max: Option<Decimal>,
    /// One name for each ticket that is to have a named price. The remaining tickets have the current price.
    pub price_names: Vec<String>,
}

/// A seat that a buyer has chosen, with the name of its price; `None` for the current price.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WantedSeat {
    pub wanted: Wanted,
    pub price_name: Option<String>,
}

/// An organiser's logo, as a JPEG file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewLogo {
    pub picture: Picture,
    /// In pixels, like `height`.
    pub width: u32,
    pub height: u32,
}

/// The tickets that a buyer wants, by seat or by quantity.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderChoice {
    Seats(Vec<WantedSeat>),
    Parties(Vec<Party>),
    /// Seats, and quantities of their show's standing categories. Since version 12 of the cluster.
    Mixed(Vec<WantedSeat>, Vec<Party>),
}
