//! The accepting side of a session.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::sync::mpsc;

use super::wire::{self, Frame, WireError};
use super::{Hello, IN_FLIGHT_MAX, PeerResponse, SessionRefusal, Welcome};
use crate::transport::Connection;
use crate::transport::principal::Principal;

/// Time limit for the hello on a new connection.
const HELLO_TIMEOUT: Duration = Duration::from_secs(10);

/// The response to a hello, and the handler of the requests if the peer is accepted.
pub type Admission = Result<(Welcome, Box<dyn Handler>), SessionRefusal>;

/// Decides which peers are accepted.
pub trait Acceptor: Send + Sync + 'static {
    fn accept<'a>(&'a self, hello: &'a Hello) -> BoxFuture<'a, Admission>;

    /// Logs that the connection from `peer` was rejected.
    fn log_rejection(&self, peer: &str, rejected: &SessionRefusal) {
        tracing::warn!(%peer, %rejected, "peer refused");
    }
}

/// Serves the requests of one session.
pub trait Handler: Send + 'static {
    /// Handles a request. Called in the order of sending. The futures are first polled in that order, and then run
    /// concurrently.
    fn handle(&mut self, method: u8, body: Bytes) -> BoxFuture<'static, PeerResponse>;
}

/// Serves one connection until it ends. Drop the future to end the connection sooner.
pub async fn serve(connection: Connection, acceptor: &dyn Acceptor) {
    let Connection { peer, principal, outgoing, mut incoming } = connection;
    let hello = tokio::time::timeout(HELLO_TIMEOUT, incoming.recv()).await;
    let Ok(Some(hello)) = hello else { return };
    let refused = match wire::open(hello) {
        Ok(Frame::Hello(hello)) => match admit(principal, &hello, acceptor).await {
            Ok((welcome, handler)) => {
                if outgoing.send(wire::welcome(&welcome)).await.is_ok() {
                    serve_requests(incoming, outgoing, handler).await;
                }
                return;
            }
            Err(refused) => refused,
        },
        Ok(_) => SessionRefusal::Protocol(WireError::Unexpected.to_string()),
        Err(error) => SessionRefusal::Protocol(error.to_string()),
    };
    acceptor.log_rejection(&peer, &refused);
    let _ = outgoing.send(wire::refused(&refused)).await;
}

/// Accepts a peer whose certificate matches its hello, if the acceptor does so too.
async fn admit(principal: Option<Principal>, hello: &Hello, acceptor: &dyn Acceptor) -> Admission {
    match principal.filter(|holder| !hello.is_from(holder)) {
        Some(other) => Err(SessionRefusal::Certificate { holder: other.to_string(), node_id: hello.node_id }),
        None => acceptor.accept(hello).await,
    }
}

async fn serve_requests(
    mut incoming: mpsc::Receiver<Bytes>,
    outgoing: mpsc::Sender<Bytes>,
    mut handler: Box<dyn Handler>,
) {
    let mut in_flight = FuturesUnordered::new();
    let mut last_id = 0;
    loop {
        let frame = tokio::select! {
            biased;
            Some(result) = in_flight.next(), if !in_flight.is_empty() => {
                let (id, response): (u64, PeerResponse) = result;
                let frame = match response {
                    Ok(body) => wire::response(id, &body),
                    Err(failure) => wire::failure(id, &failure),
                };
                if outgoing.send(frame).await.is_err() {
                    return;
                }
                continue;
            }
            frame = incoming.recv(), if in_flight.len() < IN_FLIGHT_MAX => frame,
        };
        let Some(frame) = frame else { return };
        match wire::open(frame) {
            // Ids rise by one. A repeated or late frame must not be carried out again, because it may be a proposal.
            Ok(Frame::Request { id, .. }) if id <= last_id => {
                tracing::debug!(id, last_id, "a request came twice or out of order; ignored");
            }
            Ok(Frame::Request { id, method, body }) => {
                last_id = id;
                in_flight.push(handler.handle(method, body).map(move |response| (id, response)));
            }
            Ok(_) => return tracing::warn!("a peer sent something else than requests; session ended"),
            Err(error) => return tracing::warn!(%error, "session ended"),
        }
    }
}
