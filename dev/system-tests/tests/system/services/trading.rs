//! Shows, buyers, the provider's dashboard and the operator's pages, for the tests of money that goes back. A ticket
//! costs 40.00 euros, and amounts at the provider are in cents.

use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_cli::client::{Account, ApiRequest, Reply};
use serde_json::{Value, json};

use super::{Shop, until};
use crate::support::{WAIT, http};

pub const STARTS_AT: &str = "2040-05-01T19:00:00Z";
/// Makes names unique within a shop.
static NUMBER: AtomicUsize = AtomicUsize::new(0);

/// A paid order.
pub struct Bought {
    pub order: String,
    /// The dearest first.
    pub tickets: Vec<String>,
    pub codes: Vec<String>,
    pub intent: String,
}

pub fn id(of: &Value) -> String {
    of["id"].as_str().unwrap_or_else(|| panic!("no id: {of}")).to_string()
}

pub fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the body of a response that must be a success.
pub fn accepted(reply: Reply) -> Value {
    assert!((200..300).contains(&reply.status), "{reply:?}");
    reply.body
}

impl Shop {
    pub async fn buyer(&self) -> Account {
        let email = format!("buyer-{}@test.example", NUMBER.fetch_add(1, Ordering::Relaxed));
        self.people.client.account(&email, "password", 0).await.expect("a buyer")
    }

    pub async fn post(&self, by: &Account, path: &str, body: Value) -> Reply {
        self.people.client.send(ApiRequest::post(path, body).by(by)).await.expect("a response")
    }

    pub async fn get(&self, by: &Account, path: &str) -> Value {
        accepted(self.people.client.send(ApiRequest::get(path).by(by)).await.expect("a response"))
    }

    /// Reads `/api/operator/{path}`.
    pub async fn operator_get(&self, path: &str) -> Value {
        self.get(&self.people.operator, &format!("/api/operator/{path}")).await
    }

    /// Posts to `/api/operator/{path}`, which must succeed.
    pub async fn operator_post(&self, path: &str, body: Value) -> Value {
        accepted(self.post(&self.people.operator, &format!("/api/operator/{path}"), body).await)
    }

    /// Publishes a standing show, which also has free tickets for guests.
    pub async fn show(&self) -> String {
        let (seller, name) = (&self.people.seller, format!("Concert {}", NUMBER.fetch_add(1, Ordering::Relaxed)));
        let show =
            json!({ "name": name, "venue": "Hall", "timeZone": "UTC", "startsAt": STARTS_AT, "currency": "EUR" });
        let show = id(&accepted(self.post(seller, "/api/shows", show).await));
        let floor =
            json!({ "name": "Floor", "price": "40", "capacity": 50, "prices": [{ "name": "Guest", "price": "0" }] });
        accepted(self.post(seller, &format!("/api/shows/{show}/categories"), floor).await);
        accepted(self.post(seller, &format!("/api/shows/{show}/publish"), json!({})).await);
        show
    }

    /// Buys tickets of a show as a new buyer.
    pub async fn buy_tickets(&self, show: &str, party: Value, card: &str) -> (Account, Bought) {
        let buyer = self.buyer().await;
        let order = accepted(self.post(&buyer, &format!("/api/shows/{show}/orders"), party).await);
        let bought = self.pay_order(&buyer, &order, card).await;
        (buyer, bought)
    }

    pub async fn buy_some(&self, show: &str, quantity: u32, card: &str) -> Bought {
        self.buy_tickets(show, json!({ "quantity": quantity }), card).await.1
    }

    /// Locks one ticket as a new buyer. Returns them and their order.
    pub async fn lock_ticket(&self, ticket: &str) -> (Account, Value) {
        let buyer = self.buyer().await;
        let order = accepted(self.post(&buyer, "/api/orders", json!({ "ticketId": ticket })).await);
        (buyer, order)
    }

    pub async fn buy_ticket(&self, ticket: &str) -> (Account, Bought) {
        let (buyer, order) = self.lock_ticket(ticket).await;
        let bought = self.pay_order(&buyer, &order, "pm_card_visa").await;
        (buyer, bought)
    }

    /// Pays, and waits until the money is captured.
    pub async fn pay_order(&self, buyer: &Account, order: &Value, card: &str) -> Bought {
        let payment =
            accepted(self.post(buyer, "/api/payments", json!({ "orderId": order["id"], "token": card })).await);
        let path = format!("payments/{}", id(&payment));
        until("the money is captured", async || self.operator_get(&path).await["status"] == "captured").await;
        let intent = self.operator_get(&path).await["intentId"].as_str().expect("a charge").to_string();
        let mut lines = rows(&order["tickets"]).to_vec();
        lines.sort_by_key(|line| line["price"] == 0);
        let (tickets, held) =
            (lines.iter().map(id).collect::<Vec<_>>(), self.get(buyer, "/api/users/me/tickets").await);
        let code = |ticket: &String| rows(&held).iter().find(|row| row["ticketId"] == *ticket)?["code"].as_str();
        let codes = tickets.iter().map(|ticket| code(ticket).expect("a code").to_string()).collect();
        Bought { order: id(order), tickets, codes, intent }
    }

    /// Lists a ticket for resale, and returns the listing.
    pub async fn resell(&self, by: &Account, ticket: &str, price: &str) -> String {
        id(&accepted(self.post(by, &format!("/api/tickets/{ticket}/resale"), json!({ "price": price })).await))
    }

    pub async fn refund_part(&self, bought: &Bought, part: Value) {
        self.operator_post(&format!("orders/{}/refund", bought.order), part).await;
    }

    pub async fn order(&self, bought: &Bought) -> Value {
        self.operator_get(&format!("orders/{}", bought.order)).await
    }

    /// Waits until the ledger has exactly these refunds of an order, each with its status and amount.
    pub async fn until_refunds(&self, bought: &Bought, wanted: &[(&str, u64)]) {
        let started = std::time::Instant::now();
        loop {
            let order = self.order(bought).await;
            let found = rows(&order["refunds"]).iter().map(|it| json!([it["status"], it["amountMinor"]]));
            if found.eq(wanted.iter().map(|wanted| json!(wanted))) {
                return;
            }
            assert!(started.elapsed() < WAIT, "the refunds are not {wanted:?}: {}", order["refunds"]);
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        }
    }

    /// Returns `valid`, or why the door rejects a code.
    pub async fn check_code(&self, code: &str) -> String {
        let checked = accepted(self.post(&self.people.operator, "/api/tickets/verify", json!({ "token": code })).await);
        checked["reason"].as_str().unwrap_or("valid").to_string()
    }

    /// Refunds in the provider's dashboard.
    pub async fn dashboard(&self, bought: &Bought, cents: u64) {
        let refund =
            self.stripe.control("refund", &[("payment_intent", &bought.intent), ("amount", &cents.to_string())]).await;
        assert_eq!(refund["object"], "refund", "{refund}");
    }

    /// Returns the refunds of a charge at the provider, oldest first.
    pub async fn refunds_at_stripe(&self, bought: &Bought) -> Vec<Value> {
        let books = self.stripe.control("books", &[]).await;
        rows(&books["refunds"]).iter().filter(|refund| refund["payment_intent"] == bought.intent).cloned().collect()
    }

    /// Returns the money that the provider's refunds have returned.
    pub async fn paid_back(&self, bought: &Bought) -> u64 {
        let refunds = self.refunds_at_stripe(bought).await;
        refunds.iter().filter(|it| it["status"] == "succeeded").filter_map(|it| it["amount"].as_u64()).sum()
    }

    /// Lets the newest refund of a charge come back from the payer's bank.
    pub async fn fail_last_refund(&self, bought: &Bought) {
        let last = id(self.refunds_at_stripe(bought).await.last().expect("a refund"));
        self.stripe.control("settle", &[("refund", &last), ("status", "failed")]).await;
    }

    /// Returns a page as the operator sees it.
    pub async fn page(&self, path: &str) -> String {
        self.page_of(&self.people.operator, path).await
    }

    pub async fn page_of(&self, reader: &Account, path: &str) -> String {
        let request = http(WAIT).get(format!("{}{path}", self.deployment.cluster.urls()[0]));
        let response = request.header("cookie", reader.cookie()).send().await.expect("a response");
        assert_eq!(response.status(), 200, "{path}");
        response.text().await.expect("a page")
    }

    /// Submits the form of an operator's page whose action ends with `action`.
    pub async fn press(&self, page: &str, action: &str) {
        let (url, cookie) = (&self.deployment.cluster.urls()[0], self.people.operator.cookie());
        let response =
            http(WAIT).get(format!("{url}{page}")).header("cookie", &cookie).send().await.expect("a response");
        let set = response.headers().get_all("set-cookie").iter().filter_map(|it| it.to_str().ok()?.split(';').next());
        let cookies = set.chain([cookie.as_str()]).collect::<Vec<_>>().join("; ");
        let html = response.text().await.expect("a page");
        let (before, after) = html
            .split_once(&format!(r#"{action}"><input type="hidden" name="csrf" value=""#))
            .unwrap_or_else(|| panic!("{page} has no form for {action}: {html}"));
        let (path, token) = (before.rsplit('"').next().expect("an action"), after.split('"').next().expect("a token"));
        let request =
            http(WAIT).post(format!("{url}{path}{action}")).header("cookie", cookies).form(&[("csrf", token)]);
        let status = request.send().await.expect("a response").status();
        assert!(status.is_success() || status.is_redirection(), "{action}: {status}");
    }

    /// Checks that `payments reconcile` finds no difference, and returns the balance of all charges in euros.
    pub async fn balance(&self) -> [u64; 4] {
        let (is_clean, report) = self.reconcile().await;
        assert!(is_clean && report["underWay"] == 0, "{report}");
        let balance = &report["balances"]["EUR"];
        ["capturedMinor", "keptMinor", "returnedMinor", "owedMinor"].map(|part| balance[part].as_u64().expect("a sum"))
    }
}
