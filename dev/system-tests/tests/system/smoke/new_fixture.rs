//! Writes the fixture of a new cluster version, once, when it is released: `cargo test --workspace --test cli --test
//! system make_the_directory -- --ignored`.
//!
//! It has a data directory, its hash, and a backup with the log from there to the directory's last entry. Later builds
//! replay that log, so the sale here should use what the version adds.

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::{SEATED, buy_as_guest, id_of, post};
use holdfast_ledger::version::Versions;
use reqwest::Method;
use serde_json::{Value, json};

use super::releases::{fixture, state_hash, tar};
use crate::backups::{output_of, str_of};
use crate::support::{Load, TIMEOUT, TestDir, plan, until};

const DISCOUNTS: &str = "/api/organisers/me/discounts";

/// The organiser of the fixture's show, who is also the shop's operator.
struct Organiser {
    client: Client,
    account: Account,
    show: String,
}

impl Organiser {
    async fn sign_up(cluster: &Cluster) -> Organiser {
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let account = client.account("operator@example.com", "correct horse", 0).await.expect("an account");
        let token = cluster.operator_token().await.expect("the first operator's token");
        post(&client, &account, "/api/users/claim-operator", Some(json!({ "token": token }))).await.expect("claimed");
        let show = SEATED.publish(&client, &account).await.expect("a show");
        Organiser { client, account, show }
    }

    async fn post(&self, path: &str, body: Value) -> Value {
        post(&self.client, &self.account, path, Some(body)).await.expect("it is accepted")
    }

    async fn send(&self, request: ApiRequest<'_>) {
        let reply = self.client.send(request.by(&self.account)).await.expect("a response");
        assert!(reply.status < 300, "{}", reply.complaint());
    }

    async fn post_to_show(&self, path: &str, body: Value) -> Value {
        self.post(&format!("/api/shows/{}/{path}", self.show), body).await
    }

    async fn sell_and_refund(&self) {
        let order = id_of(&buy_as_guest(&self.client, &self.show, "ada@example.com", 2).await.expect("an order"));
        let path = format!("/api/operator/orders/{order}");
        let has_status = async |status: &str| {
            let reply = self.client.send(ApiRequest::get(&path).by(&self.account)).await.expect("a response");
            reply.body["status"] == status
        };
        until("it is paid", async || has_status("complete").await).await;
        self.post(&format!("{path}/refund"), json!({})).await;
        until("it is refunded", async || has_status("refunded").await).await;
    }

    async fn sell_with_a_corrected_discount(&self) {
        let discount = json!({ "name": "Friends", "percent": "15", "codes": ["FRIEND", "FREIND"], "limit": 3 });
        let discount = format!("{DISCOUNTS}/{}", id_of(&self.post(DISCOUNTS, discount).await));
        let order = |name: &str| json!({ "quantity": 2, "code": "FRIEND", "method": "invoice", "name": name });
        self.post_to_show("issue", order("Ben")).await;
        self.send(ApiRequest::patch(&discount, json!({ "percent": "20" }))).await;
        self.post(&format!("{discount}/codes"), json!({ "generate": 2 })).await;
        self.post(&format!("{discount}/codes/end"), json!({ "codes": ["FREIND"] })).await;
        // This order exceeds the code's limit.
        self.post_to_show("issue", order("Cleo")).await;
    }

    async fn correct_a_receipt_and_refund(&self) {
        self.send(ApiRequest::put("/api/organisers/me", json!({ "name": "Harbour Theatre" }))).await;
        let order = json!({ "quantity": 1, "method": "invoice", "name": "Fenix Ltd" });
        let order = id_of(&self.post_to_show("issue", order).await);
        self.send(ApiRequest::put(format!("/api/orders/{order}/name"), json!({ "name": "Phoenix Ltd" }))).await;
        self.post(&format!("/api/orders/{order}/receipts/correction"), json!({})).await;
        self.post(&format!("/api/sales/orders/{order}/refund"), json!({})).await;
    }

    /// Publishes a festival of two days that takes bank transfers. Returns its path, and the parts of an order with each category.
    async fn publish_a_festival(&self) -> (String, Value) {
        let permission = format!("/api/operator/users/{}/organiser", self.account.id);
        self.send(ApiRequest::put(permission, json!({ "bankTransfers": true }))).await;
        let account = json!({ "holder": "Harbour Theatre", "iban": "DE89370400440532013000" });
        self.send(ApiRequest::put("/api/organisers/me/bank-account", account)).await;
        let show = json!({
            "name": "Harbour Days", "venue": "The Quay", "timeZone": "Europe/Berlin", "currency": "EUR", "capacity": 40,
            "startsAt": "2036-07-05T12:00:00Z", "endsAt": "2036-07-06T20:00:00Z", "bankTransfer": {},
        });
        let show = format!("/api/shows/{}", id_of(&self.post("/api/shows", show).await));
        let mut parts = Vec::new();
        for (name, days) in [("Pass", Value::Null), ("Sunday", json!([2])), ("Parking", json!([]))] {
            let category = json!({ "name": name, "price": "30", "capacity": 40, "days": days });
            let category = self.post(&format!("{show}/categories"), category).await;
            parts.push(json!({ "categoryId": category["id"], "quantity": 1 }));
        }
        self.post(&format!("{show}/gates"), json!({ "name": "Cars", "categoryIds": [parts[2]["categoryId"]] })).await;
        self.post(&format!("{show}/publish"), json!({})).await;
        (show, parts.into())
    }

    /// Leaves three orders by bank transfer: one is paid, one has ended with money to repay, and one still waits.
    async fn sell_a_festival_by_bank_transfer(&self) {
        let (show, parts) = self.publish_a_festival().await;
        let request = async |name: &str| {
            let hold = self.post(&format!("{show}/issue"), json!({ "hold": true, "parts": parts })).await;
            let payer = json!({ "name": name, "email": format!("{name}@example.com") });
            id_of(&self.post(&format!("/api/orders/{}/bank-transfer", id_of(&hold)), payer).await)
        };
        let paid = json!({ "orderId": request("gus").await, "method": "external", "total": "90" });
        self.post(&format!("{show}/issue"), paid).await;
        let ended = request("hal").await;
        self.send(ApiRequest::new(Method::DELETE, format!("/api/orders/{ended}"))).await;
        self.post(&format!("{show}/orders/{ended}/received"), json!({ "amount": "90" })).await;
        request("ida").await;
    }

    /// Publishes a show with one standing category, and returns the ids of both.
    async fn publish_standing(&self, name: &str, day: u32, category: Value) -> (String, String) {
        let starts = format!("2036-09-{day:02}T10:00:00Z");
        let show =
            json!({ "name": name, "venue": "The Quay", "timeZone": "UTC", "currency": "EUR", "startsAt": starts });
        let show = id_of(&self.post("/api/shows", show).await);
        let category = id_of(&self.post(&format!("/api/shows/{show}/categories"), category).await);
        self.post(&format!("/api/shows/{show}/publish"), json!({})).await;
        (show, category)
    }

    async fn sell_a_season_and_replace_its_card(&self) {
        let terrace = json!({ "name": "Terrace", "price": "20", "capacity": 30 });
        let (first, category) = self.publish_standing("Harbour v Hill", 6, terrace.clone()).await;
        let (second, _) = self.publish_standing("Harbour v Vale", 13, terrace).await;
        let prices = json!([{ "category": "Terrace", "name": "Adult", "total": 33 }]);
        let season = json!({ "name": "2036/37", "showIds": [first, second], "prices": prices });
        let season = id_of(&self.post("/api/seasons", season).await);
        let seats = json!([{ "categoryId": category, "quantity": 2, "priceName": "Adult" }]);
        let order = json!({ "seats": seats, "method": "invoice", "name": "Jo" });
        let order = id_of(&self.post(&format!("/api/seasons/{season}/issue"), order).await);
        self.post(&format!("/api/orders/{order}/cards"), json!({ "seat": 1 })).await;
    }

    async fn sell_a_set_for_a_slot_and_replace_a_gate(&self) {
        let slot = json!({
            "name": "10:30", "price": "12", "capacity": 40, "entry": { "after": 30, "minutes": 30 },
            "prices": [{ "name": "Family", "setOf": 4, "setPrice": 30 }],
        });
        let (show, slot) = self.publish_standing("The Lighthouse", 20, slot).await;
        let order = json!({ "categoryId": slot, "quantity": 4, "priceName": "Family", "method": "cash" });
        self.post(&format!("/api/shows/{show}/issue"), order).await;
        let gate = id_of(&self.post(&format!("/api/shows/{show}/gates"), json!({ "name": "Door" })).await);
        self.post(&format!("/api/shows/{show}/gates/{gate}/replace"), json!({})).await;
    }

    async fn merge_and_withdraw_listings(&self) {
        let list = async |event: &str, seats: [&str; 2]| {
            let tickets = seats.map(|seat| {
                json!({
                    "title": event, "price": 20, "eventName": event, "venue": "Barn", "row": "A", "seat": seat,
                    "startsAt": "2036-10-04T19:00:00Z", "note": "Pillar", "faceValue": 25,
                })
            });
            let ticket = id_of(&self.post("/api/tickets/bulk?split=whole", json!(tickets)).await[0]);
            let reply = self.client.send(ApiRequest::get(format!("/api/tickets/{ticket}"))).await.expect("a response");
            (ticket, reply.body["showId"].as_str().expect("a show").to_string())
        };
        let ((_, duplicate), (ticket, show)) =
            (list("Barn Dnace", ["1", "2"]).await, list("Barn Dance", ["3", "4"]).await);
        self.post(&format!("/api/operator/shows/{duplicate}/merge"), json!({ "into": show })).await;
        let withdrawal = json!({ "reason": "Not the seller's", "wholeListing": true });
        self.post(&format!("/api/operator/tickets/{ticket}/withdraw"), withdrawal).await;
    }

    async fn change_a_hold(&self) {
        let hold = self.post_to_show("issue", json!({ "hold": true, "quantity": 3, "externalId": "cart-1" })).await;
        self.post(&format!("/api/orders/{}/extend", id_of(&hold)), json!({})).await;
        let smaller = json!({ "hold": true, "replace": true, "quantity": 2, "externalId": "cart-1" });
        let hold = self.post_to_show("issue", smaller).await;
        self.post_to_show("issue", json!({ "orderId": hold["id"], "method": "external", "name": "Dan" })).await;
    }

    async fn undo_an_import(&self) {
        let list = |seat: u32| {
            format!("order;barcode;name;row;seat;category;price\n{seat};700{seat};Eve;L;{seat};Stalls;40\n")
        };
        for (seat, undo) in [(1, false), (2, false), (2, true)] {
            self.post_to_show("issue/file", json!({ "text": list(seat), "source": "agency", "undo": undo })).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes the fixture of this version: once, when it is released"]
async fn make_the_directory() {
    let dir = TestDir::new();
    let (store, mut plan) = (dir.path().join("archived"), plan(dir.path(), 1));
    plan.flags.extend(["--backup-to", str_of(&store), "--archive-interval-ms", "1000"].map(str::to_string));
    let mut cluster = Cluster::start(plan).await.expect("the node starts");
    until("the first backup", async || store.join("backups").read_dir().is_ok_and(|files| files.count() > 0)).await;
    let organiser = Organiser::sign_up(&cluster).await;
    organiser.sell_and_refund().await;
    organiser.sell_with_a_corrected_discount().await;
    organiser.correct_a_receipt_and_refund().await;
    organiser.sell_a_festival_by_bank_transfer().await;
    organiser.sell_a_season_and_replace_its_card().await;
    organiser.sell_a_set_for_a_slot_and_replace_a_gate().await;
    organiser.merge_and_withdraw_listings().await;
    organiser.change_a_hold().await;
    organiser.undo_an_import().await;
    let mut load = Load::start(&cluster, 3, 60).await;
    load.wait_for(12).await;
    assert!(!load.finish().await.orders.is_empty());
    assert_eq!(cluster.stop(0).expect("it stops"), Some(0));

    let hash = state_hash(&cluster.members[0].data);
    assert_eq!(output_of(&["backup", "drill", "--from", str_of(&store)], 0)["state_hash"], hash);
    let archive = fixture(&format!("version-{}.tar.gz", Versions::SHIPPED.max));
    // Nothing reads RocksDB's own logs or the sent emails.
    let excluded = ["--exclude=LOG*", "--exclude=in-use", "--exclude=mail"];
    tar(&[&["-czf", str_of(&archive)], &excluded[..], &["-C", str_of(dir.path()), "node-1", "archived"]].concat());
    std::fs::write(fixture(&format!("version-{}.hash", Versions::SHIPPED.max)), hash + "\n").expect("written");
}
