//! Checks that a data directory of each release still opens, and reaches a served version by itself: the archives in
//! `tests/fixtures`, each with the hash of its state. `new_fixture` writes them.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::{Cluster, Plan};
use holdfast_cli::testbed::money;
use holdfast_cli::testbed::sale::{Buyer, Offer, Seller, Tally};
use holdfast_ledger::money::Currency;
use holdfast_ledger::version::{SERVED_MIN, Versions};
use serde_json::{Value, json};

use crate::backups::{output_of, sell, str_of};
use crate::members::{done, id};
use crate::support::{Load, TIMEOUT, TestDir, WAIT, assert_verified, holdfast, http, plan, program, text, until};

const PRICE_MINOR: u64 = 12_50;

pub fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name)
}

pub fn tar(args: &[&str]) {
    let output = Command::new("tar").args(args).output().expect("tar is there");
    assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
}

/// Returns the hash of a stopped node's state, as `holdfast verify` prints it.
pub fn state_hash(data: &Path) -> String {
    let output = text(&holdfast(&["verify", "--data", data.to_str().expect("a path of text")]).stdout);
    let line = output.lines().find(|line| line.contains("state: hash ")).unwrap_or_else(|| panic!("no hash: {output}"));
    let word = |word: &&str| word.len() == 32 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
    line.split_whitespace().find(word).expect("a hash").to_string()
}

fn offer(ticket: String) -> Offer {
    Offer { ticket, title: "A seat more".into(), price_minor: PRICE_MINOR, currency: Currency::USD }
}

/// Unpacks the data directory of a version, checks its hash, and returns it.
pub fn unpack(version: u8, dir: &Path) -> PathBuf {
    tar(&[
        "-xzf",
        &fixture(&format!("version-{version}.tar.gz")).display().to_string(),
        "-C",
        &dir.display().to_string(),
    ]);
    let data = dir.join("node-1");
    let hash = std::fs::read_to_string(fixture(&format!("version-{version}.hash"))).expect("its hash");
    assert_eq!(state_hash(&data), hash.trim(), "the state is what it was, byte for byte");
    data
}

async fn show_names(cluster: &Cluster) -> Vec<String> {
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let shows = client.list("/api/shows", None, 100).await.expect("shows");
    shows.iter().map(|show| show["name"].as_str().expect("a name").to_string()).collect()
}

/// Returns the orders as the operator sees them, and checks that their sums are those from before any raise.
pub async fn checked_orders(cluster: &Cluster, version: u8) -> Vec<Value> {
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let operator = client.account("operator@example.com", "correct horse", 0).await.expect("the operator");
    let orders = client.list("/api/operator/orders", Some(&operator), 100).await.expect("orders");
    let sums = Vec::from_iter(orders.iter().map(|order| ["id", "total", "refunded"].map(|field| &order[field])));
    let recorded: Value =
        serde_json::from_slice(&std::fs::read(fixture("orders.json")).expect("a file")).expect("JSON");
    assert_eq!(json!(sums), recorded[version.to_string()], "version {version}");
    orders
}

#[tokio::test(flavor = "multi_thread")]
async fn the_events_of_a_version_5_directory_become_shows() {
    let dir = TestDir::new();
    let data = unpack(5, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    assert_eq!(show_names(&cluster).await, ["Król Lear", "Cubs at Dodgers"]);
    let old_link = format!("{}/events/Kr%C3%B3l%20Lear/2036-03-14T18:30Z", cluster.urls()[0]);
    let page = http(WAIT).get(old_link).send().await.expect("a response");
    assert!(page.status() == 200 && page.url().path().starts_with("/shows/"), "{page:?}");
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_orders_of_a_version_5_directory_keep_their_sums_as_refunds() {
    let dir = TestDir::new();
    let data = unpack(5, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    let is_recorded = |order: &Value| {
        let refunds = order["refunds"].as_array().into_iter().flatten().filter(|refund| refund["status"] == "done");
        refunds.filter_map(|refund| refund["amount"].as_f64()).sum::<f64>() == order["refunded"].as_f64().unwrap_or(0.0)
    };
    let orders = checked_orders(&cluster, 5).await;
    assert!(orders.iter().all(is_recorded), "{orders:?}");
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_dates_of_a_version_6_directory_become_productions() {
    let dir = TestDir::new();
    let data = unpack(6, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("gil@example.com", "correct horse", 0).await.expect("the organiser");
    let shows = async |path: &str| {
        let shows = client.list(path, Some(&organiser), 100).await.expect("shows");
        Vec::from_iter(
            shows.iter().map(|show| ["name", "productionId"].map(|field| show[field].as_str().map(String::from))),
        )
    };
    let (all, first) = ("/api/shows?seller=me", "/api/shows/000000000000004000000000");
    let dates = shows(all).await;
    let productions = std::collections::BTreeSet::from_iter(dates.iter().filter_map(|[_, id]| id.clone()));
    assert_eq!((dates.len(), productions.len()), (5, 4), "{dates:?}");
    assert!(productions.contains("61f180485755af7530850282"), "it keeps the id that 0.7.0 has shown at version 6");

    let rename = async || {
        let request = ApiRequest::patch(format!("{first}?allDates=true"), json!({ "name": "Wozzeck" }));
        client.send(request.by(&organiser)).await.expect("a response").status == 200
    };
    until("the dates are renamed", rename).await;
    let dates = shows(&format!("{first}/dates")).await;
    assert!(dates.len() == 2 && dates[0] == dates[1] && dates[0][0].as_deref() == Some("Wozzeck"), "{dates:?}");
    assert!(dates[0][1].as_ref().is_some_and(|id| productions.contains(id)), "{dates:?}");
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_maps_of_a_version_6_directory_are_in_order_also_with_later_seats() {
    let dir = TestDir::new();
    let data = unpack(6, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("gil@example.com", "correct horse", 0).await.expect("the organiser");
    let (show, url) = ("/shows/000000000000004000000000", cluster.urls()[0].clone());
    let drawn = async || {
        let page = http(WAIT).get(format!("{url}{show}/seats")).send().await.expect("a response");
        let page = page.text().await.expect("a page");
        let row = |row: &str| {
            let seats = row.split("aria-label=\"Seat ").skip(1).filter_map(|seat| seat.split(',').next());
            format!("{}: {}", row.split('"').next().unwrap_or_default(), seats.collect::<Vec<_>>().join(" "))
        };
        page.split("data-row=\"").skip(1).map(row).collect::<Vec<_>>()
    };
    assert_eq!(drawn().await, ["A: 1 2 3 4 5 6 7 8", "B: 1 2 3 4 5 6 7 8"]);

    let path = format!("/api{show}/seats");
    let category = client.list(&path, None, 100).await.expect("segments")[0]["categoryId"].clone();
    let later =
        |row: &str, seat: &str| json!({"categoryId": category, "section": "Stalls", "row": row, "seats": [seat]});
    let add = ApiRequest::post(&path, json!({"segments": [later("A", "10"), later("A", "9"), later("AA", "1")]}));
    assert_eq!(client.send(add.by(&organiser)).await.expect("a response").status, 200);
    let in_order = ["AA: 1", "A: 1 2 3 4 5 6 7 8 9 10", "B: 1 2 3 4 5 6 7 8"];
    until("the later seats are in their places", async || drawn().await == in_order).await;
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the binary of the last release: make upgrade-test RELEASED=FILE"]
async fn a_released_cluster_is_upgraded_under_load() {
    let released = std::env::var_os("HOLDFAST_RELEASED").expect("the path of a released binary");
    let dir = TestDir::new();
    let installed = dir.path().join("holdfast");
    symlink(released, &installed).expect("a link");
    let mut cluster =
        Cluster::start(Plan { program: installed.clone(), ..plan(dir.path(), 3) }).await.expect("it forms");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let seller = Seller::sign_up(&client, "theatre@test.example", "password").await.expect("a seller");
    let seat = |at: u32| {
        json!({ "title": "Stalls", "price": 20, "eventName": "Hamlet", "venue": "Globe", "row": "A", "seat": at.to_string(),
            "startsAt": format!("2040-01-0{}T19:00:00Z", 1 + at % 3) })
    };
    seller.create(&(1..=900).map(seat).collect::<Vec<_>>()).await.expect("tickets");
    let load = Load::start(&cluster, 4, 5_000).await;
    load.wait_for(10).await;

    std::fs::remove_file(&installed).expect("removed");
    symlink(program(), &installed).expect("a link");
    let operators: Vec<String> = cluster.members.iter().map(|member| member.operator.to_string()).collect();
    for node in 0..3 {
        assert_eq!(cluster.stop(node).expect("it stops"), Some(0));
        cluster.restart(node).expect("it starts");
        cluster.wait_for_voters().await.expect("all vote again");
        // Each build leads the other for a while.
        for leader in [node, 2] {
            if cluster.wait_for_leader().await.expect("a leader") != leader {
                done(&cluster, node, &["transfer", &id(&cluster, leader).await.to_string()]);
            }
            load.wait_for(10).await;
        }
    }
    done(&cluster, 0, &["raise"]);
    assert_eq!(show_names(&cluster).await, ["Hamlet"; 3]);
    load.wait_for(10).await;
    load.end(&cluster).await;
    let compared = holdfast(&["verify", "--operator", &operators.join(",")]);
    assert!(compared.status.success(), "{}{}", text(&compared.stdout), text(&compared.stderr));
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_directory_of_the_first_version_opens_and_continues() {
    let dir = TestDir::new();
    let data = unpack(1, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let buyer = Buyer::sign_up(&client, 0, "buyer-0@test.example", "password").await.expect("the buyer is known");
    let orders = client.list("/api/orders", Some(&buyer.account), 100).await.expect("orders");
    assert!(orders.iter().any(|order| order["status"] == "complete"), "the buyer still has their order: {orders:?}");
    let seller = Seller::sign_up(&client, "seller@test.example", "password").await.expect("the seller is known");
    let price = money::price(PRICE_MINOR, Currency::USD);
    let new = json!({ "title": "A seat more", "price": price, "externalId": "more" });
    let ticket = seller.create(&[new]).await.expect("a ticket").remove(0);
    let (tally, offer) = (Tally::default(), offer(ticket));
    let mut newcomer = Buyer::sign_up(&client, 0, "newcomer@test.example", "password").await.expect("a buyer");
    newcomer.buy(&offer, &tally).await.expect("a response");
    assert_eq!(Tally::read(&tally.bought), 1);
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn released_logs_decide_as_before_and_their_orders_survive_the_raise() {
    for version in [2, 3, 4, 9, 10, 11] {
        replay_and_raise(version).await;
    }
}

/// Unpacks a version whose archive also has an early backup, and the log from there to the directory's last entry.
fn unpack_and_replay(version: u8, dir: &Path) -> PathBuf {
    let data = unpack(version, dir);
    let replayed = output_of(&["backup", "drill", "--from", str_of(&dir.join("archived"))], 0);
    assert_eq!(replayed["state_hash"], state_hash(&data), "{replayed}");
    data
}

async fn replay_and_raise(version: u8) {
    let dir = TestDir::new();
    let data = unpack_and_replay(version, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    assert_eq!(done(&cluster, 0, &["version"])["version"], version.max(SERVED_MIN));
    checked_orders(&cluster, version).await;
    if version != Versions::SHIPPED.max {
        done(&cluster, 0, &["raise"]);
        checked_orders(&cluster, version).await;
    }
    sell(&cluster, "newcomer").await;
    cluster.stop_all();
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_version_7_directory_with_a_limited_price_waits_for_its_operator() {
    let dir = TestDir::new();
    let data = unpack_and_replay(7, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 0)).await.expect("it has no nodes");
    cluster.grow(Vec::new()).expect("it starts");
    assert_waits(&cluster, 0, "may be concessions", 7).await;
    let problems = done(&cluster, 0, &["status"])["problems"].clone();
    let message = problems[0]["message"].as_str().unwrap_or_default();
    assert!(message.contains(r#""Early" in "Floor" of "Night Shift""#) && !message.contains("Door"), "{problems}");

    assert_eq!(done(&cluster, 0, &["raise"])["plan"]["version"], 11);
    cluster.wait_for_leader().await.expect("it serves");
    checked_orders(&cluster, 7).await;
    sell(&cluster, "newcomer").await;
    cluster.stop_all();
    assert_verified(&data);
}

/// Waits until a node gives clients this reason, and checks that it is live, serves nothing, and is at `version`.
pub async fn assert_waits(cluster: &Cluster, index: usize, reason: &str, version: u8) {
    let get = async |path: &str| {
        let response = http(WAIT).get(format!("{}{path}", cluster.urls()[index])).send().await.ok()?;
        Some((response.status().as_u16(), response.text().await.ok()?))
    };
    until(reason, async || get("/readyz").await.is_some_and(|(_, text)| text.contains(reason))).await;
    for (path, status) in [("/livez", 200), ("/readyz", 503), ("/", 503), ("/api/tickets", 503)] {
        assert_eq!(get(path).await.map(|(status, _)| status), Some(status), "{path}");
    }
    let statuses = cluster.wait_for("it responds", |all| all[index].is_some()).await.expect("a status");
    assert_eq!(statuses[index].as_ref().map(|status| (status.version, status.ready)), Some((version, false)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_directory_of_version_8_opens_and_continues() {
    let dir = TestDir::new();
    let data = unpack(8, dir.path());
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("it continues");
    sell(&cluster, "newcomer").await;
    cluster.stop_all();
    assert_verified(&data);
}
