//! A vote goes to one process.
//!
//! Raft lets a voter repeat its vote for the same candidate. But a vote names a member, so a node and a copy of its disk
//! would both get it. A connection belongs to one process. So a vote is repeated only on the connection that got it, and
//! never after a restart. A candidate that loses its connection needs the next term.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_ledger::planted::{Bug, at_work};

/// Identifies a peer's connection within this process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct ConnectionId(u64);

/// Remembers who has got this node's last vote.
pub struct Grants {
    /// The term of that vote, and its connection unless the vote is from before the start.
    last: Mutex<(u64, Option<ConnectionId>)>,
    connections: AtomicU64,
}

impl Grants {
    /// `stored_term` is the term of the vote with which this process has started.
    pub fn new(stored_term: u64) -> Grants {
        Grants { last: Mutex::new((stored_term, None)), connections: AtomicU64::new(0) }
    }

    pub fn next_connection(&self) -> ConnectionId {
        ConnectionId(self.connections.fetch_add(1, Ordering::Relaxed))
    }

    /// Returns whether a vote that openraft has granted and stored may be sent on `connection`.
    pub fn admit(&self, term: u64, connection: ConnectionId) -> bool {
        let mut last = self.last.lock().expect("no holder of the last vote panics");
        if term > last.0 {
            *last = (term, Some(connection));
        }
        *last == (term, Some(connection)) || at_work(Bug::GrantToEveryProcess)
    }
}
