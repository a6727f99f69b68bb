//! Tests of charges that were made after a backup, when that backup is restored.

use holdfast_cli::client::ApiRequest;
use serde_json::{Value, json};

use super::{Shop, intent_of, metric, until};
use crate::support::people::Locked;
use crate::support::{holdfast_beside, text};

pub const PUBLIC_URL: [&str; 2] = ["--public-url", "https://tickets.example"];
/// Long enough for a backup and the start of a payment, and short enough to wait for its end.
const LOCK_MS: u64 = 12_000;

async fn run(args: &[&str]) -> String {
    let output = holdfast_beside(args).await;
    assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
    text(&output.stdout)
}

async fn pay(locked: &Locked) {
    locked.pay("pm_card_visa").await.expect("a response");
    locked.settled("captured").await;
}

impl Shop {
    fn store(&self) -> String {
        self.dir.path().join("backups").display().to_string()
    }

    /// Makes a backup, and returns its name.
    pub async fn back_up(&self) -> String {
        let operator = self.deployment.cluster.members[0].operator.to_string();
        let output = run(&["backup", "create", "--to", &self.store(), "--operator", &operator]).await;
        let name = output.split(|it: char| it != '-' && !it.is_ascii_hexdigit()).find(|word| word.starts_with("0000-"));
        name.unwrap_or_else(|| panic!("no name: {output}")).to_string()
    }

    /// Loses the node's data, and starts the node from exactly this backup.
    pub async fn restore(&mut self, backup: &str) {
        let store = self.store();
        let cluster = &mut self.deployment.cluster;
        cluster.kill(0);
        let data = cluster.members[0].data.clone();
        std::fs::remove_dir_all(&data).expect("the data directory");
        run(&["backup", "restore", "--from", &store, "--backup", backup, "--data", &data.display().to_string()]).await;
        cluster.restart(0).expect("the node starts");
        cluster.wait_for_voters().await.expect("the node is ready");
    }

    async fn statuses(&self, locked: &Locked) -> Vec<String> {
        self.charges(&locked.order).await.into_iter().map(|(status, _)| status).collect()
    }

    async fn lost_charges(&self) -> Value {
        self.people
            .as_operator(ApiRequest::get("/api/operator/lost-charges"))
            .await
            .expect(200, "the list")
            .expect("shown")
    }

    async fn refunds(&self) -> usize {
        self.requests(|row| row["endpoint"] == "refund" && row["replayed"] == false).await.len()
    }

    pub(super) async fn assert_reconciled(&self) {
        let (is_clean, report) = self.reconcile().await;
        assert!(is_clean, "{report}");
    }
}

/// The service comes back with a new key.
#[tokio::test(flavor = "multi_thread")]
async fn orders_paid_after_a_backup_are_completed_by_their_charges_or_refunded() {
    let mut shop = Shop::open().await;
    let (paid_again, released) = (shop.lock("101", "USD").await, shop.lock("103", "USD").await);
    shop.people.rule(json!({ "lock_ttl_ms": LOCK_MS })).await;
    let expired = shop.lock("102", "USD").await;
    let backup = shop.back_up().await;
    for locked in [&expired, &paid_again, &released] {
        pay(locked).await;
    }
    shop.deployment.payments[0].kill();
    shop.restore(&backup).await;

    paid_again.pay("pm_card_mastercard");
    paid_again.until("awaiting:payment").await;
    shop.people.release(&released.order).await;
    expired.until("cancelled").await;
    std::fs::remove_file(shop.dir.path().join("payments.key")).expect("the old key");
    shop.pay_with(&PUBLIC_URL).await;

    for locked in [&paid_again, &expired] {
        locked.until("complete").await;
        locked.settled("captured").await;
        assert_eq!(shop.statuses(locked).await, ["succeeded"], "one charge");
    }
    until("the third is refunded", async || shop.refunds().await == 1 && shop.lost_charges().await == json!([])).await;
    shop.assert_reconciled().await;

    // The charge still names the payment that was lost.
    shop.stripe.control("refund", &[("payment_intent", &intent_of(&expired).await)]).await;
    expired.until("refunded").await;
}

/// The service runs throughout, and no new payment prompts it.
#[tokio::test(flavor = "multi_thread")]
async fn charges_of_lost_orders_wait_for_an_operator() {
    let mut shop = Shop::open().await;
    let refunded_later = shop.sold("pm_card_visa").await;
    let backup = shop.back_up().await;
    let (mut intents, at_bank) = (Vec::new(), shop.lock("20", "USD").await);
    for _ in 0..2 {
        intents.push(intent_of(&shop.sold("pm_card_visa").await).await);
    }
    let paying = at_bank.pay("pm_card_authenticationRequired");
    at_bank.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    paying.abort();
    shop.stripe.control("refund", &[("payment_intent", &intent_of(&refunded_later).await)]).await;
    refunded_later.until("refunded").await;
    shop.restore(&backup).await;

    let lost = async || metric(&shop.deployment.payments[0], "holdfast_payments_lost_charges", &[]).await;
    until("the alert's metric counts them", async || lost().await == 2.0).await;
    let listed = shop.lost_charges().await;
    for row in listed.as_array().expect("rows") {
        assert!(intents.iter().any(|intent| row["intentId"] == *intent), "{listed}");
        assert_eq!((&row["status"], &row["amount"]), (&json!("open"), &json!(20)));
    }
    assert_eq!((shop.statuses(&at_bank).await, shop.refunds().await), (vec!["canceled".to_string()], 0));
    refunded_later.until("refunded").await;

    for (intent, decision) in intents.iter().zip(["refund", "keep"]) {
        let request = ApiRequest::post(format!("/api/operator/lost-charges/{intent}/{decision}"), json!({}));
        shop.people.as_operator(request).await.expect(200, decision).expect("decided");
    }
    until("none is left", async || lost().await == 0.0).await;
    assert_eq!(shop.refunds().await, 1);
    shop.assert_reconciled().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_charge_begins_while_the_provider_cannot_be_compared() {
    let mut shop = Shop::open().await;
    let backup = shop.back_up().await;
    shop.stripe.control("fault", &[("endpoint", "list"), ("status", "500"), ("times", "3")]).await;
    shop.restore(&backup).await;
    shop.sold("pm_card_visa").await;
    // While Stripe fails, the service also probes it, by listing one charge.
    let compares = |row: &Value| row["endpoint"] == "list" && row["query"]["limit"] != json!(["1"]);
    let requests = shop.requests(|row| compares(row) || row["endpoint"] == "create").await;
    let created = requests.iter().position(|row| row["endpoint"] == "create").expect("a charge");
    let failed = requests.iter().rposition(|row| row["status"] == 500).expect("a failed comparison");
    assert!(failed + 1 < created, "a comparison succeeds before the charge: {requests:?}");
}
