//! The email with a credit note that no other email carries: after the cancellation of a show, whose notice comes before
//! the refund, and after a payment that was never captured.

use holdfast_events::wire::refunds::{RefundChannel, RefundReason, RefundState};
use holdfast_events::wire::types::CancelReason;

use super::prelude::*;
use crate::notifications::receipts;

const CREDIT_NOTE: Template = Template::unlimited("credit-note");
pub(super) const TEMPLATES: &[Template] = &[CREDIT_NOTE];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let (id, cause) = match received.kind() {
        (EventType::RefundRequested | EventType::RefundUpdated, Body::Refund(refund))
            if (refund.status, refund.reason) == (RefundState::Done, RefundReason::Cancellation)
                && !matches!(refund.channel, RefundChannel::Manual | RefundChannel::BoxOffice) =>
        {
            (refund.order_id, "email-refund-cancelled-show-been")
        }
        (EventType::OrderCancelled, Body::Order(order)) if order.reason == Some(CancelReason::PaymentFailed) => {
            (order.id, "email-payment-never-collected-order")
        }
        _ => return Ok(()),
    };
    if receipts::issued_at(&mailer.api, id, about.time_ms).await?.is_empty() {
        return Ok(());
    }
    let content = |order: &Order| {
        // After an exchange, an order can have tickets for a date that still takes place.
        let purchase = match &received.message.body {
            Body::Refund(refund) if order.show().is_none() => {
                order.purchase_of(&Vec::from_iter(refund.tickets.iter().map(|line| line.id)))
            }
            _ => order.purchase(),
        };
        EmailContent::new(CREDIT_NOTE, about, t!("email-credit-note-event", event = purchase.event), t!(BUYER))
            .says(t!(cause))
            .says(t!("email-credit-note-attached"))
            .about_money(about, t!("email-show-the-order"), purchase)
    };
    mailer.tell_buyer(id, content).await
}
