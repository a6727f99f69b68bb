//! The record of one change, of which an entity's history consists.

use serde::{Deserialize, Serialize};

use crate::event_type::EventType;
use crate::id::OrderId;

/// One change of an entity: the entry that decided it, and its effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    pub index: u64,
    pub time_ms: u64,
    /// The type of the event that was emitted with the change.
    pub event_type: EventType,
    /// The order that a change of a ticket or payment concerns.
    pub order: Option<OrderId>,
}
