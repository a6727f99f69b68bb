//! The refusals about payouts and deliveries. Since version 8 of the cluster.

use serde::{Deserialize, Serialize};

/// `refusal_codes.rs` describes each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PayoutRefusal {
    ExceedsDue,
    InProgress,
    Paused,
    AccountNotReady,
    Exists,
    Off,
    Updating,
    TooManyAccounts,
    BalanceOpen,
    DeliveryMissed,
    OperatorDecides,
    SellsAfterStart,
    /// Since version 9 of the cluster.
    EventFixed,
}
