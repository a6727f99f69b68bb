//! A seller, an operator and buyers of a test. They do one thing at a time and check its result.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use holdfast_cli::client::{Account, ApiRequest, Client, Reply};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::{TIMEOUT, WAIT, http, stand_in};

pub const PAYOUT_ACCOUNT: &str = "/api/sales/payout-account";
pub const PASSWORD: &str = "long password";
const LOOK_INTERVAL: Duration = Duration::from_millis(50);
/// The price of each ticket, in the main unit and in minor ones.
const PRICE: &str = "20.00";
pub const PRICE_MINOR: u64 = 20_00;

/// The seller and the operator of a test.
pub struct People {
    pub client: Client,
    pub seller: Account,
    pub operator: Account,
    office: String,
    buyers: AtomicUsize,
}

/// An order, and its buyer.
pub struct Locked {
    pub order: String,
    pub ticket: String,
    pub buyer: Arc<Account>,
    client: Client,
}

impl People {
    /// Signs up the seller and the operator of a cluster that has none yet.
    pub async fn sign_up(cluster: &Cluster) -> People {
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let seller = client.account("stall@test.example", PASSWORD, 0).await.expect("a seller");
        let operator = client.account("office@test.example", PASSWORD, 0).await.expect("an operator");
        let token = cluster.operator_token().await.expect("the first operator's token");
        let claim = ApiRequest::post("/api/users/claim-operator", json!({ "token": token })).by(&operator);
        client.send(claim).await.expect("a response").expect(200, "the claim").expect("claimed");
        let office = format!("http://{}", cluster.members[0].operator);
        People { client, seller, operator, office, buyers: AtomicUsize::new(0) }
    }

    /// Applies `changes` to the ledger's policy.
    pub async fn rule(&self, changes: Value) {
        let request = http(TIMEOUT).put(format!("{}/cluster/policy", self.office)).json(&changes);
        let response = request.send().await.expect("the operator's listener answers");
        assert!(response.status().is_success(), "{changes}: {}", response.text().await.unwrap_or_default());
    }

    /// Puts a ticket on sale, and returns its id.
    pub async fn ticket(&self, title: &str) -> String {
        let ticket = self.sell(json!({ "title": title, "price": PRICE })).await.expect(201, "a ticket").expect("made");
        ticket["id"].as_str().expect("an id").to_string()
    }

    /// Sends the seller's request to put a ticket on sale.
    pub async fn sell(&self, ticket: Value) -> Reply {
        self.as_seller(ApiRequest::post("/api/tickets", ticket)).await
    }

    pub async fn as_seller(&self, request: ApiRequest<'_>) -> Reply {
        self.client.send(request.by(&self.seller)).await.expect("a response")
    }

    pub async fn payout_policy(&self, change: Value) {
        let reply = self.as_operator(ApiRequest::put("/api/operator/payout-policy", change)).await;
        reply.expect(200, "the policy").unwrap();
    }

    /// Gives the seller a ready account at the test double of Stripe that has this URL.
    pub async fn onboard(&self, stripe: &str, country: &str) {
        let status = async || self.as_seller(ApiRequest::get(PAYOUT_ACCOUNT)).await.body["status"].clone();
        let reply = self.as_seller(ApiRequest::post(PAYOUT_ACCOUNT, json!({ "country": country }))).await;
        let link = reply.expect(200, "the link").unwrap();
        assert_eq!(status().await, "incomplete");
        stand_in::control(stripe, "onboard", &[("url", link["url"].as_str().unwrap())]).await;
        assert_eq!(status().await, "ready");
    }

    /// Lets a new buyer lock the ticket. They try until nobody else has it.
    pub async fn lock(&self, ticket: &str) -> Locked {
        let number = self.buyers.fetch_add(1, Ordering::Relaxed);
        let buyer = self.client.account(&format!("guest-{number}@test.example"), PASSWORD, number).await;
        let buyer = Arc::new(buyer.expect("a buyer"));
        let started = Instant::now();
        loop {
            let ask = ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(&buyer).at(number);
            let reply = self.client.send(ask).await.expect("a response");
            if let (201, Some(order)) = (reply.status, reply.body["id"].as_str()) {
                let (order, ticket) = (order.to_string(), ticket.to_string());
                return Locked { order, ticket, buyer, client: self.client.clone() };
            }
            assert!(started.elapsed() < WAIT, "nobody can lock {ticket}: {}", reply.complaint());
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Lets a new buyer lock a new ticket.
    pub async fn lock_one(&self) -> Locked {
        let ticket = self.ticket("A seat of their own").await;
        self.lock(&ticket).await
    }

    /// Sends a request as the operator.
    pub async fn as_operator(&self, ask: ApiRequest<'_>) -> Reply {
        self.client.send(ask.by(&self.operator)).await.expect("a response")
    }

    /// Ends an order's lock as the operator.
    pub async fn release(&self, order: &str) {
        self.office(order, "release", 200).await;
    }

    /// Requests the refund of an order as the operator.
    pub async fn refund(&self, order: &str) {
        self.office(order, "refund", 202).await;
    }

    async fn office(&self, order: &str, what: &str, status: u16) {
        let ask = ApiRequest::post(format!("/api/operator/orders/{order}/{what}"), json!({})).by(&self.operator);
        self.client.send(ask).await.expect("a response").expect(status, what).expect("done");
    }
}

impl Locked {
    /// Pays while the test continues, because an authorisation may be slow.
    pub fn pay(&self, token: &str) -> JoinHandle<Reply> {
        let body = json!({ "token": token, "orderId": self.order });
        let (client, buyer, key) = (self.client.clone(), self.buyer.clone(), format!("pay-{}-{token}", self.order));
        tokio::spawn(async move {
            client.send(ApiRequest::post("/api/payments", body).key(key).by(&buyer)).await.expect("a response")
        })
    }

    /// Returns the order as its buyer sees it.
    pub async fn shown(&self) -> Value {
        self.get(&format!("/api/orders/{}?consistency=linearizable", self.order)).await
    }

    /// Returns the order's last payment; `null` if there is none yet.
    pub async fn payment(&self) -> Value {
        match self.shown().await["paymentId"].as_str() {
            Some(payment) => self.get(&format!("/api/payments/{payment}?consistency=linearizable")).await,
            None => Value::Null,
        }
    }

    /// Waits until the order has this status.
    pub async fn until(&self, status: &str) {
        self.wait(status, async || self.shown().await, |order| order["status"] == status).await;
    }

    /// Waits until `wanted` accepts the last payment, and returns it.
    pub async fn payment_until(&self, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        self.wait(what, async || self.payment().await, wanted).await
    }

    /// Waits until the last payment has this status.
    pub async fn settled(&self, status: &str) {
        self.payment_until(status, |payment| payment["status"] == status).await;
    }

    async fn wait(&self, what: &str, look: impl AsyncFn() -> Value, wanted: impl Fn(&Value) -> bool) -> Value {
        let started = Instant::now();
        loop {
            let seen = look().await;
            if wanted(&seen) {
                return seen;
            }
            assert!(started.elapsed() < WAIT, "order {} is not {what}: {seen}", self.order);
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    async fn get(&self, path: &str) -> Value {
        let reply = self.client.send(ApiRequest::get(path).by(&self.buyer)).await.expect("a response");
        reply.expect(200, path).expect("shown")
    }
}
