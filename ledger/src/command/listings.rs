//! The change of a whole listing.

use serde::{Deserialize, Serialize};

use super::details_edit::{DetailsEdit, TimingEdit};
use crate::entities::Split;
use crate::money::Decimal;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

tagged_fields! {
    /// `None` keeps a field, and `Some(None)` removes it.
    pub struct ListingChange {
        1 => price: Decimal, since Feature::Listings.since();
        2 => split: Split, since Feature::Listings.since();
        3 => note: Option<String>, since Feature::Listings.since();
        4 => face_value_minor: Option<u64>, since Feature::Listings.since();
        /// `false` withdraws the tickets, and `true` puts them on sale again.
        5 => on_sale: bool, since Feature::Listings.since();
        6 => correction: Box<ListingCorrection>, since Feature::Listings.since();
    }
}

/// The description that all tickets of a listing get. It names no seat.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListingCorrection {
    pub details: DetailsEdit,
    pub timing: TimingEdit,
}
