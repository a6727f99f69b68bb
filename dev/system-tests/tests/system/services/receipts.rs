//! Receipt numbers and the accountant's file against the provider's books: after killed leaders, after each kind of
//! refund, and after a restore.

use std::cell::Cell;
use std::collections::BTreeSet;

use futures_util::future::join_all;
use holdfast_cli::client::{Account, ApiRequest, Client};
use serde_json::{Value, json};

use super::trading::{STARTS_AT, accepted, id, rows};
use super::{Shop, until};
use crate::support::{WAIT, http};

const KILLS: usize = 2;
/// The orders that are completed before each kill, and after the last one.
const ORDERS_BETWEEN: usize = 6;
/// Prices are in cents.
const PRICE: i64 = 3_333;

/// Buyers and a counter that trade until they are told to stop. Every request is retried under its idempotency key.
struct Trade<'a> {
    client: &'a Client,
    organiser: &'a Account,
    show: String,
    orders: Cell<usize>,
    is_over: Cell<bool>,
}

impl Trade<'_> {
    async fn post(&self, by: &Account, path: &str, body: Value, key: String) -> Value {
        accepted(self.client.send(ApiRequest::post(path, body).key(key).by(by)).await.expect("a response"))
    }

    /// Counts an order of two tickets, and refunds one ticket, an amount or nothing of it. Returns the cents that stay.
    async fn settle(&self, order: &Value, round: usize) -> i64 {
        self.orders.set(self.orders.get() + 1);
        let (part, refunded) = match round % 3 {
            0 => (json!({ "ticketIds": [order["tickets"][0]["id"]] }), PRICE),
            1 => (json!({ "amount": "1.01" }), 101),
            _ => return 2 * PRICE,
        };
        let path = format!("{}/orders/{}/refund", self.show, id(order));
        self.post(self.organiser, &path, part, format!("refund-{}", id(order))).await;
        2 * PRICE - refunded
    }

    /// Returns the cash that the counter keeps.
    async fn sell_for_cash(&self) -> i64 {
        let (mut cash, mut round) = (0, 0);
        while !self.is_over.get() {
            let body = json!({ "quantity": 2, "method": "cash", "name": "Ada" });
            let order = self.post(self.organiser, &format!("{}/issue", self.show), body, format!("cash-{round}")).await;
            cash += self.settle(&order, round).await;
            round += 1;
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        }
        cash
    }

    /// Returns the money that stays of this buyer's orders.
    async fn buy_by_card(&self, buyer: &Account) -> i64 {
        let (mut kept, mut round) = (0, 0);
        while !self.is_over.get() {
            let path = format!("{}/orders", self.show);
            let order = self.post(buyer, &path, json!({ "quantity": 2 }), format!("order-{round}")).await;
            let card = json!({ "orderId": order["id"], "token": "pm_card_visa" });
            let payment = id(&self.post(buyer, "/api/payments", card, format!("pay-{round}")).await);
            until("the money is captured", async || {
                let reply = self.client.send(ApiRequest::get(format!("/api/payments/{payment}")).by(buyer)).await;
                reply.is_ok_and(|reply| reply.body["status"] == "captured")
            })
            .await;
            kept += self.settle(&order, round).await;
            round += 1;
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        }
        kept
    }
}

/// A row of the accountant's file. Amounts are in cents.
#[derive(Debug)]
struct Row {
    kind: String,
    cause: String,
    method: String,
    tax: i64,
    gross: i64,
    receipt: String,
    order: String,
}

fn gross_by(file: &[Row], method: &str) -> i64 {
    file.iter().filter(|row| row.method == method).map(|row| row.gross).sum()
}

/// Returns the first row of each receipt and credit note.
fn documents(file: &[Row]) -> Vec<&Row> {
    let mut rows: Vec<&Row> = file.iter().collect();
    rows.dedup_by(|one, other| (&one.receipt, &one.kind, &one.order) == (&other.receipt, &other.kind, &other.order));
    rows
}

fn assert_consecutive(file: &[Row]) {
    let numbers: Vec<String> = documents(file).iter().map(|row| row.receipt.clone()).collect();
    assert_eq!(numbers, (1..=numbers.len()).map(|number| format!("A-{number:06}")).collect::<Vec<_>>());
}

impl Shop {
    /// Gives the seller a profile, publishes a show with tax, and returns its id.
    async fn taxed_show(&self) -> String {
        let seller = &self.people.seller;
        let profile = ApiRequest::put("/api/organisers/me", json!({ "name": "Riverside" })).by(seller);
        accepted(self.people.client.send(profile).await.expect("a response"));
        let show = json!({
            "name": "Gala", "venue": "Hall", "timeZone": "UTC", "startsAt": STARTS_AT, "currency": "EUR",
            "ticketsPerBuyerMax": 1_000,
        });
        let show = id(&accepted(self.post(seller, "/api/shows", show).await));
        let floor = json!({ "name": "Floor", "price": "33.33", "capacity": 10_000, "taxRate": "7.7" });
        accepted(self.post(seller, &format!("/api/shows/{show}/categories"), floor).await);
        accepted(self.post(seller, &format!("/api/shows/{show}/publish"), json!({})).await);
        show
    }

    /// Returns the money that the provider holds, by its own books.
    async fn held_at_stripe(&self) -> i64 {
        let books = self.stripe.control("books", &[]).await;
        let sum = |name: &str, status: &str| -> i64 {
            let counted = rows(&books[name]).iter().filter(|row| row["status"] == status);
            counted.map(|row| row["amount"].as_i64().expect("an amount")).sum()
        };
        sum("intents", "succeeded") - sum("refunds", "succeeded") - sum("disputes", "lost")
    }

    /// Downloads the accountant's file.
    async fn accounts(&self) -> Vec<Row> {
        let url = &self.deployment.cluster.urls()[self.deployment.cluster.wait_for_leader().await.expect("a leader")];
        let request = http(WAIT).get(format!("{url}/sell/accounts.csv")).header("cookie", self.people.seller.cookie());
        let file = request.send().await.expect("a response").error_for_status().expect("the file");
        let file = file.text().await.expect("text");
        let header: Vec<&str> = file.lines().next().expect("a header").rsplit(',').collect();
        let row = |line: &str| {
            // A title has a comma, so the columns after it are counted from the end.
            let cell = |name: &str| line.rsplit(',').nth(header.iter().position(|it| *it == name).expect("a column"));
            let [method, tax, gross, receipt, order] =
                ["method", "tax", "gross", "receipt", "order"].map(|it| cell(it).expect("a cell").to_string());
            let [kind, cause] = [2, 3].map(|at| line.split(',').nth(at).expect("a cell").to_string());
            let [tax, gross] = [tax, gross].map(|amount| amount.replace('.', "").parse::<i64>().expect("cents"));
            Row { kind, cause, method, tax, gross, receipt, order }
        };
        file.lines().skip(1).map(row).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn receipt_numbers_and_accounts_survive_killed_leaders() {
    let mut shop = Shop::open_with_nodes(3).await;
    let (show, buyers) = (format!("/api/shows/{}", shop.taxed_show().await), [shop.buyer().await, shop.buyer().await]);
    let (client, organiser) = (&shop.people.client, &shop.people.seller);
    let trade = Trade { client, organiser, show, orders: Cell::new(0), is_over: Cell::new(false) };
    let cluster = &mut shop.deployment.cluster;
    let kill_leaders = async {
        let wait_for_orders = async || {
            let wanted = trade.orders.get() + ORDERS_BETWEEN;
            until("more orders", async || trade.orders.get() >= wanted).await;
        };
        for _ in 0..KILLS {
            wait_for_orders().await;
            let leader = cluster.wait_for_leader().await.expect("a leader");
            cluster.kill(leader);
            wait_for_orders().await;
            cluster.restart(leader).expect("the node starts");
        }
        wait_for_orders().await;
        trade.is_over.set(true);
    };
    let by_card = join_all(buyers.iter().map(|buyer| trade.buy_by_card(buyer)));
    let ((), cash, by_card) = tokio::join!(kill_leaders, trade.sell_for_cash(), by_card);
    let (by_card, orders) = (by_card.iter().sum::<i64>(), trade.orders.get());
    until("the provider has made all refunds", async || shop.held_at_stripe().await == by_card).await;
    let totals = async || shop.get(&shop.people.seller, "/api/sales/totals").await[0]["earnedMinor"].clone();
    until("the ledger has all refunds", async || totals().await == by_card + cash).await;

    let file = shop.accounts().await;
    assert_eq!([gross_by(&file, "card"), gross_by(&file, "cash")], [shop.held_at_stripe().await, cash], "{file:#?}");
    assert_eq!(file.iter().map(|row| row.gross).sum::<i64>(), by_card + cash, "{file:#?}");
    assert_consecutive(&file);
    let documents = documents(&file);
    let subjects: BTreeSet<(&String, &String)> = documents.iter().map(|row| (&row.kind, &row.order)).collect();
    let sales = documents.iter().filter(|row| row.kind == "sale").count();
    assert_eq!((subjects.len(), sales), (documents.len(), orders), "each sale and refund has one number");
    assert!(documents.len() > sales && by_card > 0 && cash > 0, "{file:#?}");
    println!("{orders} orders, {} numbers, {by_card} cents by card, {cash} in cash", documents.len());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_accountants_file_follows_every_way_that_money_goes_back() {
    let shop = Shop::open().await;
    let (show, seller) = (shop.taxed_show().await, &shop.people.seller);

    // A refund from the dashboard fails, and is paid in another way.
    let failed = shop.buy_some(&show, 2, "pm_card_visa").await;
    shop.dashboard(&failed, 500).await;
    shop.until_refunds(&failed, &[("done", 500)]).await;
    shop.fail_last_refund(&failed).await;
    shop.until_refunds(&failed, &[("failed", 500)]).await;
    let refund = id(&shop.order(&failed).await["refunds"][0]);
    shop.operator_post(&format!("orders/{}/refunds/{refund}/paid", failed.order), json!({})).await;

    let disputed = shop.buy_some(&show, 1, "pm_card_visa").await;
    shop.stripe.control("dispute", &[("payment_intent", disputed.intent.as_str()), ("status", "lost")]).await;
    shop.until_refunds(&disputed, &[("done", 3_333)]).await;

    let (reseller, resold) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_visa").await;
    let (_, second) = shop.buy_ticket(&shop.resell(&reseller, &resold.tickets[0], "20").await).await;
    shop.until_refunds(&resold, &[("done", 2_000)]).await;

    let cash = json!({ "quantity": 2, "method": "cash", "name": "Ada" });
    let cash = id(&accepted(shop.post(seller, &format!("/api/shows/{show}/issue"), cash).await));
    let sums = |file: &[Row]| ["card", "cash", "manual"].map(|method| gross_by(file, method));
    assert_eq!((sums(&shop.accounts().await), shop.held_at_stripe().await), ([3 * PRICE, 2 * PRICE, -500], 3 * PRICE));

    // A cancellation returns the rest. Cash counts until the box office has repaid it.
    accepted(shop.post(seller, &format!("/api/shows/{show}/cancel"), json!({})).await);
    shop.until_refunds(&failed, &[("done", 500), ("done", 6_166)]).await;
    shop.until_refunds(&resold, &[("done", 2_000), ("done", 1_333)]).await;
    shop.until_refunds(&second, &[("done", 2_000)]).await;
    let owed = format!("orders/{cash}");
    until("the cash is owed", async || shop.operator_get(&owed).await["refunds"][0]["status"] == "owed").await;
    assert_eq!((sums(&shop.accounts().await), shop.held_at_stripe().await), ([500, 2 * PRICE, -500], 500));
    accepted(shop.post(seller, &format!("/api/shows/{show}/orders/{cash}/repaid"), json!({})).await);

    let file = shop.accounts().await;
    assert_eq!((sums(&file), file.iter().map(|row| row.tax).sum::<i64>()), ([500, 0, -500], 0), "{file:#?}");
    assert_consecutive(&file);
    let told: Vec<String> = documents(&file).iter().map(|row| format!("{} {}", row.kind, row.cause)).collect();
    let before = ["sale ", "refund refund", "reversal refund", "refund refund", "sale ", "refund chargeback", "sale "];
    let after = ["sale ", "refund resale", "sale ", "refund refund", "refund refund", "refund refund", "refund refund"];
    assert_eq!(told, [before, after].concat());
}

#[tokio::test(flavor = "multi_thread")]
async fn money_that_a_restore_finds_again_is_numbered_in_a_new_series() {
    let mut shop = Shop::open().await;
    let (show, buyer) = (shop.taxed_show().await, shop.buyer().await);
    let refunded = shop.buy_some(&show, 2, "pm_card_visa").await;
    let lock = accepted(shop.post(&buyer, &format!("/api/shows/{show}/orders"), json!({ "quantity": 1 })).await);
    let backup = shop.back_up().await;
    shop.pay_order(&buyer, &lock, "pm_card_visa").await;
    shop.refund_part(&refunded, json!({ "amount": "1.01" })).await;
    shop.until_refunds(&refunded, &[("done", 101)]).await;
    let numbers = |file: &[Row]| documents(file).iter().map(|row| row.receipt.clone()).collect::<Vec<_>>();
    assert_eq!(numbers(&shop.accounts().await), ["A-000001", "A-000002", "A-000003"]);

    shop.lose_all_since(&backup).await;
    until("the sale and the refund are found", async || numbers(&shop.accounts().await).len() == 3).await;
    let file = shop.accounts().await;
    assert_eq!(numbers(&file), ["A-000001", "B-000001", "B-000002"]);
    assert_eq!([gross_by(&file, "card"), shop.held_at_stripe().await], [3 * PRICE - 101; 2]);
}
