//! The seat and the event of a ticket, as many responses include them.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Ticket, TicketDetails};
use holdfast_ledger::id::ShowId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days::DaysView;
use crate::payouts::DeliveryName;

/// The seat that a ticket is for, and the event.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatView<'a> {
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    pub event_name: Option<Cow<'a, str>>,
    pub venue: Option<Cow<'a, str>>,
    pub section: Option<Cow<'a, str>>,
    pub row: Option<Cow<'a, str>>,
    pub seat: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    /// The end of an organised show, or that of its sale if it is later. Absent if neither is after the start.
    pub lasts_until: Option<Rfc3339>,
    #[serde(flatten)]
    pub admits: DaysView,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<Cow<'a, str>>,
    /// Absent for a ticket of an organised show.
    pub delivery: Option<DeliveryName>,
}

impl<'a> SeatView<'a> {
    pub fn new(ticket: &'a Ticket) -> SeatView<'a> {
        let seat = SeatView::of(ticket.show, &ticket.details, ticket.timing.zone.as_deref());
        SeatView {
            lasts_until: ticket.lasts_until_ms.map(rfc3339),
            admits: DaysView::of(ticket),
            delivery: DeliveryName::of(ticket),
            ..seat
        }
    }

    pub fn of(show_id: Option<ShowId>, details: &'a TicketDetails, time_zone: Option<&'a str>) -> SeatView<'a> {
        SeatView {
            show_id,
            event_name: details.event_name.as_deref().map(Cow::from),
            venue: details.venue.as_deref().map(Cow::from),
            section: details.section.as_deref().map(Cow::from),
            row: details.row.as_deref().map(Cow::from),
            seat: details.seat.as_deref().map(Cow::from),
            starts_at: details.starts_ms.map(rfc3339),
            lasts_until: None,
            admits: DaysView::default(),
            delivery: None,
            time_zone: time_zone.map(Cow::from),
        }
    }

    pub fn is_sent_by_seller(&self) -> bool {
        self.delivery == Some(DeliveryName::Seller)
    }
}
