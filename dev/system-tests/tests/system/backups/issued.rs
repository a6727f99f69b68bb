//! Nothing that was issued before a restore means something else after it.

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_cli::client::{Account, ApiRequest, Client, Reply};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::{STANDING, SampleShow, Stock, id_of, post};
use reqwest::Method;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::{output_of, str_of};
use crate::room::set_sale_start;
use crate::support::{TestDir, WAIT, assert_verified, cluster, holdfast, http, plan, stream_until, text, until};

/// A shop on one node, with a store for its backups.
struct RestorableNode {
    cluster: Cluster,
    client: Client,
    seller: Account,
    dir: TestDir,
}

impl RestorableNode {
    async fn open() -> RestorableNode {
        let dir = TestDir::new();
        let cluster = cluster(&dir.path().join("lost"), 1).await;
        let client = Client::new(&cluster.urls(), WAIT).expect("a client");
        let seller = client.account("seller@test.example", "long password", 0).await.expect("an account");
        RestorableNode { cluster, client, seller, dir }
    }

    fn path(&self, name: &str) -> String {
        str_of(&self.dir.path().join(name)).to_string()
    }

    fn operator(&self) -> String {
        self.cluster.members[0].operator.to_string()
    }

    fn back_up(&self) {
        output_of(&["backup", "create", "--operator", &self.operator(), "--to", &self.path("store")], 0);
    }

    /// Loses the node, and continues with the backup on `nodes` new ones.
    async fn restore(&mut self, nodes: usize, flags: &[&str]) {
        self.cluster.kill(0);
        let (store, data) = (self.path("store"), self.path("restored/node-1"));
        output_of(&[&["backup", "restore", "--from", &store, "--data", &data], flags].concat(), 0);
        self.cluster = Cluster::start(plan(&self.dir.path().join("restored"), nodes)).await.expect("it forms");
        self.client = Client::new(&self.cluster.urls(), WAIT).expect("a client");
    }

    async fn account(&self, name: &str) -> Account {
        self.client.account(&format!("{name}@test.example"), "password", 0).await.expect("an account")
    }

    async fn send(&self, request: ApiRequest<'_>) -> Reply {
        self.client.send(request).await.expect("a response")
    }

    async fn post(&self, by: &Account, path: &str, body: Value) -> Value {
        post(&self.client, by, path, Some(body)).await.expect("it is accepted")
    }

    /// Returns a request of the seller with one more header.
    fn with_header(&self, method: Method, path: &str, (name, value): (&str, &str)) -> reqwest::RequestBuilder {
        let url = format!("{}{path}", self.cluster.urls()[0]);
        http(WAIT).request(method, url).header("cookie", self.seller.cookie()).header(name, value)
    }

    /// Publishes a show and sells one ticket. Returns the show's path and the order's id.
    async fn sell_one(&self, buyer: &Account) -> (String, String) {
        let show = format!("/api/shows/{}", STANDING.publish(&self.client, &self.seller).await.expect("a show"));
        let order = id_of(&self.post(buyer, &format!("{show}/orders"), json!({ "quantity": 1 })).await);
        self.post(buyer, "/api/payments", json!({ "orderId": order, "token": "tok_visa" })).await;
        (show, order)
    }

    /// Returns the only ticket that a user holds, with its code.
    async fn held(&self, holder: &Account) -> Value {
        self.client.list("/api/users/me/tickets", Some(holder), 1).await.expect("tickets").remove(0)
    }

    async fn scan(&self, show: &str, ticket: &Value) -> Value {
        let scan = json!({ "code": ticket["code"], "scanId": rand::random::<u64>().to_string(), "anyDay": true });
        self.post(&self.seller, &format!("{show}/scans"), scan).await
    }

    fn verify(mut self) {
        self.cluster.stop_all();
        self.cluster.members.iter().for_each(|member| assert_verified(&member.data));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_version_tag_or_event_id_matches_nothing_later() {
    let mut shop = RestorableNode::open().await;
    let token = shop.cluster.operator_token().await.expect("a token");
    shop.post(&shop.seller, "/api/users/claim-operator", json!({ "token": token })).await;
    let buyer = shop.account("buyer").await;
    let id = id_of(&shop.post(&shop.seller, "/api/tickets", json!({ "title": "Seat", "price": 50 })).await);
    let path = format!("/api/tickets/{id}");
    let edit = |price: u32| json!({ "title": "Seat", "price": price });
    shop.back_up();
    let lost =
        shop.with_header(Method::PUT, &path, ("if-match", "*")).json(&edit(20)).send().await.expect("a response");
    let [tag, index] = ["etag", "log-index"].map(|name| lost.headers()[name].to_str().expect("text").to_string());
    let version = lost.json::<Value>().await.expect("a ticket")["version"].clone();
    let feed = shop.send(ApiRequest::get("/api/events?limit=1").by(&shop.seller)).await.body;
    let event = feed["last"].as_str().expect("a number");
    shop.restore(1, &[]).await;

    let order = || ApiRequest::post("/api/orders", json!({ "ticketId": id, "version": version })).by(&buyer);
    assert_eq!(shop.send(order()).await.code(), "price_changed", "it costs 50, and was seen at 20");
    let resume = |path: &str, id: &str| shop.with_header(Method::GET, path, ("last-event-id", id));
    stream_until(resume(&format!("{path}/events"), &index), r#""price":50"#).await;
    stream_until(resume("/api/tickets/events", &index), "event: reset").await;

    let changed = shop.send(ApiRequest::put(&path, edit(80)).by(&shop.seller)).await.body;
    assert!(changed["version"].as_u64() > version.as_u64(), "{changed}");
    let status = async |request: reqwest::RequestBuilder| request.send().await.expect("a response").status();
    assert_eq!(status(shop.with_header(Method::GET, &path, ("if-none-match", &tag))).await, 200);
    assert_eq!(status(shop.with_header(Method::PUT, &path, ("if-match", &tag)).json(&edit(30))).await, 412);
    assert_eq!(shop.send(order()).await.code(), "price_changed");
    assert_eq!(status(resume("/api/events", event).header("accept", "text/event-stream")).await, 410);
    let page = |after: &str| ApiRequest::get(format!("/api/events?after={after}&lineage=0")).by(&shop.seller);
    assert_eq!([shop.send(page(event)).await.status, shop.send(page("1")).await.status], [410, 200]);

    // The new version works, and the history continues with it.
    shop.post(&buyer, "/api/orders", json!({ "ticketId": id, "version": changed["version"] })).await;
    let history = shop.client.list(&format!("{path}/history"), None, 9).await.expect("a history");
    let versions: Vec<_> = history.iter().filter_map(|change| change["version"].as_u64()).collect();
    assert_eq!(versions, [0, (1 << 32) + 1, (1 << 32) + 2]);
    shop.verify();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_code_of_a_lost_transfer_never_becomes_valid() {
    let mut shop = RestorableNode::open().await;
    let (payer, first, second) =
        (shop.account("payer").await, shop.account("first").await, shop.account("second").await);
    let (show, _) = shop.sell_one(&payer).await;
    let ticket = shop.held(&payer).await["ticketId"].clone();
    let give = async |shop: &RestorableNode, recipient: &Account| {
        let transfer = shop.post(&payer, "/api/transfers", json!({ "ticketIds": [ticket] })).await;
        shop.post(recipient, "/api/transfers/accept", json!({ "token": transfer["token"] })).await;
        shop.held(recipient).await
    };
    shop.back_up();
    let lost = give(&shop, &first).await;
    shop.restore(1, &[]).await;
    let current = give(&shop, &second).await;
    assert_eq!(shop.scan(&show, &lost).await["reason"], "transferred");
    assert_eq!(shop.scan(&show, &current).await["admitted"], true);
    shop.verify();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_under_a_lost_key_is_not_called_forged() {
    let mut shop = RestorableNode::open().await;
    let buyer = shop.account("buyer").await;
    let (show, order) = shop.sell_one(&buyer).await;
    shop.back_up();
    assert!(holdfast(&["keys", "rotate", "--now", "--operator", &shop.operator()]).status.success());
    let signed_in = shop.account("buyer").await;
    let lost = shop.held(&signed_in).await;
    shop.restore(1, &[]).await;

    let scan = shop.scan(&show, &lost).await;
    assert_eq!((&scan["admitted"], &scan["reason"]), (&json!(false), &json!("unknown_key")), "{scan}");
    assert_eq!(scan["ticket"]["orderId"], order);
    let verify = ApiRequest::post("/api/tickets/verify", json!({ "token": lost["code"] }));
    assert_eq!(shop.send(verify).await.body["reason"], "unknown_key");
    // The retirement is undone too, so the buyer's earlier session shows the ticket again.
    let mut reopened = shop.held(&buyer).await;
    assert_eq!(shop.scan(&show, &reopened).await["admitted"], true);
    let code = reopened["code"].as_str().expect("a code");
    reopened["code"] = format!("{}{}{}", &code[..20], if &code[20..21] == "A" { "B" } else { "A" }, &code[21..]).into();
    assert_eq!(shop.scan(&show, &reopened).await["reason"], "forged");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lottery_whose_counts_were_lost_is_no_race() {
    const SMALL: SampleShow = SampleShow { categories: &[("Standing", "35.00", Stock::Standing(10))], ..STANDING };
    let mut shop = RestorableNode::open().await;
    let show = format!("/api/shows/{}", SMALL.publish(&shop.client, &shop.seller).await.expect("a show"));
    set_sale_start(&shop.cluster.urls()[0], &shop.seller, &show, 1).await;
    let room = ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(&shop.seller);
    assert_eq!(shop.send(room).await.status, 200);
    shop.back_up();
    let mut tokens = Vec::new();
    for _ in 0..300 {
        tokens.push(shop.send(ApiRequest::new(Method::POST, format!("{show}/room/tokens"))).await.body);
    }
    shop.restore(1, &[]).await;
    set_sale_start(&shop.cluster.urls()[0], &shop.seller, &show, -1).await;
    let secret = async || shop.send(ApiRequest::get(format!("{show}/room"))).await.body["secret"].clone();
    until("the room opens", async || secret().await.is_string()).await;
    let bytes = |hex: &Value| data_encoding::HEXLOWER.decode(hex.as_str().expect("text").as_bytes()).expect("hex");
    let secret = bytes(&secret().await);
    tokens.sort_by_key(|token| Sha256::digest([&secret[..], &bytes(&token["subject"])].concat()).to_vec());

    // The worst ranks always ask first.
    let enter =
        |token: &Value| shop.send(ApiRequest::post(format!("{show}/room/passes"), json!({ "token": token["token"] })));
    let best_enters = async || {
        let worst = join_all(tokens[297..].iter().map(enter)).await;
        assert!(worst.iter().all(|reply| reply.code() == "not_your_turn"), "{worst:?}");
        tokio::time::sleep(Duration::from_millis(400)).await;
        enter(&tokens[0]).await.status == 201
    };
    until("the best rank has a pass", best_enters).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_high_lineage_keeps_node_ids_exact_and_later_restores_possible() {
    let mut shop = RestorableNode::open().await;
    shop.back_up();
    let (store, data) = (shop.path("store"), shop.path("last"));
    let last = holdfast(&["backup", "restore", "--from", &store, "--data", &data, "--lineage", "65535"]);
    assert!(last.status.code() == Some(2) && text(&last.stderr).contains("The next free one is 1"), "{last:?}");
    shop.restore(2, &["--lineage", "700"]).await;
    let status = output_of(&["cluster", "status", "--operator", &shop.operator()], 0);
    let ids: Vec<_> = status["members"].as_array().expect("members").iter().map(|it| it["node_id"].as_u64()).collect();
    assert!(ids.len() == 2 && ids.iter().all(|id| id.is_some_and(|id| id < 1 << 53)), "{status}");

    // An earlier release could take the last lineage. A drill then fails like a restore.
    output_of(&["backup", "drill", "--from", &store], 0);
    std::fs::write(format!("{store}/lineages/ffff-0.json"), "{}").expect("written");
    let drill = output_of(&["backup", "drill", "--from", &store], 6);
    assert!(drill["error"]["message"].as_str().is_some_and(|it| it.contains("all lineages are taken")), "{drill}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovered_log_continues_beyond_all_lost_indexes() {
    let mut shop = RestorableNode::open().await;
    let id = id_of(&shop.post(&shop.seller, "/api/tickets", json!({ "title": "Seat", "price": 50 })).await);
    // The snapshot of this backup is behind the skipped indexes, and must not be the one that a new node gets.
    shop.back_up();
    shop.send(ApiRequest::put(format!("/api/tickets/{id}"), json!({ "title": "Seat", "price": 60 })).by(&shop.seller))
        .await;
    shop.cluster.kill(0);
    output_of(&["cluster", "recover", "--data", &shop.path("lost/node-1"), "--yes-lose-what-is-missing"], 0);
    shop.cluster = Cluster::start(plan(&shop.dir.path().join("lost"), 2)).await.expect("a node joins it");
    let url = format!("{}/api/tickets/{id}", shop.cluster.urls()[1]);
    let response = http(WAIT).get(url).send().await.expect("a response");
    let index: u64 = response.headers()["log-index"].to_str().expect("text").parse().expect("a number");
    assert_eq!((index >> 32, &response.json::<Value>().await.expect("a ticket")["price"]), (1, &json!(60)));
    shop.verify();
}
