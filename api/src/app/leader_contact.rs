//! Tells a node that is cut off from one that waits for an election.

use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

/// How long an election may explain that no leader is known. A node forgets a silent leader after about 2 s more.
const LEADERLESS_MAX: Duration = Duration::from_secs(3);

/// The time at which this node was last seen to know a leader.
#[derive(Default)]
pub struct LeaderContact(Mutex<Option<Instant>>);

impl LeaderContact {
    /// Records that the node knows a leader. The driver of the waiting rooms does so every second.
    pub fn note(&self) {
        *self.0.lock().expect("nothing panics while it holds the time") = Some(Instant::now());
    }

    pub fn is_recent(&self) -> bool {
        self.0.lock().expect("nothing panics while it holds the time").is_some_and(|at| at.elapsed() < LEADERLESS_MAX)
    }
}
