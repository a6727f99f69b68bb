//! Orders that an organiser's staff issue without the payment provider. Since version 7 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::UserId;

/// How the buyer of an issued order pays. The numbers are part of stored keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[repr(u8)]
pub enum IssueMethod {
    /// Every line costs 0.
    Complimentary = 0,
    Cash = 1,
    /// By card, at the venue's own terminal.
    Terminal = 2,
    Invoice = 3,
    /// At the organiser's own payment provider. Since version 9 of the cluster.
    External = 4,
}

impl IssueMethod {
    /// All methods, in the order of their numbers.
    pub const ALL: [IssueMethod; 5] = [
        IssueMethod::Complimentary,
        IssueMethod::Cash,
        IssueMethod::Terminal,
        IssueMethod::Invoice,
        IssueMethod::External,
    ];

    /// Returns the name on the wire.
    pub fn name(self) -> &'static str {
        match self {
            IssueMethod::Complimentary => "complimentary",
            IssueMethod::Cash => "cash",
            IssueMethod::Terminal => "terminal",
            IssueMethod::Invoice => "invoice",
            IssueMethod::External => "external",
        }
    }
}

/// The origin of an issued order. Such an order has no payment, and all its tickets are of one organised show.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issued {
    pub method: IssueMethod,
    /// The member of staff who issued it.
    pub staff: UserId,
}

/// The money that has passed a box office, in the minor units of its show's currency.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Till {
    pub orders: u64,
    pub tickets: u64,
    pub taken_minor: u64,
    pub repaid_minor: u64,
}

impl Till {
    pub fn add(&mut self, other: &Till) {
        self.orders = self.orders.saturating_add(other.orders);
        self.tickets = self.tickets.saturating_add(other.tickets);
        self.taken_minor = self.taken_minor.saturating_add(other.taken_minor);
        self.repaid_minor = self.repaid_minor.saturating_add(other.repaid_minor);
    }

    pub(crate) fn subtract(&mut self, other: &Till) {
        self.orders = self.orders.saturating_sub(other.orders);
        self.tickets = self.tickets.saturating_sub(other.tickets);
        self.taken_minor = self.taken_minor.saturating_sub(other.taken_minor);
        self.repaid_minor = self.repaid_minor.saturating_sub(other.repaid_minor);
    }
}
