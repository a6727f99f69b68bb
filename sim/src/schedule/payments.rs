//! The settings of the payments service, and the account that it has at the provider.

use serde::{Deserialize, Serialize};

/// How the service and its provider are set up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Payments {
    /// The most payments that an instance works on at the same time.
    pub in_hand_max: usize,
    /// The interval between two reads of the open payments, in milliseconds.
    pub sweep_ms: u64,
    /// The most rows in a page of the provider's lists, and of the ledger's lists of payments and lost charges.
    pub page_rows: usize,
    pub webhooks: Webhooks,
    /// Whether the provider is Stripe in test mode, with a rate limit, and not the sandbox.
    pub is_stripe: bool,
    /// Whether one instance takes all payments, and the other stands by.
    pub has_standby: bool,
    /// Whether another shop has charges in the same account.
    pub has_other_shop: bool,
    /// Whether the account has charges of a ledger of this shop that its operator has given up.
    pub has_abandoned_ledger: bool,
    /// Whether the provider responds to every request quickly. Without faults, the service must then be prompt and
    /// waste no requests, which needs messages and syncs of at most two milliseconds.
    pub is_calm: bool,
    /// The time after which the first instance stops gracefully, in milliseconds. With 0 it does not.
    pub stop_ms: u64,
}

/// The webhooks that the provider sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Webhooks {
    /// None, so the service has to poll.
    Off,
    /// Those about money that goes back, in a run with mishaps. The service polls as well.
    Mishaps,
    /// All, and the service relies on them.
    Full,
    /// The same, but they name no payment, and those about money that goes back name no charge.
    Thin,
}

impl Default for Payments {
    fn default() -> Payments {
        Payments {
            in_hand_max: 256,
            sweep_ms: 1_000,
            page_rows: 100,
            webhooks: Webhooks::Mishaps,
            is_stripe: false,
            has_standby: false,
            has_other_shop: false,
            has_abandoned_ledger: false,
            is_calm: false,
            stop_ms: 0,
        }
    }
}

impl Payments {
    pub(super) fn is_default(&self) -> bool {
        *self == Payments::default()
    }

    /// Describes the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let ranges = [
            ("in_hand_max", self.in_hand_max as u64, 1..=10_000),
            ("sweep_ms", self.sweep_ms, 1..=10_000),
            ("page_rows", self.page_rows as u64, 1..=100),
        ];
        super::check::out_of_range("cluster.payments", ranges)
    }
}
