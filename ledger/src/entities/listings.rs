//! The terms on which sellers offer loose tickets. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

use super::ticket::{Holding, Ticket, TicketFields};
use crate::id::TicketId;
use crate::listing::Remarks;
use crate::money::Currency;
use crate::outcome::ListingRefusal;
use crate::version::Version;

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

impl TicketFields {
    pub fn remarks(&self) -> Remarks {
        Remarks { note: self.note.clone(), face_value_minor: self.face_value_minor }
    }

    pub fn with_remarks(&self, Remarks { note, face_value_minor }: Remarks) -> TicketFields {
        TicketFields { note, face_value_minor, ..self.clone() }
    }

    /// Returns the fields without those that a revision of the ticket keeps.
    pub(crate) fn revisable(&self) -> TicketFields {
        TicketFields { group: None, barred: None, merged_from: None, ..self.clone() }
    }

    /// Replaces the [`revisable`](Self::revisable) fields.
    pub(crate) fn revise(&mut self, new: TicketFields) {
        *self =
            TicketFields { group: self.group.take(), barred: self.barred.take(), merged_from: self.merged_from, ..new };
    }

    /// Returns whether a field is set that came with listings.
    pub(crate) fn has_listing_fields(&self) -> bool {
        self.remarks() != Remarks::default() || *self != self.revisable()
    }
}

impl Ticket {
    /// Returns the ids of its listing. A ticket that was listed alone is its own.
    pub fn listed_with(&self, id: TicketId) -> Vec<TicketId> {
        self.tagged.group.as_ref().map_or_else(|| vec![id], |group| group.tickets.clone())
    }

    pub fn split(&self) -> Split {
        self.tagged.group.as_ref().map_or(Split::Any, |group| group.split)
    }

    /// Returns whether the rule of its listing counts it as free beside `ordered`. One that has left for another show,
    /// or whose sale has ended, holds no other back.
    pub(crate) fn is_free_beside(&self, ordered: &Ticket, version: Version, now_ms: u64) -> bool {
        self.holding == Holding::Free
            && !self.withdrawn
            && self.show == ordered.show
            && self.sale_ends_ms(version).is_none_or(|ends_ms| now_ms < ends_ms)
    }

    /// Returns whether it is loose, stands for its seat, and is not sold.
    pub(crate) fn is_unsold_loose(&self) -> bool {
        self.allocation.is_none() && self.is_in_stock() && !matches!(self.holding, Holding::Sold { .. })
    }

    /// Takes it off sale within a change: at once if it is free, else at its release.
    pub(crate) fn withdraw(&mut self) {
        match self.holding {
            Holding::Free => self.withdrawn = true,
            _ => self.withdraw_at_release = true,
        }
    }
}
