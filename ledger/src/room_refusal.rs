//! The refusals of a waiting room.

use serde::{Deserialize, Serialize};

use crate::id::{OrderId, ShowId};

/// Why a waiting room gives no pass, or allows no lock. None is stored under an idempotency key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoomRefusal {
    /// The show has no room, or it is closed.
    NotFound,
    /// The show's room is active, and the buyer has no pass or an expired one.
    PassRequired { show: ShowId },
    /// A pass allows one live order.
    PassHasOrder { order: OrderId },
    /// The frontier has not passed the token's rank.
    NotYourTurn,
    /// The rank was called, but too many passes are unused or were just issued.
    Full,
    /// The rank was called too long ago, or its pass has expired.
    TurnMissed,
    /// The rank was exchanged for somebody else's pass.
    RankUsed,
    /// The token was issued to another account.
    ForeignToken,
    /// The account was created after the room's cut-off.
    AccountTooNew { created_before_ms: u64 },
    /// The advance does not start at the current frontier.
    StaleAdvance,
}
