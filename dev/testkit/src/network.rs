//! The way from a client to a server. A server in memory has a URL like any other, but a request to it calls its router.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::LazyLock;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use futures_util::future::BoxFuture;
use holdfast_api::App;
use holdfast_api::app::limits::Peer;
use holdfast_api::server::{Limits, compressing, serve_within};
use holdfast_measure::wait::{WAIT, pace_clock};
use http::{HeaderValue, header};
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tower::ServiceExt;

use crate::world::World;

/// The URL of [`World::shared`], which the first request to it starts.
pub const SHARED_URL: &str = "http://127.0.0.1:100";
/// The ports of servers in memory. The system gives none of them to a listener.
const PORTS: std::ops::Range<u16> = 100..1_024;
/// The time that a request takes to arrive. Meanwhile the node finishes what earlier requests have caused.
const LATENCY: Duration = Duration::from_millis(1);

/// Builds requests, for [`send`]. It keeps no cookies and follows no redirect.
pub static HTTP: LazyLock<reqwest::Client> = LazyLock::new(|| {
    let client = reqwest::Client::builder().no_proxy().tls_certs_only([]).pool_max_idle_per_host(0);
    client.redirect(reqwest::redirect::Policy::none()).build().expect("a client")
});

/// The routes that the servers of a test binary have instead of the API's alone: `submit!(Routes(router))`.
pub struct Routes(pub fn(App) -> Router);
inventory::collect!(Routes);

thread_local! {
    static SERVERS: RefCell<BTreeMap<u16, Router>> = RefCell::default();
}

fn router(app: App) -> Router {
    match inventory::iter::<Routes>().next() {
        Some(Routes(router)) => router(app),
        None => holdfast_api::router(app),
    }
}

/// Starts a server in memory, and returns its URL.
pub fn serve(app: App) -> String {
    let last = SERVERS.with_borrow(|servers| servers.keys().next_back().copied());
    serve_at(last.unwrap_or(PORTS.start) + 1, app)
}

/// Starts the server at [`SHARED_URL`].
pub(crate) fn serve_shared(app: App) -> String {
    serve_at(PORTS.start, app)
}

fn serve_at(port: u16, app: App) -> String {
    assert!(PORTS.contains(&port), "the test has too many servers");
    SERVERS.with_borrow_mut(|servers| servers.insert(port, compressing(router(app))));
    format!("http://127.0.0.1:{port}")
}

/// Returns a listener on a free port, and [paces](pace_clock) the clock.
pub async fn listener() -> TcpListener {
    pace_clock();
    TcpListener::bind("127.0.0.1:0").await.expect("a port")
}

/// Starts a server on a real port, for a test of connections. Returns its address, the sender that stops it, and its task.
pub async fn listen(app: App, limits: Limits) -> (String, oneshot::Sender<()>, JoinHandle<std::io::Result<()>>) {
    let (listener, (stop, stopped)) = (listener().await, oneshot::channel());
    let addr = listener.local_addr().expect("an address").to_string();
    (addr, stop, tokio::spawn(serve_within(limits, listener, router(app), async { drop(stopped.await) })))
}

pub async fn get(url: String) -> reqwest::Response {
    send(HTTP.get(url)).await
}

/// Sends a request, and returns the response as soon as its head has arrived.
pub fn send(request: reqwest::RequestBuilder) -> BoxFuture<'static, reqwest::Response> {
    let request = request.build().expect("a valid request");
    let response = async {
        match request.url().port().filter(|port| PORTS.contains(port)) {
            Some(port) => call(port, request).await,
            None => HTTP.execute(request).await.expect("the server responds"),
        }
    };
    Box::pin(async { tokio::time::timeout(WAIT, response).await.expect("the server responds in time") })
}

async fn call(port: u16, request: reqwest::Request) -> reqwest::Response {
    if port == PORTS.start {
        World::shared().await;
    }
    tokio::time::sleep(LATENCY).await;
    let router = SERVERS.with_borrow(|servers| servers.get(&port).cloned()).expect("the test has started this server");
    let Ok(response) = router.oneshot(as_received(request)).await;
    response.map(|body| reqwest::Body::wrap_stream(body.into_data_stream())).into()
}

/// Returns a request as a router gets it from a connection over loopback.
fn as_received(request: reqwest::Request) -> http::Request<Body> {
    let host = HeaderValue::from_str(request.url().authority()).expect("a host");
    let length = request.body().and_then(reqwest::Body::as_bytes).map(<[u8]>::len);
    let (mut head, body) = http::Request::<reqwest::Body>::try_from(request).expect("a valid request").into_parts();
    head.uri = head.uri.path_and_query().cloned().expect("a path").into();
    head.headers.entry(header::HOST).or_insert(host);
    head.headers.entry(header::ACCEPT).or_insert(HeaderValue::from_static("*/*"));
    head.headers.extend(length.map(|length| (header::CONTENT_LENGTH, length.into())));
    head.extensions.insert(Peer(Ipv4Addr::LOCALHOST.into()));
    http::Request::from_parts(head, Body::new(body))
}
