//! The events that changes of entities emit.
//!
//! `changes/` makes the changes, `outbox.rs` stores the events, and `history.rs` the changes behind them.

use crate::entities::{
    BankTransfer, Category, Change, NamedPrice, Order, OrderStatus, Payment, Place, Show, Ticket, User,
};
use crate::entry::Entry;
use crate::event::{EventBody, EventType, More};
use crate::id::{CategoryId, OrderId, PaymentId, PlaceId, ShowId, TicketId, UserId};
use crate::money::Currency;
pub(crate) use crate::storage::event_row::Emitted;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Emits the event that the original application sends along with `order:cancelled`. It repeats the order's version,
    /// because it is no separate change.
    pub fn emit_expiration(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let body = EventBody::Expiration { order: id };
        let event_type = EventType::ExpirationComplete;
        self.add_event(Emitted { event_type, entity: id.0, version: order.version, body, more: More::Nothing })
    }

    /// Writes the event and the history of an order's change, with the shows of its lines. The caller writes the order.
    pub fn emit_order(&mut self, mut emitted: Emitted, order: &mut Order) -> Result<(), StoreError> {
        if let Some(season) = order.season() {
            emitted.more = More::Season { season: season.id, more: Box::new(emitted.more) };
        }
        if self.has(Feature::LineShows) && !order.shows.is_empty() {
            emitted.more = More::LineShows { shows: self.line_shows(order)?, more: Box::new(emitted.more) };
        }
        self.emit_before_row(emitted, None, &mut order.last_changes)
    }

    fn line_shows(&self, order: &Order) -> Result<Vec<Option<ShowId>>, StoreError> {
        // The usual order has one show and no loose ticket, so its tickets need not be read.
        if let [show] = order.shows[..]
            && order.terms.iter().filter(|terms| terms.category.is_some()).count() == order.lines.len()
        {
            return Ok(vec![Some(show); order.lines.len()]);
        }
        if let Some(season) = order.season().filter(|_| order.exchanged().is_empty()) {
            return Ok((0..order.lines.len()).map(|at| Some(season.dates[season.date_of(at)])).collect());
        }
        let show_of = |ticket: Ticket| ticket.allocation.and(ticket.show);
        order.lines.iter().map(|line| Ok(self.ticket(line.ticket)?.and_then(show_of))).collect()
    }

    /// Writes the event and the history of a change. The entity's row has no changes.
    pub fn emit(&mut self, emitted: Emitted) -> Result<(), StoreError> {
        self.add_change(&emitted, None, None)?;
        self.add_event(emitted)
    }

    /// Writes the event and the history of a change. The caller then writes the entity's row, which has its last
    /// changes. `about` is the order that a change of a ticket or payment concerns.
    pub fn emit_before_row(
        &mut self,
        emitted: Emitted,
        about: Option<OrderId>,
        last_changes: &mut Vec<Change>,
    ) -> Result<(), StoreError> {
        self.add_change(&emitted, about, Some(last_changes))?;
        self.add_event(emitted)
    }
}

pub(crate) fn ticket_event(event_type: EventType, id: TicketId, ticket: &Ticket) -> Emitted {
    let body = EventBody::Ticket {
        title: ticket.title.clone(),
        price_minor: ticket.price_minor,
        price_version: ticket.price_version,
        currency: ticket.currency,
        user: ticket.seller,
        holding: ticket.holding,
        withdrawn: ticket.withdrawn,
    };
    let (starts_ms, timing) = (ticket.details.starts_ms, ticket.timing.clone());
    let (details_version, refunded) = (ticket.details_version, ticket.refunded.is_some());
    let category = ticket.allocation.map(|allocation| allocation.category);
    let more = match ticket.show {
        Some(show) => More::ShowTicket { starts_ms, timing, details_version, refunded, show, category },
        None => More::Ticket { starts_ms, timing, details_version, refunded },
    };
    Emitted { event_type, entity: id.0, version: ticket.version, body, more }
}

pub(crate) fn order_event(event_type: EventType, id: OrderId, order: &Order) -> Emitted {
    let refunded_minor = order.refunded_minor;
    let more =
        order.issued.map_or(More::Order { refunded_minor }, |issued| More::IssuedOrder { refunded_minor, issued });
    order_event_with(event_type, id, order, more)
}

/// Returns an event of an order with other further fields than the usual ones.
pub(crate) fn order_event_with(event_type: EventType, id: OrderId, order: &Order, mut more: More) -> Emitted {
    let body = EventBody::Order {
        user: order.user,
        status: order.status,
        deadline_ms: order.deadline_ms,
        currency: order.currency,
        tickets: order.lines.iter().map(|line| (line.ticket, line.price_minor)).collect(),
        reason: match order.status {
            OrderStatus::Cancelled(reason) => Some(reason),
            _ => None,
        },
    };
    if order.is_hold() || order.tagged.external_id.is_some() {
        let external_id = order.tagged.external_id.clone();
        more = More::StaffOrder { is_hold: order.is_hold(), external_id, more: Box::new(more) };
    }
    if let Some(BankTransfer { pay_by_ms, due_minor, .. }) = order.bank_transfer() {
        more = More::BankTransfer { pay_by_ms, due_minor, step: None, more: Box::new(more) };
    }
    Emitted { event_type, entity: id.0, version: order.version, body, more }
}

pub(crate) fn payment_event(event_type: EventType, id: PaymentId, payment: &Payment) -> Emitted {
    let (status, refunded_minor, refund) = payment.shown();
    let body = EventBody::Payment {
        payment: id,
        order: payment.order,
        user: payment.user,
        attempt: payment.attempt,
        status,
        next: payment.next,
        amount_minor: payment.amount_minor,
        currency: payment.currency,
        fence: payment.fence,
        intent_id: payment.intent_id.clone(),
        failure: payment.failure.clone(),
    };
    let more = More::Payment { refunded_minor, refund, dispute: payment.dispute, fault: payment.fault.clone() };
    Emitted { event_type, entity: id.0, version: payment.version, body, more }
}

pub(crate) fn place_event(event_type: EventType, id: PlaceId, place: &Place) -> Emitted {
    let Place { version, ticket, user, status, .. } = *place;
    let body = EventBody::Place { place: id, ticket, user, status };
    Emitted { event_type, entity: id.0, version, body, more: More::Nothing }
}

pub(crate) fn user_event(event_type: EventType, id: UserId, user: &User) -> Emitted {
    let User { banned, erased, verified, epoch, .. } = *user;
    let body = EventBody::User { user: id, banned, erased, verified, epoch };
    Emitted { event_type, entity: id.0, version: user.version, body, more: More::Nothing }
}

/// Returns `None` for an open show, which emits no events.
pub(crate) fn show_event(event_type: EventType, id: ShowId, show: &Show) -> Option<Emitted> {
    let body = EventBody::Show {
        organiser: show.organiser?,
        status: show.status,
        name: show.details.name.clone(),
        venue: show.details.venue.clone(),
        zone: show.details.zone.clone(),
        starts_ms: show.details.starts_ms,
        sale_starts_ms: show.details.sale_starts_ms,
        sale_ends_ms: show.sale_ends_ms(),
        currency: show.currency,
    };
    let more = show.stored_production.map_or(More::Nothing, |production| {
        let (city, address) = (show.details.city.clone(), show.extras.address.clone());
        More::Date { production, city, address, ends_ms: show.extras.ends_ms }
    });
    let more = match show.capacity() {
        Some(capacity) => More::ShowCapacity { capacity, more: Box::new(more) },
        None => more,
    };
    Some(Emitted { event_type, entity: id.0, version: show.version, body, more })
}

pub(crate) fn category_event(
    event_type: EventType,
    id: CategoryId,
    category: &Category,
    currency: Currency,
) -> Emitted {
    let public = category.prices.iter().filter(|price| price.rules.code.is_none());
    let sets = Vec::from_iter(public.clone().map(|price| price.rules.tagged.set_of));
    let body = EventBody::Category {
        show: category.show,
        name: category.name.clone(),
        price_minor: category.price_minor,
        prices: public.map(|price| NamedPrice { name: price.name.clone(), price_minor: price.price_minor }).collect(),
        currency,
        capacity: category.capacity(),
    };
    let more = category.days.map_or(More::Nothing, More::CategoryDays);
    let more = match category.slot.is_some() || sets.iter().any(Option::is_some) {
        true => More::TimedCategory { slot: category.slot, sets, more: Box::new(more) },
        false => more,
    };
    Emitted { event_type, entity: id.0, version: category.version, body, more }
}
