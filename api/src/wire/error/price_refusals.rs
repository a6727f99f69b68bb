//! The statuses, messages and fields of the refusals about prices.

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::outcome::{PriceRefusal, Unavailable};
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::wire::error::ApiError;

/// Why a named price cannot be locked now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PriceClosed {
    /// The code is missing or wrong.
    Code,
    NotStarted,
    Ended,
    /// Its limit is reached.
    Limit,
}

impl From<Unavailable> for PriceClosed {
    fn from(reason: Unavailable) -> PriceClosed {
        match reason {
            Unavailable::Code => PriceClosed::Code,
            Unavailable::NotStarted { .. } => PriceClosed::NotStarted,
            Unavailable::Ended => PriceClosed::Ended,
            Unavailable::Limit { .. } => PriceClosed::Limit,
        }
    }
}

pub(super) fn status_and_message(refusal: &PriceRefusal) -> (StatusCode, &'static str) {
    let (conflict, invalid) = (StatusCode::CONFLICT, StatusCode::BAD_REQUEST);
    match refusal {
        PriceRefusal::NotAvailable(Unavailable::Code) => (conflict, "This price needs a valid code"),
        PriceRefusal::NotAvailable(Unavailable::NotStarted { .. }) => (conflict, "This price is not on sale yet"),
        PriceRefusal::NotAvailable(Unavailable::Ended) => (conflict, "This price is no longer on sale"),
        PriceRefusal::NotAvailable(Unavailable::Limit { left: 0 }) => (conflict, "No tickets are left at this price"),
        PriceRefusal::NotAvailable(Unavailable::Limit { .. }) => {
            (conflict, "Fewer tickets are left at this price than you asked for")
        }
        PriceRefusal::LimitTooLow { .. } => (conflict, "The limit is below the tickets locked and sold at this price"),
        PriceRefusal::InvalidPeriod { .. } => (invalid, "The period must end after it begins"),
        PriceRefusal::InvalidCode { .. } => (invalid, "The code is blank or too long, or has hidden characters"),
        PriceRefusal::MayBeRenamed { .. } => (
            invalid,
            "A price with tickets is removed, and this new one would count its limit from 0. \
             Rename that price, or save its removal first. If somebody has just renamed it, begin again",
        ),
        PriceRefusal::InvalidTaxRate => (invalid, "The tax rate cannot be above 100 %"),
    }
}

pub(super) fn field(refusal: &PriceRefusal) -> Option<String> {
    match refusal {
        PriceRefusal::NotAvailable(_) => None,
        PriceRefusal::LimitTooLow { at, .. } => Some(format!("prices[{at}].limit")),
        PriceRefusal::InvalidPeriod { at } => Some(format!("prices[{at}].until")),
        PriceRefusal::InvalidCode { at } => Some(format!("prices[{at}].code")),
        PriceRefusal::MayBeRenamed { at, .. } => Some(format!("prices[{at}].name")),
        PriceRefusal::InvalidTaxRate => Some("taxRate".into()),
    }
}

/// Adds the values that the caller needs next.
pub(super) fn with_members(error: ApiError, refusal: &PriceRefusal) -> ApiError {
    match refusal {
        PriceRefusal::NotAvailable(reason) => {
            let error = error.member("reason", &PriceClosed::from(*reason));
            match reason {
                Unavailable::NotStarted { from_ms } => error.member("from", &rfc3339(*from_ms)),
                Unavailable::Limit { left } => error.member("left", left),
                Unavailable::Code | Unavailable::Ended => error,
            }
        }
        PriceRefusal::LimitTooLow { taken, .. } | PriceRefusal::MayBeRenamed { taken, .. } => {
            error.member("taken", taken)
        }
        _ => error,
    }
}
