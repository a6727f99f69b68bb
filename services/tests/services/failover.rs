//! The services' client leaves a silent node, and stays with a busy one.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::routing::get;
use holdfast_services::client::{Api, OverHttp, Timeouts};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

async fn listener() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    (listener, url)
}

/// Starts a node that responds with its name once it has been probed this often.
async fn node(name: &'static str, probes: u32) -> String {
    let (listener, url) = listener().await;
    let probed = Arc::new(Semaphore::new(0));
    let awaited = probed.clone();
    let routes = Router::new()
        .route("/livez", get(async move || probed.add_permits(1)))
        .route("/", get(async move || awaited.acquire_many(probes).await.map(|_| name).unwrap()));
    tokio::spawn(holdfast_api::server::serve(listener, routes, std::future::pending()));
    url
}

async fn responder(urls: &[String]) -> bytes::Bytes {
    let never = Duration::from_secs(3_600);
    let client =
        OverHttp::new(urls, Timeouts { connect: never, response: never, whole: never, ..Timeouts::default() }).unwrap();
    let response = tokio::time::timeout(Duration::from_secs(60), client.call(http::Request::default())).await;
    response.expect("it does not wait for its timeout").unwrap().into_body()
}

#[tokio::test]
async fn a_silent_node_is_left() {
    let (_unserved, silent) = listener().await;
    assert_eq!(responder(&[silent, node("other", 0).await]).await, "other");
}

#[tokio::test]
async fn a_busy_node_keeps_its_request() {
    assert_eq!(responder(&[node("busy", 3).await, node("other", 0).await]).await, "busy");
}
