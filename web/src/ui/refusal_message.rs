//! The sentences in which pages explain why an action was rejected.

use crate::client::error::PageError;

/// Returns a sentence with the reason why an action on a ticket or an order was rejected.
pub fn refusal_message(error: &PageError) -> String {
    let known = message_of(error.code()).map(str::to_string);
    known.unwrap_or_else(|| format!("{}.", error.message().trim_end_matches('.')))
}

/// Returns the text for a refusal's code, or `None` if the message is clear enough.
fn message_of(code: &str) -> Option<&'static str> {
    Some(match code {
        "ticket_reserved" => "Another buyer was a moment faster.",
        "ticket_reserved_by_you" => "You hold this ticket already.",
        "ticket_sold" => "This ticket has just been sold.",
        "ticket_withdrawn" => "The ticket is off sale.",
        "sale_ended" => "The sale of this ticket has ended.",
        "seller_banned" => "This ticket is not for sale.",
        "own_ticket" => "You sell this ticket yourself.",
        "too_many_locks" => "You hold as many tickets as you may. Pay for one or give one back first.",
        "ticket_available" => "Nobody has this ticket any more: you can buy it.",
        "line_closed" => "The line for this ticket has just been closed.",
        "line_full" => "The line for this ticket is full.",
        "too_many_places" => "You stand in as many lines as you may. Leave one first.",
        "too_many_watchers" => "As many people follow this price as may.",
        "too_many_watches" => "You follow as many prices as you may. Give one up first.",
        "ticket_not_editable" => "A buyer has this ticket, so its price cannot change.",
        "ticket_not_withdrawn" => "The ticket is on sale already, or a buyer has it.",
        "order_expired" => "The time to pay is over.",
        "order_cancelled" => "This order is cancelled.",
        "order_complete" => "This order is paid already.",
        "payment_in_progress" => "A payment is in progress. Wait for your bank first.",
        "extensions_used_up" => "You have had all the extra time that there is.",
        "attempts_used_up" => "No further card can be tried for this order.",
        "idempotency_key_reused" => {
            "We have carried this form out already, with what you typed first. Look at the result before you send it again."
        }
        "sold_out" => "These tickets have just sold out.",
        "all_held" => "Other buyers hold the last tickets. Those that are not paid for come back: try again soon.",
        "guest_has_order" => "You already hold tickets. Pay for them or release them first, or sign in.",
        "stock_available" => "Tickets are available again: you can hold them now.",
        "verified_account_required" => "This event needs an account with a confirmed email address.",
        "ticket_changed" => "Nothing was charged. Check what has changed, and pay only if you still want it.",
        "version_too_low" => "This cannot be done yet: an operator has to raise the cluster’s version first.",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::{OrderId, TicketId};
    use holdfast_ledger::outcome::{Bound, Refusal};

    use super::*;

    #[test]
    fn every_refusal_of_a_ticket_or_an_order_has_words() {
        let (ticket, order, max) = (TicketId::default(), OrderId::default(), 1);
        let bounds = [Bound::Line, Bound::Places, Bound::Watchers, Bound::Watches];
        let refusals = [
            Refusal::TicketReserved { ticket, deadline_ms: 0 },
            Refusal::TicketReservedByYou { ticket, order },
            Refusal::TicketSold { ticket },
            Refusal::TicketWithdrawn { ticket },
            Refusal::SaleEnded { ticket },
            Refusal::SellerBanned { ticket },
            Refusal::OwnTicket { ticket },
            Refusal::TooManyLocks { max },
            Refusal::TicketAvailable { ticket },
            Refusal::LineClosed { ticket },
            Refusal::TicketNotEditable { ticket },
            Refusal::TicketNotWithdrawn { ticket },
            Refusal::OrderExpired { order },
            Refusal::OrderCancelled { order },
            Refusal::OrderComplete { order },
            Refusal::PaymentInProgress { order },
            Refusal::ExtensionsUsedUp { max },
            Refusal::AttemptsUsedUp { max },
            Refusal::IdempotencyKeyReused,
            Refusal::VersionTooLow { needs: 2, version: 1 },
        ];
        let bounds = bounds.into_iter().map(|what| Refusal::TooMany { what, max });
        for refusal in refusals.into_iter().chain(bounds) {
            assert!(message_of(refusal.code()).is_some(), "{refusal:?}");
        }
    }
}
