//! The order of a waiting room: tokens, their ranks, and estimates of how many wait. Since version 6 of the cluster.
//!
//! Nothing is stored about a person who waits. Their rank follows from their token and the room's secret.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::limits::ROOM_SPANS_MAX;

/// The holder of a token: a random number, or a keyed hash of an account's mailbox.
pub type TokenSubject = [u8; 16];

/// The content of a token that a node has signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomToken {
    pub subject: TokenSubject,
    /// The cluster's time when it was issued.
    pub issued_ms: u64,
}

/// A position in the order of a room. The lowest comes first. Its text is 32 hex digits, which sort in the same way.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Rank {
    /// The token's time, or 0 in the lottery.
    pub time_ms: u64,
    /// The first 8 bytes of SHA-256(secret, subject), big-endian.
    pub lot: u64,
}

impl Rank {
    /// Returns the lowest rank of this millisecond.
    pub fn at(time_ms: u64) -> Rank {
        Rank { time_ms, lot: 0 }
    }

    pub fn to_bytes(self) -> [u8; 16] {
        (u128::from(self.time_ms) << 64 | u128::from(self.lot)).to_be_bytes()
    }

    pub fn from_bytes(bytes: [u8; 16]) -> Rank {
        let number = u128::from_be_bytes(bytes);
        Rank { time_ms: (number >> 64) as u64, lot: number as u64 }
    }

    /// Returns the upper 96 bits, whose product with a number of tokens fits 128.
    fn coarse(self) -> u128 {
        u128::from_be_bytes(self.to_bytes()) >> 32
    }

    fn from_coarse(coarse: u128) -> Rank {
        Rank::from_bytes((coarse << 32).to_be_bytes())
    }
}

impl fmt::Display for Rank {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}{:016x}", self.time_ms, self.lot)
    }
}

/// The error for a string that is not a rank.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a rank is 32 hex digits")]
pub struct RankError;

impl FromStr for Rank {
    type Err = RankError;

    fn from_str(text: &str) -> Result<Rank, RankError> {
        let is_hex = text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        let number = u128::from_str_radix(text, 16).ok().filter(|_| is_hex).ok_or(RankError)?;
        Ok(Rank::from_bytes(number.to_be_bytes()))
    }
}

/// A number of tokens whose ranks have times from `first_ms` to `last_ms`. Both are 0 for the lottery.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TokenSpan {
    pub first_ms: u64,
    pub last_ms: u64,
    /// May be 0: the frontier then moves past the span all the same.
    pub tokens: u32,
}

impl TokenSpan {
    /// Returns the span that contains the tokens of both.
    pub fn joined(self, other: TokenSpan) -> TokenSpan {
        TokenSpan {
            first_ms: self.first_ms.min(other.first_ms),
            last_ms: self.last_ms.max(other.last_ms),
            tokens: self.tokens.saturating_add(other.tokens),
        }
    }

    /// Returns the first rank after the span.
    fn end(&self) -> Rank {
        Rank::at(self.last_ms + 1)
    }

    /// Estimates the tokens below `rank`, as if they were spread evenly.
    fn below(&self, rank: Rank) -> u64 {
        let (start, end) = (Rank::at(self.first_ms).coarse(), self.end().coarse());
        (u128::from(self.tokens) * (rank.coarse().clamp(start, end) - start) / (end - start)) as u64
    }
}

/// The tokens that the frontier has not passed, as a histogram of bounded size. It serves the pace and the displayed
/// estimate only, so a lost or repeated count changes nobody's rank.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomQueue {
    /// Tokens of a lower rank have been called.
    pub frontier: Rank,
    /// Sorted, and at most [`ROOM_SPANS_MAX`]. They may overlap, and each ends after the frontier.
    pub spans: Vec<TokenSpan>,
}

impl RoomQueue {
    /// Estimates the tokens from the frontier up to `rank`.
    pub fn ahead_of(&self, rank: Rank) -> u64 {
        self.spans.iter().map(|span| span.below(rank).saturating_sub(span.below(self.frontier))).sum()
    }

    /// Estimates all tokens that wait.
    pub fn waiting(&self) -> u64 {
        self.ahead_of(self.end())
    }

    fn end(&self) -> Rank {
        self.spans.iter().map(TokenSpan::end).max().unwrap_or(self.frontier)
    }

    /// Returns the frontier that calls about `tokens` more. It passes all spans if no more than that wait.
    pub fn frontier_after(&self, tokens: u64) -> Rank {
        if tokens == 0 {
            return self.frontier;
        }
        if tokens >= self.waiting() {
            return self.end();
        }
        let (mut low, mut high) = (self.frontier.coarse(), self.end().coarse());
        while high - low > 1 {
            let middle = low + (high - low) / 2;
            if self.ahead_of(Rank::from_coarse(middle)) < tokens { low = middle } else { high = middle }
        }
        Rank::from_coarse(high)
    }

    /// Adds a count. Beyond the bound, it joins the two neighbours whose union loses the least precision.
    pub(crate) fn count(&mut self, span: TokenSpan) {
        if span.end() <= self.frontier {
            return;
        }
        match self.spans.iter_mut().find(|old| (old.first_ms, old.last_ms) == (span.first_ms, span.last_ms)) {
            Some(old) => *old = old.joined(span),
            None => self.spans.push(span),
        }
        self.spans.sort_unstable();
        if self.spans.len() > ROOM_SPANS_MAX {
            let loss = |at: &usize| {
                let both = self.spans[*at - 1].joined(self.spans[*at]);
                (both.first_ms == 0, u128::from(both.last_ms - both.first_ms) * (u128::from(both.tokens) + 1))
            };
            let at = (1..self.spans.len()).min_by_key(loss).expect("there are several spans");
            let second = self.spans.remove(at);
            self.spans[at - 1] = self.spans[at - 1].joined(second);
        }
    }

    pub(crate) fn advance(&mut self, to: Rank) {
        self.frontier = to;
        self.spans.retain(|span| span.end() > to);
    }
}
