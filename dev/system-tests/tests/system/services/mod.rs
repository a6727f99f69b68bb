//! Tests of the services with fakes that reject what Stripe, mail servers and webhook receivers reject. Each test runs
//! the real binary: a node, a broker and the service, on loopback.

mod admissions;
mod amounts;
mod bank_transfers;
mod charges;
mod confirmations;
mod counters;
mod holders;
mod instances;
mod keys;
mod mails;
mod methods;
mod owed;
mod payouts;
mod postfix;
mod printed;
mod problems;
mod provider;
mod rates;
mod receipts;
mod receivers;
mod refunds;
mod restored_refunds;
mod restores;
mod stage;
mod trading;

use holdfast_cli::client::{ApiRequest, Reply};
use holdfast_cli::testbed::deployment::Worker;
use serde_json::{Value, json};

use crate::support::people::Locked;
use crate::support::shop::Shop;
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, WAIT, http, until};

/// Long enough to begin a payment, and short enough to wait for its end.
const SHORT_LOCK_MS: u64 = 8_000;

impl Shop {
    /// Opens a shop with one payments service, which receives Stripe's webhooks.
    pub async fn open() -> Shop {
        Shop::open_with_nodes(1).await
    }

    async fn open_with_nodes(nodes: usize) -> Shop {
        let dir = TestDir::new();
        let stripe = StandIn::start(dir.path(), "stripe", &["--account-rate", "100"]).await;
        let mut shop = Shop::with_nodes(dir, stripe, nodes, &[]).await;
        shop.pay_with(&["--public-url", "https://tickets.example"]).await;
        shop
    }

    /// Opens a shop without a payments service.
    async fn closed(dir: TestDir, stripe: StandIn) -> Shop {
        Shop::with_node_flags(dir, stripe, &[]).await
    }

    /// Opens a shop without a payments service, whose node has these further flags.
    async fn with_node_flags(dir: TestDir, stripe: StandIn, flags: &[&str]) -> Shop {
        Shop::with_nodes(dir, stripe, 1, flags).await
    }

    /// Starts one more payments service. Stripe's webhooks go to the newest.
    async fn pay_with(&mut self, flags: &[&str]) {
        self.add_payments(flags).await;
        let service = self.deployment.payments.last().expect("it was just started");
        let webhook = format!("{}/webhooks/stripe", service.url);
        self.stripe.control("webhook", &[("url", &webhook)]).await;
    }

    async fn short_locks(&self) {
        self.people.rule(json!({ "lock_ttl_ms": SHORT_LOCK_MS, "payment_grace_ms": 1 })).await;
    }

    /// Lets a new buyer lock a new ticket at this price.
    async fn lock(&self, price: &str, currency: &str) -> Locked {
        let ticket = json!({ "title": "Seat", "price": price, "currency": currency });
        let ticket = self.people.sell(ticket).await.expect(201, "a ticket").expect("put on sale");
        self.people.lock(ticket["id"].as_str().expect("an id")).await
    }

    /// Lets a new buyer pay for a new ticket. Returns the order and the response to their request.
    async fn buy(&self, card: &str) -> (Locked, Reply) {
        let locked = self.lock("20", "USD").await;
        let reply = locked.pay(card).await.expect("a response");
        (locked, reply)
    }

    /// Lets a new buyer pay for a new ticket, and waits until the money is charged.
    async fn sold(&self, card: &str) -> Locked {
        let (locked, reply) = self.buy(card).await;
        assert_eq!(reply.status, 201, "{reply:?}");
        locked.settled("captured").await;
        locked
    }

    /// Returns the charges of an order, as its buyer sees them.
    async fn charges(&self, order: &str) -> Vec<(String, String)> {
        let statement = self.stripe.control("statement", &[]).await;
        let rows = statement.as_array().expect("rows").iter().filter(|row| row["order"] == order);
        let text = |value: &Value| value.as_str().unwrap_or_default().to_string();
        rows.map(|row| (text(&row["status"]), text(&row["buyer_sees"]))).collect()
    }

    /// Returns the requests to Stripe for which `matches` returns true.
    async fn requests(&self, matches: impl Fn(&Value) -> bool) -> Vec<Value> {
        let requests = self.stripe.control("requests", &[]).await;
        requests.as_array().expect("rows").iter().filter(|row| matches(row)).cloned().collect()
    }

    /// Returns the number of lines in the first payments service's log that contain `words`.
    fn log(&self, words: &str) -> usize {
        let log = std::fs::read_to_string(&self.deployment.payments[0].log).unwrap_or_default();
        log.lines().filter(|line| line.contains(words)).count()
    }

    /// Lets Stripe reject the next captures, and keep holding the money.
    async fn refuse_captures(&self, times: &str) {
        let fault = [("endpoint", "capture"), ("status", "400"), ("code", "processing_error"), ("times", times)];
        self.stripe.control("fault", &fault).await;
    }

    /// Waits until `wanted` accepts the last payment of an order as operators see it, and returns it.
    async fn payment_until(&self, locked: &Locked, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        let begun = locked.payment_until("begun", |payment| payment["id"].is_string()).await;
        let path = format!("/api/operator/payments/{}", begun["id"].as_str().expect("an id"));
        let mut seen = Value::Null;
        until(what, async || {
            let reply = self.people.as_operator(ApiRequest::get(&path)).await;
            seen = reply.expect(200, "the payment").expect("shown");
            wanted(&seen)
        })
        .await;
        seen
    }

    /// Returns the orders whose payments need an operator.
    async fn troubled(&self) -> Vec<String> {
        let reply = self.people.as_operator(ApiRequest::get("/api/operator/payments?state=troubled")).await;
        let payments = reply.expect(200, "the payments").expect("shown");
        let order = |payment: &Value| payment["orderId"].as_str().expect("an order").to_string();
        payments.as_array().expect("rows").iter().map(order).collect()
    }
}

/// Returns the id that Stripe gave to the charge of an order.
async fn intent_of(locked: &Locked) -> String {
    let payment = locked.payment_until("announced", |payment| payment["intentId"].is_string()).await;
    payment["intentId"].as_str().expect("an id").to_string()
}

/// Approves the 3-D Secure challenge. Returns the URL to which the buyer is redirected, without what Stripe adds to it.
async fn agree(shop: &Shop, intent: &str) -> String {
    let http = reqwest::Client::builder().no_proxy().tls_certs_only([]).redirect(reqwest::redirect::Policy::none());
    let question = http.build().expect("a client").get(format!("{}/bank/{intent}/yes", shop.stripe.url));
    let response = question.send().await.expect("the bank answers");
    let back = response.headers()["location"].to_str().expect("an address");
    back.split("payment_intent=").next().unwrap_or_default().trim_end_matches(['?', '&']).to_string()
}

/// Returns the sum of a service's series of a metric that have all of these labels.
async fn metric(service: &Worker, name: &str, labels: &[&str]) -> f64 {
    let response = http(WAIT).get(format!("{}/metrics", service.url)).send().await.expect("a response");
    let text = response.text().await.expect("text");
    let series = text.lines().filter(|line| line.starts_with(name) && labels.iter().all(|label| line.contains(label)));
    series.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
}
