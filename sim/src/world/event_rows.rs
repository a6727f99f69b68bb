//! Converts the ledger's events to the plain rows that the checks read.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{
    ARRIVED_LATE, CancelReason, Holding, JobKind, OrderStatus, PaymentStatus, PaymentStep, RefundReason, RefundStatus,
    ResaleStatus, ShowStatus, TransferStatus, awaits_decision,
};
use holdfast_ledger::event::{Event, EventBody, EventType, More};

use crate::checks::evidence::{Cause, Refund, Resale, ResaleStage, Row, Stage, Subject};
use crate::clients::request::Listing;

/// Converts an event. `clusters` has the cluster id of each lineage.
pub(super) fn row(event: Event, clusters: &BTreeMap<u16, String>) -> Row {
    let cluster = clusters.get(&event.lineage).map_or("", String::as_str);
    let subject = subject(event.event_type, &event.body, &event.more);
    let (user, detail) = match event.body {
        EventBody::Ticket { user, price_version, .. } => {
            (user.to_string(), if price_version == event.version { "price" } else { "" })
        }
        EventBody::Order { user, reason, .. } => {
            let detail = match reason {
                Some(CancelReason::Expired) => "expired",
                Some(CancelReason::Buyer) => "buyer",
                _ => "",
            };
            (user.to_string(), detail)
        }
        EventBody::Payment { user, status, .. } => {
            (user.to_string(), if status == PaymentStatus::Refunded { "refunded" } else { "" })
        }
        EventBody::User { user, banned, .. } => (user.to_string(), if banned { "banned" } else { "" }),
        EventBody::Refund { user, failure: Some(failure), .. } if awaits_decision(&failure) => {
            (user.to_string(), "undecided")
        }
        EventBody::UserRequest { user, .. }
        | EventBody::Place { user, .. }
        | EventBody::Refund { user, .. }
        | EventBody::Transfer { sender: user, .. } => (user.to_string(), ""),
        EventBody::Resale { reseller, status, .. } => (
            reseller.to_string(),
            if matches!(status, ResaleStatus::Sold { refund_minor: 1.. }) { "refunded" } else { "" },
        ),
        EventBody::Notice { user, kind, .. } => (user.to_string(), notice(kind)),
        EventBody::Expiration { .. } | EventBody::Show { .. } | EventBody::Category { .. } => (String::new(), ""),
    };
    Row {
        seq: event.seq,
        index: event.index,
        time_ms: event.time_ms,
        id: format!("{cluster}:{}:{}", event.lineage, event.seq),
        kind: event.event_type.name().into(),
        entity: event.entity.to_string(),
        version: event.version,
        user,
        detail: detail.into(),
        subject,
    }
}

fn notice(kind: JobKind) -> &'static str {
    match kind {
        JobKind::Cancellation => "cancellation",
        JobKind::Move => "move",
        JobKind::Message => "message",
        JobKind::Reminder => "reminder",
    }
}

fn cause(reason: RefundReason) -> Cause {
    match reason {
        RefundReason::Operator | RefundReason::Request | RefundReason::Move => Cause::Tickets,
        RefundReason::Amount => Cause::Amount,
        RefundReason::Resale => Cause::Resale,
        RefundReason::Cancellation => Cause::Cancellation,
        RefundReason::Provider => Cause::Provider,
    }
}

fn subject(event_type: EventType, body: &EventBody, more: &More) -> Subject {
    match body {
        EventBody::Ticket { title, withdrawn, holding, .. } => match Listing::from_title(title) {
            Some(listing) => Subject::Listing { place: listing.place, is_withdrawn: *withdrawn },
            None if *holding == Holding::Free && !withdrawn => Subject::FreeTicket,
            None => Subject::Other,
        },
        EventBody::Order { status, tickets, .. } => {
            let stage = match status {
                OrderStatus::Created | OrderStatus::AwaitingPayment => Stage::Locked,
                OrderStatus::Complete => Stage::Sold,
                OrderStatus::Cancelled(_) => Stage::Released,
                OrderStatus::Refunded => Stage::Refunded,
            };
            let (tickets, prices_minor) = tickets.iter().map(|(ticket, price)| (ticket.to_string(), *price)).unzip();
            let more = if let More::LineShows { more, .. } = more { more } else { more };
            let more = if let More::Season { more, .. } = more { more } else { more };
            let more = if let More::BankTransfer { more, .. } = more { more } else { more };
            let more = if let More::StaffOrder { more, .. } = more { more } else { more };
            let refunded_minor = match more {
                More::Order { refunded_minor }
                | More::RefundedOrder { refunded_minor, .. }
                | More::IssuedOrder { refunded_minor, .. }
                | More::RefundRequest { refunded_minor, .. } => *refunded_minor,
                _ => 0,
            };
            Subject::Order { tickets, prices_minor, stage, refunded_minor }
        }
        EventBody::Payment {
            order,
            status: status @ (PaymentStatus::Captured | PaymentStatus::Refunded),
            next,
            failure,
            ..
        } => {
            // Late money goes back without the tickets, which another payment may have bought.
            let has_paid = failure.as_deref() != Some(ARRIVED_LATE);
            let is_refunding = has_paid && (*status == PaymentStatus::Refunded || *next == Some(PaymentStep::Refund));
            Subject::Payment { order: order.to_string(), is_refunding }
        }
        EventBody::Refund { order, reason, status, lines, .. } => Subject::Refund(Refund {
            order: order.to_string(),
            cause: cause(*reason),
            lines: lines.iter().map(|line| (line.ticket.to_string(), line.amount_minor)).collect(),
            is_done: *status == RefundStatus::Done,
            has_failed: *status == RefundStatus::Failed,
            channel: match more {
                More::Refund { channel } | More::RefundWithoutMoney { channel, .. } => Some(*channel),
                _ => None,
            },
        }),
        EventBody::Transfer { tickets, status: TransferStatus::Accepted { by }, .. }
            if event_type == EventType::TransferAccepted =>
        {
            Subject::Transfer {
                tickets: tickets.iter().map(|(ticket, _)| ticket.to_string()).collect(),
                issues: tickets.iter().map(|(_, issue)| *issue).collect(),
                recipient: by.to_string(),
            }
        }
        EventBody::Resale { order, ticket, listing, price_minor, status, .. } => Subject::Resale(Resale {
            order: order.to_string(),
            ticket: ticket.to_string(),
            listing: listing.to_string(),
            price_minor: *price_minor,
            stage: match status {
                ResaleStatus::Listed => ResaleStage::Listed,
                ResaleStatus::Sold { .. } => ResaleStage::Sold,
                ResaleStatus::Ended(_) => ResaleStage::Ended,
            },
        }),
        EventBody::Show { status: ShowStatus::Cancelled, .. } => Subject::Cancellation,
        EventBody::Show { starts_ms, .. } if event_type == EventType::ShowMoved => {
            Subject::Move { starts_ms: *starts_ms }
        }
        EventBody::Notice { show, .. } => Subject::Notice { show: show.to_string() },
        EventBody::Category { capacity: Some(capacity), .. } => Subject::Category { capacity: *capacity },
        _ => Subject::Other,
    }
}
