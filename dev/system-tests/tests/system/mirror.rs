//! Tests the example in another language against a real cluster: its copy of the tickets equals the ledger's.

use std::path::{Path, PathBuf};
use std::process::Output;
use std::time::Instant;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::{Cluster, Plan};
use holdfast_cli::testbed::nats_server::NatsServer;
use holdfast_cli::testbed::tools;
use holdfast_events::broker::{Broker, Message, StreamSettings};
use holdfast_events::nats::Nats;
use serde_json::Value;
use tokio::process::Command;

use crate::support::{Load, TIMEOUT, TestDir, WAIT, old_broker, program, text};

const BUYERS: usize = 4;
const TICKETS: usize = 20;
/// The fields that both must agree on.
const FIELDS: [&str; 7] = ["id", "version", "title", "price", "userId", "orderId", "status"];

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_kept_in_another_language_is_the_ledgers() {
    mirrored("nats-server").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_in_another_language_is_exact_with_debians_broker() {
    if let Some(server) = old_broker() {
        mirrored(server).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_without_the_first_events_is_reported() {
    let dir = TestDir::new();
    let server = tools::find("nats-server", &program()).expect("the test tools");
    let broker = NatsServer::start(&program(), &server, dir.path()).await.expect("a broker");
    let connection = Nats::new(&[broker.url()], None).expect("a URL").connect().await.expect("a connection");
    connection.ensure(&StreamSettings::ledger(0, 7)).await.expect("a stream");
    let message = Message { subject: "ledger.v1.order.00.created".into(), headers: Vec::new(), body: "{}".into() };
    connection.publish("LEDGER_V1_0000", message, None).await.expect("sent").await.expect("stored");
    let output = run(&broker.url()).await;
    let printed = text(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{printed}");
    assert!(printed.contains("begins with event 7. Read /api/tickets first"), "{printed}");
}

async fn mirrored(server: &str) {
    let dir = TestDir::new();
    let server = tools::find(server, &program()).expect("the test tools");
    let mut broker = NatsServer::start(&program(), &server, dir.path()).await.expect("a broker");
    let flags = ["--password-memory-kib", "8", "--password-passes", "1", "--payments", "beside", "--nats"];
    let flags = flags.iter().map(ToString::to_string).chain([broker.url()]).collect();
    let plan = Plan { program: program(), dir: dir.path().to_path_buf(), nodes: 1, flags };
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    let load = Load::start(&cluster, BUYERS, TICKETS).await;
    load.wait_for(8).await;
    // The relay continues where the stream ends, whatever happened to the broker.
    broker.kill();
    load.wait_for(4).await;
    broker.restart().await.expect("the broker comes back");
    load.end(&cluster).await;

    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let started = Instant::now();
    let differ = loop {
        let differ = differences(&client, &copy(&broker.url()).await).await;
        if differ.is_empty() || started.elapsed() > WAIT {
            break differ;
        }
    };
    assert!(differ.is_empty(), "the copy differs from the ledger: {differ:#?}");
    cluster.stop_all();
    broker.stop();
}

/// Runs the example until it has read the stream.
async fn run(url: &str) -> Output {
    let mut node = Command::new("node");
    node.args(["index.js", "--once", "--nats", url]).current_dir(example()).kill_on_drop(true);
    tokio::time::timeout(WAIT, node.output()).await.expect("it ends").expect("node starts")
}

/// Returns the example's tickets once it has read the stream.
async fn copy(url: &str) -> Vec<Value> {
    let output = run(url).await;
    assert!(output.status.success(), "{}", text(&output.stderr));
    let printed: Value = serde_json::from_slice(&output.stdout).expect("one line of JSON");
    printed["tickets"].as_array().expect("tickets").clone()
}

/// Returns the tickets that differ between the copy and the ledger, or that the copy lacks.
async fn differences(client: &Client, copy: &[Value]) -> Vec<(Value, Value)> {
    let mut differ = Vec::new();
    if copy.len() != TICKETS {
        differ.push((Value::from(copy.len()), Value::from(TICKETS)));
    }
    for ticket in copy {
        let path = format!("/api/tickets/{}", ticket["id"].as_str().unwrap_or_default());
        let truth = client.send(ApiRequest::get(path)).await.expect("a response").body;
        if FIELDS.iter().any(|field| ticket[field] != truth[field]) {
            differ.push((ticket.clone(), truth));
        }
    }
    differ
}

fn example() -> PathBuf {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../events/examples/ticket-mirror");
    assert!(dir.join("node_modules").exists(), "{}: `make tools` runs npm ci there", dir.display());
    dir
}
