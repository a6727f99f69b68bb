//! Bounds on what one account may add to the ledger.

use serde::{Deserialize, Serialize};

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
