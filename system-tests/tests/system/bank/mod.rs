//! Tests of payments with a provider that is slow, declines, requires 3-D Secure, refunds, or repeats its webhooks.
//! Three nodes, a broker, the payments service and a provider run as real processes. Each test ends with a comparison
//! of the provider's charges with the ledger.

mod cards;
mod decisions;
mod late;
mod webhooks;

use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::people::{Locked, PRICE_MINOR, People};
use crate::support::stripe::{Intent, Stripe};
use crate::support::{holdfast_beside, plan, program, text};

const SECRET_KEY: &str = "sk_test_holdfast";
/// The secret of the provider's webhooks.
const WEBHOOK_SECRET: &str = "whsec_test";

/// Everything that runs. Dropping it ends all of it.
struct Shop {
    deployment: Deployment,
    stripe: Stripe,
    people: People,
    dir: TempDir,
}

/// The expected end of an order's money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Money {
    Taken,
    /// Authorised, and then voided.
    LetGo,
    Declined,
    GivenBack,
}

impl Shop {
    /// Starts three nodes, a broker and a payments worker that uses this provider.
    async fn start(dir: TempDir, stripe: Stripe) -> Shop {
        let write = |name: &str, secret: &str| {
            std::fs::write(dir.path().join(name), secret).expect("written");
            dir.path().join(name).display().to_string()
        };
        let (key, secret) = (write("stripe.key", SECRET_KEY), write("webhook.secret", WEBHOOK_SECRET));
        let flags = ["--provider", "stripe", "--stripe-url", &stripe.url, "--stripe-key-file", &key];
        let flags = flags.into_iter().chain(["--webhook-secret-file", &secret]).map(str::to_string).collect();
        let plan = DeploymentPlan {
            nodes: plan(dir.path(), 3),
            broker: tools::find("nats-server", &program()).expect("the test tools"),
            payments: (1, flags),
            notifications: (0, Vec::new()),
        };
        let deployment = Deployment::start(plan).await.expect("everything starts");
        let people = People::sign_up(&deployment.cluster).await;
        Shop { deployment, stripe, people, dir }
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
                Money::Declined => ("requires_payment_method", 0, false),
                Money::GivenBack => ("succeeded", 1, true),
            };
            assert_eq!((stands, charge.amount_minor), (wanted, PRICE_MINOR), "{money:?}: {charge:?}");
        }
        assert_eq!(self.stripe.intents().await.len(), orders.len(), "a charge for nobody");
        let report = self.reconcile().await;
        let taken = orders.iter().filter(|(_, money)| *money == Money::Taken).count() as u64;
        assert_eq!(report["payments"].as_u64(), Some(orders.len() as u64), "{report}");
        assert_eq!((&report["underWay"], report["captured"].as_u64()), (&Value::from(0), Some(taken)), "{report}");
        self.check_events().await;
        self.deployment.stop();
    }

    /// Returns the report of `holdfast payments reconcile`, which must find no difference.
    async fn reconcile(&self) -> Value {
        let path = |name: &str| self.dir.path().join(name).display().to_string();
        let (api, service, key) = (self.deployment.cluster.urls().join(","), path("payments.key"), path("stripe.key"));
        let whom = ["payments", "reconcile", "--json", "--api", &api, "--key", &service, "--provider", "stripe"];
        let whose = ["--stripe-url", &self.stripe.url, "--stripe-key-file", &key];
        let output = holdfast_beside(&[&whom[..], &whose[..]].concat()).await;
        let (report, printed) = (text(&output.stdout), text(&output.stderr));
        assert!(output.status.success(), "{report}{printed}");
        serde_json::from_str(&report).expect("a report")
    }

    async fn check_events(&self) {
        let operator = self.deployment.cluster.members[0].operator.to_string();
        let url = self.deployment.broker.url();
        let output = holdfast_beside(&["events", "check", "--nats", &url, "--operator", &operator]).await;
        assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
    }
}
