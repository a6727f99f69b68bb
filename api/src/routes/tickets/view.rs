//! The JSON representation of a ticket.

use std::borrow::Cow;

use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Holding, Ticket, TicketDetails, Timing};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::validity::resale_days_end_ms;
use holdfast_ledger::version::{SERVED_MIN, Version};
use holdfast_model::days::DaysView;
use holdfast_model::listings::ListedWith;
use holdfast_model::payouts::DeliveryName;
use holdfast_model::tickets::TicketView;
use holdfast_raft::node::Consistency;

use crate::app::clock::ReadTime;
use crate::app::{App, Ledger};
use crate::extract::session::Caller;

/// Makes views of the tickets of one state.
#[derive(Clone, Copy)]
pub struct Views {
    /// The cluster version, whose rules decide when a sale ends.
    version: Version,
    /// The time of the read.
    now_ms: u64,
    /// The signed-in user who reads them.
    reader: Option<UserId>,
}

impl Views {
    pub fn new(version: Version, now_ms: u64) -> Views {
        Views { version, now_ms, reader: None }
    }

    /// Returns views that also have the members which only a ticket's seller may read.
    pub fn read_by(self, caller: Option<&Caller>) -> Views {
        Views { reader: caller.map(|caller| caller.signed_in.user), ..self }
    }

    /// Returns views of tickets that this node has just read.
    pub async fn now(app: &App) -> Views {
        let version = |state: &Ledger| Ok(state.meta().version);
        let seen = app.read(Consistency::Stale, version).await;
        // This read fails only if the node has stopped, and then the response does not matter.
        seen.map_or(Views::new(SERVED_MIN, 0), |seen| Views::new(seen.value, seen.now_ms))
    }

    pub fn of<'a>(&self, id: TicketId, ticket: &'a Ticket) -> TicketView<'a> {
        let for_seller = |text: &'a Option<String>| text.as_deref().filter(|_| self.reader == Some(ticket.seller));
        TicketView {
            external_id: for_seller(&ticket.external_id).map(Cow::from),
            withdrawal_reason: for_seller(&ticket.tagged.barred).map(Cow::from),
            sale_ends_at: self.end_of_day_resale(ticket).or(ticket.details.sale_ends_ms).map(rfc3339),
            sale_ended: self.has_ended(ticket).then_some(true),
            ..ticket_view(id, ticket)
        }
    }

    /// Returns a ticket as its own route shows it: with the end of its lock, and whether its seller is gone.
    pub fn whole<'a>(
        &self,
        (id, ticket): (TicketId, &'a Ticket),
        (until_ms, time): (Option<u64>, ReadTime),
        is_seller_gone: bool,
    ) -> TicketView<'a> {
        TicketView { seller_gone: is_seller_gone.then_some(true), ..held_until(self.of(id, ticket), until_ms, time) }
    }

    /// Returns whether the sale of a ticket has ended, although it is neither sold nor withdrawn.
    pub fn has_ended(&self, ticket: &Ticket) -> bool {
        let is_open = !ticket.withdrawn && !matches!(ticket.holding, Holding::Sold { .. });
        is_open && self.has_passed(self.end_of_day_resale(ticket).or(ticket.sale_ends_ms(self.version)))
    }

    /// Returns the end of a listing's last day or slot, if its show sells for longer.
    fn end_of_day_resale(&self, ticket: &Ticket) -> Option<u64> {
        let slot_end_ms = ticket.slot.as_ref().map(|(_, span)| span.end);
        let ends_ms = slot_end_ms
            .or(resale_days_end_ms(&ticket.day_spans, self.version))
            .filter(|_| ticket.resale_of.is_some())?;
        ticket.sale_ends_ms(self.version).is_none_or(|sale_ms| ends_ms < sale_ms).then_some(ends_ms)
    }

    /// Returns whether the sale of a new ticket with these details would have ended already. The rule is that of
    /// [`Ticket::sale_ends_ms`].
    pub fn would_have_ended(&self, details: &TicketDetails, timing: &Timing) -> bool {
        let at_start = !timing.sells_after_start;
        self.has_passed(details.sale_ends_ms.or(details.starts_ms.filter(|_| at_start)))
    }

    fn has_passed(&self, ends_ms: Option<u64>) -> bool {
        ends_ms.is_some_and(|ends_ms| self.now_ms >= ends_ms)
    }
}

/// Adds the end of the lock or offer.
pub fn held_until<'a>(mut view: TicketView<'a>, until_ms: Option<u64>, time: ReadTime) -> TicketView<'a> {
    view.reserved_until = until_ms.map(rfc3339);
    view.reserved_for_seconds = until_ms.map(|until_ms| time.seconds_until(until_ms));
    view
}

pub fn ticket_view<'a>(id: TicketId, ticket: &'a Ticket) -> TicketView<'a> {
    let order_id = match ticket.holding {
        Holding::Locked { order } | Holding::Sold { order } => Some(order),
        Holding::Free | Holding::Offered { .. } => None,
    };
    let (details, DaysView { days, day_times, entry }) = (&ticket.details, DaysView::of(ticket));
    TicketView {
        days,
        day_times,
        entry,
        id,
        title: Cow::from(&ticket.title),
        price: Price::new(ticket.price_minor, ticket.currency),
        user_id: ticket.seller,
        version: ticket.version,
        order_id,
        status: convert::ticket_status(ticket.holding, ticket.withdrawn).0,
        line_length: ticket.waiting,
        reserved_until: None,
        reserved_for_seconds: None,
        currency: ticket.currency,
        price_version: ticket.price_version,
        details_version: ticket.details_version,
        next_price: ticket.price_next_minor.map(|minor| Price::new(minor, ticket.currency)),
        external_id: None,
        show_id: ticket.show,
        category_id: ticket.allocation.map(|allocation| allocation.category),
        resale_of: ticket.resale_of.map(|of| of.ticket),
        resold_as: ticket.custody.resold_as,
        seller_gone: None,
        delivery: DeliveryName::of(ticket),
        note: ticket.tagged.note.as_deref().map(Cow::from),
        face_value: ticket.tagged.face_value_minor.map(|minor| Price::new(minor, ticket.currency)),
        listing: ticket
            .tagged
            .group
            .as_ref()
            .map(|it| ListedWith { split: it.split.into(), ticket_ids: it.tickets.clone() }),
        withdrawn_by_operator: ticket.tagged.barred.as_ref().map(|_| true),
        withdrawal_reason: None,
        event_name: details.event_name.as_deref().map(Cow::from),
        venue: details.venue.as_deref().map(Cow::from),
        section: details.section.as_deref().map(Cow::from),
        row: details.row.as_deref().map(Cow::from),
        seat: details.seat.as_deref().map(Cow::from),
        starts_at: details.starts_ms.map(rfc3339),
        sale_ends_at: details.sale_ends_ms.map(rfc3339),
        time_zone: ticket.timing.zone.as_deref().map(Cow::from),
        sells_after_start: ticket.timing.sells_after_start.then_some(true),
        sale_ended: None,
        refunded: ticket.refunded.map(|_| true),
        created_at: rfc3339(ticket.created_ms),
    }
}
