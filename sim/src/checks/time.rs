//! Checks of time: ledger time never goes back, and never runs ahead of a majority of correct clocks.
//!
//! The times in responses and events are compared with the log indexes in ids and events, and with true time, which no
//! node knows.

use super::evidence::Evidence;
use super::lineages::index_of;
use crate::clients::history::{Call, CallResult};
use crate::clients::request::Request;
use crate::world::clocks::EPOCH_MS;

/// The amount by which ledger time may be ahead of true time, in milliseconds, and the additional rate while clocks
/// drift.
const AHEAD_MS_MAX: u64 = 3_000;
const AHEAD_PERCENT_MAX: u64 = 25;

/// Checks that a later log entry has no earlier ledger time, in events and in responses.
pub fn ledger_time(evidence: &Evidence) -> Vec<String> {
    let answer = |(_, answer): (_, &CallResult)| Some((index_of(answer.id.as_deref()?)?, answer.created_ms?));
    // A payment that takes over a lost charge is dated back to its lock.
    let is_dated = |call: &Call| evidence.ended_lineages.is_empty() || !matches!(call.request, Request::Pay { .. });
    let mut moments: Vec<(u64, u64)> =
        evidence.answered().filter(|(call, _)| is_dated(call)).filter_map(answer).collect();
    moments.extend(evidence.events.rows.iter().map(|row| (row.index, row.time_ms)));
    moments.sort_unstable();
    moments.dedup();
    let goes_back = |pair: &&[(u64, u64)]| pair[1].1 < pair[0].1;
    let says = |pair: &[(u64, u64)]| {
        let [(index, time_ms), (next, next_ms)] = [pair[0], pair[1]];
        format!("entry {next} is of {next_ms}, and entry {index} before it of {time_ms}")
    };
    moments.windows(2).filter(goes_back).map(says).collect()
}

/// Returns the highest ledger time at this time of the run, while most clocks are right.
pub fn latest_ms(elapsed_ns: u64) -> u64 {
    let passed_ms = elapsed_ns / 1_000_000;
    EPOCH_MS + passed_ms + AHEAD_MS_MAX + passed_ms * AHEAD_PERCENT_MAX / 100
}

/// Checks that nothing was created in the future, and no lock in the past. While most clocks are right, ledger time
/// follows them. A lock from the past ends early, as soon as ledger time catches up.
pub fn pace(evidence: &Evidence) -> Vec<String> {
    if evidence.clocks_misled {
        return Vec::new();
    }
    let mut wrong = Vec::new();
    for (call, answer) in evidence.answered() {
        let (Some(created_ms), Some(returned_ns)) = (answer.created_ms, call.returned_ns) else { continue };
        if created_ms > latest_ms(returned_ns) {
            let ahead_ms = created_ms - EPOCH_MS - returned_ns / 1_000_000;
            wrong.push(format!("the response to {:?} has a time {ahead_ms} ms ahead", call.request));
        }
        let lag_ms = (EPOCH_MS + call.invoked_ns / 1_000_000).saturating_sub(created_ms);
        if !call.request.wants().is_empty() && evidence.clock_lag_max_ms.is_some_and(|max_ms| lag_ms > max_ms) {
            wrong.push(format!("the lock of {:?} began {lag_ms} ms before it was requested", call.request));
        }
    }
    wrong
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::evidence::{Row, Subject};
    use crate::clients::tests::{answer, call};

    const AT_MS: u64 = 10_000;

    /// Returns an order made by the entry at `index` and acknowledged at [`AT_MS`] of the run.
    fn made(index: u64, created_ms: u64) -> Call {
        let request = Request::PlaceOrder { ticket: "t1".into(), price_minor: 500 };
        let id = format!("0000{index:012x}00000000");
        let answer = CallResult { created_ms: Some(created_ms), ..answer(201, index, &id) };
        call(1, request, (0, AT_MS * 1_000_000), answer)
    }

    fn of(calls: Vec<Call>) -> Evidence {
        Evidence { calls, ..Evidence::default() }
    }

    #[test]
    fn time_that_goes_back_is_seen_in_answers_and_events() {
        assert_eq!(ledger_time(&of(vec![made(9, 1_000), made(5, 1_000), made(7, 1_000)])), Vec::<String>::new());
        assert_eq!(ledger_time(&of(vec![made(9, 999), made(5, 1_000)])).len(), 1);
        let mut evidence = of(vec![made(9, 1_000)]);
        let (id, kind, entity) = (String::new(), String::new(), String::new());
        let (user, detail) = (String::new(), String::new());
        let subject = Subject::Other;
        let row = Row { seq: 1, index: 10, time_ms: 999, id, kind, entity, version: 0, user, detail, subject };
        evidence.events.rows.push(row);
        assert_eq!(ledger_time(&evidence).len(), 1, "an event of a later entry");
        evidence.events.rows[0].index = 8;
        assert_eq!(ledger_time(&evidence), Vec::<String>::new());
    }

    #[test]
    fn time_that_is_ahead_or_behind_is_seen_while_most_clocks_are_right() {
        let made_at = |ahead_ms| of(vec![made(5, EPOCH_MS + AT_MS + ahead_ms)]);
        assert_eq!(pace(&made_at(5_500)), Vec::<String>::new());
        assert_eq!(pace(&made_at(5_501)).len(), 1);
        let behind = |lag_ms| Evidence { clock_lag_max_ms: Some(1_500), ..of(vec![made(5, EPOCH_MS - lag_ms)]) };
        assert_eq!([1_500, 1_501].map(|lag_ms| pace(&behind(lag_ms)).len()), [0, 1]);
        let misled = Evidence { clocks_misled: true, ..made_at(3_600_000) };
        assert_eq!(pace(&misled), Vec::<String>::new());
    }
}
