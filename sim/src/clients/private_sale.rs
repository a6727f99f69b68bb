//! The requests of a private seller, who is also an operator.

use serde::Serialize;
use serde_json::{Value, json};

use super::wire::{Wire, price};

/// The price of every ticket of a private seller, in minor units.
pub(super) const PRICE_MINOR: u64 = 2_000;

/// The operator's share of each sale.
pub const FEE_PERCENT: u64 = 10;

/// A request about deliveries and payouts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PrivateSale {
    /// Also ends the pause after a restore.
    EnablePayouts,
    OpenAccount,
    ReadAccount,
    ListDeliveries,
    MarkSent {
        order: String,
    },
    /// Corrects the start to a past day, so that the deadline of the delivery has passed.
    Backdate {
        ticket: String,
    },
    PayOut {
        seller: String,
    },
}

impl PrivateSale {
    pub(super) fn wire(&self) -> Wire {
        let (method, path, body, keyed) = match self {
            PrivateSale::EnablePayouts => {
                let policy =
                    json!({"enabled": true, "feePercent": FEE_PERCENT.to_string(), "delayDays": 0, "paused": false});
                ("PUT", "operator/payout-policy".into(), policy, false)
            }
            PrivateSale::OpenAccount => ("POST", "sales/payout-account".into(), json!({"country": "DE"}), false),
            PrivateSale::ReadAccount => ("GET", "sales/payout-account".into(), Value::Null, false),
            PrivateSale::ListDeliveries => ("GET", "sales/deliveries".into(), Value::Null, false),
            PrivateSale::MarkSent { order } => ("POST", format!("orders/{order}/sent"), Value::Null, true),
            PrivateSale::Backdate { ticket } => {
                let body = json!({"title": "a seat", "price": price(PRICE_MINOR), "startsAt": "2020-01-01T19:00:00Z"});
                ("PUT", format!("tickets/{ticket}"), body, true)
            }
            PrivateSale::PayOut { seller } => {
                let body = json!({"sellerId": seller, "currency": "USD", "channel": "provider"});
                ("POST", "operator/payouts".into(), body, true)
            }
        };
        Wire { method, path: format!("/api/{path}"), body, keyed }
    }

    /// Returns the possible statuses.
    pub fn statuses(&self) -> &'static [u16] {
        match self {
            PrivateSale::ReadAccount | PrivateSale::ListDeliveries | PrivateSale::Backdate { .. } => &[200],
            PrivateSale::EnablePayouts | PrivateSale::OpenAccount | PrivateSale::MarkSent { .. } => &[200, 409],
            PrivateSale::PayOut { .. } => &[202, 409],
        }
    }
}
