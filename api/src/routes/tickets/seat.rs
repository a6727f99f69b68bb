//! The seat and the event of a ticket, for responses about orders, sales and lines.

use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Ticket, TicketDetails};
use holdfast_ledger::id::ShowId;
use serde::Serialize;
use utoipa::ToSchema;

use crate::wire::shapes::{EntityId, Time};

/// The seat that a ticket is for, and the event.
#[derive(Clone, Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatView<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    show_id: Option<ShowId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    event_name: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    venue: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    section: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    row: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    starts_at: Option<Rfc3339>,
    /// The IANA name of the venue's time zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    time_zone: Option<&'a str>,
}

impl<'a> SeatView<'a> {
    pub fn new(ticket: &'a Ticket) -> SeatView<'a> {
        SeatView::of(ticket.show, &ticket.details, ticket.timing.zone.as_deref())
    }

    pub fn of(show_id: Option<ShowId>, details: &'a TicketDetails, time_zone: Option<&'a str>) -> SeatView<'a> {
        SeatView {
            show_id,
            event_name: details.event_name.as_deref(),
            venue: details.venue.as_deref(),
            section: details.section.as_deref(),
            row: details.row.as_deref(),
            seat: details.seat.as_deref(),
            starts_at: details.starts_ms.map(rfc3339),
            time_zone,
        }
    }
}
