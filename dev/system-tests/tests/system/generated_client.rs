//! Tests a client that a public generator makes from the OpenAPI document. It signs in, reads pages of a list, and
//! buys.

use std::path::Path;
use std::process::Command;

use holdfast_cli::testbed::tools;

use crate::support::{TestDir, cluster, program, text};

#[tokio::test]
async fn a_generated_client_signs_in_pages_and_buys() {
    let dir = TestDir::new();
    let nodes = cluster(dir.path(), 1).await;
    nodes.wait_for_leader().await.expect("a leader");
    let url = nodes.urls().remove(0);
    let document = dir.path().join("openapi.json");
    let response = reqwest::get(format!("{url}/api/openapi.json")).await.expect("a response");
    std::fs::write(&document, response.bytes().await.expect("the document")).expect("a file");

    let python = tools::find("openapi/bin/python", &program()).expect("the test tools");
    let generated = dir.path().join("holdfast_client");
    let mut generate = Command::new(python.with_file_name("openapi-python-client"));
    generate.args(["generate", "--meta", "none", "--path"]).arg(&document).arg("--output-path").arg(&generated);
    // The generator formats its code with a program in the same directory.
    let path =
        format!("{}:{}", python.parent().expect("a directory").display(), std::env::var("PATH").unwrap_or_default());
    run(generate.env("PATH", path));
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/buy.py");
    let output = run(Command::new(python).arg(script).arg(&url).env("PYTHONPATH", dir.path()));
    assert!(output.contains("bought Seat 2"), "{output}");
}

/// Runs a program to its end, and returns its output.
fn run(command: &mut Command) -> String {
    let output = command.output().expect("the program starts");
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert!(output.status.success(), "{printed}");
    printed
}
