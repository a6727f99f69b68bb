//! Emails about money that goes back: refunds, rejected requests and lost disputes. None of them is limited.

use holdfast_events::wire::Price;
use holdfast_events::wire::types::{self, DisputeStatus, OrderStatus, PaymentStatus, RefundAnswer, RefundStatus};

use super::prelude::*;

const REFUNDED: Template = Template::unlimited("refunded");
const PARTLY_REFUNDED: Template = Template::unlimited("partly-refunded");
const REFUND_FAILED: Template = Template::unlimited("refund-failed");
const CHARGED_BACK: Template = Template::unlimited("charged-back");
const REFUND_REFUSED: Template = Template::unlimited("refund-refused");
const SALE_REFUNDED: Template = Template::unlimited("sale-refunded");
pub(super) const TEMPLATES: &[Template] =
    &[REFUNDED, PARTLY_REFUNDED, REFUND_FAILED, CHARGED_BACK, REFUND_REFUSED, SALE_REFUNDED];

pub(super) async fn handle(mailer: &Mailer, received: &Received, about: About<'_>) -> Result<(), HandlerError> {
    let id = OrderId(about.entity);
    match received.kind() {
        (EventType::OrderRefunded, Body::Order(body)) => match (body.status, body.refunded) {
            (OrderStatus::Complete, Some(sum)) => {
                mailer.tell_buyer(id, |order| partly_refunded(about, order, sum)).await
            }
            (OrderStatus::Refunded, _) => mailer.tell_sellers(id, |purchase| sale_refunded(about, purchase)).await,
            _ => Ok(()),
        },
        // Only the event of the answer itself has it.
        (EventType::OrderUpdated, Body::Order(body)) => {
            match body.refund_request.as_ref().and_then(|request| request.answer) {
                Some(RefundAnswer::Refused) => mailer.tell_buyer(id, |order| refund_refused(about, order)).await,
                _ => Ok(()),
            }
        }
        (EventType::PaymentUpdated, Body::Payment(payment)) => match of_payment(payment) {
            Some(letter) => mailer.tell_buyer(payment.order_id, |order| letter(about, order.purchase())).await,
            None => Ok(()),
        },
        _ => Ok(()),
    }
}

/// A dispute changes the payment again after its refund, and the buyer already has an email about that. Once the seller
/// has won the dispute, a refund is news.
fn of_payment(payment: &types::Payment) -> Option<fn(About<'_>, Purchase) -> Letter> {
    match (payment.status, payment.refund, payment.dispute) {
        (PaymentStatus::Refunded, _, None | Some(DisputeStatus::Won)) => Some(refunded),
        // A part that was refunded before is recorded again after the failure.
        (_, Some(RefundStatus::Failed), None) if payment.refunded.is_some() => None,
        (_, Some(RefundStatus::Failed), None) => Some(refund_failed),
        (PaymentStatus::Captured, _, Some(DisputeStatus::Lost)) => Some(charged_back),
        _ => None,
    }
}

fn refunded(about: About<'_>, purchase: Purchase) -> Letter {
    Letter::new(REFUNDED, about, format!("Refunded: {}", purchase.event), BUYER)
        .says(format!("We have given back {}. Your bank may take a few days to show it.", purchase.total))
        .says("These tickets are no longer valid.")
        .about_order(about, "Show the order", purchase)
}

/// `sum`: all refunds so far.
fn partly_refunded(about: About<'_>, order: &Order, sum: Price) -> Letter {
    let (purchase, sum) = (order.purchase(), money(sum, order.currency));
    Letter::new(PARTLY_REFUNDED, about, format!("Partly refunded: {}", purchase.event), BUYER)
        .says(format!("We have given back {sum} of {}. Your bank may take a few days to show it.", purchase.total))
        .says("Your tickets stay valid.")
        .about_order(about, "Show the order", purchase)
}

fn refund_failed(about: About<'_>, purchase: Purchase) -> Letter {
    Letter::new(REFUND_FAILED, about, format!("Your refund is delayed: {}", purchase.event), BUYER)
        .says("We tried to give your money back, and your bank did not take it.")
        .says("We know about it and will try again. You do not have to do anything.")
        .about_order(about, "Show the order", purchase)
}

/// Returns the email about a dispute that the buyer has won. Its name has no version, because later changes of the
/// payment are no news.
fn charged_back(about: About<'_>, purchase: Purchase) -> Letter {
    Letter::new(CHARGED_BACK, about, format!("Money back from your bank: {}", purchase.event), BUYER)
        .says("You disputed this payment, and your bank has given you the money back.")
        .says("These tickets are no longer valid.")
        .about_order(about, "Show the order", purchase)
        .named(format!("{}.{}", CHARGED_BACK.name, about.entity))
}

fn refund_refused(about: About<'_>, order: &Order) -> Letter {
    let purchase = order.purchase();
    let mut letter = Letter::new(REFUND_REFUSED, about, format!("No refund: {}", purchase.event), BUYER)
        .says("You have asked for your money back. We cannot refund this order.");
    if let Some(reason) = &order.refusal {
        letter = letter.says("The reason:").quotes(reason);
    }
    letter.says("Your tickets stay valid.").about_order(about, "Show the order", purchase)
}

fn sale_refunded(about: About<'_>, purchase: Purchase) -> Letter {
    Letter::new(SALE_REFUNDED, about, format!("Sale refunded: {}", purchase.event), SELLER)
        .says("The buyer of these tickets has got the money back.")
        .says("The tickets are off sale. You can put them on sale again.")
        .lists(purchase)
        .leads("Show your listings", format!("{}/sell", about.site))
}
