//! Server-sent events: the changes of tickets, orders and the cluster, as they happen.
//!
//! Each stream follows this node's own state. It sleeps until an entry concerns it, reads the watched entity, and sends
//! what is new, with the log index of that state. A client that reconnects, to any node, sends the last index that it
//! received (`Last-Event-ID`) and receives only later changes. After a restore it gets the current state. A node that
//! is cut off ends its streams, so that their clients move to another.
//!
//! There is no per-client queue. A stream reads the state when its connection is writable, so a slow client skips
//! states but never gets stale ones. The server's write timeout ends the stream of a client that stops reading. The
//! number of streams is limited per node and per IP address, and those of orders are counted apart.
//!
//! A stream may skip intermediate states. Clients that need every change consume the events instead.

mod availability;
mod frame;
mod outbox;
mod streams;
mod waiting;

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::FromRequestParts;
use axum::response::Response;
use bytes::Bytes;
use futures_util::{StreamExt, stream};
use holdfast_ledger::entities::{Holding, Ticket};
use holdfast_ledger::id::{Id, TicketId};
use holdfast_ledger::lineage::is_before_restore;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use holdfast_raft::state::RowWatch;
use http::request::Parts;
use http::{HeaderValue, StatusCode, header};
use serde::Deserialize;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep, timeout};
use utoipa::IntoParams;

pub use self::frame::Frame;
pub use self::streams::routes;
use crate::app::limits::Peer;
use crate::app::stream_slots::{Slot, Slots};
use crate::app::{App, Ledger, Reading};
use crate::extract::QueryOf;
use crate::extract::session::{self, Caller, Identity};
use crate::wire::error::ApiError;

/// The interval at which an idle stream sends a comment, so that proxies keep the connection open.
const KEEP_ALIVE: Duration = Duration::from_secs(15);
/// The longest interval between two checks that the node still has a leader, and the reader their credential.
const LEADER_CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// The default interval between two polls of the state.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The delay before a browser reconnects a broken stream, in milliseconds.
const RETRY_MS: u64 = 2_000;

/// The shutdown signal, which ends all streams. The server adds it to each request. Without it, a stream ends when its
/// client disconnects.
#[derive(Clone)]
pub struct Stopping(pub Arc<watch::Receiver<bool>>);

/// What leads to a stream's next poll.
pub enum Trigger {
    AnyEntry,
    /// A change of the rows of these entities.
    Rows(Vec<Id>),
    Signal(Arc<Notify>),
}

/// Returns a ticket, and the order that has the end of its lock.
fn rows_of_ticket(id: TicketId, ticket: &Ticket) -> impl Iterator<Item = Id> + use<> {
    let order = if let Holding::Locked { order } = ticket.holding { Some(order.0) } else { None };
    std::iter::once(id.0).chain(order)
}

/// Returns a random interval between two polls, for streams of which one change may wake thousands.
fn spread_rest(app: &App) -> Duration {
    POLL_INTERVAL + app.streams.rest().mul_f64(rand::random())
}

/// An entity that a stream watches.
pub trait Watched: Send + Sync + 'static {
    /// Prepares the next [`Watched::poll`], for example by querying other nodes.
    fn prepare(&mut self, _app: &App) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Returns what is new since the last call. It must be fast, because no entry is applied meanwhile.
    fn poll(&mut self, app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError>;

    /// Returns what may change the result of the last poll.
    fn trigger(&self) -> Trigger {
        Trigger::AnyEntry
    }

    /// Returns the maximum interval between two polls, which applies while no entry is applied.
    fn poll_interval(&self) -> Duration {
        KEEP_ALIVE
    }

    /// Returns the minimum interval between two polls.
    fn rest(&self, _app: &App) -> Duration {
        POLL_INTERVAL
    }
}

/// The last index that a client has seen, for clients that cannot send the header.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ResumeQuery {
    /// The last log index that the client has seen, like the header `Last-Event-ID`.
    #[serde(rename = "lastEventId")]
    last_event_id: Option<String>,
}

/// The client of a stream: its caller, the last index that it has seen, and its slot.
pub struct Reader {
    caller: Option<Caller>,
    /// The id of the key with which a service has signed its request.
    service_key: Option<String>,
    /// The last log index that the reader has seen.
    resumes_at: Option<u64>,
    stopping: Option<watch::Receiver<bool>>,
    slot: Slot,
}

impl Reader {
    /// Returns the last id that the reader has seen: a log index, or the number of an event.
    pub fn resumes_at(&self) -> Option<u64> {
        self.resumes_at
    }

    /// Returns the last log index that the reader has seen, unless the ledger was restored between that and `index`.
    fn resumes_within(&self, index: u64) -> Option<u64> {
        self.resumes_at.filter(|seen| !is_before_restore(*seen, index))
    }

    /// Reads a state that includes everything that the reader has seen.
    async fn read<T: Send>(
        &self,
        app: &App,
        find: impl Fn(&Ledger) -> Result<T, StoreError> + Send + Sync,
    ) -> Result<Reading<T>, ApiError> {
        let freshness = self.resumes_at.map_or(Consistency::Linearizable, Consistency::AtLeast);
        app.read(freshness, find).await.map_err(|error| {
            let is_ahead = error.first().code == "min_index_ahead";
            let message = "Last-Event-ID lies beyond the end of the log; connect without it";
            if is_ahead { ApiError::bad_field("Last-Event-ID", "min_index_ahead", message) } else { error }
        })
    }
}

impl FromRequestParts<App> for Reader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Reader, ApiError> {
        Reader::with_slot_of(&app.streams, parts, app).await
    }
}

/// The client of an order's stream, whose slot no other kind of stream can take.
struct OrderReader(Reader);

impl FromRequestParts<App> for OrderReader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<OrderReader, ApiError> {
        Reader::with_slot_of(&app.order_streams, parts, app).await.map(OrderReader)
    }
}

impl Reader {
    async fn with_slot_of(slots: &Slots, parts: &mut Parts, app: &App) -> Result<Reader, ApiError> {
        let QueryOf(query): QueryOf<ResumeQuery> = QueryOf::from_request_parts(parts, app).await?;
        let header = parts.headers.get("last-event-id").map(|value| value.to_str().unwrap_or("?"));
        let text = header.or(query.last_event_id.as_deref()).filter(|text| !text.is_empty());
        let malformed = |_| ApiError::bad_field("Last-Event-ID", "invalid", "Last-Event-ID must be a log index");
        let resumes_at = text.map(|text| text.parse().map_err(malformed)).transpose()?;
        let caller = match parts.extensions.get::<Identity>() {
            Some(Identity::SignedIn(caller)) => Some(*caller),
            _ => None,
        };
        let is_service = matches!(parts.extensions.get(), Some(Identity::Service(_)));
        let token = session::bearer_token(&parts.headers).filter(|_| is_service);
        let service_key = token.and_then(|token| app.tokens.key_id(token));
        let peer = parts.extensions.get::<Peer>().copied().filter(|peer| app.limiter.applies_to(Some(*peer)));
        let slot = slots.take(peer).inspect_err(|error| {
            if let Some(Peer(address)) = peer.filter(|_| error.status() == StatusCode::TOO_MANY_REQUESTS) {
                app.settings.trusted_proxies.report_limit(address, &parts.headers, app.now_s());
            }
        })?;
        Ok(Reader {
            caller,
            service_key,
            resumes_at,
            stopping: parts.extensions.get::<Stopping>().map(|Stopping(flag)| watch::Receiver::clone(flag)),
            slot,
        })
    }
}

/// Returns a response that continues until the reader disconnects.
pub fn respond(app: App, reader: Reader, watched: impl Watched) -> Response {
    let Reader { caller, service_key, stopping, slot, .. } = reader;
    let running = Running {
        app,
        caller,
        service_key,
        stopping,
        watched,
        said_at: Instant::now(),
        next_wait: None,
        began: false,
        ended: false,
        _slot: slot,
    };
    let frames = stream::unfold(running, |mut running| async move {
        let bytes = running.next().await?;
        Some((Ok::<_, std::convert::Infallible>(bytes), running))
    });
    let mut response = Response::new(Body::from_stream(frames.fuse()));
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("text/event-stream"));
    // A proxy must not buffer the response, because it never ends. Some proxies buffer what they compress.
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store, no-transform"));
    headers.insert("x-accel-buffering", HeaderValue::from_static("no"));
    response
}

/// An open stream.
struct Running<W> {
    app: App,
    /// The stream of a signed-in reader ends with the session.
    caller: Option<Caller>,
    /// The stream of a service ends when this key is revoked.
    service_key: Option<String>,
    stopping: Option<watch::Receiver<bool>>,
    watched: W,
    /// When bytes were last sent.
    said_at: Instant,
    /// What the next poll waits for.
    next_wait: Option<Wait>,
    began: bool,
    ended: bool,
    _slot: Slot,
}

/// A trigger, from the state of one poll on.
enum Wait {
    Beyond(u64),
    Rows(RowWatch),
    Signal(Arc<Notify>, RowWatch),
}

impl Wait {
    /// `user` is the reader, whose rows change when a session or a key ends.
    fn new(state: &Ledger, trigger: Trigger, user: Option<Id>) -> Wait {
        match trigger {
            Trigger::AnyEntry => Wait::Beyond(state.meta().index),
            Trigger::Rows(ids) => Wait::Rows(state.store().watch(ids.into_iter().chain(user))),
            Trigger::Signal(signal) => Wait::Signal(signal, state.store().watch(user)),
        }
    }

    async fn changed(self, app: &App) {
        match self {
            Wait::Beyond(index) => {
                app.node.applied_beyond(index).await;
            }
            Wait::Rows(watch) => watch.changed().await,
            Wait::Signal(signal, watch) => tokio::select! {
                biased;
                () = signal.notified() => {}
                () = watch.changed() => {}
            },
        }
    }
}

/// The reason why a wait ended.
enum WakeReason {
    Look,
    Stopping,
}

impl<W: Watched> Running<W> {
    /// Returns the next bytes, or `None` after the end.
    async fn next(&mut self) -> Option<Bytes> {
        if self.ended {
            return None;
        }
        if !self.began {
            self.began = true;
            return Some(Bytes::from(format!("retry: {RETRY_MS}\n\n")));
        }
        loop {
            if let Some(wait) = self.next_wait.take() {
                match self.wait(wait).await {
                    WakeReason::Look => sleep(self.watched.rest(&self.app)).await,
                    WakeReason::Stopping => return Some(self.end("stopping")),
                }
            }
            self.watched.prepare(&self.app).await;
            let (app, watched) = (&self.app, &mut self.watched);
            let user = self.caller.map(|caller| caller.signed_in.user.0);
            let poll = |state: &Ledger| Ok((watched.poll(app, state)?, Wait::new(state, watched.trigger(), user)));
            let Ok((frames, wait)) = self.app.node.read(Consistency::Stale, poll).await else {
                return Some(self.end("stopping"));
            };
            // After the read, so that no frame is newer than the end of the credential.
            if let Some(reason) = self.is_over().await {
                return Some(self.end(reason));
            }
            if !frames.is_empty() {
                // A stream of rows has sent all that is new. Others may have more.
                self.next_wait = matches!(wait, Wait::Rows(_)).then_some(wait);
                return Some(self.say(frame::encode(&frames)));
            }
            if self.said_at.elapsed() >= KEEP_ALIVE {
                return Some(self.say(Bytes::from_static(b": still here\n\n")));
            }
            self.next_wait = Some(wait);
        }
    }

    /// Waits until a change concerns the stream, the next poll or keep-alive is due, or the server stops.
    async fn wait(&mut self, wait: Wait) -> WakeReason {
        let silent = KEEP_ALIVE.saturating_sub(self.said_at.elapsed());
        let longest = silent.min(self.watched.poll_interval()).min(LEADER_CHECK_INTERVAL);
        let applied = timeout(longest, wait.changed(&self.app));
        let stopping = async {
            match &mut self.stopping {
                // An error means that the sender was dropped: the server stops, too.
                Some(flag) => drop(flag.wait_for(|raised| *raised).await),
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = stopping => WakeReason::Stopping,
            _ = applied => WakeReason::Look,
        }
    }

    /// Returns the reason why the stream must end, if there is one.
    async fn is_over(&self) -> Option<&'static str> {
        if self.app.node.is_removed() {
            return Some("removed");
        }
        if self.app.is_cut_off() {
            return Some("no_leader");
        }
        if let Some(key_id) = &self.service_key {
            let key = self.app.node.read(Consistency::Stale, |state| query::service_key(state, key_id)).await;
            return matches!(key, Ok(None)).then_some("revoked");
        }
        let caller = self.caller?;
        if session::holds(&self.app, caller.signed_in).await.unwrap_or(true) {
            return None;
        }
        let user = self.app.node.read(Consistency::Stale, |state| query::user(state, caller.signed_in.user)).await;
        let is_banned = user.is_ok_and(|user| user.is_some_and(|user| user.banned));
        Some(if is_banned { "banned" } else { "signed_out" })
    }

    fn say(&mut self, bytes: Bytes) -> Bytes {
        self.said_at = Instant::now();
        bytes
    }

    fn end(&mut self, reason: &'static str) -> Bytes {
        self.ended = true;
        frame::encode(&[Frame::new("end", None, &serde_json::json!({"reason": reason}))])
    }
}
