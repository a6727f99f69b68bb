//! The faults and the reduced schedule that `docs/SIMULATION.md` shows can be run.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use holdfast_sim::run::run;
use holdfast_sim::schedule::families::FAMILIES;
use holdfast_sim::schedule::from_seed::{Size, from_seed};
use holdfast_sim::schedule::{FaultKind, Schedule, ScheduledFault};

/// Faults that no seed draws from a family.
const OTHERS: [&str; 7] = ["arrive", "depart", "lying_disk", "restore", "restore_again", "stale", "start_twice"];

fn document(name: &str) -> String {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name);
    fs::read_to_string(path).unwrap_or_else(|error| panic!("docs/{name}: {error}"))
}

/// Returns the faults in the manual's table, as a schedule contains them.
fn examples() -> Vec<String> {
    let manual = document("SIMULATION.md");
    let (_, section) = manual.split_once("\n### Faults\n").expect("the section of faults");
    let section = section.split("\n## ").next().unwrap_or_default();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` |"));
    rows.map(|(example, _)| example.to_string()).filter(|example| !example.starts_with("what")).collect()
}

#[test]
fn the_manual_shows_every_fault() {
    let mut shown = BTreeSet::new();
    for example in examples() {
        let read = toml::from_str::<BTreeMap<String, FaultKind>>(&format!("what = {{ {example} }}"));
        let what = read.unwrap_or_else(|error| panic!("{example}: {error}"))["what"].clone();
        shown.insert(what.name());
        let faults = vec![ScheduledFault { id: 1, at_ms: 1_000, for_ms: 500, what }];
        // The third machine can still arrive.
        let schedule = Schedule { founders: 2, faults, ..from_seed(1, Size::default()) };
        assert_eq!(schedule.check(), Ok(()), "{example}");
    }
    let drawn = FAMILIES.iter().flat_map(|family| family.kinds).copied();
    assert_eq!(shown, drawn.chain(OTHERS).collect::<BTreeSet<_>>());
}

#[test]
fn the_reduced_schedule_still_fails() {
    let schedule = Schedule::parse(&document("shrunk/acknowledge-before-sync.toml")).expect("a good schedule");
    let fails = |seed| {
        let report = run(&Schedule { seed, ..schedule.clone() }, false);
        report.findings.iter().any(|finding| finding.text.contains("stored data is damaged"))
    };
    // Changed code changes all runs, and with them the moment at which the power fails.
    assert!((schedule.seed..).take(30).any(fails));
}
