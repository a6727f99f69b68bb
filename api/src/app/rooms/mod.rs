//! A node's part in the waiting rooms: it counts the tokens that it issues, and caches the status documents.
//!
//! Its memory grows with the number of rooms, and never with the number of people who wait. `pace.rs` decides how fast
//! rooms move, and `App::run_rooms` applies that.

pub mod pace;
pub mod probe;

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use holdfast_ledger::entities::TokenSpan;
use holdfast_ledger::id::ShowId;
use tokio::time::Instant;

use crate::app::bounded_cache::BoundedCache;

/// How long a status document is served from memory.
const STATUS_TTL: Duration = Duration::from_millis(500);
/// The number of status documents in each table of the cache.
const STATUSES_MAX: usize = 1_024;

/// The waiting rooms on one node.
pub struct Rooms {
    /// For each room, at most one span for the lottery and one for later tokens.
    unreported: Mutex<BTreeMap<ShowId, Vec<TokenSpan>>>,
    statuses: BoundedCache<(Instant, StatusDocument)>,
}

/// An encoded status document.
#[derive(Clone)]
pub struct StatusDocument {
    pub body: Bytes,
    /// The log index of the state that it describes.
    pub index: u64,
}

impl Default for Rooms {
    fn default() -> Rooms {
        Rooms { unreported: Mutex::default(), statuses: BoundedCache::new(STATUSES_MAX) }
    }
}

impl Rooms {
    /// Adds tokens to the next report.
    pub fn count(&self, show: ShowId, span: TokenSpan) {
        let mut unreported = locked(&self.unreported);
        let spans = unreported.entry(show).or_default();
        match spans.iter_mut().find(|old| (old.last_ms == 0) == (span.last_ms == 0)) {
            Some(old) => *old = old.joined(span),
            None => spans.push(span),
        }
    }

    /// Makes the frontier move past `time_ms`, for tokens whose count was lost with their node.
    pub fn request_advance(&self, show: ShowId, time_ms: u64) {
        self.count(show, TokenSpan { first_ms: time_ms, last_ms: time_ms, tokens: 0 });
    }

    pub fn unreported(&self, show: ShowId) -> u64 {
        locked(&self.unreported).get(&show).into_iter().flatten().map(|span| u64::from(span.tokens)).sum()
    }

    /// Returns the counts since the last call.
    pub fn take_report(&self) -> BTreeMap<ShowId, Vec<TokenSpan>> {
        std::mem::take(&mut locked(&self.unreported))
    }

    /// Returns a room's status document, if it is recent.
    pub fn status(&self, show: &str) -> Option<StatusDocument> {
        self.statuses.get(show).filter(|(made, _)| made.elapsed() < STATUS_TTL).map(|(_, document)| document)
    }

    pub fn cache_status(&self, show: ShowId, document: StatusDocument) {
        self.statuses.insert(&show.to_string(), (Instant::now(), document));
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds the rooms' state")
}
