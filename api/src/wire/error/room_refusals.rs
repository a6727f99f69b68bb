//! The statuses and messages of a waiting room's refusals.

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::outcome::RoomRefusal;
use http::StatusCode;

use crate::wire::error::ApiError;

pub(super) fn status_and_message(refusal: &RoomRefusal) -> (StatusCode, &'static str) {
    let (conflict, forbidden) = (StatusCode::CONFLICT, StatusCode::FORBIDDEN);
    match refusal {
        RoomRefusal::NotFound => (StatusCode::NOT_FOUND, "This show has no waiting room"),
        RoomRefusal::PassRequired { .. } => (forbidden, "This show is sold through a waiting room; join it first"),
        RoomRefusal::PassHasOrder { .. } => (conflict, "You have an open order for this show; pay or cancel it first"),
        RoomRefusal::NotYourTurn => (conflict, "It is not your turn yet"),
        RoomRefusal::Full => (conflict, "It is your turn, but the shop is full; you keep your turn"),
        RoomRefusal::TurnMissed => (conflict, "Your turn is over; join the waiting room again"),
        RoomRefusal::RankUsed => (conflict, "This place in the waiting room has been used; join it again"),
        RoomRefusal::ForeignToken => (forbidden, "This place in the waiting room belongs to another account"),
        RoomRefusal::AccountTooNew { .. } => (forbidden, "Your account was created too late for this sale"),
        RoomRefusal::StaleAdvance => (conflict, "The waiting room has moved on"),
    }
}

/// Adds the values that the caller needs next.
pub(super) fn with_members(error: ApiError, refusal: &RoomRefusal) -> ApiError {
    match refusal {
        RoomRefusal::PassRequired { show } => {
            error.member("showId", show).member("room", &format!("/api/shows/{show}/room"))
        }
        RoomRefusal::PassHasOrder { order } => error.member("orderId", order),
        RoomRefusal::NotYourTurn | RoomRefusal::Full => error.retry_after(2),
        RoomRefusal::AccountTooNew { created_before_ms } => {
            error.member("accountsCreatedBefore", &rfc3339(*created_before_ms))
        }
        _ => error,
    }
}
