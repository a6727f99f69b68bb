//! NATS JetStream.
//!
//! A single server may be as old as Debian 12's 2.9.10. A cluster needs 2.10 for a stream that begins above event 1.
//! Older ones crash when they restart after its creation, or its replicas disagree about the last number.
//!
//! A connection that was lost once fails every later call, although the client tries once to reconnect, which cannot be
//! turned off. The caller opens another connection and reads the stream's state again, so nothing in flight continues
//! unnoticed. JetStream acknowledges before it syncs, so acknowledged messages may have been lost by then.

mod beginning;
mod choice;
mod login;
mod pull;
mod stats;
mod stream;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::time::Duration;

use async_nats::RequestErrorKind;
use async_nats::jetstream::context::PublishErrorKind;
use async_nats::jetstream::message::PublishMessage;
use async_nats::jetstream::response::Response;
use async_nats::jetstream::{Context, ContextBuilder, ErrorCode};
use async_nats::{
    ConnectError, ConnectErrorKind, ConnectOptions, Event, HeaderMap, HeaderName, HeaderValue, ServerAddr,
};
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;
use tokio::time::timeout;

use self::login::Login;
use crate::broker::{
    Acknowledged, Broker, BrokerError, Connection, ConsumerState, Message, Pull, PullSettings, Stored, StreamSettings,
    StreamState,
};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout of one request to the broker.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The deadline of a call that makes several requests.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);
/// The number of addresses that are tried.
const URLS_MAX: usize = 16;
/// The number of streams whose names are read.
const STREAMS_MAX: usize = 10_000;

/// A NATS server or cluster.
#[derive(Debug, Clone)]
pub struct Nats {
    servers: Vec<ServerAddr>,
    /// The index of the server that the next connection tries first.
    preferred: Arc<AtomicUsize>,
    login: Option<Login>,
    credentials: Option<PathBuf>,
    ca: Option<PathBuf>,
    addresses: Option<Vec<SocketAddr>>,
}

impl Nats {
    /// Uses the cluster at any of these URLs (`nats://host:port`, `tls://…`). The credentials are a user name and
    /// password or a token in the URL, or a credentials file. The file is read at each connection, so that it can be
    /// replaced.
    pub fn new(urls: &[String], credentials: Option<&Path>) -> Result<Nats, BrokerError> {
        let misconfigured = |url: &str, error: &dyn std::fmt::Display| {
            BrokerError::Misconfigured(format!("{}: not the address of a NATS server: {error}", without_password(url)))
        };
        if urls.is_empty() || urls.len() > URLS_MAX {
            return Err(BrokerError::Misconfigured(format!("1 to {URLS_MAX} addresses of NATS servers are needed")));
        }
        let servers = urls.iter().map(|url| ServerAddr::from_str(url).map_err(|error| misconfigured(url, &error)));
        let credentials = credentials.map(Path::to_path_buf);
        let servers: Vec<ServerAddr> = servers.collect::<Result<_, _>>()?;
        let several = || BrokerError::Misconfigured("the URLs name several users: name one and the same".into());
        let login = login::named_by(&servers).map_err(|()| several())?;
        Ok(Nats { servers, preferred: Arc::default(), login, credentials, ca: None, addresses: None })
    }

    /// Trusts the CA certificates in this PEM file instead of the system's, and connects only over TLS. The file is
    /// read at each connection.
    pub fn trusting(self, ca: Option<&Path>) -> Nats {
        Nats { ca: ca.map(Path::to_path_buf), ..self }
    }

    /// Takes these as the addresses behind each URL's name, in place of a lookup. Tests have no DNS.
    pub fn resolving_to(self, addresses: Vec<SocketAddr>) -> Nats {
        Nats { addresses: Some(addresses), ..self }
    }

    /// Connects to a server, at one particular `address` behind its name if that is given.
    async fn open_at(&self, server: &ServerAddr, address: Option<SocketAddr>) -> Result<NatsConnection, BrokerError> {
        let (lost, is_lost) = watch::channel(false);
        let lost = Arc::new(lost);
        let options = ConnectOptions::new()
            .name("holdfast")
            .connection_timeout(CONNECT_TIMEOUT)
            .max_reconnects(1)
            .ignore_discovered_servers()
            .event_callback(move |event| {
                if matches!(event, Event::Disconnected | Event::Closed) {
                    lost.send_replace(true);
                }
                std::future::ready(())
            });
        let options = match &self.login {
            Some(login) => login.applied_to(options),
            None => options,
        };
        let options = match &self.credentials {
            Some(path) => options
                .credentials_file(path)
                .await
                .map_err(|error| BrokerError::Misconfigured(format!("credentials file {}: {error}", path.display())))?,
            None => options,
        };
        let options = match &self.ca {
            Some(path) => {
                // The client would report only that TLS has failed.
                std::fs::metadata(path)
                    .map_err(|error| BrokerError::Misconfigured(format!("CA file {}: {error}", path.display())))?;
                options.require_tls(true).add_root_certificates(path.clone())
            }
            // The URL and the server decide. Otherwise the name below would require TLS.
            None => options.tls_optional(),
        };
        let (options, target) = match address {
            Some(address) => {
                let target = format!("{}://{address}", server.scheme()).parse::<ServerAddr>();
                let target = target.map_err(|error| BrokerError::Unavailable(format!("{address}: {error}")))?;
                (options.tls_server_name(server.host()), target)
            }
            None => (options, server.clone()),
        };
        let client = options.connect(target).await.map_err(|error| no_connection(server, &error))?;
        let context = ContextBuilder::new().timeout(REQUEST_TIMEOUT).ack_timeout(REQUEST_TIMEOUT).build(client);
        Ok(NatsConnection { context, is_lost })
    }
}

/// Returns a server's URL without its credentials.
fn name_of(server: &ServerAddr) -> String {
    format!("{}://{}:{}", server.scheme(), server.host(), server.port())
}

/// Gives a call a deadline. The client's own timeouts do not cover its queue, which fills when a server stops reading.
async fn within<T>(limit: Duration, call: impl Future<Output = Result<T, BrokerError>>) -> Result<T, BrokerError> {
    timeout(limit, call).await.unwrap_or_else(|_| Err(BrokerError::Unavailable("timed out".into())))
}

/// Describes the problem with a server, and its possible solution, without secrets.
fn no_connection(server: &ServerAddr, error: &ConnectError) -> BrokerError {
    let name = name_of(server);
    let text = with_cause(error);
    match error.kind() {
        ConnectErrorKind::Authentication | ConnectErrorKind::AuthorizationViolation => BrokerError::Refused(format!(
            "{name}: {text}: give a user and their password in the URL, or a credentials file, that it accepts"
        )),
        ConnectErrorKind::Tls if text.contains("does not offer") => BrokerError::Refused(format!(
            "{name}: the server offers no TLS: turn it on there, or use a nats:// URL without a CA file"
        )),
        // Handshake failures surface as I/O errors.
        kind if kind == ConnectErrorKind::Tls || text.contains("certificate") => BrokerError::Refused(format!(
            "{name}: {text}: set the CA file to the certificate of the CA that issued the server's"
        )),
        _ => BrokerError::Unavailable(format!("{name}: {text}")),
    }
}

fn without_password(url: &str) -> &str {
    url.rsplit_once('@').map_or(url, |(_, address)| address)
}

impl Broker for Nats {
    fn connect(&self) -> BoxFuture<'_, Result<Arc<dyn Connection>, BrokerError>> {
        async { Ok(Arc::new(self.open().await?) as Arc<dyn Connection>) }.boxed()
    }

    fn is_external(&self) -> bool {
        true
    }
}

#[derive(Clone)]
struct NatsConnection {
    context: Context,
    is_lost: watch::Receiver<bool>,
}

/// The body of requests without one.
const EMPTY: Option<&()> = None;

/// A JetStream response: its content or its error code.
enum ApiResponse<T> {
    Good(T),
    Code(ErrorCode, BrokerError),
}

impl NatsConnection {
    /// Sends a request to JetStream's API. Some requests must have no body.
    async fn api_request<T: DeserializeOwned>(
        &self,
        subject: String,
        body: Option<&(impl Serialize + ?Sized)>,
    ) -> Result<ApiResponse<T>, BrokerError> {
        self.check()?;
        let body = body.map(|body| serde_json::to_vec(body).expect("requests are JSON")).unwrap_or_default();
        let client = self.context.client();
        let asked = client.request(format!("$JS.API.{subject}"), body.into());
        let response = match timeout(REQUEST_TIMEOUT, asked).await {
            Ok(Ok(response)) => response,
            Ok(Err(error)) if matches!(error.kind(), RequestErrorKind::NoResponders) => {
                return Err(BrokerError::Unavailable("JetStream is not enabled there, or has no leader".into()));
            }
            Ok(Err(error)) => return Err(BrokerError::Unavailable(format!("{subject}: {error}"))),
            Err(_) => return Err(BrokerError::Unavailable(format!("{subject}: timed out"))),
        };
        match serde_json::from_slice::<Response<T>>(&response.payload) {
            Ok(Response::Ok(response)) => Ok(ApiResponse::Good(response)),
            Ok(Response::Err { error }) => {
                Ok(ApiResponse::Code(error.error_code(), BrokerError::Refused(format!("{subject}: {error}"))))
            }
            Err(error) => Err(BrokerError::Refused(format!("{subject}: malformed response: {error}"))),
        }
    }

    fn check(&self) -> Result<(), BrokerError> {
        match *self.is_lost.borrow() {
            true => Err(broken()),
            false => Ok(()),
        }
    }

    async fn names(&self) -> Result<Vec<String>, BrokerError> {
        self.check()?;
        let mut names = self.context.stream_names();
        let mut found = Vec::new();
        while let Some(name) = names.next().await {
            found.push(name.map_err(|error| BrokerError::Unavailable(format!("names of streams: {error}")))?);
            if found.len() >= STREAMS_MAX {
                break;
            }
        }
        Ok(found)
    }

    async fn send(
        &self,
        stream: &str,
        message: Message,
        expected_last: Option<u64>,
    ) -> Result<Acknowledged, BrokerError> {
        self.check()?;
        let mut publish =
            PublishMessage::build().payload(message.body).headers(headers(message.headers)?).expected_stream(stream);
        if let Some(last) = expected_last {
            publish = publish.expected_last_sequence(last);
        }
        let sent = self.context.send_publish(message.subject, publish).await.map_err(publish_failure)?;
        let (mut is_lost, stream) = (self.is_lost.clone(), stream.to_string());
        let acknowledged = async move {
            let acknowledged = tokio::select! {
                biased;
                acknowledged = sent.into_future() => acknowledged.map_err(publish_failure)?,
                _ = is_lost.wait_for(|lost| *lost) => return Err(broken()),
            };
            if acknowledged.stream != stream {
                return Err(BrokerError::WrongLast(format!("stored in {} instead of {stream}", acknowledged.stream)));
            }
            Ok(acknowledged.sequence)
        };
        Ok(acknowledged.boxed())
    }
}

fn broken() -> BrokerError {
    BrokerError::Unavailable("the connection broke".into())
}

fn headers(pairs: Vec<(Cow<'static, str>, String)>) -> Result<HeaderMap, BrokerError> {
    let refused = |error: &dyn std::fmt::Display| BrokerError::Refused(format!("a header: {error}"));
    let mut headers = HeaderMap::new();
    for (name, value) in pairs {
        let name = match name {
            Cow::Borrowed(name) => HeaderName::from_static(name),
            Cow::Owned(name) => HeaderName::from_str(&name).map_err(|error| refused(&error))?,
        };
        headers.insert(name, HeaderValue::from_str(&value).map_err(|error| refused(&error))?);
    }
    Ok(headers)
}

fn publish_failure(error: async_nats::jetstream::context::PublishError) -> BrokerError {
    let text = with_cause(&error);
    match error.kind() {
        PublishErrorKind::WrongLastSequence | PublishErrorKind::WrongLastMessageId => BrokerError::WrongLast(text),
        PublishErrorKind::StreamNotFound => BrokerError::NoStream(text),
        PublishErrorKind::TimedOut | PublishErrorKind::BrokenPipe | PublishErrorKind::MaxAckPending => {
            BrokerError::Unavailable(text)
        }
        PublishErrorKind::MaxPayloadExceeded | PublishErrorKind::Other => BrokerError::Refused(text),
    }
}

/// Returns the message of an error with that of its cause.
fn with_cause(error: &dyn std::error::Error) -> String {
    match error.source() {
        Some(cause) if !error.to_string().contains(&cause.to_string()) => format!("{error}: {cause}"),
        _ => error.to_string(),
    }
}

/// Converts a message of the server.
fn message(subject: &str, headers: Option<&HeaderMap>, body: bytes::Bytes) -> Message {
    let pairs = headers.into_iter().flat_map(HeaderMap::iter);
    let headers = pairs.filter_map(|(name, values)| {
        let value = values.first()?;
        Some((AsRef::<str>::as_ref(name).to_owned().into(), value.as_str().to_owned()))
    });
    let mut headers: Vec<_> = headers.collect();
    // The client does not preserve header order.
    headers.sort_unstable();
    Message { subject: subject.to_string(), headers, body }
}

impl Connection for NatsConnection {
    fn flaw(&self) -> Option<&'static str> {
        let client = self.context.client();
        (client.server_info().cluster.is_some() && !client.is_server_compatible(2, 10, 0)).then_some(
            "a cluster of NATS 2.9 takes no events after a restore or a loss of its data: upgrade it to 2.10 or later",
        )
    }

    fn streams(&self) -> BoxFuture<'_, Result<Vec<String>, BrokerError>> {
        within(CALL_TIMEOUT, self.names()).boxed()
    }

    fn state<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Option<StreamState>, BrokerError>> {
        async move { Ok(self.stream_info(stream).await?.map(|info| stream::state(&info))) }.boxed()
    }

    fn ensure<'a>(&'a self, settings: &'a StreamSettings) -> BoxFuture<'a, Result<StreamState, BrokerError>> {
        within(CALL_TIMEOUT, self.ensure_stream(settings)).boxed()
    }

    fn spread<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<(), BrokerError>> {
        async move {
            if let Some(info) = self.stream_info(stream).await? {
                self.with_all_copies(info).await;
            }
            Ok(())
        }
        .boxed()
    }

    fn servers_down<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Vec<String>, BrokerError>> {
        async move { Ok(self.stream_info(stream).await?.map(stream::servers_down).unwrap_or_default()) }.boxed()
    }

    fn replicas<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<usize, BrokerError>> {
        async move { Ok(self.stream_info(stream).await?.map_or(0, |info| info.config.num_replicas)) }.boxed()
    }

    fn remove<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>> {
        self.delete_stream(stream).boxed()
    }

    fn message<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<Option<Stored>, BrokerError>> {
        within(CALL_TIMEOUT, self.stored(stream, seq)).boxed()
    }

    fn publish<'a>(
        &'a self,
        stream: &'a str,
        message: Message,
        expected_last: Option<u64>,
    ) -> BoxFuture<'a, Result<Acknowledged, BrokerError>> {
        within(REQUEST_TIMEOUT, self.send(stream, message, expected_last)).boxed()
    }

    fn pull<'a>(
        &'a self,
        stream: &'a str,
        settings: PullSettings,
    ) -> BoxFuture<'a, Result<Box<dyn Pull>, BrokerError>> {
        within(CALL_TIMEOUT, self.open_pull(stream, settings)).boxed()
    }

    fn delete<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<bool, BrokerError>> {
        within(CALL_TIMEOUT, self.delete_message(stream, seq)).boxed()
    }

    fn forget<'a>(&'a self, stream: &'a str, durable: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>> {
        self.delete_consumer(stream, durable).boxed()
    }

    fn consumers<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Vec<ConsumerState>, BrokerError>> {
        self.durable_consumers(stream).boxed()
    }

    fn held<'a>(
        &'a self,
        stream: &'a str,
        filter: &'a str,
    ) -> BoxFuture<'a, Result<BTreeMap<String, u64>, BrokerError>> {
        self.held_by_subject(stream, filter).boxed()
    }
}
