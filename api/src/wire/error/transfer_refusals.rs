//! The statuses and messages of rejected transfers and resales.

use holdfast_events::wire::Price;
use holdfast_ledger::outcome::{Obstacle, TransferRefusal};
use http::StatusCode;

use crate::wire::error::ApiError;

pub(super) fn status_and_message(refusal: &TransferRefusal) -> (StatusCode, &'static str) {
    let conflict = |message| (StatusCode::CONFLICT, message);
    match refusal {
        TransferRefusal::NotFound => (StatusCode::NOT_FOUND, "This link is incomplete or unknown"),
        TransferRefusal::Used => conflict("These tickets have already been accepted"),
        TransferRefusal::Expired => conflict("This link has expired; ask the sender for a new one"),
        TransferRefusal::Cancelled => conflict("This link was cancelled; ask the sender about it"),
        TransferRefusal::OtherProduction => conflict("Choose a date of the same event, in the same currency"),
        TransferRefusal::Own => conflict("These are your own tickets; send the link to your friend"),
        TransferRefusal::ResaleNotFound => (StatusCode::NOT_FOUND, "This ticket is not listed for resale"),
        TransferRefusal::PriceTooHigh { .. } => conflict("You cannot ask for more than you paid"),
        TransferRefusal::Ticket { obstacle, .. } => conflict(obstacle_message(*obstacle)),
    }
}

/// Returns the message about a ticket that cannot be transferred, resold, changed or used.
pub fn obstacle_message(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::NotHolder => "You do not hold this ticket",
        Obstacle::Admitted => "This ticket has already been used",
        Obstacle::Offered => "This ticket is being sent to somebody; take it back first",
        Obstacle::Listed => "This ticket is listed for resale; withdraw the listing first",
        Obstacle::Resold => "This ticket has been resold",
        Obstacle::Transferred => {
            "This ticket was transferred, so its first code is void and it cannot be resold or exchanged"
        }
        Obstacle::Refunded => "This ticket was refunded, or is being refunded",
        Obstacle::ShowCancelled => "This event is cancelled",
        Obstacle::Closed => "Tickets for this event can no longer be transferred or resold",
        Obstacle::ResaleForbidden => "The organiser does not allow resale",
        Obstacle::NotCaptured => "Your payment is still being processed; try again later",
        Obstacle::Disputed => "The payment for this ticket is disputed, so it cannot be resold or exchanged",
        Obstacle::ChargeTooOld => "The payment is more than 180 days old, so it cannot be refunded for a resale",
        Obstacle::NothingPaid => "This ticket was free, or its price was refunded, so it cannot be resold",
        Obstacle::BoxOffice => "This ticket was paid at the box office, so it cannot be resold",
        Obstacle::TooManyOffers => "A ticket can be offered 100 times, and you can have 50 open transfers and listings",
        Obstacle::Exchanged => "This ticket was exchanged for another",
        Obstacle::SentBySeller => "The seller sends this ticket, so it cannot be passed on or scanned here",
        Obstacle::RefundedInOrder => "This seat was refunded in the same order; choose other seats",
        Obstacle::IsListing => "This ticket is a resale; only its reseller can withdraw it",
        Obstacle::Migrating => "This is not available during an upgrade; try again in a few minutes",
    }
}

/// Returns the field of the request that caused a refusal.
pub(super) fn field(refusal: &TransferRefusal) -> Option<&'static str> {
    matches!(refusal, TransferRefusal::PriceTooHigh { .. }).then_some("price")
}

/// Adds the values that the caller needs next.
pub(super) fn with_members(error: ApiError, refusal: &TransferRefusal) -> ApiError {
    match refusal {
        TransferRefusal::PriceTooHigh { max_minor, currency } => {
            error.member("priceMax", &Price::new(*max_minor, *currency)).member("currency", currency)
        }
        TransferRefusal::Ticket { ticket, .. } => error.member("ticketId", ticket),
        _ => error,
    }
}
