//! The shipped configurations of HAProxy and nginx, in front of nodes: their caches, and restarts under load.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::{STANDING, post};
use holdfast_cli::testbed::tools;
use holdfast_measure::ports::free_port;
use holdfast_measure::process::Guarded;
use reqwest::{Client, Method};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::deployment::deploy;
use crate::signals::send;
use crate::support::{TIMEOUT, TestDir, WAIT, http, plan, program, until};

/// The address from which the tests' CDN connects to a balancer.
pub const CDN: &str = "127.0.0.2";

/// Returns a shipped configuration with the test's addresses, and without the public certificate.
fn configuration(file: &str, cluster: &Cluster, listen: &str, dir: &Path) -> String {
    let shipped = std::fs::read_to_string(deploy().join("balancers").join(file)).expect("a shipped file");
    let lines = shipped.lines().filter(|line| !line.trim().starts_with("ssl_certificate"));
    let text = lines.map(|line| format!("{line}\n")).collect::<String>();
    let text = (1..=3).zip(cluster.members.iter().cycle()).fold(text, |text, (number, member)| {
        text.replace(&format!("node-{number}.internal:3000"), &member.http.to_string())
    });
    text.replace("payments.internal:6000", &cluster.members[0].http.to_string())
        .replace("192.0.2.0/24", CDN)
        .replace("/var/cache", &dir.display().to_string())
        .replace("/var/log/nginx", &dir.display().to_string())
        .replace(":443 ssl crt /etc/haproxy/public.pem", listen)
        .replace("listen 443 ssl", &format!("listen {listen}"))
}

/// A proxy that runs until this is dropped.
pub struct Proxy {
    pub url: String,
    _process: Guarded,
}

impl Proxy {
    /// Starts `haproxy` or `nginx` with its shipped configuration, in front of a cluster.
    pub async fn shipped(name: &str, cluster: &Cluster, dir: &Path) -> Proxy {
        let file = if name == "nginx" { "nginx.conf" } else { "haproxy.cfg" };
        Proxy::start(name, dir, |listen| configuration(file, cluster, listen, dir)).await
    }

    /// Starts a proxy with the configuration for its address, which for nginx is that of the `http` block.
    pub async fn start(name: &str, dir: &Path, configuration: impl Fn(&str) -> String) -> Proxy {
        let listen = free_port().expect("a port").local_addr().expect("its address").to_string();
        let (config, log) = (dir.join("proxy.conf"), dir.join("proxy.log"));
        let (mut text, mut flags) = (configuration(&listen), vec!["-db", "-f"]);
        if name == "nginx" {
            let dir = dir.display();
            let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|it| format!("{it}_temp_path {dir};"));
            let http = format!("access_log off; {}\n{text}", paths.concat());
            text = format!("daemon off; master_process off; pid {dir}/nginx.pid; events {{}} http {{ {http} }}");
            flags = vec!["-e", "stderr", "-c"];
        }
        std::fs::write(&config, text).expect("written");
        let args: Vec<String> = flags.into_iter().map(String::from).chain([config.display().to_string()]).collect();
        let binary = tools::find(name, &program()).expect("the test tools");
        let process = Guarded::start(&program(), &binary, args, &[], &log).expect("it starts");
        let (url, started) = (format!("http://{listen}"), Instant::now());
        while !http(WAIT).get(format!("{url}/readyz")).send().await.is_ok_and(|it| it.status() == 200) {
            assert!(started.elapsed() < WAIT, "{}", std::fs::read_to_string(&log).unwrap_or_default());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Proxy { url, _process: process }
    }
}

/// Sends one request without any retry, and returns the body of its successful response.
async fn call(http: &Client, method: Method, url: String, body: Option<Value>) -> Value {
    let mut request =
        http.request(method.clone(), &url).header("idempotency-key", format!("\"{}\"", rand::random::<u128>()));
    if let Some(body) = body {
        request = request.json(&body);
    }
    let response = request.send().await.unwrap_or_else(|error| panic!("{method} {url}: {error:?}"));
    let (status, text) = (response.status(), response.text().await.expect("a body"));
    assert!(status.is_success(), "{method} {url}: {status} {text}");
    serde_json::from_str(&text).unwrap_or_default()
}

/// Lists, locks, reads and releases tickets until `over`. Returns the number of rounds.
async fn shop(url: String, name: usize, over: Arc<AtomicBool>) -> u64 {
    let [seller, buyer] = [(); 2].map(|()| {
        Client::builder().no_proxy().tls_certs_only([]).cookie_store(true).timeout(WAIT).build().expect("a client")
    });
    for (http, role) in [(&seller, "seller"), (&buyer, "buyer")] {
        let account = json!({ "email": format!("{role}-{name}@test.example"), "password": "password" });
        call(http, Method::POST, format!("{url}/api/users/signup"), Some(account)).await;
    }
    let mut rounds = 0;
    while !over.load(Ordering::Relaxed) {
        let ticket = json!({ "title": "Seat", "price": "20.00" });
        let ticket = call(&seller, Method::POST, format!("{url}/api/tickets"), Some(ticket)).await;
        let order =
            call(&buyer, Method::POST, format!("{url}/api/orders"), Some(json!({ "ticketId": ticket["id"] }))).await;
        for method in [Method::GET, Method::DELETE] {
            call(&buyer, method, format!("{url}/api/orders/{}", order["id"].as_str().expect("an id")), None).await;
        }
        rounds += 1;
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    rounds
}

async fn restart_behind(balancer: &str) {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 3);
    plan.flags.extend(["--drain-s", "3"].map(String::from));
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    let proxy = Proxy::shipped(balancer, &cluster, dir.path()).await;

    let over = Arc::new(AtomicBool::new(false));
    let shops: Vec<_> = (0..3).map(|name| tokio::spawn(shop(proxy.url.clone(), name, over.clone()))).collect();
    for node in 0..3 {
        send(cluster.members[node].pid().expect("it runs"), Signal::TERM);
        // `stop` closes the node's input. If the node saw that first, the signal would end its drain at once.
        let ready = format!("{}/readyz", cluster.urls()[node]);
        until("it drains", async || !http(WAIT).get(&ready).send().await.is_ok_and(|it| it.status() == 200)).await;
        assert_eq!(cluster.stop(node).expect("it stops"), Some(0));
        cluster.restart(node).expect("it starts");
        cluster.wait_for_voters().await.expect("all vote again");
    }
    over.store(true, Ordering::Relaxed);
    for shop in shops {
        assert!(shop.await.expect("no request failed") > 3);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_restart_behind_haproxy_fails_no_request() {
    restart_behind("haproxy").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_restart_behind_nginx_fails_no_request() {
    restart_behind("nginx").await;
}

/// Checks that public responses are cached, also compressed ones, and that each origin gets its own permission.
async fn cache_behind(balancer: &str) {
    const SITES: [&str; 2] = ["https://one.example", "https://two.example"];
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 1);
    plan.flags.extend(["--cors-origins", &SITES.join(","), "--drain-s", "0"].map(String::from));
    let cluster = Cluster::start(plan).await.expect("the node starts");
    let client = holdfast_cli::client::Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let show = format!("/shows/{}", STANDING.publish(&client, &organiser).await.expect("a show"));
    for number in 0..15 {
        let category = json!({ "name": format!("Terrace {number}"), "price": 20, "capacity": 9 });
        post(&client, &organiser, &format!("/api{show}/categories"), Some(category)).await.expect("a category");
    }
    let room = ApiRequest::put(format!("/api{show}/room"), json!({ "mode": "anonymous" })).by(&organiser);
    client.send(room).await.expect("a response").expect(200, "a room").expect("a room");
    let proxy = Proxy::shipped(balancer, &cluster, dir.path()).await;

    let (room, rows) = (format!("/api{show}/room"), format!("/embed/en{show}"));
    let cases = [
        (&room, "", "", "gzip"),
        (&room, "", "", "identity"),
        (&room, SITES[0], SITES[0], "gzip"),
        (&room, SITES[1], SITES[1], "gzip"),
        (&room, "https://other.example", "", "gzip"),
        (&rows, SITES[0], "*", "identity"),
        (&rows, "https://other.example", "*", "gzip"),
    ];
    let http = http(WAIT);
    // The response to a mistyped path is not that of the right one.
    for (path, status) in [(format!("/embed/de/{show}"), 404), (format!("/embed/de{show}"), 200)] {
        assert_eq!(http.get(format!("{}{path}", proxy.url)).send().await.expect("a response").status(), status);
    }
    for (path, origin, allowed, encoding) in cases {
        // Responses with one request id come from a cache.
        let mut last_id = String::new();
        until(&format!("{path} is cached for {origin:?} as {encoding}"), async || {
            let request = http.get(format!("{}{path}", proxy.url)).header("accept-encoding", encoding);
            let request = if origin.is_empty() { request } else { request.header("origin", origin) };
            let response = request.send().await.expect("a response").error_for_status().expect("a success");
            let all = |name| response.headers().get_all(name).iter().map(|it| it.to_str().unwrap()).collect::<String>();
            assert_eq!(all("access-control-allow-origin"), allowed, "{path} for {origin}");
            assert!(encoding == "gzip" || all("content-encoding").is_empty(), "{path}");
            assert_eq!(all("vary").contains("Origin"), *path == room, "later caches need it");
            std::mem::replace(&mut last_id, all("x-request-id")) == last_id
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn haproxy_caches_public_responses_for_each_origin() {
    cache_behind("haproxy").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nginx_caches_public_responses_for_each_origin() {
    cache_behind("nginx").await;
}
