//! A shop on real processes whose tickets are paid with a test double of Stripe.

use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use super::people::People;
use super::stand_in::StandIn;
use super::stripe::Stripe;
use super::{TestDir, holdfast_beside, plan, program, text};

const SECRET_KEY: &str = "sk_test_holdfast";
pub const WEBHOOK_SECRET: &str = "whsec_test";

/// The double itself, or a proxy in front of it.
pub trait Provider {
    fn url(&self) -> &str;
}

impl Provider for StandIn {
    fn url(&self) -> &str {
        &self.url
    }
}

impl Provider for Stripe {
    fn url(&self) -> &str {
        &self.url
    }
}

/// Nodes, a broker, services and their provider. Dropping it ends all of them.
pub struct Shop<P = StandIn> {
    pub deployment: Deployment,
    pub people: People,
    pub stripe: P,
    pub dir: TestDir,
}

impl<P: Provider> Shop<P> {
    /// Opens a shop without services, whose nodes have these further flags.
    pub async fn with_nodes(dir: TestDir, stripe: P, nodes: usize, flags: &[&str]) -> Shop<P> {
        for (name, secret) in [("stripe.key", SECRET_KEY), ("webhook.secret", WEBHOOK_SECRET)] {
            std::fs::write(dir.path().join(name), secret).expect("written");
        }
        let mut nodes = plan(dir.path(), nodes);
        nodes.flags.extend(flags.iter().map(|flag| flag.to_string()));
        let broker = tools::find("nats-server", &program()).expect("the test tools");
        let plan = DeploymentPlan { nodes, broker, payments: (0, Vec::new()), notifications: (0, Vec::new()) };
        let deployment = Deployment::start(plan).await.expect("everything starts");
        let people = People::sign_up(&deployment.cluster).await;
        Shop { deployment, people, stripe, dir }
    }

    fn file(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// Gives later payments services this key, and lets anybody sell even if it is live.
    pub async fn use_key(&self, secret_key: &str) {
        std::fs::write(self.file("stripe.key"), secret_key).expect("written");
        self.people.rule(json!({ "sellers": "anybody" })).await;
    }

    /// Returns the flags with which the payments service finds the provider.
    pub fn provider(&self) -> Vec<String> {
        let (key, secret) = (self.file("stripe.key"), self.file("webhook.secret"));
        let flags = ["--provider", "stripe", "--stripe-url", self.stripe.url(), "--stripe-key-file", &key];
        flags.into_iter().chain(["--webhook-secret-file", &secret]).map(str::to_string).collect()
    }

    /// Starts one more payments service, with these further flags.
    pub async fn add_payments(&mut self, flags: &[&str]) {
        let flags = [self.provider(), flags.iter().map(|flag| flag.to_string()).collect()].concat();
        let nats = self.deployment.broker.url();
        self.deployment.add_service("payments", 1, &nats, &flags).await.expect("the service starts");
    }

    pub async fn reconcile(&self) -> (bool, Value) {
        self.reconcile_with(&[]).await
    }

    pub async fn reconcile_with(&self, flags: &[&str]) -> (bool, Value) {
        reconcile(&self.deployment, &self.dir, self.stripe.url(), flags).await
    }
}

/// Runs `payments reconcile` with the keys in `dir`. Returns whether it found nothing, and its report.
pub async fn reconcile(deployment: &Deployment, dir: &TestDir, stripe_url: &str, flags: &[&str]) -> (bool, Value) {
    let [service, secret] = ["payments.key", "stripe.key"].map(|name| dir.path().join(name).display().to_string());
    let api = deployment.cluster.urls().join(",");
    let ledger = ["payments", "reconcile", "--json", "--api", &api, "--key", &service];
    let provider = ["--provider", "stripe", "--stripe-url", stripe_url, "--stripe-key-file", &secret];
    let output = holdfast_beside(&[&ledger[..], &provider[..], flags].concat()).await;
    let report = serde_json::from_str(&text(&output.stdout));
    (output.status.success(), report.unwrap_or_else(|_| panic!("no report: {}", text(&output.stderr))))
}
