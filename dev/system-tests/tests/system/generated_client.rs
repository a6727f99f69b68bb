//! Tests a client that a public generator makes from the OpenAPI document. It buys as a user, and keeps an inventory as
//! an organiser's server.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::tools;
use serde_json::json;

use crate::support::people::PASSWORD;
use crate::support::shop::Shop;
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, cluster, program, text};

#[tokio::test]
async fn a_generated_client_signs_in_pages_and_buys() {
    let dir = TestDir::new();
    let nodes = cluster(dir.path(), 1).await;
    nodes.wait_for_leader().await.expect("a leader");
    let output = run(&mut with_generated_client(dir.path(), &nodes.urls()[0], "buy.py").await);
    assert!(output.contains("bought Seat 2"), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_generated_client_keeps_its_copies_through_an_exchange_a_move_and_a_restore() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::with_nodes(dir, stripe, 1, &["--payments", "none"]).await;
    let outbox = shop.dir.path().join("outbox").display().to_string();
    let flags = ["--allow-private", "--outbox", &outbox].map(str::to_string);
    let nats = shop.deployment.broker.url();
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let approval = format!("/api/operator/users/{}/organiser", shop.people.seller.id);
    let approved = shop.people.as_operator(ApiRequest::put(approval, json!({ "approved": true }))).await;
    approved.expect(200, "the approval").expect("it is given");

    let mut server = with_generated_client(shop.dir.path(), &shop.deployment.cluster.urls()[0], "inventory.py").await;
    server.args([shop.people.seller.email.as_str(), PASSWORD]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut server = server.spawn().expect("the script starts");
    let mut input = server.stdin.take().expect("a pipe");
    let mut lines = BufReader::new(server.stdout.take().expect("a pipe")).lines();
    let mut next_line = || tokio::task::block_in_place(|| lines.next()).and_then(Result::ok).unwrap_or_default();
    assert_eq!(next_line(), "back up");
    let backup = shop.back_up().await;
    writeln!(input).expect("the script waits");
    assert_eq!(next_line(), "restore");
    shop.restore(&backup).await;
    writeln!(input).expect("the script waits");
    assert_eq!(next_line(), "the copies have 4 shows and orders");
    assert!(server.wait().expect("the script ends").success());
}

/// Generates a client from the document of the node at `url`, and returns the command that runs a script with it.
async fn with_generated_client(dir: &Path, url: &str, script: &str) -> Command {
    let document = dir.join("openapi.json");
    let response = reqwest::get(format!("{url}/api/openapi.json")).await.expect("a response");
    std::fs::write(&document, response.bytes().await.expect("the document")).expect("a file");

    let python = tools::find("openapi/bin/python", &program()).expect("the test tools");
    let generated = dir.join("holdfast_client");
    let mut generate = Command::new(python.with_file_name("openapi-python-client"));
    generate.args(["generate", "--meta", "none", "--path"]).arg(&document).arg("--output-path").arg(&generated);
    // The generator formats its code with a program in the same directory.
    let path =
        format!("{}:{}", python.parent().expect("a directory").display(), std::env::var("PATH").unwrap_or_default());
    run(generate.env("PATH", path));
    let mut command = Command::new(python);
    command
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients").join(script))
        .arg(url)
        .env("PYTHONPATH", dir);
    command
}

/// Runs a program to its end, and returns its output.
fn run(command: &mut Command) -> String {
    let output = command.output().expect("the program starts");
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert!(output.status.success(), "{printed}");
    printed
}
