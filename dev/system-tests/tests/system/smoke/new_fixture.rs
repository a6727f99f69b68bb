//! Writes the fixture of a new cluster version, once, when it is released: `cargo test --workspace --test cli --test
//! system make_the_directory -- --ignored`.
//!
//! It has a data directory, its hash, and a backup with the log from there to the directory's last entry. Later builds
//! replay that log, so the sale here should use what the version adds.

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::{SEATED, buy_as_guest, id_of, post};
use holdfast_ledger::version::Versions;
use serde_json::{Value, json};

use super::releases::{fixture, state_hash, tar};
use crate::backups::{output_of, str_of};
use crate::support::{Load, TIMEOUT, TestDir, plan, until};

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

    async fn sell_with_discount(&self) {
        let discount = json!({ "name": "Friends", "percent": "15", "codes": ["FRIEND"], "limit": 3 });
        self.post("/api/organisers/me/discounts", discount).await;
        // The second order exceeds the code's limit.
        for name in ["Ben", "Cleo"] {
            let order = json!({ "quantity": 2, "code": "FRIEND", "method": "invoice", "name": name });
            self.post_to_show("issue", order).await;
        }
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
    organiser.sell_with_discount().await;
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
