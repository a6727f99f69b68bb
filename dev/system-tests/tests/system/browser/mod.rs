//! The pages of buyers, sellers and operators, in a real browser on real nodes.

mod access;
mod alive;
mod bank_transfers;
mod buying;
mod card;
mod changes;
mod checkout;
mod club_night;
mod conference;
mod devices;
mod embed;
mod errors;
mod example;
mod festival;
pub mod gates;
mod listings;
mod moving_in;
mod museum;
mod office_jobs;
mod payouts;
mod prices;
mod productions;
mod proxy;
mod races;
mod refunds;
mod room;
mod scanners;
mod screens;
mod seasons;
mod seat_map;
mod selling;
mod shows;
mod slots;
mod taps;
mod tickets;
mod transfers;

use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::{Value, json};

use crate::support::browser::{Browser, Device, Driver};
use crate::support::{TIMEOUT, TestDir, WAIT, http, plan};

pub const PASSWORD: &str = "correct horse battery";

/// A cluster that sells tickets, and a driver for browsers.
pub struct Storefront {
    pub cluster: Cluster,
    pub client: Client,
    pub seller: Account,
    driver: Driver,
    visitors: AtomicU64,
    _dir: TestDir,
}

impl Storefront {
    pub async fn open(nodes: usize) -> Storefront {
        Storefront::open_with(nodes, &[]).await
    }

    /// Opens a shop whose nodes have these flags.
    async fn open_with(nodes: usize, flags: &[&str]) -> Storefront {
        let dir = TestDir::new();
        let mut plan = plan(dir.path(), nodes);
        plan.flags.extend(flags.iter().map(ToString::to_string));
        let cluster = Cluster::start(plan).await.expect("the cluster forms");
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let seller = client.account("seller@shop.example", PASSWORD, 0).await.expect("a seller");
        let driver = Driver::start(dir.path()).await;
        Storefront { cluster, client, seller, driver, visitors: AtomicU64::new(0), _dir: dir }
    }

    /// Gives visitors the full browser, with background tabs, a back/forward cache and a camera.
    fn with_full_browser(mut self) -> Storefront {
        self.driver.is_full = true;
        self
    }

    /// Opens a browser at the first node.
    pub async fn visitor(&self, device: Device) -> Browser {
        self.driver.open(&self.cluster.urls()[0], device).await
    }

    /// Opens a browser whose visitor has signed up. Returns their address, too.
    async fn buyer(&self, device: Device) -> (Browser, String) {
        let browser = self.visitor(device).await;
        let email = format!("buyer-{}@shop.example", self.visitors.fetch_add(1, Ordering::Relaxed));
        browser.go("/auth/signup").await;
        browser.fill("Email", &email).await;
        browser.fill("Password", PASSWORD).await;
        browser.css("main form button").await.click().await.expect("a click");
        browser.wait_until_signed_in().await;
        (browser, email)
    }

    /// Returns a client for the account of a visitor, or for a new account.
    async fn account(&self, email: &str) -> Account {
        self.client.account(email, PASSWORD, 0).await.expect("an account")
    }

    /// Makes an account the first operator.
    async fn make_operator(&self, account: &Account) {
        let token = self.cluster.operator_token().await.expect("a token");
        self.ask(ApiRequest::post("/api/users/claim-operator", json!({ "token": token })).by(account), 200).await;
    }

    /// Puts a ticket on sale. Returns its id.
    pub async fn ticket(&self, title: &str, price: &str) -> String {
        let body =
            json!({ "title": title, "price": price, "eventName": "Opening night", "venue": "City Hall", "seat": "7" });
        let created = self.ask(ApiRequest::post("/api/tickets", body).by(&self.seller), 201).await;
        created["id"].as_str().expect("an id").to_string()
    }

    /// Puts two adjacent seats of one evening on sale. Returns the event's page.
    async fn adjacent_seats(&self) -> String {
        let mut ticket = Value::Null;
        for seat in ["11", "12"] {
            let body = json!({
                "title": "Stalls, row C", "price": "62.00", "eventName": "Closing night", "venue": "City Hall", "section": "Stalls",
                "row": "C", "seat": seat, "startsAt": "2031-02-14T19:30:00Z",
            });
            ticket = self.ask(ApiRequest::post("/api/tickets", body).by(&self.seller), 201).await;
        }
        format!("/shows/{}", ticket["showId"].as_str().expect("a show"))
    }

    /// Publishes a play with stalls in rows A to F, a balcony and standing tickets. Returns its page.
    async fn theatre(&self, name: &str, starts: &str) -> String {
        let post = async |path: &str, body: Value| {
            let reply = self.client.send(ApiRequest::post(path, body).by(&self.seller)).await.expect("a response");
            assert!((200..300).contains(&reply.status), "{path}: {}", reply.body);
            reply.body
        };
        let show = json!({
            "name": name, "venue": "Old Vic, London", "timeZone": "Europe/London", "startsAt": starts, "currency": "GBP",
            "description": "A jealous king, a lost daughter, and a statue that moves.\nThree hours, with one interval.",
            "refundRule": "Refunds until a week before the performance.",
        });
        let page = format!("/shows/{}", post("/api/shows", show).await["id"].as_str().expect("an id"));
        let categories = format!("/api{page}/categories");
        for (section, price, rows, width) in [("Stalls", 58, "ABCDEF", 9), ("Balcony", 34, "ABC", 7)] {
            let category = post(&categories, json!({ "name": section, "price": price })).await;
            let segment = |row: char, first: u32| {
                let seats: Vec<String> = (first..first + width).map(|seat| seat.to_string()).collect();
                json!({ "categoryId": category["id"], "section": section, "row": row, "seats": seats })
            };
            let segments: Vec<Value> =
                rows.chars().flat_map(|row| [segment(row, 1), segment(row, width + 1)]).collect();
            post(&format!("/api{page}/seats"), json!({ "segments": segments })).await;
        }
        let reduced = json!([{ "name": "Under 26", "price": 8 }]);
        post(&categories, json!({ "name": "Standing", "price": 12, "capacity": 60, "prices": reduced })).await;
        post(&format!("/api{page}/publish"), json!({})).await;
        page
    }

    /// Locks a ticket for an account. Returns the order's id.
    async fn lock(&self, ticket: &str, by: &Account) -> String {
        let order = self.ask(ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(by), 201).await;
        order["id"].as_str().expect("an id").to_string()
    }

    async fn ask(&self, ask: ApiRequest<'_>, status: u16) -> Value {
        let reply = self.client.send(ask).await.expect("a response");
        assert_eq!(reply.status, status, "{}", reply.body);
        reply.body
    }

    /// Changes the rules of the sale.
    async fn rule(&self, rules: Value) {
        let http = http(WAIT);
        let url = format!("http://{}/cluster/policy", self.cluster.members[0].operator);
        let response = http.put(url).json(&rules).send().await.expect("a response");
        assert!(response.status().is_success(), "{rules}: {}", response.status());
    }
}

/// Locks a ticket on its page.
async fn buy(browser: &Browser, ticket: &str) {
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
}

/// Chooses a card and pays.
pub async fn pay(browser: &Browser, card: &str) {
    browser.click(&format!("input[name=token][value={card}]")).await;
    browser.css("#pay").await.click().await.expect("a click");
}

/// The operators' pages.
const OPERATOR: [&str; 17] = [
    "/operator",
    "/operator/go-live",
    "/operator/sellers",
    "/operator/payouts",
    "/operator/system",
    "/operator/branding",
    "/operator/settings",
    "/operator/payment-methods",
    "/operator/locks",
    "/operator/orders",
    "/operator/refunds",
    "/operator/users",
    "/operator/payments",
    "/operator/outbox",
    "/operator/invariants",
    "/operator/audit",
    "/operator/webhooks",
];

/// Saves a profile, so that publishing asks for no seller's name.
async fn name_the_seller(browser: &Browser) {
    browser.go("/sell/profile").await;
    browser.fill("Name", "Riverside Players").await;
    browser.css("#save").await.click().await.expect("a click");
    browser.wait_for("The profile is saved").await;
}

/// Signs in again. A session from before its account became an operator has the old roles.
async fn sign_in(browser: &Browser, email: &str) {
    browser.go("/auth/signin").await;
    if browser.has("input[name=email]").await {
        browser.fill("Email", email).await;
        browser.fill("Password", PASSWORD).await;
        browser.css("main form button").await.click().await.expect("a click");
    }
    browser.wait_until_signed_in().await;
}
