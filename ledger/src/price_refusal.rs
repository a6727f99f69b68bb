//! The refusals about the rules of prices. Since version 7 of the cluster.

use serde::{Deserialize, Serialize};

/// Why a price cannot be locked now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unavailable {
    /// The code is missing or wrong.
    Code,
    NotStarted {
        from_ms: u64,
    },
    Ended,
    /// The price's limit allows only `left` more tickets.
    Limit {
        left: u32,
    },
}

/// Why a price cannot be locked or saved. `at` counts the request's prices from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PriceRefusal {
    NotAvailable(Unavailable),
    /// The limit is below the number of tickets that are locked or sold at the price.
    LimitTooLow {
        at: u32,
        taken: u32,
    },
    /// The period does not end after it begins.
    InvalidPeriod {
        at: u32,
    },
    /// The code is blank or too long, or has hidden characters.
    InvalidCode {
        at: u32,
    },
    /// The tax rate is above 100 %.
    InvalidTaxRate,
    /// A new price with a limit comes while one with `taken` tickets is removed, so it may be that one under a new name.
    MayBeRenamed {
        at: u32,
        taken: u32,
    },
    /// The price is for sets `of` this many tickets, and the request has another number.
    IncompleteSet {
        of: u32,
    },
    /// A set has too few or too many tickets.
    InvalidSet {
        at: u32,
    },
}
