//! Serves the router on a port: an accept loop with timeouts and connection limits.
//!
//! A connection has a timeout for sending each request head, and one for accepting written data. These limit slow and
//! idle clients alike. If all slots are taken, the connection that has been idle longest is evicted. Busy connections
//! are not closed, and new ones wait in the kernel's backlog. One IP address has a bounded share, unless it is a
//! trusted proxy or this machine. During shutdown the server briefly keeps accepting requests, each as the last on its
//! connection. It drains running requests within a timeout, and ends streaming responses (`Stopping`).

mod bounded_write;
mod certificate;
mod connections;

pub use certificate::{Certificate, CertificateFiles, Validity};

use std::convert::Infallible;
use std::future::Future;
use std::io::{self, Write};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use axum::Router;
use axum::body::Body;
use holdfast_raft::transport::principal::Principal;
use holdfast_raft::transport::tls::Tls;
use http::header::Entry;
use http::{Extensions, HeaderMap, HeaderValue, Request, StatusCode, Version, header};
use hyper::body::Incoming;
use hyper::server::conn::{http1, http2};
use hyper::service::{HttpService, service_fn};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tower::ServiceExt;
use tower::util::MapRequestLayer;
use tower_http::compression::predicate::{DefaultPredicate, Predicate, SizeAbove};
use tower_http::compression::{CompressionLayer, CompressionLevel};
use tracing::{debug, warn};

use crate::app::clock;
use crate::app::limits::Peer;
use crate::app::once_a_minute::OnceAMinute;
use crate::app::visitor::TrustedProxies;
use crate::routes::live::Stopping;
use bounded_write::BoundedWrite;
use connections::{Activity, ConnectionSlot, Connections, Network};

/// Size limit of the head of a request and the data buffered with it, in bytes.
const HEAD_BYTES_MAX: usize = 32 << 10;
/// Minimum size of a response that is compressed, in bytes. Compressing a response that fits into one packet gains
/// nothing.
const COMPRESSED_BYTES_MIN: u64 = 1_400;
/// The fastest level of gzip that builds its own Huffman codes. Level 1 does not, and makes much larger responses.
pub const GZIP_LEVEL: u32 = 2;
/// Maximum number of requests in progress on one HTTP/2 connection.
const STREAMS_MAX: u32 = 100;
/// The timeout for a TLS handshake.
const HANDSHAKE_WAIT: Duration = Duration::from_secs(5);
/// The backoff after a failed accept, which usually means that file descriptors are exhausted.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

/// The SHA-256 of the client's certificate. Each request on a listener for members carries it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClientCertificate(pub [u8; 32]);

/// The limits of connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// The timeout for a request head, which includes the idle time before it. Load balancers keep idle connections for
    /// 60 seconds, and must be the first to close them.
    pub head_wait: Duration,
    /// The timeout for the client to accept any written data.
    pub write_wait: Duration,
    /// Maximum number of open connections.
    pub connections_max: usize,
    /// Whether the per-address share also applies to loopback.
    pub limit_loopback: bool,
    /// Time for which a stopping server still accepts requests, which clients may have sent before they could know.
    pub linger: Duration,
    /// The timeout for draining running requests at shutdown.
    pub stop_wait: Duration,
}

impl Default for Limits {
    fn default() -> Limits {
        Limits {
            head_wait: Duration::from_secs(90),
            write_wait: Duration::from_secs(60),
            connections_max: 20_000,
            limit_loopback: false,
            linger: Duration::from_millis(300),
            stop_wait: Duration::from_secs(15),
        }
    }
}

/// How the connections of a listener are secured.
#[derive(Clone)]
enum Security {
    None,
    /// Mutual TLS.
    Members(Tls),
    /// TLS with a server certificate only.
    Visitors(Certificate),
}

/// Serves `router` on `listener` until `stop` resolves, then until the running requests are done.
pub async fn serve(listener: TcpListener, router: Router, stop: impl Future<Output = ()>) -> io::Result<()> {
    serve_within(Limits::default(), listener, router, stop).await
}

/// Does the same as [`serve`], within given limits.
pub async fn serve_within(
    limits: Limits,
    listener: TcpListener,
    router: Router,
    stop: impl Future<Output = ()>,
) -> io::Result<()> {
    serve_visitors(limits, TrustedProxies::default(), None, listener, router, stop).await
}

/// Does the same as [`serve_within`] for visitors, with TLS and HTTP/2 if there is a certificate.
pub async fn serve_visitors(
    limits: Limits,
    proxies: TrustedProxies,
    certificate: Option<Certificate>,
    listener: TcpListener,
    router: Router,
    stop: impl Future<Output = ()>,
) -> io::Result<()> {
    let router = compressing(router);
    let network_of = move |peer: IpAddr| {
        let is_exempt = proxies.contains(peer) || !limits.limit_loopback && peer.to_canonical().is_loopback();
        (!is_exempt).then(|| Peer(peer).network())
    };
    accept(limits, certificate.map_or(Security::None, Security::Visitors), network_of, listener, router, stop).await
}

/// Compresses the responses for visitors that accept it.
pub fn compressing(router: Router) -> Router {
    // A response with an entity tag is small, and would need a separate tag for each encoding.
    let is_untagged =
        |_: StatusCode, _: Version, headers: &HeaderMap, _: &Extensions| !headers.contains_key(header::ETAG);
    let predicate = DefaultPredicate::new().and(SizeAbove::new(COMPRESSED_BYTES_MIN)).and(is_untagged);
    let level = CompressionLevel::Precise(GZIP_LEVEL.cast_signed());
    let compression = CompressionLayer::new().gzip(true).quality(level).compress_when(predicate);
    router.layer((MapRequestLayer::new(accepting_identity), compression))
}

/// Lets a request accept an uncompressed response as its last choice, and ignores `*`. If it accepted none of our
/// encodings, the compression would turn the status of a write that has taken effect into 406.
fn accepting_identity(mut request: Request<Body>) -> Request<Body> {
    if let Entry::Occupied(lines) = request.headers_mut().entry(header::ACCEPT_ENCODING) {
        for line in lines {
            let named = line.to_str().unwrap_or_default().replace('*', "other");
            *line = HeaderValue::try_from(named + ", identity;q=0.001").expect("it is made of a header value");
        }
    }
    request
}

/// Does the same as [`serve_within`] only for members of the cluster, which present a client certificate. Each request
/// carries its [`Principal`].
pub async fn serve_members(
    limits: Limits,
    tls: Option<Tls>,
    listener: TcpListener,
    router: Router,
    stop: impl Future<Output = ()>,
) -> io::Result<()> {
    accept(limits, tls.map_or(Security::None, Security::Members), |_| None, listener, router, stop).await
}

/// `network_of` returns the share that a peer's connections count towards.
async fn accept(
    limits: Limits,
    security: Security,
    network_of: impl Fn(IpAddr) -> Network + Sync,
    listener: TcpListener,
    router: Router,
    stop: impl Future<Output = ()>,
) -> io::Result<()> {
    let graceful = GracefulShutdown::new();
    let connections = Connections::new(limits.connections_max);
    let (stopping, stopping_seen) = watch::channel(false);
    let end = async {
        stop.await;
        // From now on each response is the last one on its connection.
        stopping.send_replace(true);
        tokio::time::sleep(limits.linger).await;
    };
    tokio::pin!(end);
    let spawn = |stream: TcpStream, peer: SocketAddr, place: Option<ConnectionSlot>| {
        let Some(place) = place else { return reject(stream, peer, connections.share, &security) };
        let client = Client {
            peer,
            principal: None,
            shown: None,
            stopping: Stopping(Arc::new(stopping_seen.clone())),
            activity: place.activity.clone(),
            router: router.clone(),
        };
        // The future has many kilobytes, which would be copied several times on their way into the task.
        tokio::spawn(hold(place, Box::pin(open(limits, security.clone(), stream, client, graceful.watcher()))));
    };
    loop {
        let accept = async {
            let accepted = listener.accept().await?;
            let place = connections.place(network_of(accepted.1.ip())).await;
            io::Result::Ok((accepted, place))
        };
        let accepted = tokio::select! {
            biased;
            () = &mut end => break,
            accepted = accept => accepted,
        };
        match accepted {
            Ok(((stream, peer), place)) => spawn(stream, peer, place),
            Err(error) => {
                warn!(%error, "a connection could not be accepted");
                connections.close_idle();
                tokio::time::sleep(ACCEPT_BACKOFF).await;
            }
        }
    }
    // The kernel has already accepted these connections, and would reset them.
    for _ in 0..limits.connections_max {
        let Ok(Ok((stream, peer))) = tokio::time::timeout(Duration::ZERO, listener.accept()).await else { break };
        let Ok(place) = tokio::time::timeout(Duration::ZERO, connections.place(network_of(peer.ip()))).await else {
            break;
        };
        spawn(stream, peer, place);
    }
    drop(listener);
    if tokio::time::timeout(limits.stop_wait, graceful.shutdown()).await.is_err() {
        warn!("requests were still running when the server stopped");
    }
    Ok(())
}

/// Closes a connection whose address has used up its share. Over plain HTTP the client gets a response first.
fn reject(stream: TcpStream, peer: SocketAddr, share: usize, security: &Security) {
    static WARNING: OnceAMinute = OnceAMinute::new();
    if WARNING.is_due(clock::system()() / 1_000) {
        warn!(%peer, share, "an address has reached its connection limit; list your proxies in --trusted-proxies");
    }
    let (Security::None, Ok(mut stream)) = (security, stream.into_std()) else { return };
    let message = format!("The limit is {share} connections from one address");
    let body = serde_json::json!({"status": 429, "errors": [{"message": message, "code": "too_many_connections"}]});
    let body = body.to_string();
    let head =
        "HTTP/1.1 429 Too Many Requests\r\nconnection: close\r\nretry-after: 1\r\ncontent-type: application/json";
    // The socket is non-blocking, and its buffer is empty. The connection ends whether or not this succeeds.
    let _ = stream.write_all(format!("{head}\r\ncontent-length: {}\r\n\r\n{body}", body.len()).as_bytes());
}

/// Runs a connection until it ends or is evicted.
async fn hold(place: ConnectionSlot, connection: impl Future<Output = ()>) {
    tokio::select! {
        biased;
        () = place.activity.unwanted() => {
            metrics::counter!("holdfast_connections_closed_for_others_total").increment(1);
        }
        () = connection => {}
    }
}

/// The other side of a connection, and the routes that it may use.
struct Client {
    peer: SocketAddr,
    principal: Option<Principal>,
    shown: Option<ClientCertificate>,
    stopping: Stopping,
    activity: Arc<Activity>,
    router: Router,
}

/// Secures a connection if required, and serves it until it ends.
async fn open(limits: Limits, security: Security, stream: TcpStream, mut client: Client, watcher: Watcher) {
    let peer = client.peer;
    // Responses are small and written whole, so Nagle's algorithm would only delay them.
    if let Err(error) = stream.set_nodelay(true) {
        debug!(%peer, %error, "could not set TCP_NODELAY");
    }
    match security {
        Security::None => serve_http1(limits, stream, client, watcher).await,
        Security::Members(tls) => match tokio::time::timeout(HANDSHAKE_WAIT, tls.accept(stream)).await {
            Ok(Ok(stream)) => {
                client.principal = stream.principal();
                client.shown = stream.certificate().map(|certificate| {
                    let hash = digest(&SHA256, certificate);
                    ClientCertificate(hash.as_ref().try_into().expect("SHA-256 has 32 bytes"))
                });
                serve_http1(limits, stream, client, watcher).await;
            }
            Ok(Err(error)) => warn!(%peer, %error, "refused"),
            Err(_) => warn!(%peer, "rejected: TLS handshake timed out"),
        },
        Security::Visitors(certificate) => {
            match tokio::time::timeout(HANDSHAKE_WAIT, certificate.accept(stream)).await {
                Ok(Ok(stream)) if stream.get_ref().1.alpn_protocol() == Some(certificate::HTTP_2) => {
                    serve_http2(limits, stream, client, watcher).await;
                }
                Ok(Ok(stream)) => serve_http1(limits, stream, client, watcher).await,
                // Anybody can connect here. Scanners, and browsers that do not trust the certificate, are not worth a
                // warning.
                Ok(Err(error)) => debug!(%peer, %error, "TLS handshake failed"),
                Err(_) => debug!(%peer, "TLS handshake timed out"),
            }
        }
    }
}

/// Serves one connection by HTTP/1.1, one request after the other.
async fn serve_http1(
    limits: Limits,
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    client: Client,
    watcher: Watcher,
) {
    let (peer, io) = (client.peer, BoundedWrite::new(stream, limits.write_wait, client.activity.clone()));
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(limits.head_wait)
        .max_buf_size(HEAD_BYTES_MAX)
        .max_header_size(HEAD_BYTES_MAX)
        .serve_connection(TokioIo::new(io), client.service());
    if let Err(error) = watcher.watch(connection).await {
        debug!(%peer, %error, "a connection ended early");
    }
}

/// Serves one connection by HTTP/2, with concurrent requests.
async fn serve_http2(
    limits: Limits,
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    client: Client,
    watcher: Watcher,
) {
    let (peer, activity) = (client.peer, client.activity.clone());
    let io = BoundedWrite::new(stream, limits.write_wait, activity.clone());
    let connection = http2::Builder::new(TokioExecutor::new())
        .timer(TokioTimer::new())
        .max_header_list_size(HEAD_BYTES_MAX as u32)
        .max_concurrent_streams(STREAMS_MAX)
        .serve_connection(TokioIo::new(io), client.service());
    tokio::select! {
        biased;
        ended = watcher.watch(connection) => {
            if let Err(error) = ended {
                debug!(%peer, %error, "a connection ended early");
            }
        }
        () = activity.idle_for(limits.head_wait) => debug!(%peer, "an idle connection was closed"),
    }
}

impl Client {
    /// Returns the service that routes requests, and adds to each what is known about the client.
    fn service(self) -> impl HttpService<Incoming, ResBody = Body, Error = Infallible, Future: Send + 'static> {
        service_fn(move |request: http::Request<Incoming>| {
            let version = request.version();
            let mut request = request.map(|body| self.activity.body(body));
            request.extensions_mut().insert(Peer(self.peer.ip()));
            request.extensions_mut().insert(self.stopping.clone());
            if let Some(principal) = self.principal {
                request.extensions_mut().insert(principal);
            }
            if let Some(shown) = self.shown {
                request.extensions_mut().insert(shown);
            }
            let handling = self.activity.request();
            let (routed, stopping) = (self.router.clone().oneshot(request), self.stopping.clone());
            async move {
                let mut response = routed.await.unwrap_or_else(|never| match never {});
                drop(handling);
                // HTTP/2 has a frame for this, and does not have this header.
                if *stopping.0.borrow() && version < Version::HTTP_2 {
                    response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
                }
                Ok::<_, Infallible>(response)
            }
        })
    }
}
