//! Clients stop at the end of a run, even in the middle of an errand.

use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::{Errands, Program, Schedule};

/// Returns the virtual milliseconds and the text of each event of a run that passes.
fn events(duration_ms: u64) -> Vec<(u64, String)> {
    let mut schedule = Schedule::plain(1, duration_ms);
    schedule.workload.errands = Some(Errands { scripts: vec!["sellers".into()], ..Errands::default() });
    schedule.cluster.services = Some(vec![Program::Payments]);
    let report = run(&schedule, true);
    assert_eq!(report.class, Class::Passed, "{:#?}", report.findings);
    let lines = report.trace.lines.iter().map(|line| line.trim_start().split_once(' ').expect("a time and a text"));
    lines.map(|(ns, text)| (ns.parse::<u64>().expect("a time") / 1_000_000, text.to_string())).collect()
}

fn last_ms(events: &[(u64, String)], words: &str) -> Option<u64> {
    events.iter().rfind(|(_, text)| text.contains(words)).map(|(ms, _)| *ms)
}

#[test]
fn a_refund_that_waits_for_an_approval_is_no_failure() {
    const DURATION_MS: u64 = 8_000;
    let (refund, approval) = ("/refund {} got 202", "/approve-refunds");
    let whole = events(DURATION_MS);
    let began_ms = last_ms(&whole, "everything is healed").expect("an end") - DURATION_MS;
    let refunded_ms = last_ms(&whole, refund).expect("a refund");

    let cut = events(refunded_ms - began_ms);
    assert!(last_ms(&cut, approval) < last_ms(&cut, refund), "the run ends between a refund and its approval");
}
