//! The server itself: connections are bounded in time and number, and stopping lets requests finish.

use std::time::Duration;

use holdfast_api::server::Limits;
use holdfast_testkit::client::{Client, a_ticket_and_a_buyer};
use holdfast_testkit::network;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

/// Starts a server with its own limits. Returns its address, the sender that stops it, and its task.
pub async fn start(limits: Limits) -> (String, oneshot::Sender<()>, JoinHandle<std::io::Result<()>>) {
    network::listen(World::shared().await.app(), limits).await
}

/// Writes bytes to its own connection and reads until the server closes it or falls silent.
pub async fn send_bytes(addr: &str, bytes: &[u8]) -> String {
    let mut stream = TcpStream::connect(addr).await.unwrap();
    // The server may respond and close before it has read everything.
    let _ = stream.write_all(bytes).await;
    let mut response = Vec::new();
    let mut buffer = [0; 4_096];
    while let Ok(Ok(read @ 1..)) = tokio::time::timeout(Duration::from_millis(500), stream.read(&mut buffer)).await {
        response.extend_from_slice(&buffer[..read]);
        if response.windows(4).any(|window| window == b"\r\n\r\n") {
            break;
        }
    }
    String::from_utf8_lossy(&response).into_owned()
}

/// Sends a request and reads the response headers; `None` if none arrive within `wait`.
async fn ask(stream: &mut TcpStream, wait: Duration) -> Option<String> {
    stream.write_all(b"GET /livez HTTP/1.1\r\nhost: a\r\n\r\n").await.unwrap();
    let mut buffer = [0; 1_024];
    let read = tokio::time::timeout(wait, stream.read(&mut buffer)).await.ok()?.unwrap();
    Some(String::from_utf8_lossy(&buffer[..read]).into_owned())
}

#[tokio::test(start_paused = true)]
async fn half_a_head_is_not_waited_for_for_ever() {
    let (addr, _stop, _) = start(Limits { head_wait: Duration::from_millis(300), ..Limits::default() }).await;
    for started in ["", "GET /livez HTTP/1.1\r\nhost:"] {
        let mut stream = TcpStream::connect(&addr).await.unwrap();
        stream.write_all(started.as_bytes()).await.unwrap();
        let mut rest = Vec::new();
        let closed = tokio::time::timeout(Duration::from_secs(20), stream.read_to_end(&mut rest)).await;
        assert!(closed.is_ok(), "the connection stays open after {started:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_head_has_at_most_32_kib() {
    let (addr, _stop, _) = start(Limits::default()).await;
    for (bytes, status) in [(32_000, "200"), (33_000, "431"), (40_000, "431")] {
        let head = format!("GET /livez HTTP/1.1\r\nhost: a\r\nx-long: {}\r\n\r\n", "a".repeat(bytes));
        let response = send_bytes(&addr, head.as_bytes()).await;
        assert!(response.starts_with(&format!("HTTP/1.1 {status}")), "{bytes}: {response}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_quiet_minute_closes_no_connection() {
    assert!(Limits::default().head_wait > Duration::from_secs(65), "balancers keep connections for 60 s");
    let (addr, _stop, _) = start(Limits { head_wait: Duration::from_secs(3), ..Limits::default() }).await;
    let mut stream = TcpStream::connect(&addr).await.unwrap();
    for _ in 0..2 {
        assert!(ask(&mut stream, Duration::from_secs(20)).await.expect("it is open").starts_with("HTTP/1.1 200"));
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn large_answers_are_compressed_on_request() {
    let (addr, _stop, _) = start(Limits::default()).await;
    let url = &format!("http://{addr}");
    let mut client = Client::anonymous(url).with("accept-encoding", "gzip, br");
    let document = client.get("/api/openapi.json").await.is(200);
    assert_eq!((document.header("content-encoding"), document.header("vary")), ("gzip", "accept-encoding"));
    assert!(document.text.len() < Client::anonymous(url).get("/api/openapi.json").await.text.len() / 5);
    assert_eq!(client.get("/livez").await.header("content-encoding"), "", "a small answer stays as it is");
    let ticket = Client::new().await.ticket("5").await;
    assert_eq!(client.get(&format!("/api/tickets/{ticket}")).await.header("content-encoding"), "");
}

#[tokio::test(start_paused = true)]
async fn a_response_keeps_its_status_and_is_compressed_only_if_gzip_is_named() {
    let (addr, _stop, _) = start(Limits::default()).await;
    let client = Client::anonymous(&format!("http://{addr}"));
    for (accepted, encoding) in [
        ("*", ""),
        ("*;q=0", ""),
        ("br, identity;q=0", ""),
        ("gzip;q=0, identity;q=0", ""),
        ("identity, gzip;q=0.5", ""),
        ("br, GZIP;q=0.5, *;q=0", "gzip"),
    ] {
        let document = client.with("accept-encoding", accepted).get("/api/openapi.json").await;
        assert_eq!((document.status, document.header("content-encoding")), (200, encoding), "{accepted}");
    }
}

#[tokio::test(start_paused = true)]
async fn connections_beyond_the_limit_wait_for_a_place() {
    let (addr, _stop, _) = start(Limits { connections_max: 1, ..Limits::default() }).await;
    let mut first = TcpStream::connect(&addr).await.unwrap();
    assert!(ask(&mut first, Duration::from_secs(20)).await.expect("a place is free").starts_with("HTTP/1.1 200"));
    let mut second = TcpStream::connect(&addr).await.unwrap();
    assert_eq!(ask(&mut second, Duration::from_millis(300)).await, None, "the only place is taken");
    drop(first);
    let mut buffer = [0; 15];
    tokio::time::timeout(Duration::from_secs(20), second.read_exact(&mut buffer)).await.expect("in time").unwrap();
    assert_eq!(&buffer, b"HTTP/1.1 200 OK");
}

#[tokio::test(start_paused = true)]
async fn stopping_lets_a_running_request_finish() {
    let (addr, stop, server) = start(Limits::default()).await;
    let (ticket, buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let mut buyer = buyer.at(&format!("http://{addr}"));
    let order = buyer.order(&ticket).await;
    let paying = {
        let (mut buyer, order) = (buyer.clone(), order.clone());
        tokio::spawn(async move { buyer.pay(&order, "tok_slow_1000").await })
    };
    let path = format!("/api/orders/{order}");
    buyer.until(&path, |response| response.body["status"] == "awaiting:payment").await;
    stop.send(()).unwrap();
    paying.await.unwrap().is(201);
    server.await.unwrap().unwrap();
    assert!(TcpStream::connect(&addr).await.is_err(), "nobody listens any more");
    Client::anonymous(SHARED_URL).get("/livez").await.is(200);
}

#[tokio::test(start_paused = true)]
async fn requests_sent_while_the_server_stops_are_answered() {
    let (addr, stop, server) = start(Limits::default()).await;
    let mut kept = TcpStream::connect(&addr).await.unwrap();
    let wait = Duration::from_secs(20);
    assert!(!ask(&mut kept, wait).await.expect("it serves").contains("connection: close"));
    stop.send(()).unwrap();
    // A signal stops a real server. Clients learn of it by their responses.
    tokio::time::sleep(Duration::from_millis(50)).await;
    let mut new = TcpStream::connect(&addr).await.expect("it still listens");
    for (name, stream) in [("kept alive", &mut kept), ("new", &mut new)] {
        let response = ask(stream, wait).await.expect("in time");
        assert!(response.starts_with("HTTP/1.1 200") && response.contains("connection: close"), "{name}: {response:?}");
    }
    server.await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn idle_connections_make_room_for_new_ones() {
    let (addr, _stop, _) = start(Limits { connections_max: 2, ..Limits::default() }).await;
    let mut idle = Vec::new();
    for _ in 0..8 {
        idle.push(TcpStream::connect(&addr).await.unwrap());
    }
    let mut client = TcpStream::connect(&addr).await.unwrap();
    let response = ask(&mut client, Duration::from_secs(20)).await.expect("an idle connection was closed for it");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
}

const UNFINISHED: &[u8] =
    b"POST /api/tickets/verify HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ncontent-length: 9000\r\n\r\n{";

#[tokio::test(start_paused = true)]
async fn slow_senders_make_room_for_new_connections() {
    for beginning in [UNFINISHED, b"GET /livez HTTP/1.1\r\nx-slow: "] {
        let (addr, _stop, _) = start(Limits { connections_max: 1, ..Limits::default() }).await;
        let mut slow = TcpStream::connect(&addr).await.unwrap();
        slow.write_all(beginning).await.unwrap();
        let trickling = tokio::spawn(async move {
            while slow.write_all(b" ").await.is_ok() {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        });
        let mut client = TcpStream::connect(&addr).await.unwrap();
        let response = ask(&mut client, Duration::from_secs(15)).await.expect("before the body's own timeout of 20 s");
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
        trickling.await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_connection_beyond_the_share_of_its_address_is_told_the_limit() {
    let (addr, _stop, _) = start(Limits { connections_max: 80, limit_loopback: true, ..Limits::default() }).await;
    let streams = futures_util::future::join_all((0..40).map(|_| TcpStream::connect(&addr))).await;
    let (mut readers, mut rejection) = (tokio::task::JoinSet::new(), String::new());
    for mut stream in streams.into_iter().map(Result::unwrap) {
        readers.spawn(async move {
            let mut text = String::new();
            stream.read_to_string(&mut text).await.map(|_| text).unwrap_or_default()
        });
    }
    // An idle connection that is closed for a newer one has no response.
    while rejection.is_empty() {
        rejection = readers.join_next().await.expect("one is rejected").unwrap();
    }
    assert!(rejection.starts_with("HTTP/1.1 429") && rejection.contains("20 connections from one"), "{rejection}");
}
