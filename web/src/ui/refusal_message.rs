//! The sentences in which pages explain why an action was rejected.

use holdfast_language::t;

use super::shown;
use crate::client::error::PageError;

/// Returns a sentence with the reason why an action on a ticket or an order was rejected.
pub fn refusal_message(error: &PageError) -> String {
    if error.code() == shown::CHANGED {
        return shown::difference(error);
    }
    if let Some(count) = error.member_as::<u32>("together") {
        return t!("event-only-count-left-together", count);
    }
    if let Some(quantities) = error.member_as::<Vec<u32>>("quantities") {
        return t!("listing-sold-only-in-quantities", quantities = super::views::quantities_label(&quantities));
    }
    let known = message_of(error.code()).map(str::to_string);
    known.unwrap_or_else(|| holdfast_language::sentence(error.message()))
}

/// Explains the rejection of a decision whose refund request has ended. One that has lost its last ticket has no seller
/// either, so the API reports it as somebody else's.
pub fn if_request_ended(error: PageError) -> PageError {
    if !["not_owner", "refund_not_asked"].contains(&error.code()) {
        return error;
    }
    let message = "Nothing was done, because this request has ended. It was decided, or its tickets were passed on.";
    PageError::conflict("request_ended", message)
}

/// Returns the text for a refusal's code, or `None` if the message is clear enough.
fn message_of(code: &str) -> Option<&'static str> {
    holdfast_language::find(&format!("refusal-{code}"))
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
