//! The raise that nodes make by themselves: what it waits for, and three nodes that were killed at an old version.

use std::fs;
use std::path::Path;

use holdfast_cli::client::Client;
use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use holdfast_ledger::version::SERVED_MIN;
use holdfast_measure::process::Guarded;
use holdfast_measure::wait::read_until;
use serde_json::{Value, json};

use crate::backups::{output_of, sell, str_of};
use crate::members::done;
use crate::smoke::releases::{assert_waits, checked_orders, fixture, tar, unpack};
use crate::support::shop::reconcile;
use crate::support::{TIMEOUT, TestDir, WAIT, assert_verified, holdfast, http, plan, program, text};

const SECRET_KEY: &str = "sk_test_holdfast";

/// Starts the node in `dir` with a backup store.
async fn start_with_store(dir: &Path, store: &Path) -> Cluster {
    let mut cluster = Cluster::start(plan(dir, 0)).await.expect("it has no nodes");
    cluster.grow(vec!["--backup-to".into(), str_of(store).into()]).expect("it starts");
    cluster
}

#[tokio::test(flavor = "multi_thread")]
async fn old_data_is_raised_only_after_its_backup() {
    let dir = TestDir::new();
    unpack(5, dir.path());
    let store = dir.path().join("store");
    fs::write(&store, "not a directory").expect("written");
    let mut cluster = start_with_store(dir.path(), &store).await;
    assert_waits(&cluster, 0, "the backup before the raise has failed", 5).await;
    fs::remove_file(&store).expect("removed");
    cluster.wait_for_leader().await.expect("it serves");
    cluster.stop_all();

    let listed = output_of(&["backup", "list", "--from", str_of(&store)], 0);
    let oldest = listed["backups"][0].as_str().unwrap_or_else(|| panic!("no backup: {listed}"));
    let manifest = fs::read(store.join("backups").join(format!("{oldest}.json"))).expect("its manifest");
    assert_eq!(serde_json::from_slice::<Value>(&manifest).expect("JSON")["cluster_version"], 5);
    let restored = dir.path().join("restored");
    output_of(&["backup", "restore", "--from", str_of(&store), "--data", str_of(&restored.join("node-1"))], 0);
    checked_orders(&Cluster::start(plan(&restored, 1)).await.expect("it continues"), 5).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn old_data_that_was_put_back_or_replaced_is_not_raised() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let start = async |name: &str| {
        let copy = dir.path().join(name);
        fs::create_dir(&copy).expect("a directory");
        unpack(5, &copy);
        start_with_store(&copy, &store).await
    };
    let mut first = start("first").await;
    first.wait_for_leader().await.expect("it serves");
    for seller in ["anna", "ben", "cleo"] {
        sell(&first, seller).await;
    }
    first.stop_all();
    let assert_stopped = async |name: &str, cause: &str| {
        let cluster = start(name).await;
        assert_waits(&cluster, 0, "its store has stopped it", 5).await;
        let log = fs::read_to_string(&cluster.members[0].log).expect("its log");
        assert!(log.contains(cause), "{log}");
    };
    assert_stopped("put-back", "that this node lacks").await;
    output_of(&["backup", "restore", "--from", str_of(&store), "--data", str_of(&dir.path().join("successor"))], 0);
    assert_stopped("replaced", "has replaced this one").await;
}

fn read_json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).expect("a file")).expect("JSON")
}

/// Starts a provider with the charges that it had when the nodes were killed, and returns it with its URL.
async fn provider(dir: &Path) -> (Guarded, String) {
    let (args, log) = (["payments", "sandbox", "--listen", "127.0.0.1:0"], dir.join("sandbox.log"));
    let mut sandbox = Guarded::start(&program(), &program(), args, &[], &log).expect("it starts");
    let line = sandbox.wait_for_line("ready: ", WAIT).await.expect("it is ready");
    let url = line.split_whitespace().find(|word| word.starts_with("http")).expect("a URL").to_string();
    for request in read_json(&dir.join("provider.json")).as_array().expect("requests") {
        let [path, key, form] = ["path", "key", "form"].map(|field| request[field].as_str().expect("text"));
        let post = http(WAIT).post(format!("{url}{path}")).bearer_auth(SECRET_KEY).header("Idempotency-Key", key);
        let post = post.header("Content-Type", "application/x-www-form-urlencoded").body(form.to_string());
        let status = post.send().await.expect("a response").status().as_u16();
        assert!(status == 200 || status == 402, "{status} for {request}");
    }
    (sandbox, url)
}

/// Starts `count` of the killed nodes one by one, and lets them find each other. None serves without the others.
async fn start_killed(dir: &Path, count: usize, meet: &[&str]) -> Deployment {
    let mut nodes = plan(dir, 0);
    nodes.flags.extend(["--payments".into(), "elsewhere".into()]);
    let broker = tools::find("nats-server", &program()).expect("the test tools");
    let plan = DeploymentPlan { nodes, broker, payments: (0, Vec::new()), notifications: (0, Vec::new()) };
    let mut deployment = Deployment::start(plan).await.expect("the broker starts");
    for index in 0..count {
        deployment.cluster.grow(Vec::new()).expect("it starts");
        assert_waits(&deployment.cluster, index, "no leader", 5).await;
    }
    let mut meeting = tokio::process::Command::new(program());
    meeting.args(["cluster", "meet", "--operator", &operators(&deployment.cluster)]).args(meet);
    // The command waits for a leader, and the raise may begin before it ends.
    tokio::spawn(meeting.kill_on_drop(true).output());
    deployment
}

fn operators(cluster: &Cluster) -> String {
    Vec::from_iter(cluster.members.iter().map(|member| member.operator.to_string())).join(",")
}

fn unpack_killed() -> TestDir {
    let dir = TestDir::new();
    tar(&["-xzf", str_of(&fixture("killed-at-version-5.tar.gz")), "-C", str_of(dir.path())]);
    dir
}

/// Lets a payments service finish the open refunds, and compares the ledger with the provider and the nodes.
async fn assert_recovers(mut deployment: Deployment, dir: &TestDir) {
    let serve = |all: &[Option<StatusView>]| {
        all.iter().all(|status| status.as_ref().is_some_and(|it| it.ready && it.version == SERVED_MIN))
    };
    deployment.cluster.wait_for("all serve", serve).await.expect("all serve");
    let (_sandbox, url) = provider(dir.path()).await;
    let key = dir.path().join("stripe.key");
    fs::write(&key, SECRET_KEY).expect("written");
    let flags = ["--provider", "stripe", "--stripe-url", url.as_str(), "--stripe-key-file", str_of(&key)];
    let nats = deployment.broker.url();
    deployment.add_service("payments", 1, &nats, &flags.map(String::from)).await.expect("the service starts");

    let client = Client::new(&deployment.cluster.urls(), TIMEOUT).expect("a client");
    let operator = client.account("operator@example.com", "correct horse", 0).await.expect("the operator");
    let orders = async || {
        let orders = client.list("/api/operator/orders", Some(&operator), 100).await.expect("orders");
        let brief = |it: &Value| json!({ "id": it["id"], "status": it["status"], "total": it["total"], "refunded": it["refunded"] });
        Value::from_iter(orders.iter().map(brief))
    };
    let expected = read_json(&dir.path().join("expected.json"));
    read_until("the open refunds are paid", orders, |orders| *orders == expected["orders"]).await;
    let (agrees, report) = reconcile(&deployment, dir, &url, &[]).await;
    assert!(agrees && report["differences"] == json!([]), "{report}");
    let compared = holdfast(&["verify", "--operator", &operators(&deployment.cluster)]);
    assert!(compared.status.success(), "{}{}", text(&compared.stdout), text(&compared.stderr));
    deployment.stop();
    deployment.cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

#[tokio::test(flavor = "multi_thread")]
async fn three_killed_nodes_recover_although_the_leader_dies_after_the_raise() {
    let dir = unpack_killed();
    let mut deployment = start_killed(dir.path(), 3, &[]).await;
    let cluster = &mut deployment.cluster;
    let has_raised = |it: &Option<StatusView>| {
        it.as_ref().is_some_and(|it| it.version == SERVED_MIN && it.leader == Some(it.node_id))
    };
    let all = cluster.wait_for("the leader has raised", |all| all.iter().any(has_raised)).await.expect("a raise");
    // The migration begins with the next tick.
    let leader = all.iter().position(has_raised).expect("that was waited for");
    cluster.kill(leader);
    cluster.wait_for_leader().await.expect("another node finishes the migration");
    cluster.restart(leader).expect("it starts");
    assert_recovers(deployment, &dir).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_of_three_killed_nodes_recover_once_the_lost_one_is_removed() {
    let dir = unpack_killed();
    fs::remove_dir_all(dir.path().join("node-1")).expect("it is lost");
    fs::rename(dir.path().join("node-3"), dir.path().join("node-1")).expect("renamed");
    let deployment = start_killed(dir.path(), 2, &["--old-processes-stopped"]).await;
    for index in 0..2 {
        assert_waits(&deployment.cluster, index, "node 1 does not respond", 5).await;
    }
    done(&deployment.cluster, 0, &["remove", "1"]);
    assert_recovers(deployment, &dir).await;
}
