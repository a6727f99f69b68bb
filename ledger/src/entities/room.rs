//! Waiting rooms of organised shows, and their passes. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::rank::{Rank, RoomQueue, RoomToken, TokenSubject};
use crate::id::UserId;
use crate::limits::{ROOM_BURST_MS, ROOM_TURN_MS};

/// Who gets a token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomMode {
    /// Anybody. Each token is a further lot.
    Anonymous,
    /// Verified accounts, with one lot for each mailbox.
    Account {
        /// Accounts that were created at this time or later get none. `None`: there is no cut-off.
        created_before_ms: Option<u64>,
    },
}

/// The random numbers of a room, which the proposer draws.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomSecrets {
    /// Decides the lottery. It is public once the room has opened.
    pub lottery: [u8; 32],
    /// Keeps mailboxes from being recognised by their subjects. It is never public.
    pub mailbox_key: [u8; 16],
}

impl std::fmt::Debug for RoomSecrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RoomSecrets")
    }
}

/// The limits that the leader sets with each advance.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomPace {
    /// At least 1.
    pub passes_per_s: u32,
    /// The room is full while this many passes are neither used nor expired.
    pub unused_max: u32,
}

/// The counters of a room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomCounts {
    /// The tokens that nodes have reported.
    pub tokens: u64,
    /// An estimate of the tokens that the frontier has passed.
    pub called: u64,
    pub passes: u64,
    /// Passes that have placed no order, and that no advance has found expired.
    pub unused: u32,
    /// Passes that have placed an order, and the tickets of their first orders.
    pub used: u64,
    pub tickets: u64,
    /// How often the room was closed. Tickets were then sold without passes.
    pub closures: u32,
}

/// The waiting room of a show. The show says whether it is active.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Room {
    pub mode: RoomMode,
    pub(crate) secrets: RoomSecrets,
    pub created_ms: u64,
    /// The end of the lottery. It follows the start of the sale until it has passed. `None` while the show is a draft.
    pub opens_ms: Option<u64>,
    pub queue: RoomQueue,
    pub pace: RoomPace,
    pub counts: RoomCounts,
    /// The time until which the issued passes have used up the pace, in microseconds.
    pub paced_until_us: u64,
    /// The total time for which the room was full, before `full_since_ms`.
    pub(crate) full_ms: u64,
    pub(crate) full_since_ms: Option<u64>,
}

impl Room {
    /// Returns the SHA-256 of the lottery's secret.
    pub fn commitment(&self) -> [u8; 32] {
        Sha256::digest(self.secrets.lottery).into()
    }

    /// Returns the time at which the room opened, if it has by `now_ms`.
    pub fn opened_ms(&self, now_ms: u64) -> Option<u64> {
        self.opens_ms.filter(|opens_ms| *opens_ms <= now_ms)
    }

    /// Returns the lottery's secret once the room has opened. `ledger_ms` must be the time of an applied entry: until
    /// then, the opening can still be postponed.
    pub fn secret(&self, ledger_ms: u64) -> Option<[u8; 32]> {
        self.opened_ms(ledger_ms).map(|_| self.secrets.lottery)
    }

    /// Returns a token's rank once the room has opened.
    pub fn rank(&self, token: &RoomToken, ledger_ms: u64) -> Option<Rank> {
        self.opened_ms(ledger_ms).map(|opens_ms| Rank::of(&self.secrets.lottery, opens_ms, token))
    }

    /// Returns the subject of all accounts whose addresses differ only in case and `+tag`.
    pub(crate) fn subject_of(&self, email: &str) -> TokenSubject {
        let email = crate::email::folded(email);
        let (local, domain) = email.split_once('@').unwrap_or((&email, ""));
        let mailbox = format!("{}@{domain}", local.split_once('+').map_or(local, |(name, _)| name));
        let hash: [u8; 32] =
            Sha256::new().chain_update(self.secrets.mailbox_key).chain_update(mailbox).finalize().into();
        *hash.first_chunk().expect("a hash has 16 bytes")
    }

    pub fn is_full(&self) -> bool {
        self.counts.unused >= self.pace.unused_max
    }

    /// Returns how far the issued passes are ahead of the pace, in milliseconds.
    pub fn ahead_of_pace_ms(&self, now_ms: u64) -> u64 {
        (self.paced_until_us / 1_000).saturating_sub(now_ms)
    }

    pub(crate) fn has_vacancy(&self, now_ms: u64) -> bool {
        !self.is_full() && self.ahead_of_pace_ms(now_ms) < ROOM_BURST_MS
    }

    /// Returns the total time for which the room has been full.
    pub(crate) fn full_for_ms(&self, now_ms: u64) -> u64 {
        self.full_ms + self.full_since_ms.map_or(0, |since_ms| now_ms.saturating_sub(since_ms))
    }

    /// Returns whether the turn that began with this advance is over. Time in which the room was full is not counted.
    pub(crate) fn turn_is_over(&self, advance: &Advance, now_ms: u64) -> bool {
        now_ms >= advance.at_ms + ROOM_TURN_MS + self.full_for_ms(now_ms).saturating_sub(advance.full_ms)
    }

    /// Starts or stops the clock of a full room, after a change.
    pub(crate) fn note_fullness(&mut self, now_ms: u64) {
        self.full_ms = self.full_for_ms(now_ms);
        self.full_since_ms = self.is_full().then_some(now_ms);
    }
}

/// One move of the frontier. Its key has the new frontier.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advance {
    pub at_ms: u64,
    /// The total time for which the room had been full.
    pub full_ms: u64,
}

/// A user's latest pass for a show.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    pub rank: Rank,
    pub expires_ms: u64,
    /// Whether the room counts it as unused.
    pub is_counted: bool,
}

/// The exchange of a rank for a pass.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RankUse {
    pub subject: TokenSubject,
    pub entered_ms: u64,
    /// A guest who never ordered may have been deleted since.
    pub user: UserId,
    /// The hash of the idempotency key with which the guest was created.
    pub retry: Option<u128>,
}
