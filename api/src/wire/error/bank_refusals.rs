//! The statuses, messages and fields of the refusals about bank transfers.

use holdfast_ledger::outcome::{BankField, BankObstacle, BankRefusal};
use http::StatusCode;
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

pub(super) fn status_and_message(refusal: &BankRefusal) -> (StatusCode, &'static str) {
    match refusal {
        BankRefusal::NotPermitted => {
            (StatusCode::FORBIDDEN, "The shop's operator has not allowed this organiser to take bank transfers")
        }
        BankRefusal::NotAvailable(obstacle) => (StatusCode::CONFLICT, obstacle_message(obstacle)),
        BankRefusal::Awaited => (StatusCode::CONFLICT, "An order waits for its bank transfer"),
        BankRefusal::RepaymentDue => (
            StatusCode::CONFLICT,
            "The money of this order is to be repaid; set that amount to 0 before you confirm it",
        ),
        BankRefusal::Repaid => {
            (StatusCode::CONFLICT, "The money of this order was returned; send paidAgain if it has come again")
        }
        BankRefusal::LargeAmount => {
            (StatusCode::CONFLICT, "This is over three times the order's total; send largeAmount if it is right")
        }
        BankRefusal::Invalid(field) => (StatusCode::BAD_REQUEST, name_and_message(field).1),
    }
}

fn obstacle_message(obstacle: &BankObstacle) -> &'static str {
    match obstacle {
        BankObstacle::NotOffered => "The organiser does not offer bank transfers for these tickets",
        BankObstacle::TooLate => "The show starts too soon for a bank transfer",
        BankObstacle::WaitingRoom => "A bank transfer is not possible while the show has a waiting room",
        BankObstacle::OtherTickets => "A bank transfer pays only for one show, and for no ticket from a resale",
        BankObstacle::ShareUsed { .. } => {
            "The order would exceed the share of tickets that may wait for a bank transfer"
        }
        BankObstacle::Unverified => "A bank transfer needs an account with a confirmed email address",
    }
}

fn name_and_message(field: &BankField) -> (&'static str, &'static str) {
    match field {
        BankField::Holder => ("holder", "The holder is a name of up to 70 characters"),
        BankField::Iban => ("iban", "This is no valid IBAN; look for a wrong, missing or swapped character"),
        BankField::Note => ("note", "The note is one line of up to 200 characters"),
        BankField::DaysToPay => ("bankTransfer.daysToPay", "Buyers get 1 to 60 days to pay"),
        BankField::PercentMax => ("bankTransfer.percentMax", "The share is 1 to 100 percent"),
        BankField::PayBy => ("payBy", "The time to pay must be in the future, and not after the show's start"),
    }
}

pub(super) fn field(refusal: &BankRefusal) -> Option<&'static str> {
    if let BankRefusal::Invalid(field) = refusal { Some(name_and_message(field).0) } else { None }
}
