//! A node behind a proxy: its flags take effect, and its log names the one that is missing.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

use holdfast_cli::testbed::cluster::Cluster;
use reqwest::{RequestBuilder, StatusCode};
use serde_json::json;

use crate::support::{TestDir, WAIT, http, plan, until};

const SITE: &str = "https://tickets.example";

/// Starts a node with these flags. Returns it with its URL.
async fn node(dir: &std::path::Path, flags: &[&str]) -> (Cluster, String) {
    let mut plan = plan(dir, 1);
    plan.flags.extend(flags.iter().map(ToString::to_string));
    let cluster = Cluster::start(plan).await.expect("the node starts");
    let url = cluster.urls().remove(0);
    (cluster, url)
}

async fn status(request: RequestBuilder) -> StatusCode {
    request.send().await.expect("a response").status()
}

/// Returns the number of requests that succeed before one is rejected with 429, and `most` if none is.
async fn taken(most: usize, request: impl Fn() -> RequestBuilder) -> usize {
    for number in 0..most {
        if status(request()).await == StatusCode::TOO_MANY_REQUESTS {
            return number;
        }
    }
    most
}

#[tokio::test(flavor = "multi_thread")]
async fn flags_limit_each_visitor_behind_a_trusted_proxy() {
    let dir = TestDir::new();
    let limits = ["--requests-per-visitor", "6", "--sign-ins-per-visitor", "2"];
    let trusting = ["--trusted-proxies", "127.0.0.0/8,10.0.0.7", "--public-url", SITE];
    let (_node, url) = node(dir.path(), &[limits, trusting].concat()).await;
    let http = http(WAIT);
    let look = || http.get(format!("{url}/api/tickets"));
    assert_eq!(taken(9, || look().header("x-forwarded-for", "198.51.100.7")).await, 6);
    assert_eq!(taken(9, || look().header("forwarded", "for=198.51.100.8;proto=https")).await, 6);
    let guess = json!({ "email": "nobody@test.example", "password": "password" });
    let sign_in = || http.post(format!("{url}/api/users/signin")).json(&guess);
    assert_eq!(taken(9, || sign_in().header("x-forwarded-for", "198.51.100.9")).await, 2);
    // Programs on this machine have no visitor to name.
    assert_eq!(taken(9, look).await, 9);

    let buyer = json!({ "email": "buyer@test.example", "password": "password" });
    let from_page = http.post(format!("{url}/api/users/signup")).header("origin", SITE).json(&buyer);
    assert_eq!(status(from_page).await, StatusCode::CREATED, "the page is at --public-url");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_public_url_is_named_in_the_log() {
    let dir = TestDir::new();
    let (node, url) = node(dir.path(), &["--guesses-per-account", "3"]).await;
    let http = http(WAIT);
    let buyer = json!({ "email": "buyer@test.example", "password": "password" });
    let sign_up = http.post(format!("{url}/api/users/signup")).json(&buyer);
    let from_page = sign_up.try_clone().expect("a short body").header("origin", SITE);
    assert_eq!(status(from_page).await, StatusCode::FORBIDDEN);
    let log = || std::fs::read_to_string(&node.members[0].log).expect("the log");
    let names_both = |line: &str| line.contains("--public-url") && line.contains(SITE);
    until("the log names the flag and the site", async || log().lines().any(names_both)).await;

    // A proxy on this machine that nobody trusts opens no way to guess passwords.
    assert_eq!(status(sign_up).await, StatusCode::CREATED);
    let guess = json!({ "email": "buyer@test.example", "password": "another" });
    let sign_in =
        || http.post(format!("{url}/api/users/signin")).header("x-forwarded-for", "198.51.100.7").json(&guess);
    assert_eq!(taken(9, sign_in).await, 3);
}

/// A node must keep an idle connection longer than the load balancer in front of it does.
#[tokio::test(flavor = "multi_thread")]
async fn an_idle_connection_is_kept_for_the_time_of_its_flag() {
    let dir = TestDir::new();
    let (node, _) = node(dir.path(), &["--idle-timeout-s", "4"]).await;
    let mut connection = TcpStream::connect(node.members[0].http).expect("a connection");
    // The default is longer than this.
    connection.set_read_timeout(Some(Duration::from_secs(60))).expect("a time-out");
    let asked = Instant::now();
    connection.write_all(b"GET /livez HTTP/1.1\r\nhost: a\r\n\r\n").expect("sent");
    let mut response = String::new();
    connection.read_to_string(&mut response).expect("the node closes the connection");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    assert!(asked.elapsed() > Duration::from_secs(3), "closed after {:?}", asked.elapsed());
}
