//! The worked example, the faults and the shrunk schedule that `sim/SIMULATION.md` shows can be run.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use holdfast_sim::reach::EXCEPTIONS;
use holdfast_sim::run::run;
use holdfast_sim::schedule::families::FAMILIES;
use holdfast_sim::schedule::{FaultKind, Schedule, ScheduledFault};

use crate::{directory, printed, sim_in};

/// Faults that no seed draws from a family.
const OTHERS: [&str; 14] = [
    "aimed",
    "arrive",
    "copy_behind_partition",
    "depart",
    "firewall",
    "lying_disk",
    "new_payments_key",
    "raise",
    "slow_catch_up",
    "slow_failover",
    "stale",
    "start_twice",
    "time_passes",
    "undo",
];

pub fn document(name: &str) -> String {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(name);
    fs::read_to_string(path).unwrap_or_else(|error| panic!("sim/{name}: {error}"))
}

/// Returns the manual from a heading to the next chapter.
fn section(heading: &str) -> String {
    let manual = document("SIMULATION.md");
    let (_, rest) = manual.split_once(&format!("\n{heading}\n")).unwrap_or_else(|| panic!("there is no {heading}"));
    rest.split("\n## ").next().unwrap_or_default().to_string()
}

/// Returns the code blocks in one language.
pub fn blocks<'a>(text: &'a str, language: &'a str) -> impl Iterator<Item = &'a str> {
    text.split("```").skip(1).step_by(2).filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

/// Returns the faults in the manual's table, as a schedule contains them.
fn examples() -> Vec<String> {
    let section = section("### Faults");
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
        let mut schedule = Schedule { founders: 2, faults, ..Schedule::plain(1, 20_000) };
        schedule.cluster.archive_ms = 500;
        assert_eq!(schedule.check(), Ok(()), "{example}");
    }
    let drawn = FAMILIES.iter().flat_map(|family| family.kinds).copied();
    assert_eq!(shown, drawn.chain(OTHERS).collect::<BTreeSet<_>>());
}

#[test]
fn the_manual_shows_every_step_that_seeds_need_not_reach() {
    let section = section("## What seeds reach");
    for (reason, names) in EXCEPTIONS {
        let row = section.lines().find(|line| line.contains(reason)).unwrap_or_else(|| panic!("no row says: {reason}"));
        assert_eq!(row.split('`').skip(1).step_by(2).collect::<Vec<_>>().join(" "), *names);
    }
}

#[test]
fn the_reduced_schedule_still_fails() {
    let schedule = Schedule::parse(&document("shrunk/acknowledge-before-sync.toml")).expect("a good schedule");
    let fails = |seed| {
        let report = run(&Schedule { seed, ..schedule.clone() }, false);
        report.findings.iter().any(|finding| finding.text.contains("stored data is corrupt"))
    };
    // Changed code changes all runs, and with them the moment at which the power fails.
    assert!((schedule.seed..).take(30).any(fails));
}

/// Each command of the example names its exit code in a comment.
#[test]
fn the_worked_example_ends_with_one_fault_and_its_picture() {
    let example = section("## A worked example");
    let directory = directory("example");
    let read = |name: &str| fs::read_to_string(directory.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"));
    let written = blocks(&example, "toml").next().expect("the example's schedule");
    assert!(Schedule::parse(written).expect("a valid schedule").faults.len() > 5);
    fs::write(directory.join("example.toml"), written).expect("room");
    let mut output = String::new();
    for line in blocks(&example, "sh").flat_map(str::lines) {
        let (command, code) = line.split_once("# exit code ").unwrap_or_else(|| panic!("{line}: no exit code"));
        let arguments = command.strip_prefix("cargo sim ").unwrap_or_else(|| panic!("{line}: another program"));
        let ended = sim_in(&directory, &arguments.split_whitespace().collect::<Vec<_>>());
        assert_eq!(ended.status.code(), code.parse().ok(), "{line}: {ended:?}");
        output += &printed(&ended);
    }
    let shrunk = Schedule::parse(&read("example.shrunk.toml")).expect("a valid schedule");
    let left: Vec<&FaultKind> = shrunk.faults.iter().map(|fault| &fault.what).collect();
    assert!(matches!(left[..], [FaultKind::Crash { power: true, .. }]), "{left:?}");
    assert!(output.contains("transcript: as in example.shrunk.transcript.txt"), "{output}");
    for file in ["example.shrunk.transcript.txt", "example.shrunk.html"] {
        assert!(read(file).contains("stopped by itself: stored data is corrupt"), "{file} does not name the cause");
    }
    assert!(read("example.shrunk.edn").starts_with("{:index 0, :type :invoke"));
}
