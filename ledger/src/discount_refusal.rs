//! The refusals about discounts. Since version 10 of the cluster.

use serde::{Deserialize, Serialize};

use crate::money::Currency;

/// Why a discount cannot be saved or used. `at` counts the request's codes from 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DiscountRefusal {
    NotFound,
    /// The percentage is 0 or above 100.
    InvalidPercent,
    /// There are no codes, or more than one discount may have.
    InvalidCodes,
    /// The code is blank or too long, or has hidden characters.
    InvalidCode {
        at: u32,
    },
    InvalidUntil,
    /// The organiser, or an earlier part of the request, has this code.
    CodeExists {
        at: u32,
    },
    /// The limit is below the number of tickets that are locked or sold with one of the codes.
    LimitTooLow {
        taken: u32,
    },
    /// The discount leaves a total that is not 0, and below the smallest charge.
    TotalTooSmall {
        minimum_minor: u64,
        currency: Currency,
    },
    /// The discount does not have the code that is to be ended. Since version 11 of the cluster.
    UnknownCode {
        at: u32,
    },
}
