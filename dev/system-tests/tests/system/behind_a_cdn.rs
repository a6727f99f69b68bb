//! A crowd joins a waiting room through a CDN and a shipped balancer, with the default limits. An nginx acts as the CDN.

use futures_util::{StreamExt, stream};
use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::STANDING;
use serde_json::{Value, json};

use crate::balancers::{CDN, Proxy};
use crate::room::set_sale_start;
use crate::support::{TIMEOUT, TestDir, WAIT, holdfast_beside, http, plan};

/// Stands for the address that a visitor connects from, because all connections of the test come from loopback.
const SOURCE: &str = "x-source";

/// Returns the configuration of an edge server, which appends its peer to the header that the visitor sent.
fn edge(listen: &str, origin: &str) -> String {
    format!(
        "server {{ listen {listen}; set_real_ip_from 127.0.0.1; real_ip_header {SOURCE};
           location / {{ proxy_pass {origin}; proxy_http_version 1.1; proxy_bind {CDN}; proxy_set_header {SOURCE} \"\";
             proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; }} }}"
    )
}

fn address(number: usize) -> String {
    format!("198.18.{}.{}", number / 250, number % 250 + 1)
}

/// Returns the doctor's finding about the visitors' addresses.
async fn diagnosis(cluster: &Cluster) -> Value {
    let (data, operator) = (cluster.members[0].data.display().to_string(), cluster.members[0].operator.to_string());
    let output = holdfast_beside(&["doctor", "--json", "--data", &data, "--operator", &operator]).await;
    let report: Value = serde_json::from_slice(&output.stdout).expect("a report");
    let found = report["checks"].as_array().and_then(|checks| checks.iter().find(|it| it["check"] == "visitors"));
    found.unwrap_or_else(|| panic!("{report}")).clone()
}

async fn join_behind(balancer: &str, visitors: usize) {
    let [dir, edge_dir] = [(); 2].map(|()| TestDir::new());
    let mut plan = plan(dir.path(), 1);
    plan.flags.extend(["--trusted-proxies", "127.0.0.1", "--drain-s", "0"].map(String::from));
    let cluster = Cluster::start(plan).await.expect("the node starts");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let show = format!("/api/shows/{}", STANDING.publish(&client, &organiser).await.expect("a show"));
    set_sale_start(&cluster.urls()[0], &organiser, &show, 1).await;
    let put = ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(&organiser);
    client.send(put).await.expect("a response").expect(200, "a room").expect("a room");
    let origin = Proxy::shipped(balancer, &cluster, dir.path()).await;
    let cdn = Proxy::start("nginx", edge_dir.path(), |listen| edge(listen, &origin.url)).await;

    let http = http(WAIT);
    // Returns how many of the requests get 429. Each names another address in the header that visitors control.
    let rejected = async |proxy: &Proxy, requests: usize, source: fn(usize) -> String| {
        let join = |number: usize| {
            let request = http.post(format!("{}{show}/room/tokens", proxy.url)).header(SOURCE, source(number));
            request.header("x-forwarded-for", format!("2001:db8:{number:x}::1")).send()
        };
        let responses: Vec<_> = stream::iter(0..requests).map(join).buffer_unordered(16).collect().await;
        let statuses: Vec<u16> = responses.into_iter().map(|it| it.expect("a response").status().as_u16()).collect();
        assert!(statuses.iter().all(|status| [201, 429].contains(status)), "{statuses:?}");
        statuses.into_iter().filter(|status| *status == 429).count()
    };
    assert_eq!(rejected(&cdn, visitors, address).await, 0);
    let finding = diagnosis(&cluster).await;
    assert_eq!(finding["found"], "the last 200 new visitors came from 200 addresses");
    assert_eq!(finding["state"], "good");

    // Responses with one request id come from a cache.
    let request_id = async || {
        let response = http.get(format!("{}{show}/room", cdn.url)).send().await.expect("a response");
        assert_eq!(response.status(), 200);
        response.headers()["x-request-id"].clone()
    };
    let mut ids = Vec::new();
    for _ in 0..20 {
        ids.push(request_id().await);
    }
    assert!(ids.windows(2).any(|pair| pair[0] == pair[1]), "the status is never cached: {ids:?}");

    // A proxy that the balancer does not know names nobody, so all its visitors have its address.
    rejected(&origin, 400, address).await;
    let finding = diagnosis(&cluster).await;
    assert_eq!(finding["found"], "the last 200 new visitors came from 1 address");
    assert_eq!(finding["state"], "warning");

    // One visitor keeps their limit, also if the requests fall into two of its windows.
    assert!(rejected(&cdn, 610, |_| "203.0.113.7".into()).await > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn two_thousand_visitors_join_through_a_cdn_and_nginx_without_a_429() {
    join_behind("nginx", 2_000).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn visitors_keep_their_addresses_through_a_cdn_and_haproxy() {
    join_behind("haproxy", 400).await;
}
