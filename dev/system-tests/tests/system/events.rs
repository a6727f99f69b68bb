//! Tests of `holdfast events`: the stream as an operator sees it, from a node that relays to a real broker.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::nats_server::NatsServer;
use holdfast_cli::testbed::tools;
use holdfast_events::broker::{Broker, Message, StreamSettings};
use holdfast_events::nats::Nats;
use serde_json::{Value, json};

use crate::support::{TestDir, WAIT, holdfast, program, text};

/// A node that is a separate cluster. Dropping it ends it.
struct Node {
    child: Child,
    url: String,
    operator: String,
}

impl Node {
    fn start(data: &str, nats: &str) -> Node {
        let any = "127.0.0.1:0";
        let listen = ["--http", any, "--peer", any, "--operator", any, "--voters-target", "1"];
        let cheap = ["--password-memory-kib", "8", "--password-passes", "1", "--stop-with-stdin"];
        let mut child = Command::new(program())
            .args(["serve", "--bootstrap", "--data", data, "--nats", nats])
            .args(listen)
            .args(cheap)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("the program starts");
        let mut line = String::new();
        let mut output = BufReader::new(child.stdout.take().expect("piped"));
        while !line.starts_with("ready: ") {
            line.clear();
            assert_ne!(output.read_line(&mut line).expect("a line"), 0, "it ended before it was ready");
        }
        // The thread reads the node's further output, so that the pipe never fills up.
        std::thread::spawn(move || std::io::copy(&mut output, &mut std::io::sink()));
        let words: Vec<&str> = line.split_whitespace().collect();
        let address = words[3].trim_start_matches("http://").to_string();
        Node { child, url: words[1].to_string(), operator: address }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        drop(self.child.stdin.take());
        let _ = self.child.wait();
    }
}

fn output_of(args: &[&str]) -> String {
    let output = holdfast(args);
    assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
    text(&output.stdout)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_compares_the_stream_with_the_ledger() {
    let dir = TestDir::new();
    let server = tools::find("nats-server", &program()).expect("the test tools");
    let broker = NatsServer::start(&program(), &server, dir.path()).await.expect("a broker");
    let nats = broker.url();
    let node = Node::start(dir.path().join("node").to_str().expect("text"), &nats);
    let client = Client::new(std::slice::from_ref(&node.url), WAIT).expect("a URL");
    let seller = client.account("seller@test.com", "passw0rd", 0).await.expect("signed up");
    let ticket = json!({ "title": "Row A, seat 1", "price": "20.00" });
    let ticket = client.send(ApiRequest::post("/api/tickets", ticket).by(&seller)).await.expect("a response");
    let ticket = ticket.expect(201, "a ticket").expect("made")["id"].as_str().expect("an id").to_string();

    let started = Instant::now();
    let emitted = loop {
        let status = output_of(&["events", "status", "--operator", &node.operator, "--json"]);
        let status: Value = serde_json::from_str(&status).expect("JSON");
        if status["phase"] == "relaying" && status["emitted"].as_u64() >= Some(2) && status["waiting"] == 0 {
            break status["emitted"].as_u64().expect("a number");
        }
        assert!(started.elapsed() < WAIT, "it is not relayed: {status}");
    };
    let report = output_of(&["events", "check", "--nats", &nats, "--operator", &node.operator, "--json"]);
    let report: Value = serde_json::from_str(&report).expect("JSON");
    assert_eq!((&report["equal"], &report["waiting"], &report["missing"]), (&json!(emitted), &json!(0), &json!(0)));

    let all = output_of(&["events", "replay", "--nats", &nats, "--json"]);
    let all: Vec<Value> = all.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert_eq!(all.len() as u64, emitted);
    let last = &all[all.len() - 1];
    assert_eq!((&last["headers"]["ce-type"], &last["data"]["id"]), (&json!("ticket:created"), &json!(ticket)));
    assert_eq!(output_of(&["events", "replay", "--nats", &nats, "--from", "1", "--to", "1"]).lines().count(), 1);
    assert_eq!(output_of(&["events", "dead", "list", "--nats", &nats]), "There are no dead letters.\n");
    let absent = holdfast(&["events", "dead", "replay", "7", "--nats", &nats]);
    assert_eq!(absent.status.code(), Some(7), "{}", text(&absent.stderr));
}

#[tokio::test(flavor = "multi_thread")]
async fn all_servers_are_tried_and_the_reasons_printed() {
    let dir = TestDir::new();
    let server = tools::find("nats-server", &program()).expect("the test tools");
    let broker = NatsServer::start(&program(), &server, dir.path()).await.expect("a broker");
    let gone = "nats://127.0.0.1:1";
    for servers in [format!("{gone},{}", broker.url()), format!("{},{gone}", broker.url())] {
        assert_eq!(output_of(&["events", "dead", "list", "--nats", &servers]), "There are no dead letters.\n");
    }
    let nobody = holdfast(&["events", "dead", "list", "--nats", "nats://127.0.0.1:1,nats://127.0.0.1:2"]);
    let output = text(&nobody.stderr);
    assert_eq!(nobody.status.code(), Some(4), "{output}");
    assert!(
        output.contains("127.0.0.1:1: ") && output.contains("127.0.0.1:2: ") && output.contains("refused"),
        "{output}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_that_begins_late_is_reported() {
    let dir = TestDir::new();
    let server = tools::find("nats-server", &program()).expect("the test tools");
    let broker = NatsServer::start(&program(), &server, dir.path()).await.expect("a broker");
    let connection = Nats::new(&[broker.url()], None).expect("a URL").connect().await.expect("a connection");
    connection.ensure(&StreamSettings::ledger(0, 7)).await.expect("a stream");
    let message = Message { subject: "ledger.v1.ticket.00.created".into(), headers: Vec::new(), body: "{}".into() };
    let seq = connection.publish("LEDGER_V1_0000", message, None).await.expect("sent").await.expect("stored");
    assert_eq!(seq, 7);
    let from_one = holdfast(&["events", "replay", "--nats", &broker.url(), "--from", "1"]);
    assert_eq!((from_one.status.code(), text(&from_one.stdout).lines().count()), (Some(1), 1));
    assert!(text(&from_one.stderr).contains("begins with event 7"), "{}", text(&from_one.stderr));
    let all = holdfast(&["events", "replay", "--nats", &broker.url()]);
    assert!(all.status.success() && text(&all.stderr).contains("the beginning is missing"), "{}", text(&all.stderr));
    assert!(holdfast(&["events", "replay", "--nats", &broker.url(), "--from", "7"]).stderr.is_empty());
}
