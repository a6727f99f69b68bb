//! The wording that only emails have. They share the rest with the pages, in `holdfast-model`.

use holdfast_language::t;
use holdfast_model::seen_ticket::SeenTicket;

/// The title and the seat of a ticket.
pub(super) type Details = SeenTicket<'static>;

/// Formats a duration in whole units, rounded down: `15 minutes`.
pub(super) fn duration(ms: u64) -> String {
    let seconds = ms / 1_000;
    match seconds {
        0..=119 => t!("count-seconds", count = seconds),
        120..=7_199 => t!("count-minutes", count = seconds / 60),
        7_200..=172_799 => t!("count-hours", count = seconds / 3_600),
        _ => t!("count-days", count = seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_written_for_people() {
        let spans = [5_000, 900_000, 3_600_000, 7_200_000, 259_200_000].map(duration);
        assert_eq!(spans, ["5 seconds", "15 minutes", "60 minutes", "2 hours", "3 days"]);
    }
}
