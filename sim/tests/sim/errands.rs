//! Clients stop at the end of a run, even in the middle of an errand.

use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::{Errands, Program, Schedule};

const DURATION_MS: u64 = 8_000;

/// Returns the virtual milliseconds and the text of each event of a run that passes.
fn events(script: &str, duration_ms: u64) -> Vec<(u64, String)> {
    let mut schedule = Schedule::plain(1, duration_ms);
    schedule.workload.errands = Some(Errands { scripts: vec![script.into()], ..Errands::default() });
    schedule.cluster.services = Some(vec![Program::Payments]);
    let report = run(&schedule, true);
    assert_eq!(report.class, Class::Passed, "{:#?}", report.findings);
    let lines = report.trace.lines.iter().map(|line| line.trim_start().split_once(' ').expect("a time and a text"));
    lines.map(|(ns, text)| (ns.parse::<u64>().expect("a time") / 1_000_000, text.to_string())).collect()
}

fn last_ms(events: &[(u64, String)], words: &str) -> Option<u64> {
    events.iter().rfind(|(_, text)| text.contains(words)).map(|(ms, _)| *ms)
}

/// Runs a script again, and ends the run at the last event with `words`, before the one with `next`.
fn end_between(script: &str, words: &str, next: &str) {
    let whole = events(script, DURATION_MS);
    let began_ms = last_ms(&whole, "everything is healed").expect("an end") - DURATION_MS;
    let cut = events(script, last_ms(&whole, words).expect("the event") - began_ms);
    assert!(last_ms(&cut, next) < last_ms(&cut, words), "the run has not ended in the errand");
}

#[test]
fn a_refund_that_waits_for_an_approval_is_no_failure() {
    end_between("sellers", "/refund {} got 202", "/approve-refunds");
}

#[test]
fn a_lock_that_waits_for_a_bank_transfer_is_no_failure() {
    end_between("prices", "/bank-transfer  got 200", "\"total\": 40} got 2");
}
