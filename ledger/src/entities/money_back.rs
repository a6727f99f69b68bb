//! The return of money to a buyer: refunds and disputes since version 2 of the cluster, and buyers' requests since
//! version 3.

use serde::{Deserialize, Serialize};

/// The status of a requested refund that is not complete.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refund {
    /// The provider has accepted it, and the money is on its way.
    Pending,
    /// The money did not arrive. An operator may request the refund again.
    Failed {
        /// The provider's code.
        reason: String,
    },
}

/// The status of a buyer's complaint at their bank.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Dispute {
    Opened,
    /// The seller keeps the money.
    Won,
    /// The bank has returned the money to the buyer.
    Lost,
}

/// A buyer's request for the money of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundRequest {
    /// The buyer's words, which may be empty. Erased with their personal data.
    pub reason: String,
    pub asked_ms: u64,
    /// `None` until an operator answers.
    pub answer: Option<RefundAnswer>,
}

/// The answer to a buyer's request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundAnswer {
    /// The refund was requested. The payment reports its progress.
    Granted,
    Refused {
        /// The operator's words to the buyer, which may be empty. Erased with the buyer's personal data.
        reason: String,
        answered_ms: u64,
    },
}
