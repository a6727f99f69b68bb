//! Unfinished requests take every connection of a node, and the next visitor is served all the same.

use std::io::Write;
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use holdfast_cli::testbed::cluster::Cluster;

use crate::support::{TestDir, http, plan};

const UNFINISHED: &[u8] =
    b"POST /api/tickets/verify HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ncontent-length: 100\r\n\r\n{";

#[tokio::test(flavor = "multi_thread")]
async fn unfinished_bodies_give_way_to_another_visitor() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 1);
    // 400 open files leave the node 207 connections.
    let limited = dir.path().join("limited");
    std::fs::write(&limited, format!("#!/bin/sh\nulimit -n 400\nexec '{}' \"$@\"\n", plan.program.display()))
        .expect("a file");
    std::fs::set_permissions(&limited, std::fs::Permissions::from_mode(0o755)).expect("it may run");
    plan.program = limited;
    let node = Cluster::start(plan).await.expect("the node starts");
    let mut unfinished = Vec::new();
    for _ in 0..215 {
        let mut connection = TcpStream::connect(node.members[0].http).expect("a connection");
        connection.write_all(UNFINISHED).expect("a beginning");
        unfinished.push(connection);
    }
    // A body times out by itself after 20 seconds.
    let response = http(Duration::from_secs(15)).get(format!("{}/api/tickets", node.urls()[0])).send().await;
    assert_eq!(response.expect("a place was made").status(), 200);
}
