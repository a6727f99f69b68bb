//! Sold tickets that somebody else has issued, and that their seller sends to the buyer. Since version 8 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{TicketId, UserId};

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryStage {
    Awaited,
    Reminded,
    Sent {
        at_ms: u64,
    },
    /// The deadline has passed, and the buyer was owed a refund.
    Missed,
    /// It was sent, and the buyer's address was corrected afterwards. It still counts as sent, so that a correction
    /// gets nobody a refund. Since version 9 of the cluster.
    Readdressed {
        sent_ms: u64,
    },
    /// Its money goes back, or was never captured, so it must not be sent. Since version 9 of the cluster.
    Stopped,
}

/// The reason why the sellers of an order are not asked to send its tickets yet. No deadline runs meanwhile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryHold {
    Capture,
    Dispute,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub ticket: TicketId,
    pub seller: UserId,
    pub sold_ms: u64,
    pub deadline_ms: u64,
    pub stage: DeliveryStage,
}

impl Delivery {
    /// Returns the time by which a ticket has to be sent.
    pub(crate) fn deadline_ms(sold_ms: u64, starts_ms: Option<u64>) -> u64 {
        let before = |starts_ms: u64| starts_ms.saturating_sub(DAY_MS).max(sold_ms + HOUR_MS).min(starts_ms);
        starts_ms.map_or(sold_ms + 3 * DAY_MS, before)
    }

    pub fn sent_ms(&self) -> Option<u64> {
        match self.stage {
            DeliveryStage::Sent { at_ms: sent_ms } | DeliveryStage::Readdressed { sent_ms } => Some(sent_ms),
            DeliveryStage::Awaited | DeliveryStage::Reminded | DeliveryStage::Missed | DeliveryStage::Stopped => None,
        }
    }

    /// Returns the time of the reminder, and after it the deadline. The reminder comes a day before the deadline, or
    /// halfway if that is later.
    pub(crate) fn timer_ms(&self) -> Option<u64> {
        match self.stage {
            DeliveryStage::Awaited => {
                Some(self.deadline_ms - DAY_MS.min(self.deadline_ms.saturating_sub(self.sold_ms) / 2))
            }
            DeliveryStage::Reminded => Some(self.deadline_ms),
            DeliveryStage::Sent { .. }
            | DeliveryStage::Missed
            | DeliveryStage::Readdressed { .. }
            | DeliveryStage::Stopped => None,
        }
    }
}
