//! The evidence about waiting rooms, which their clients record during a run.

use std::collections::BTreeSet;

/// What the clients of waiting rooms have seen. Times are milliseconds since the Unix epoch, and ranks are hex digits.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RoomEvidence {
    /// The shows that had a room before they were published.
    pub shows: BTreeSet<String>,
    pub statuses: Vec<Status>,
    /// In the order of their arrival.
    pub tokens: Vec<Token>,
    pub entries: Vec<Entry>,
    /// Clients that still waited for a show long after everything was healed.
    pub abandoned: Vec<(u32, String)>,
    /// The most by which the cluster's time differs from true time. `None` if faults of clocks leave it unbounded.
    pub clock_error_ms: Option<u64>,
}

/// A room's status document.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    pub show: String,
    /// The log index of the state that it describes.
    pub index: u64,
    pub returned_ms: u64,
    pub commitment: String,
    pub secret: Option<String>,
    pub opens_ms: u64,
    pub frontier: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Token {
    pub show: String,
    pub signed: String,
    pub subject: String,
    pub issued_ms: u64,
    /// The machine that issued it.
    pub node: u32,
    /// The true times of the request and its response.
    pub call_ms: (u64, u64),
}

/// A request for a pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub client: u32,
    pub token: Token,
    pub entrance: Entrance,
}

/// The result of a request for a pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Entrance {
    Pass { rank: String, index: u64 },
    Waiting,
    Rejected,
    Unknown,
}

impl RoomEvidence {
    /// Returns the requests that got a pass, each with its rank and log index.
    pub(super) fn passes(&self) -> impl DoubleEndedIterator<Item = (&Entry, &str, u64)> {
        self.entries.iter().filter_map(|entry| match &entry.entrance {
            Entrance::Pass { rank, index } => Some((entry, rank.as_str(), *index)),
            _ => None,
        })
    }

    pub fn has_pass(&self, client: u32, show: &str) -> bool {
        self.passes().any(|(entry, ..)| entry.client == client && entry.token.show == show)
    }

    pub fn last_used_token(&self, show: &str) -> Option<Token> {
        self.passes().rfind(|(entry, ..)| entry.token.show == show).map(|(entry, ..)| entry.token.clone())
    }

    /// Returns a room's secret and the time at which it opened, if a client has seen it open.
    pub(super) fn opening(&self, show: &str) -> Option<(&str, u64)> {
        let mut statuses = self.statuses.iter().rev().filter(|status| status.show == show);
        statuses.find_map(|status| Some((status.secret.as_deref()?, status.opens_ms)))
    }
}
