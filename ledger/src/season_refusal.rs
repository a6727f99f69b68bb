//! The refusals about seasons. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{ShowId, TicketId};
use crate::money::Currency;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SeasonRefusal {
    NotFound,
    /// An order is live or paid, so the season keeps its dates.
    InUse,
    /// No date is to come.
    Over,
    RoomActive,
    TotalChanged {
        total_minor: u64,
        currency: Currency,
    },
    /// The seat's category has no price in the season, or a date lacks the seat in that category.
    SeatNotInSeason {
        ticket: TicketId,
    },
    RenewalsOnly {
        until_ms: u64,
    },
    RenewalOver,
    /// The earlier order gives no right to a seat, or that is renewed already.
    NotRenewable,
    /// The holders of these seats can still renew them.
    Renewable {
        seats: Vec<NamedSeat>,
    },
    /// These seats are locked or sold, so their holders could not renew them.
    RenewableTaken {
        seats: Vec<NamedSeat>,
    },
    /// The dates have more taken tickets than one command can compare with the holders.
    TooManyTaken {
        max: u32,
    },
    /// A date would be in more than `max` seasons.
    TooManySeasons {
        max: u32,
    },
    TooManyCards {
        max: u32,
    },
    /// A draft that is to be deleted is a date of a season.
    HasDate,
    Invalid(SeasonField),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedSeat {
    pub ticket: TicketId,
    pub show: ShowId,
    /// Its section, row and label.
    pub labels: [String; 3],
}

/// `at` counts the prices from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SeasonField {
    Name,
    Dates,
    Prices,
    /// A coming date lacks the category, has another kind of it, or has it as an add-on.
    Category {
        at: u32,
    },
    PriceName {
        at: u32,
    },
    /// A share of the total could not be charged.
    Total {
        at: u32,
    },
    Renews,
    Seats,
    /// The seat whose card is to be replaced.
    Seat,
}
