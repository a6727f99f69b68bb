//! The lottery of a waiting room: the rank that follows from a token and the secret.

use sha2::{Digest, Sha256};

use crate::entities::{Rank, RoomToken};
use crate::planted::{Bug, at_work};

impl Rank {
    /// Returns the rank of a token in a room that opened at `opens_ms`.
    pub fn of(secret: &[u8; 32], opens_ms: u64, token: &RoomToken) -> Rank {
        let hash: [u8; 32] = Sha256::new().chain_update(secret).chain_update(token.subject).finalize().into();
        let lot = u64::from_be_bytes(*hash.first_chunk().expect("a hash has 8 bytes"));
        let is_early = token.issued_ms < opens_ms && !at_work(Bug::RankByArrival);
        Rank { time_ms: if is_early { 0 } else { token.issued_ms }, lot }
    }
}
