//! The return of money to a buyer: refunds and disputes since version 2 of the cluster, and buyers' requests since
//! version 3.

use serde::{Deserialize, Serialize};

use crate::id::{TicketId, UserId};

/// The status of a requested refund that is not complete.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refund {
    /// The provider has accepted it, but the money has not arrived.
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
    /// `None` until every ticket in the request has a decision.
    pub answer: Option<RefundAnswer>,
    /// Since version 6 of the cluster, like the field below. A request without tickets is for the whole order.
    #[serde(skip)]
    pub tickets: Vec<RequestedTicket>,
    /// The words of those who have rejected tickets so far. Erased with the buyer's personal data.
    #[serde(skip)]
    pub refusal: String,
}

impl RefundRequest {
    /// Returns an open request for a whole order.
    pub fn new(reason: String, asked_ms: u64) -> RefundRequest {
        RefundRequest { reason, asked_ms, answer: None, tickets: Vec::new(), refusal: String::new() }
    }

    /// Derives the decision from those for the tickets.
    pub(crate) fn conclude(&mut self, answered_ms: u64) {
        let has = |answer| self.tickets.iter().any(|it| it.answer == answer);
        self.answer = match (has(TicketAnswer::Open), has(TicketAnswer::Refused)) {
            (true, _) => None,
            (false, true) => Some(RefundAnswer::Refused { reason: self.refusal.clone(), answered_ms }),
            (false, false) => Some(RefundAnswer::Granted),
        };
    }
}

/// One ticket in a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestedTicket {
    pub ticket: TicketId,
    pub seller: UserId,
    pub answer: TicketAnswer,
}

/// The decision about one ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TicketAnswer {
    Open,
    Granted,
    Refused,
    /// It was rejected in an earlier request, and is not part of this one.
    RefusedEarlier,
}

impl TicketAnswer {
    pub fn is_refused(self) -> bool {
        matches!(self, TicketAnswer::Refused | TicketAnswer::RefusedEarlier)
    }
}

/// The decision on a buyer's request.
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
