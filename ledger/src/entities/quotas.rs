//! Bounds on what one account may add to the ledger.

use serde::{Deserialize, Serialize};

use crate::id::OrderId;

/// Bounds on what one account may add. A cluster that was upgraded has none until an operator sets them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quotas {
    /// The tickets that one seller may list in all, since rows are never removed. `None`: any number.
    pub tickets_per_seller_max: Option<u64>,
    /// The tickets that guests and unverified accounts from one network address may hold unpaid. Each node enforces it,
    /// because the ledger knows no addresses. `None`: any number, except for guests.
    pub locks_per_address_max: Option<u32>,
}

impl Quotas {
    /// The quotas of a new cluster: twelve large stadiums for each seller.
    pub const NEW_CLUSTER: Quotas =
        Quotas { tickets_per_seller_max: Some(1_000_000), locks_per_address_max: Some(200) };
}

/// Bounds on what one visitor may hold and send, however many accounts they have. A cluster that was upgraded has none
/// until an operator sets them. Since version 7 of the cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VisitorQuotas {
    /// The share of a show that one network address may hold unpaid or wait for, from 1 to 100. Each node enforces it.
    /// `None`: all of it.
    pub show_percent_per_address_max: Option<u32>,
    /// The invitations to a transfer that are emailed for a guest or an unverified account in a day. A verified account
    /// has ten times as many. `None`: any number.
    pub invitations_per_sender_max: Option<u32>,
    /// The requests from one network address in an hour that send an email to an address of the caller's choice. Each
    /// node enforces it. `None`: any number.
    pub emails_per_address_max: Option<u32>,
}

impl VisitorQuotas {
    /// The quotas of a new cluster. Those of an address leave room for a campus.
    pub const NEW_CLUSTER: VisitorQuotas = VisitorQuotas {
        show_percent_per_address_max: Some(50),
        invitations_per_sender_max: Some(20),
        emails_per_address_max: Some(1_000),
    };
}

/// The invitations that were emailed for one sender on the last day that had any.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvitationCount {
    /// In days since the Unix epoch.
    pub day: u64,
    pub sent: u32,
}

/// An email about an order that follows its confirmation. The numbers are part of stored keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderNews {
    Cancellation = 0,
    /// The show has moved, or the tickets were corrected or exchanged.
    Change = 1,
    Message = 2,
    Reminder = 3,
    Refund = 4,
}

impl OrderNews {
    pub const ALL: [OrderNews; 5] =
        [OrderNews::Cancellation, OrderNews::Change, OrderNews::Message, OrderNews::Reminder, OrderNews::Refund];

    /// Returns the key which records that such an email about an order was withheld.
    pub(crate) fn key(self, order: OrderId) -> Vec<u8> {
        [order.as_bytes().as_slice(), &[self as u8]].concat()
    }
}
