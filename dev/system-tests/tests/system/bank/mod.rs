//! Tests of payments with a provider that is slow, or repeats its webhooks.
//! Three nodes, a broker, the payments service and a provider run as real processes. Each test ends with a comparison
//! of the provider's charges with the ledger.

mod cards;
mod late;
mod webhooks;

use serde_json::Value;

use crate::support::people::{Locked, PRICE_MINOR};
use crate::support::shop::{Shop, WEBHOOK_SECRET};
use crate::support::stripe::{Intent, Stripe};
use crate::support::{TestDir, holdfast_beside, text};

/// The expected end of an order's money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Money {
    Taken,
    /// Authorised, and then voided.
    LetGo,
}

impl Shop<Stripe> {
    /// Starts three nodes, a broker and a payments worker that uses this provider.
    async fn start(dir: TestDir, stripe: Stripe) -> Shop<Stripe> {
        let mut shop = Shop::with_nodes(dir, stripe, 3, &[]).await;
        shop.add_payments(&[]).await;
        shop
    }

    /// Returns the only charge of an order.
    async fn charge(&self, order: &str) -> Intent {
        let mut intents = self.stripe.intents().await;
        intents.retain(|intent| intent.order == order);
        assert_eq!(intents.len(), 1, "{order}: {intents:?}");
        intents.remove(0)
    }

    /// Compares the provider's charges with the ledger. Each order has its charge in the right state, and there are no
    /// others. `payments reconcile` finds no difference, and the stream equals the outbox.
    async fn audit(mut self, orders: &[(&Locked, Money)]) {
        for (locked, money) in orders {
            let charge = self.charge(&locked.order).await;
            let stands = (charge.status.as_str(), charge.captures, charge.refunded);
            let wanted = match money {
                Money::Taken => ("succeeded", 1, false),
                Money::LetGo => ("canceled", 0, charge.refunded),
            };
            assert_eq!((stands, charge.amount_minor), (wanted, PRICE_MINOR), "{money:?}: {charge:?}");
        }
        assert_eq!(self.stripe.intents().await.len(), orders.len(), "a charge for nobody");
        let (agrees, report) = self.reconcile().await;
        assert!(agrees, "{report}");
        let taken = orders.iter().filter(|(_, money)| *money == Money::Taken).count() as u64;
        assert_eq!(report["payments"].as_u64(), Some(orders.len() as u64), "{report}");
        assert_eq!((&report["underWay"], report["captured"].as_u64()), (&Value::from(0), Some(taken)), "{report}");
        self.check_events().await;
        self.deployment.stop();
    }

    async fn check_events(&self) {
        let operator = self.deployment.cluster.members[0].operator.to_string();
        let url = self.deployment.broker.url();
        let output = holdfast_beside(&["events", "check", "--nats", &url, "--operator", &operator]).await;
        assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
    }
}
