//! The events for which people get a mail.

use holdfast_events::wire::types::{
    CancelReason, DisputeStatus, OrderStatus, PaymentStatus, PlaceStatus, RefundAnswer, RefundStatus, TicketStatus,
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
    let version = message.envelope.version;
    match (message.envelope.event_type, &message.body) {
        (EventType::OrderCreated, Body::Order(order)) => {
            Some(Occasion::Locked { order: order.id, until: order.expires_at })
        }
        (EventType::OrderCompleted | EventType::OrderReinstated, Body::Order(order)) => {
            Some(Occasion::Sold { order: order.id })
        }
        (EventType::OrderCancelled, Body::Order(order)) => match order.reason? {
            CancelReason::Expired => Some(Occasion::Expired { order: order.id }),
            CancelReason::Withdrawn => Some(Occasion::Unavailable { order: order.id }),
            CancelReason::Buyer | CancelReason::Banned | CancelReason::PaymentFailed | CancelReason::Operator => None,
        },
        (EventType::OrderRefunded, Body::Order(order)) => match (order.status, order.refunded) {
            (OrderStatus::Complete, Some(refunded)) => Some(Occasion::PartlyRefunded { order: order.id, refunded }),
            (OrderStatus::Refunded, _) => Some(Occasion::SaleRefunded { order: order.id }),
            _ => None,
        },
        // Only the event of the answer itself has it.
        (EventType::OrderUpdated, Body::Order(order)) => {
            let answer = order.refund_request.as_ref()?.answer;
            (answer == Some(RefundAnswer::Refused)).then_some(Occasion::RefundRefused { order: order.id })
        }
        // A dispute changes the payment again after its refund, and the buyer already has a mail about that. Once the
        // seller has won the dispute, a refund is news.
        (EventType::PaymentUpdated, Body::Payment(payment)) => {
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
        (EventType::TicketUpdated, Body::Ticket(ticket)) if ticket.details_version == Some(version) => {
            let order = ticket.order_id.filter(|_| ticket.status == TicketStatus::Sold);
            order.map(|order| Occasion::Corrected { order, ticket: ticket.id })
        }
        // After any later change the price's version is lower than the ticket's.
        (EventType::TicketUpdated, Body::Ticket(ticket)) if ticket.price_version == version => {
            Some(Occasion::PriceChanged { ticket: ticket.id, price: ticket.price })
        }
        (EventType::LineOffered, Body::Place(place)) if place.status == PlaceStatus::Offered => {
            let until = place.offered_until?;
            Some(Occasion::Offered { ticket: place.ticket_id, user: place.user_id, until })
        }
        (EventType::UserResetRequested | EventType::UserVerificationRequested, Body::UserRequest(request)) => {
            Some(Occasion::Link { user: request.id, request: request.request_id })
        }
        (EventType::UserApiKeyCreated, _) => Some(Occasion::KeyCreated { user: UserId(message.envelope.entity) }),
        _ => None,
    }
}
