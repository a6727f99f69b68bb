//! The values of the field `reason` in errors, which other responses use too.

use holdfast_ledger::outcome::{BankObstacle, Unavailable};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Why an order cannot be paid by bank transfer. `not_offered`: the show has no terms, or its organiser no account or
/// permission. `too_late`: the show starts within five days. `other_tickets`: the order has a ticket of another show or
/// from a resale. `share_used`: too many tickets of a category would await a transfer. `unverified`: the buyer has no account
/// with a confirmed address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BankObstacle)]
#[serde(rename_all = "snake_case")]
pub enum BankObstacleName {
    NotOffered,
    TooLate,
    WaitingRoom,
    OtherTickets,
    ShareUsed,
    Unverified,
}

impl From<BankObstacle> for BankObstacleName {
    fn from(obstacle: BankObstacle) -> BankObstacleName {
        match obstacle {
            BankObstacle::NotOffered => BankObstacleName::NotOffered,
            BankObstacle::TooLate => BankObstacleName::TooLate,
            BankObstacle::WaitingRoom => BankObstacleName::WaitingRoom,
            BankObstacle::OtherTickets => BankObstacleName::OtherTickets,
            BankObstacle::ShareUsed { .. } => BankObstacleName::ShareUsed,
            BankObstacle::Unverified => BankObstacleName::Unverified,
        }
    }
}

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
