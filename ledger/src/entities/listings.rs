//! The terms on which sellers offer loose tickets. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::TicketId;
use crate::money::Currency;
use crate::outcome::ListingRefusal;

/// The quantities in which a listing sells.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Split {
    Any,
    /// An order leaves no single ticket behind.
    NoSingle,
    Whole,
}

impl Split {
    /// Returns whether an order may take `quantity` of a listing's `free` tickets.
    pub fn allows(self, quantity: usize, free: usize) -> bool {
        match (self, free.checked_sub(quantity)) {
            (_, None) => false,
            (Split::Any, Some(_)) => true,
            (Split::NoSingle, Some(left)) => left != 1,
            (Split::Whole, Some(left)) => left == 0,
        }
    }

    /// Returns all quantities that an order may take of `free` tickets.
    pub fn quantities(self, free: usize) -> Vec<u32> {
        (1..=free).filter(|quantity| self.allows(*quantity, free)).map(|quantity| quantity as u32).collect()
    }
}

/// A *listing*: loose tickets that were listed together. Each of them stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketGroup {
    /// Two to [`LISTING_TICKETS_MAX`](crate::limits::LISTING_TICKETS_MAX), in the order of their ids. They never change.
    pub tickets: Vec<TicketId>,
    pub split: Split,
}

/// The operator's rule for the face values of loose tickets.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FaceValues {
    #[default]
    Optional,
    Required,
    /// It is required, and no price is above it.
    HighestPrice,
}

impl FaceValues {
    /// Checks a price and a face value, both in minor units.
    pub fn check(self, price_minor: u64, face_minor: Option<u64>, currency: Currency) -> Result<(), ListingRefusal> {
        match (self, face_minor) {
            (FaceValues::Required | FaceValues::HighestPrice, None) => Err(ListingRefusal::FaceValueRequired),
            (FaceValues::HighestPrice, Some(face_minor)) if price_minor > face_minor => {
                Err(ListingRefusal::AboveFaceValue { face_minor, currency })
            }
            _ => Ok(()),
        }
    }
}
