//! Places in the line for a ticket that another buyer has locked.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::TicketStatus;
use holdfast_ledger::id::TicketId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::seat::SeatView;
use crate::statuses;
use crate::times::countdown;

/// The caller's place in the line for a ticket.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = PlaceInLine)]
#[serde(rename_all = "camelCase")]
pub struct PlaceView<'a> {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    pub title: Cow<'a, str>,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[schema(value_type = statuses::TicketStatus)]
    pub ticket_status: TicketStatus,
    /// `none`, `waiting`, or `offered`: the ticket is reserved for the caller, who accepts by ordering it.
    pub status: Cow<'static, str>,
    /// Position in the line, from 1, including the buyer who holds the offer; `null` if the caller is not waiting.
    #[serialize_always]
    pub position: Option<u32>,
    /// Buyers in the line.
    pub line_length: u32,
    pub joined_at: Option<Rfc3339>,
    pub offered_until: Option<Rfc3339>,
    /// By ledger time.
    pub offer_expires_in_seconds: Option<u64>,
    /// The end of the current lock or offer on the ticket, unless it is extended.
    pub reserved_until: Option<Rfc3339>,
    /// The seconds until then, by ledger time.
    pub reserved_for_seconds: Option<u64>,
    pub server_time: Rfc3339,
}

impl PlaceView<'_> {
    pub fn is_in_line(&self) -> bool {
        self.status != "none"
    }

    pub fn is_offered(&self) -> bool {
        self.status == "offered"
    }

    pub fn position(&self) -> u32 {
        self.position.unwrap_or_default()
    }

    pub fn offer_s(&self) -> u64 {
        self.offer_expires_in_seconds.unwrap_or_default()
    }

    pub fn countdown(&self) -> String {
        countdown(self.offer_s())
    }
}
