//! What the page of an order reports after a form. The order decides the words, so that they say what has happened.

use holdfast_events::wire::refunds::{RefundChannel, RefundHold, RefundState};
use holdfast_model::amounts::of_minor;

use crate::ui::views::Order;

/// Returns the message for the action that was `done`. Empty for an unknown one.
pub fn notice(order: &Order, done: &str) -> String {
    match done {
        "refund" | "amount" => format!("{} {}", tickets_after_refund(order), money_after_refund(order)).trim().into(),
        "season" => {
            let totals = [Some(order.total), order.other_shows_total].into_iter().flatten();
            let total = of_minor(totals.filter_map(|total| total.minor(order.currency)).sum(), order.currency);
            format!("The season tickets are issued, for {total} in all. Print their cards below.")
        }
        _ => of_other_action(order, done).into(),
    }
}

/// Returns what the latest refund has done to its tickets.
fn tickets_after_refund(order: &Order) -> &'static str {
    let Some(refund) = order.refunds.last() else { return "" };
    let lines = order.tickets.iter().filter(|line| refund.tickets.iter().any(|it| it.ticket_id == line.id));
    let void: Vec<_> = lines.filter(|line| line.refund.is_some()).collect();
    if void.is_empty() {
        "The tickets stay valid."
    } else if void.iter().any(|line| line.off_sale) {
        "The tickets are no longer valid. Seats that are marked “Off sale” stay so until you put them on sale."
    } else if void.iter().all(|line| line.custody.as_deref() == Some("resold")) {
        "The buyers of the resold tickets keep theirs."
    } else {
        "The tickets are no longer valid."
    }
}

/// Returns where the money of the latest refund is.
fn money_after_refund(order: &Order) -> String {
    let Some(refund) = order.refunds.last() else { return "The refund is on its way.".into() };
    let amount = refund.amount(order);
    match (refund.status, refund.channel, refund.waits_for) {
        _ if refund.amount_minor == 0 => String::new(),
        (RefundState::Failed, ..) => format!("The refund of {amount} has failed."),
        (RefundState::Done, RefundChannel::BoxOffice, _) => format!("The repayment of {amount} is recorded."),
        (RefundState::Done, ..) => format!("{amount} is refunded."),
        (_, RefundChannel::BoxOffice, _) => format!("The box office has to repay {amount}."),
        (.., Some(RefundHold::Cover)) => {
            format!("The refund of {amount} waits until the seller’s balance covers it, or an operator approves it.")
        }
        (.., Some(RefundHold::Dispute)) => format!("The refund of {amount} waits for the end of the dispute."),
        (.., Some(RefundHold::Balance)) => format!("The refund of {amount} waits for the shop’s balance."),
        (.., None) => format!("The refund of {amount} is on its way."),
    }
}

fn of_other_action(order: &Order, done: &str) -> &'static str {
    match done {
        "email" | "resend" if !order.has_valid_tickets() => "No tickets were sent, because none is valid any more.",
        "email" | "resend" | "requested" if order.email_rejected => "",
        "exchange" if order.email.is_some() && !order.email_rejected => {
            "The tickets are exchanged. The new ones are on their way to the buyer."
        }
        "exchange" => "The tickets are exchanged. Print the new ones, because the old codes no longer work.",
        "card" if order.email.is_some() && !order.email_rejected => "The new card is on its way to the buyer.",
        "card" => "The seat has a new card. Print it, because the earlier one no longer works.",
        "season-relisted" => "The coming dates are refunded, and their tickets go on sale again.",
        "season-refunded" => {
            "The coming dates are refunded. Seats stay off sale until you put them on sale on each date."
        }
        "name" => "The name is saved.",
        "relist" => "The seat goes on sale again.",
        "repaid" => "The repayment is recorded.",
        "requested" => "The payment request is on its way to the customer.",
        "rescheduled" => "The new date is saved, and on its way to the buyer.",
        "confirmed" => "The payment is confirmed, and the tickets are on their way to the buyer.",
        "confirmed-before" => "This order was confirmed already. If its money has come twice, return it once.",
        "released" => "The order has ended, and the buyer is told not to pay.",
        "received" => "The amount is recorded.",
        "unpaid" if order.is_voided() => "The confirmation is void.",
        "unpaid" => "The invoice is cancelled.",
        "withdrawn" => "The refund is withdrawn.",
        "email" | "resend" => "The tickets are on their way to the buyer’s address.",
        "same-email" => "The order has this address already, so nothing was sent.",
        "refused" => "The request is refused. The buyer reads your reason at the order.",
        "lock-released" => "The lock is released.",
        "retried" => "The failed refunds are tried again.",
        "none-failed" => "No refund has failed, so none is tried again.",
        "paid" => "The refund is recorded as paid in another way.",
        "settled" => "The overpayment is no longer listed.",
        _ => "",
    }
}
