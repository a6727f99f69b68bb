//! Connections to the nodes. They stay open and serve one buyer after the other, as those of a load balancer do. So a
//! rejected buyer costs the benchmark and the nodes little.

use std::io;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_measure::http::Sender;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::commands::bench::http::Target;

/// The connections to one node.
pub struct Pool {
    pub target: Target,
    /// The bytes of the bodies of all responses but streams, as they were sent.
    pub received_bytes: AtomicU64,
    /// Bounds the connections to all nodes.
    permits: Arc<Semaphore>,
    /// Open connections that nobody uses, the last used one at the end.
    idle: Mutex<Vec<Connection>>,
    idle_max: usize,
}

pub struct Connection {
    pub sender: Sender,
    _permit: OwnedSemaphorePermit,
}

impl Pool {
    /// Makes a pool that keeps at most `idle_max` unused connections.
    pub fn new(target: Target, permits: Arc<Semaphore>, idle_max: usize) -> Pool {
        Pool { target, received_bytes: AtomicU64::new(0), permits, idle: Mutex::default(), idle_max }
    }

    /// Returns a pool for the same node and with the same bounds.
    pub fn empty_copy(&self) -> Pool {
        Pool::new(self.target.clone(), self.permits.clone(), self.idle_max)
    }

    /// Returns an idle connection, or a new one if there is none.
    pub async fn connect(&self) -> io::Result<Connection> {
        if let Some(connection) = self.reuse() {
            return Ok(connection);
        }
        let permit = self.permits.clone().acquire_owned().await.map_err(io::Error::other)?;
        Ok(Connection { sender: self.target.connect().await?, _permit: permit })
    }

    fn reuse(&self) -> Option<Connection> {
        let mut idle = self.idle();
        std::iter::from_fn(|| idle.pop()).find(|connection| !connection.sender.is_closed())
    }

    /// Keeps a connection for the next buyer. Its last response must be read to the end.
    pub fn keep(&self, connection: Connection) {
        let mut idle = self.idle();
        if idle.len() < self.idle_max {
            idle.push(connection);
        }
    }

    fn idle(&self) -> MutexGuard<'_, Vec<Connection>> {
        self.idle.lock().expect("nothing panics while it holds the connections")
    }
}
