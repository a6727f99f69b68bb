//! The connecting side of a session.

use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

use super::wire::{self, Frame, WireError};
use super::{Hello, IN_FLIGHT_MAX, PeerFailure, PeerResponse, SessionRefusal, Welcome};
use crate::transport::{Connection, Transport};

/// Why there is no session.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error("cannot connect: {0}")]
    Connect(io::Error),
    #[error("the lookup of {name} fails: {reason}")]
    Lookup { name: String, reason: String },
    #[error("refused: {0}")]
    Refused(SessionRefusal),
    #[error(transparent)]
    Wire(#[from] WireError),
    #[error("the peer closed the connection before it responded")]
    Ended,
    #[error("no response within {0:?}")]
    TimedOut(Duration),
}

/// Why a request has no response. `LinkError` contains it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// The request never left this node.
    #[error("the session has ended")]
    NotSent,
    /// The request may have been carried out.
    #[error("the session ended before the response arrived")]
    Lost,
    /// The peer reported a failure.
    #[error("{0}")]
    Failed(#[from] PeerFailure),
}

/// An open session. Clones share it, and it ends when the last of them is dropped.
#[derive(Clone)]
pub struct Session {
    shared: Arc<Shared>,
    welcome: Welcome,
}

struct Shared {
    /// The address that was dialled.
    addr: String,
    outgoing: mpsc::Sender<Bytes>,
    in_flight: Arc<Semaphore>,
    /// The id of the last request. Held until its frame is queued, because the peer ignores a request that comes
    /// after one with a higher id.
    last_id: tokio::sync::Mutex<u64>,
    calls: Mutex<Calls>,
}

struct Calls {
    waiting: BTreeMap<u64, oneshot::Sender<PeerResponse>>,
    closed: bool,
    heard: Instant,
}

impl Shared {
    fn calls(&self) -> MutexGuard<'_, Calls> {
        self.calls.lock().expect("no holder of the calls panics")
    }

    /// Ends the session. The waiting callers learn that their responses are lost.
    fn close(&self) {
        let waiting = {
            let mut calls = self.calls();
            calls.closed = true;
            std::mem::take(&mut calls.waiting)
        };
        self.in_flight.close();
        drop(waiting);
    }
}

impl Session {
    /// Connects to `addr` and makes the handshake, all within `timeout`.
    pub async fn open(
        transport: &dyn Transport,
        addr: &str,
        hello: &Hello,
        timeout: Duration,
    ) -> Result<Session, OpenError> {
        let open = async {
            let connection = transport.connect(addr, timeout).await.map_err(OpenError::Connect)?;
            Session::greet(connection, addr, hello).await
        };
        tokio::time::timeout(timeout, open).await.unwrap_or(Err(OpenError::TimedOut(timeout)))
    }

    /// Makes the handshake on a connection that was dialled as `addr`. The caller limits the time.
    pub(crate) async fn greet(mut connection: Connection, addr: &str, hello: &Hello) -> Result<Session, OpenError> {
        if let Some(other) = connection.principal.filter(|holder| !hello.is_for(holder)) {
            let rejected = SessionRefusal::Certificate { holder: other.to_string(), node_id: hello.expected_node_id };
            return Err(OpenError::Refused(rejected));
        }
        connection.outgoing.send(wire::hello(hello)).await.map_err(|_| OpenError::Ended)?;
        let frame = connection.incoming.recv().await.ok_or(OpenError::Ended)?;
        let welcome = match wire::open(frame)? {
            Frame::Welcome(welcome) => welcome,
            Frame::Refused(rejected) => return Err(OpenError::Refused(rejected)),
            _ => return Err(WireError::Unexpected.into()),
        };
        let calls = Calls { waiting: BTreeMap::new(), closed: false, heard: Instant::now() };
        let shared = Arc::new(Shared {
            addr: addr.to_string(),
            outgoing: connection.outgoing,
            in_flight: Arc::new(Semaphore::new(IN_FLIGHT_MAX)),
            last_id: tokio::sync::Mutex::new(0),
            calls: Mutex::new(calls),
        });
        tokio::spawn(receive(connection.incoming, Arc::downgrade(&shared)));
        Ok(Session { shared, welcome })
    }

    /// Returns the peer's greeting.
    pub fn welcome(&self) -> &Welcome {
        &self.welcome
    }

    /// Returns the address that was dialled.
    pub fn addr(&self) -> &str {
        &self.shared.addr
    }

    pub fn is_closed(&self) -> bool {
        self.shared.calls().closed
    }

    /// Returns how long nothing has come from the peer.
    pub fn silent_for(&self) -> Duration {
        self.shared.calls().heard.elapsed()
    }

    /// Ends the session for all its holders.
    pub fn close(&self) {
        self.shared.close();
    }

    /// Sends a request and waits for its response. The caller limits the time.
    pub async fn call(&self, method: u8, body: &[u8]) -> Result<Bytes, RequestError> {
        self.start(method, body.len(), |frame| frame.extend_from_slice(body)).await?.await
    }

    /// Sends a request whose body `write` appends (about `capacity` bytes). The returned [`Call`] resolves to the
    /// response. Waits while [`IN_FLIGHT_MAX`] requests are in flight. Requests are sent in the order of these calls.
    pub async fn start(
        &self,
        method: u8,
        capacity: usize,
        write: impl FnOnce(&mut BytesMut),
    ) -> Result<Call, RequestError> {
        let permit = self.shared.in_flight.clone().acquire_owned().await.map_err(|_| RequestError::NotSent)?;
        let (sender, response) = oneshot::channel();
        let mut last_id = self.shared.last_id.lock().await;
        let id = *last_id + 1;
        {
            let mut calls = self.shared.calls();
            if calls.closed {
                return Err(RequestError::NotSent);
            }
            calls.waiting.insert(id, sender);
        }
        *last_id = id;
        let call = Call { id, response, shared: Arc::downgrade(&self.shared), _permit: permit };
        let frame = wire::request(id, method, capacity, write);
        if self.shared.outgoing.send(frame).await.is_err() {
            self.shared.close();
            return Err(RequestError::NotSent);
        }
        Ok(call)
    }
}

/// A pending response. Dropping it abandons the request, which the peer may still carry out.
pub struct Call {
    id: u64,
    response: oneshot::Receiver<PeerResponse>,
    shared: Weak<Shared>,
    _permit: OwnedSemaphorePermit,
}

impl Future for Call {
    type Output = Result<Bytes, RequestError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let response = ready!(Pin::new(&mut self.response).poll(cx));
        Poll::Ready(match response {
            Ok(Ok(body)) => Ok(body),
            Ok(Err(failure)) => Err(RequestError::Failed(failure)),
            Err(_) => Err(RequestError::Lost),
        })
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        if let Some(shared) = self.shared.upgrade() {
            shared.calls().waiting.remove(&self.id);
        }
    }
}

/// Delivers responses until the connection or the session ends.
async fn receive(mut incoming: mpsc::Receiver<Bytes>, shared: Weak<Shared>) {
    while let Some(frame) = incoming.recv().await {
        let Some(shared) = shared.upgrade() else { return };
        let (id, response) = match wire::open(frame) {
            Ok(Frame::Response { id, body }) => (id, Ok(body)),
            Ok(Frame::Failure { id, failure }) => (id, Err(failure)),
            Ok(_) => {
                tracing::warn!("a peer sent what only the connecting side may send; session ended");
                return shared.close();
            }
            Err(error) => {
                tracing::warn!(%error, "session ended");
                return shared.close();
            }
        };
        let mut calls = shared.calls();
        if calls.closed {
            return;
        }
        calls.heard = Instant::now();
        // Nobody waits for an abandoned call, or for a frame that came twice.
        if let Some(waiting) = calls.waiting.remove(&id) {
            let _ = waiting.send(response);
        }
    }
    if let Some(shared) = shared.upgrade() {
        shared.close();
    }
}
