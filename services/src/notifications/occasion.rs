//! The events for which people get a mail.

use holdfast_events::wire::types::{
    self, CancelReason, DisputeStatus, OrderStatus, PaymentStatus, PlaceStatus, RefundAnswer, RefundStatus,
    TicketStatus,
};
use holdfast_events::wire::{Body, Message, Price, Time};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, RequestId, TicketId, UserId};

/// A reason to write, with the values that only its event has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Occasion {
    Locked {
        order: OrderId,
        until: Time,
    },
    /// The buyer has paid. The sellers are written to as well.
    Sold {
        order: OrderId,
    },
    Expired {
        order: OrderId,
    },
    /// The lock has ended because its tickets are no longer for sale, as after a ban of their seller.
    Unavailable {
        order: OrderId,
    },
    /// All money is back with the buyer.
    Refunded {
        order: OrderId,
    },
    /// A part of the money is back with the buyer.
    PartlyRefunded {
        order: OrderId,
        /// All refunds so far.
        refunded: Price,
    },
    RefundFailed {
        order: OrderId,
    },
    /// The buyer's bank has returned the money after a dispute.
    ChargedBack {
        order: OrderId,
    },
    /// The buyer has asked for a refund, and does not get it.
    RefundRefused {
        order: OrderId,
    },
    /// The order has ended with its refund, so its tickets are the sellers' again.
    SaleRefunded {
        order: OrderId,
    },
    /// The seller has corrected a sold ticket: its date, its place or its seat.
    Corrected {
        order: OrderId,
        ticket: TicketId,
    },
    /// Everybody who watches the ticket gets a mail.
    PriceChanged {
        ticket: TicketId,
        price: Price,
    },
    Offered {
        ticket: TicketId,
        user: UserId,
        until: Time,
    },
    /// An API key was created for the user's account.
    KeyCreated {
        user: UserId,
    },
    /// A user has requested a link. The request contains its purpose.
    Link {
        user: UserId,
        request: RequestId,
    },
}

/// Returns the occasion that an event is, if it is one.
pub(super) fn of(message: &Message) -> Option<Occasion> {
    let (envelope, body) = (&message.envelope, &message.body);
    let order = OrderId(envelope.entity);
    match envelope.event_type {
        EventType::OrderCreated => as_order(body).map(|body| Occasion::Locked { order, until: body.expires_at }),
        EventType::OrderCompleted | EventType::OrderReinstated => Some(Occasion::Sold { order }),
        EventType::OrderCancelled => match as_order(body)?.reason? {
            CancelReason::Expired => Some(Occasion::Expired { order }),
            CancelReason::Withdrawn => Some(Occasion::Unavailable { order }),
            CancelReason::Buyer | CancelReason::Banned | CancelReason::PaymentFailed | CancelReason::Operator => None,
        },
        EventType::OrderRefunded => match as_order(body).map(|body| (body.status, body.refunded))? {
            (OrderStatus::Complete, Some(refunded)) => Some(Occasion::PartlyRefunded { order, refunded }),
            (OrderStatus::Refunded, _) => Some(Occasion::SaleRefunded { order }),
            _ => None,
        },
        // Only the event of the answer itself has it.
        EventType::OrderUpdated => {
            let answer = as_order(body)?.refund_request.as_ref()?.answer;
            (answer == Some(RefundAnswer::Refused)).then_some(Occasion::RefundRefused { order })
        }
        EventType::PaymentUpdated => of_payment(body),
        EventType::TicketUpdated => of_ticket(body, envelope.version),
        EventType::LineOffered => {
            let Body::Place(place) = body else { return None };
            let until = place.offered_until.filter(|_| place.status == PlaceStatus::Offered)?;
            Some(Occasion::Offered { ticket: place.ticket_id, user: place.user_id, until })
        }
        EventType::UserResetRequested | EventType::UserVerificationRequested => {
            let Body::UserRequest(request) = body else { return None };
            Some(Occasion::Link { user: request.id, request: request.request_id })
        }
        EventType::UserApiKeyCreated => Some(Occasion::KeyCreated { user: UserId(envelope.entity) }),
        // A move reaches its buyers through the `ticket:updated` of each sold ticket.
        EventType::ShowMoved => None,
        EventType::TicketCreated
        | EventType::ExpirationComplete
        | EventType::PaymentCreated
        | EventType::PaymentRequested
        | EventType::UserCreated
        | EventType::UserUpdated
        | EventType::UserBanned
        | EventType::LineJoined
        | EventType::LineTaken
        | EventType::LineLeft
        | EventType::LinePassed
        | EventType::ShowCreated
        | EventType::ShowUpdated
        | EventType::CategoryCreated
        | EventType::CategoryUpdated => None,
    }
}

fn as_order(body: &Body) -> Option<&types::Order> {
    if let Body::Order(order) = body { Some(order) } else { None }
}

/// A dispute changes the payment again after its refund, and the buyer already has an email about that. Once the seller
/// has won the dispute, a refund is news.
fn of_payment(body: &Body) -> Option<Occasion> {
    let Body::Payment(payment) = body else { return None };
    let order = payment.order_id;
    match (payment.status, payment.refund, payment.dispute) {
        (PaymentStatus::Refunded, _, None | Some(DisputeStatus::Won)) => Some(Occasion::Refunded { order }),
        // A part that was refunded before is recorded again after the failure.
        (_, Some(RefundStatus::Failed), None) if payment.refunded.is_some() => None,
        (_, Some(RefundStatus::Failed), None) => Some(Occasion::RefundFailed { order }),
        (PaymentStatus::Captured, _, Some(DisputeStatus::Lost)) => Some(Occasion::ChargedBack { order }),
        _ => None,
    }
}

fn of_ticket(body: &Body, version: u64) -> Option<Occasion> {
    let Body::Ticket(ticket) = body else { return None };
    if ticket.details_version == Some(version) {
        let order = ticket.order_id.filter(|_| ticket.status == TicketStatus::Sold);
        return order.map(|order| Occasion::Corrected { order, ticket: ticket.id });
    }
    // After any later change the price's version is lower than the ticket's.
    (ticket.price_version == version).then_some(Occasion::PriceChanged { ticket: ticket.id, price: ticket.price })
}
