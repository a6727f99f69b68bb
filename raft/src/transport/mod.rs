//! Ordered frames of bytes between two addresses, which is all that replication needs of a network.
//!
//! A [`Transport`] connects and listens. A [`Connection`] is a pair of bounded queues, one for each direction, which
//! the transport fills and drains. The content of the frames (handshake, requests, responses) is defined above, in
//! [`session`](crate::session). So the simulator runs the same code over its own network.
//!
//! A transport does not retry or reorder, and gives no reason for the end of a connection. The incoming queue ends, and
//! the caller connects again if it needs to.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use tokio::sync::mpsc;

use principal::Principal;

#[cfg(not(madsim))]
pub mod grpc;
pub mod memory;
pub mod principal;
#[cfg(madsim)]
pub mod sim;
#[cfg(not(madsim))]
pub mod tls;

/// Size limit of a frame, in bytes: the largest entry, and the frame around it.
pub const FRAME_BYTES_MAX: usize = holdfast_ledger::storage::codec::VALUE_BYTES_MAX + (1 << 20);

/// Maximum number of frames that wait in one direction of a connection, before the sender has to wait.
pub const FRAMES_QUEUED_MAX: usize = 64;

/// One connection to a peer. Dropping `outgoing` ends it for both sides.
#[derive(Debug)]
pub struct Connection {
    /// The other side's address, as far as it is known. It is only for messages.
    pub peer: String,
    /// The identity of the other side, if the transport has verified it.
    pub principal: Option<Principal>,
    pub outgoing: mpsc::Sender<Bytes>,
    pub incoming: mpsc::Receiver<Bytes>,
}

/// The content of a connection's error if either side has rejected the other's certificate.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct CertificateRejected(pub String);

impl CertificateRejected {
    pub fn is_cause_of(error: &io::Error) -> bool {
        error.get_ref().is_some_and(|cause| cause.is::<CertificateRejected>())
    }
}

/// Finds the addresses behind a name. It begins when it is polled, and may hang.
pub type Lookup = BoxFuture<'static, io::Result<Vec<String>>>;

/// A network.
pub trait Transport: Send + Sync + 'static {
    /// Connects to `addr` (`host:port`), within `timeout`.
    fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>>;

    /// Listens on `addr` (`host:port`; port 0 lets the system choose).
    fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>>;

    /// Returns the lookup of `addr`, or `None` if that is no name.
    fn look_up(&self, _addr: &str) -> Option<Lookup> {
        None
    }

    /// Returns how often this node's certificates have been replaced.
    fn certificate_reloads(&self) -> u64 {
        0
    }
}

/// Accepts connections of peers. Dropping it ends the listening.
pub trait Listener: Send + 'static {
    /// Returns the address that it listens on, with the port that was chosen.
    fn local_addr(&self) -> String;

    /// Returns the next connection. An error concerns the listener, not one connection.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Connection>>;
}

/// Returns two connections with crossed queues: one for a transport to pump, or both ends of a connection in memory.
pub(crate) fn pair(near: &str, far: &str) -> (Connection, Connection) {
    let (near_tx, far_rx) = mpsc::channel(FRAMES_QUEUED_MAX);
    let (far_tx, near_rx) = mpsc::channel(FRAMES_QUEUED_MAX);
    (
        Connection { peer: far.to_string(), principal: None, outgoing: near_tx, incoming: near_rx },
        Connection { peer: near.to_string(), principal: None, outgoing: far_tx, incoming: far_rx },
    )
}
