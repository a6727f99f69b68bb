//! Converts the ledger's types to the wire types, which events and the HTTP API share. Every match is exhaustive, so
//! that the compiler points here when the ledger gets a new variant.

use holdfast_ledger::entities::{self, Holding};
use holdfast_ledger::event::{Event, EventBody, More};
use holdfast_ledger::id::{CategoryId, OrderId, PlaceId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;

use super::message::Body;
use super::types::{
    Category, Expiration, NamedPrice, Order, OrderStatus, OrderTicket, Payment, Place, PlaceStatus, RefundAnswer,
    RefundRequest, RefundStatus, Show, Ticket, TicketStatus, User, UserRequest,
};
use super::values::{Price, Time};

impl Body {
    /// Returns the body of an event.
    pub(super) fn of(event: &Event) -> Body {
        let mut body = Body::first(event);
        body.add(&event.more);
        body
    }

    /// Returns the fields that events have had from the beginning.
    fn first(event: &Event) -> Body {
        let version = event.version;
        match &event.body {
            EventBody::Ticket { title, price_minor, price_version, currency, user, holding, withdrawn } => {
                let (price, state) = (Price::new(*price_minor, *currency), ticket_status(*holding, *withdrawn));
                Body::Ticket(ticket_body(event, title, price, *price_version, *currency, *user, state))
            }
            EventBody::Order { user, status, deadline_ms, currency, tickets, reason } => {
                Body::Order(order_body(event, *user, *status, *deadline_ms, *currency, tickets, *reason))
            }
            EventBody::Transfer { .. } => Body::Transfer(super::types::Transfer::of(event)),
            EventBody::Resale { .. } => Body::Resale(super::types::Resale::of(event)),
            EventBody::Expiration { order } => Body::Expiration(Expiration { order_id: *order }),
            EventBody::Refund { order, payment, user, reason, status, lines, currency, attempt, failure } => {
                Body::Refund(super::refunds::Refund {
                    id: holdfast_ledger::id::RefundId(event.entity),
                    version,
                    order_id: *order,
                    payment_id: *payment,
                    user_id: *user,
                    reason: (*reason).into(),
                    status: (*status).into(),
                    channel: Default::default(),
                    amount: Price::new(lines.iter().map(|line| line.amount_minor).sum(), *currency),
                    currency: *currency,
                    tickets: lines.iter().map(|line| super::refunds::RefundTicket::of(line, *currency)).collect(),
                    attempt: *attempt,
                    failure: failure.clone(),
                    silent: None,
                    unpaid: None,
                    undoes_import: None,
                })
            }
            // The fence matters only to the ledger and the payments service.
            EventBody::Payment {
                payment,
                order,
                user,
                attempt,
                status,
                next,
                amount_minor,
                currency,
                fence: _,
                intent_id,
                failure,
            } => Body::Payment(Payment {
                id: *payment,
                version,
                order_id: *order,
                user_id: *user,
                attempt: *attempt,
                stripe_id: intent_id.clone(),
                status: (*status).into(),
                next: next.map(Into::into),
                amount: Price::new(*amount_minor, *currency),
                currency: *currency,
                failure: failure.clone(),
                refunded: None,
                refund: None,
                refund_failure: None,
                dispute: None,
                fault: None,
            }),
            EventBody::User { user, banned, erased, verified, epoch } => Body::User(User {
                id: *user,
                version,
                banned: *banned,
                erased: *erased,
                verified: *verified,
                epoch: *epoch,
                order_id: None,
                news: None,
                show_id: None,
            }),
            EventBody::UserRequest { user, request, expires_ms } => Body::UserRequest(UserRequest {
                id: *user,
                version,
                request_id: *request,
                expires_at: Time { ms: *expires_ms },
            }),
            EventBody::Place { place, ticket, user, status } => {
                Body::Place(place_body(*place, version, *ticket, *user, *status))
            }
            EventBody::Show {
                organiser,
                status,
                name,
                venue,
                zone,
                starts_ms,
                sale_starts_ms,
                sale_ends_ms,
                currency,
            } => Body::Show(Show {
                id: ShowId(event.entity),
                version,
                user_id: *organiser,
                status: (*status).into(),
                name: name.clone(),
                venue: venue.clone(),
                city: None,
                address: None,
                production_id: None,
                ends_at: None,
                time_zone: zone.clone(),
                starts_at: Time { ms: *starts_ms },
                sale_starts_at: sale_starts_ms.map(|ms| Time { ms }),
                sale_ends_at: Time { ms: *sale_ends_ms },
                capacity: None,
                currency: *currency,
            }),
            EventBody::Notice { show, job, kind, user, recipient } => {
                Body::Notice(super::types::Notice::new(event, *show, *job, *kind, *user, recipient))
            }
            EventBody::Category { show, name, price_minor, prices, currency, capacity } => Body::Category(Category {
                id: CategoryId(event.entity),
                version,
                show_id: *show,
                name: name.clone(),
                price: Price::new(*price_minor, *currency),
                prices: prices.iter().map(|price| named_price(price, *currency)).collect(),
                currency: *currency,
                days: None,
                entry: None,
                closed: None,
                capacity: *capacity,
            }),
        }
    }

    /// Adds the fields of later cluster versions. Each is absent if it has nothing to report.
    fn add(&mut self, more: &More) {
        if let More::Silent(more) = more {
            match self {
                Body::Order(body) => body.silent = Some(true),
                Body::Refund(body) => body.silent = Some(true),
                _ => {}
            }
            return self.add(more);
        }
        if let (Body::Order(body), More::LineShows { shows, more }) = (&mut *self, more) {
            for (line, show) in body.tickets.iter_mut().zip(shows).chain(body.ticket.iter_mut().zip(shows)) {
                line.show_id = *show;
            }
            return self.add(more);
        }
        if let (Body::Order(body), More::Season { season, more }) = (&mut *self, more) {
            body.season_id = Some(*season);
            return self.add(more);
        }
        if let (Body::Order(body), More::StaffOrder { is_hold, external_id, more }) = (&mut *self, more) {
            body.hold = is_hold.then_some(true);
            body.external_id.clone_from(external_id);
            return self.add(more);
        }
        if let (Body::Order(body), More::BankTransfer { pay_by_ms, due_minor, step, more }) = (&mut *self, more) {
            body.bank_transfer = Some(super::bank_transfers::BankTransfer {
                reference: crate::bank_reference::reference(body.id),
                pay_by: Time { ms: *pay_by_ms },
                repayment_due: given_back(*due_minor, body.currency),
                step: step.map(Into::into),
            });
            return self.add(more);
        }
        if let (Body::Show(body), More::ShowCapacity { capacity, more }) = (&mut *self, more) {
            body.capacity = Some(*capacity);
            return self.add(more);
        }
        if let (Body::Category(body), More::TimedCategory { slot, sets, more }) = (&mut *self, more) {
            body.entry = slot.map(|slot| super::shows::Entry { after: slot.after, minutes: slot.minutes });
            body.closed = slot.is_some_and(|slot| slot.is_closed).then_some(true);
            body.prices.iter_mut().zip(sets).for_each(|(price, set_of)| price.set_of = *set_of);
            return self.add(more);
        }
        match (self, more) {
            (
                Body::Ticket(body),
                More::Ticket { starts_ms, timing, details_version, refunded }
                | More::ShowTicket { starts_ms, timing, details_version, refunded, .. },
            ) => {
                if let More::ShowTicket { show, category, .. } = more {
                    (body.show_id, body.category_id) = (Some(*show), *category);
                }
                body.starts_at = starts_ms.map(|ms| Time { ms });
                body.time_zone = timing.zone.clone();
                body.details_version = Some(*details_version).filter(|version| *version > 0);
                body.refunded = refunded.then_some(true);
            }
            (Body::Show(body), More::Date { production, city, address, ends_ms }) => {
                let given = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
                (body.city, body.address) = (given(city), given(address));
                (body.production_id, body.ends_at) = (Some(*production), ends_ms.map(|ms| Time { ms }));
            }
            (Body::Category(body), More::CategoryDays(days)) => body.days = Some(days.numbers().collect()),
            (Body::Order(body), More::Order { refunded_minor }) => {
                body.refunded = given_back(*refunded_minor, body.currency);
            }
            (Body::Order(body), More::Lock { from_waiting_list }) => body.from_waiting_list = Some(*from_waiting_list),
            (Body::Order(body), More::IssuedOrder { refunded_minor, issued }) => {
                body.refunded = given_back(*refunded_minor, body.currency);
                body.method = Some(issued.method.into());
            }
            (Body::Order(body), More::RefundedOrder { refunded_minor, issued, refund }) => {
                body.refunded = given_back(*refunded_minor, body.currency);
                body.method = issued.map(|issued| issued.method.into());
                let (reason, channel) = (refund.reason.into(), refund.channel.into());
                body.refund = Some(super::refunds::NamedRefund { id: refund.id, reason, channel });
            }
            (Body::Order(body), More::RefundRequest { refunded_minor, asked_ms, answer }) => {
                body.refunded = given_back(*refunded_minor, body.currency);
                body.refund_request = Some(refund_request(*asked_ms, answer.as_ref()));
            }
            (Body::Payment(body), More::Payment { refunded_minor, refund, dispute, fault }) => {
                body.refunded = given_back(*refunded_minor, body.currency);
                (body.refund, body.refund_failure) = refund.as_ref().map_or((None, None), refund_status);
                body.dispute = dispute.map(Into::into);
                body.fault = fault.clone();
            }
            (Body::Notice(body), More::UnpaidNotice) => body.awaits_bank_transfer = Some(true),
            (Body::User(body), More::News(news)) => body.news = Some((*news).into()),
            (Body::User(body), More::AwaitedShow { show }) => body.show_id = Some(*show),
            (Body::User(body), More::MovedOrder { order }) => body.order_id = Some(*order),
            (Body::Refund(body), More::Refund { channel }) => body.channel = (*channel).into(),
            (Body::Refund(body), More::RefundWithoutMoney { channel, is_unpaid, undoes_import }) => {
                body.channel = (*channel).into();
                body.unpaid = is_unpaid.then_some(true);
                body.undoes_import = undoes_import.then_some(true);
            }
            _ => {}
        }
    }
}

fn given_back(minor: u64, currency: Currency) -> Option<Price> {
    (minor > 0).then(|| Price::new(minor, currency))
}

fn refund_request(asked_ms: u64, answer: Option<&entities::RefundAnswer>) -> RefundRequest {
    let answer = answer.map(|answer| match answer {
        entities::RefundAnswer::Granted => RefundAnswer::Granted,
        entities::RefundAnswer::Refused { .. } => RefundAnswer::Refused,
    });
    RefundRequest { asked_at: Time { ms: asked_ms }, answer }
}

fn refund_status(refund: &entities::Refund) -> (Option<RefundStatus>, Option<String>) {
    match refund {
        entities::Refund::Pending => (Some(RefundStatus::Pending), None),
        entities::Refund::Failed { reason } => (Some(RefundStatus::Failed), Some(reason.clone())),
    }
}

fn ticket_body(
    event: &Event,
    title: &str,
    price: Price,
    price_version: u64,
    currency: Currency,
    user_id: UserId,
    (status, order_id): (TicketStatus, Option<OrderId>),
) -> Ticket {
    Ticket {
        id: TicketId(event.entity),
        version: event.version,
        title: title.to_string(),
        price,
        price_version,
        currency,
        user_id,
        order_id,
        status,
        starts_at: None,
        time_zone: None,
        details_version: None,
        show_id: None,
        category_id: None,
        refunded: None,
    }
}

fn order_body(
    event: &Event,
    user_id: UserId,
    status: entities::OrderStatus,
    deadline_ms: u64,
    currency: Currency,
    tickets: &[(TicketId, u64)],
    reason: Option<entities::CancelReason>,
) -> Order {
    let ticket = |(id, price_minor): &(TicketId, u64)| OrderTicket {
        id: *id,
        price: Price::new(*price_minor, currency),
        show_id: None,
    };
    let tickets: Vec<OrderTicket> = tickets.iter().map(ticket).collect();
    Order {
        id: OrderId(event.entity),
        version: event.version,
        status: order_status(status),
        user_id,
        expires_at: Time { ms: deadline_ms },
        ticket: if tickets.len() == 1 { tickets.first().cloned() } else { None },
        tickets,
        currency,
        reason: reason.map(Into::into),
        refunded: None,
        refund_request: None,
        refund: None,
        method: None,
        hold: None,
        from_waiting_list: None,
        silent: None,
        external_id: None,
        bank_transfer: None,
        season_id: None,
    }
}

fn place_body(id: PlaceId, version: u64, ticket_id: TicketId, user_id: UserId, status: entities::PlaceStatus) -> Place {
    let mut place = Place {
        id,
        version,
        ticket_id,
        user_id,
        status: PlaceStatus::Waiting,
        offered_until: None,
        order_id: None,
        reason: None,
    };
    match status {
        entities::PlaceStatus::Waiting => {}
        entities::PlaceStatus::Offered { deadline_ms } => {
            (place.status, place.offered_until) = (PlaceStatus::Offered, Some(Time { ms: deadline_ms }));
        }
        entities::PlaceStatus::Taken { order } => (place.status, place.order_id) = (PlaceStatus::Taken, Some(order)),
        entities::PlaceStatus::Left(reason) => {
            (place.status, place.reason) = (PlaceStatus::Left, Some(reason.into()));
        }
        entities::PlaceStatus::Passed => place.status = PlaceStatus::Passed,
    }
    place
}

/// Returns the status of a ticket, and the order that has locked or bought it.
pub fn ticket_status(holding: Holding, withdrawn: bool) -> (TicketStatus, Option<OrderId>) {
    match holding {
        Holding::Free if withdrawn => (TicketStatus::Withdrawn, None),
        Holding::Free => (TicketStatus::Available, None),
        Holding::Locked { order } => (TicketStatus::Locked, Some(order)),
        Holding::Offered { .. } => (TicketStatus::Offered, None),
        Holding::Sold { order } => (TicketStatus::Sold, Some(order)),
    }
}

pub fn named_price(price: &entities::NamedPrice, currency: Currency) -> NamedPrice {
    NamedPrice { name: price.name.clone(), price: Price::new(price.price_minor, currency), set_of: None }
}

pub fn order_status(status: entities::OrderStatus) -> OrderStatus {
    match status {
        entities::OrderStatus::Created => OrderStatus::Created,
        entities::OrderStatus::AwaitingPayment => OrderStatus::AwaitingPayment,
        entities::OrderStatus::Complete => OrderStatus::Complete,
        entities::OrderStatus::Cancelled(_) => OrderStatus::Cancelled,
        entities::OrderStatus::Refunded => OrderStatus::Refunded,
    }
}
