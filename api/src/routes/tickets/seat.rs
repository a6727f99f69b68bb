//! The seat and the event of a ticket, for responses about orders, sales and lines.

use std::borrow::Cow;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Ticket, TicketDetails};
use holdfast_ledger::id::ShowId;

use crate::model::days::DaysView;
use crate::model::payouts::DeliveryName;
use crate::model::seat::SeatView;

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
}
