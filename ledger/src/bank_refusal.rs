//! The refusals about bank transfers. Since version 11 of the cluster.

use serde::{Deserialize, Serialize};

/// Why a command about a bank transfer did nothing, or why a bank transfer prevents another command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankRefusal {
    /// No operator has allowed the organiser to take bank transfers.
    NotPermitted,
    NotAvailable(BankObstacle),
    /// The order waits for its bank transfer.
    Awaited,
    /// Staff have recorded that the order's money goes back.
    RepaymentDue,
    Invalid(BankField),
    /// Staff have returned money for the order, and do not say that it has come again.
    Repaid,
    /// The amount to return is far above the order's total, and staff have not confirmed it.
    LargeAmount,
}

/// Why an order cannot be paid by bank transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankObstacle {
    /// The show has no terms, or its organiser lacks the account or the permission.
    NotOffered,
    /// The show starts too soon.
    TooLate,
    WaitingRoom,
    /// The order has a ticket of another show, or one from a resale.
    OtherTickets,
    /// Only `left` more tickets of one of its categories may await a transfer.
    ShareUsed {
        left: u32,
    },
    /// The buyer is a guest, or has not confirmed their address.
    Unverified,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankField {
    Holder,
    Iban,
    Note,
    DaysToPay,
    PercentMax,
    PayBy,
}
