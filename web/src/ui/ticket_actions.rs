//! What a holder can do with a ticket. `ticket_actions.html` shows it under the ticket's code, for a `ticket`.

use holdfast_language::t;
use holdfast_ledger::outcome::Obstacle;
use holdfast_model::days::days_are_over;

use super::held::Held;
use crate::client::error::translated;

/// The obstacles that a ticket can have while its holder sees it.
const OBSTACLES: [Obstacle; 14] = [
    Obstacle::Admitted,
    Obstacle::Offered,
    Obstacle::Listed,
    Obstacle::Closed,
    Obstacle::ResaleForbidden,
    Obstacle::NotCaptured,
    Obstacle::Disputed,
    Obstacle::ChargeTooOld,
    Obstacle::NothingPaid,
    Obstacle::BoxOffice,
    Obstacle::TooManyOffers,
    Obstacle::Migrating,
    Obstacle::SentBySeller,
    Obstacle::ShowCancelled,
];

fn message(code: &str) -> String {
    match OBSTACLES.into_iter().find(|obstacle| obstacle.code() == code) {
        Some(obstacle) => format!("{}.", translated(code, "", obstacle.message()).trim_end_matches('.')),
        None if code == Obstacle::Transferred.code() => t!("transfer-only-person-who-paid").into(),
        None => t!("transfer-cannot-be-passed-on").into(),
    }
}

/// Returns why the ticket cannot be sent, as a sentence.
pub fn why_not_send(ticket: &Held) -> Option<String> {
    ticket.cannot_send.as_deref().map(message)
}

/// Returns why the ticket cannot be resold, as a sentence.
pub fn why_not_resell(ticket: &Held, now_ms: u64) -> Option<String> {
    let code = ticket.cannot_resell.as_deref()?;
    // The obstacle's own message is about the whole event, and about transfers too.
    Some(match code == Obstacle::Closed.code() && ticket.cannot_send.is_none() {
        true if days_are_over(&ticket.seat.admits.day_times, now_ms) => t!("transfer-last-day-is-over").into(),
        true => t!("transfer-resale-has-ended").into(),
        false => message(code),
    })
}

/// Returns the sentence that stands in place of a missing link, unless the reason is obvious.
pub fn note(ticket: &Held, now_ms: u64) -> Option<String> {
    let is_plain =
        |code: &str| [Obstacle::Admitted.code(), Obstacle::NothingPaid.code()].contains(&code) || ticket.received;
    let is_needed = ticket.cannot_resell.as_deref().is_some_and(|code| !ticket.offers_resale() && !is_plain(code));
    why_not_resell(ticket, now_ms).filter(|_| is_needed)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn a_ticket_that_can_be_sent_says_only_that_its_resale_has_ended() {
        let day = json!({
            "number": 1, "date": "1970-01-01",
            "startsAt": "1970-01-01T00:00:00.000Z", "endsAt": "1970-01-01T00:00:01.000Z",
        });
        let ticket: Held = sample::response(json!({
            "ticketId": "t", "orderNumber": "1", "title": "Friday", "cannotResell": "transfer_closed",
            "days": [1], "dayTimes": [day],
        }));
        assert_eq!(note(&ticket, 999).unwrap(), "This ticket can no longer be resold.");
        assert_eq!(note(&ticket, 1_000).unwrap(), "This ticket’s last day is over, so it can no longer be resold.");
    }
}
