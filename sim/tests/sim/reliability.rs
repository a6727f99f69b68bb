//! The tables of faults, guarantees and planted bugs are complete, and name only things that exist.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_ledger::planted::Bug;
use holdfast_sim::checks::{CHECKS, DURING_THE_RUN};
use holdfast_sim::schedule::families::FAMILIES;
use holdfast_sim::schedule::from_seed::{Size, from_seed};

const SIMULATION: &str = "sim/SIMULATION.md";

fn repository() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the lines of one section of a page.
fn section(path: &str, title: &str) -> Vec<String> {
    let page = fs::read_to_string(repository().join(path)).expect(path);
    let lines = page.lines().skip_while(|line| *line != format!("## {title}")).skip(1);
    let lines: Vec<String> = lines.take_while(|line| !line.starts_with("## ")).map(str::to_string).collect();
    assert!(!lines.is_empty(), "there is no section {title}");
    lines
}

/// Returns the text in backticks.
fn names(line: &str) -> Vec<&str> {
    line.split('`').skip(1).step_by(2).collect()
}

/// Collects the names of all functions in the sources below `dir`.
fn functions(dir: &Path, found: &mut BTreeSet<String>) {
    for entry in fs::read_dir(dir).expect("a folder of sources") {
        let path = entry.expect("a file").path();
        if path.is_dir() {
            functions(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = fs::read_to_string(&path).expect("a source");
            let after = text.split("fn ").skip(1).filter_map(|rest| rest.split('(').next());
            found.extend(after.map(str::to_string));
        }
    }
}

/// Returns everything that the tables may name.
fn known() -> BTreeSet<String> {
    let mut known: BTreeSet<String> =
        ["aimed", "stale", "depart", "firewall", "arrive", "raise", "new_payments_key", "raft/tests"]
            .map(String::from)
            .into();
    known.extend(
        ["copy_behind_partition", "slow_catch_up", "slow_failover", "start_twice", "time_passes", "undo"]
            .map(String::from),
    );
    known.extend(DURING_THE_RUN.map(String::from));
    known.extend(FAMILIES.iter().flat_map(|family| family.kinds).map(|kind| kind.to_string()));
    known.extend(CHECKS.iter().map(|check| check.name.to_string()));
    known.extend(Bug::ALL.iter().map(|bug| bug.name().to_string()));
    let scenarios = fs::read_dir(repository().join("sim/scenarios")).expect("the folder of scenarios");
    let stem = |entry: fs::DirEntry| Some(entry.path().file_stem()?.to_str()?.to_string());
    known.extend(scenarios.filter_map(|entry| stem(entry.expect("a file"))));
    ["sim/src", "sim/tests", "raft/src", "raft/tests", "ledger/src", "cli/tests", "dev/system-tests/tests"]
        .iter()
        .for_each(|dir| functions(&repository().join(dir), &mut known));
    known
}

#[test]
fn tables_name_only_existing_things() {
    let known = known();
    let drills = ("dev/TESTING.md", "Drills with real processes");
    for (path, title) in [(SIMULATION, "Faults by cause"), (SIMULATION, "Guarantees"), drills] {
        for line in section(path, title).iter().filter(|line| line.starts_with('|')) {
            let unknown: Vec<&str> = names(line).into_iter().filter(|name| !known.contains(*name)).collect();
            assert!(unknown.is_empty(), "{title}: there is no {unknown:?}");
        }
    }
}

#[test]
fn every_check_and_every_planted_bug_has_a_row() {
    let promises = section(SIMULATION, "Guarantees").join("\n");
    for check in CHECKS.iter().map(|check| check.name).chain(DURING_THE_RUN) {
        assert!(names(&promises).contains(&check), "no promise names the check {check}");
    }
    let bugs = fs::read_to_string(repository().join("sim/PLANTED-BUGS.md")).expect("the page of planted bugs");
    for bug in Bug::ALL {
        assert!(bugs.lines().any(|line| line.starts_with(&format!("| {bug} |"))), "{bug} is not in the table");
    }
}

#[test]
fn every_fault_that_seeds_draw_has_a_row() {
    let rows = section(SIMULATION, "Faults by cause").join("\n");
    let size = |nodes| Size { nodes, ..Size::default() };
    let drawn = (0..100).flat_map(|seed| from_seed(seed, size(3 + 2 * (seed as u32 % 2))).faults);
    let missing: BTreeSet<&str> =
        drawn.map(|fault| fault.what.name()).filter(|kind| !names(&rows).contains(kind)).collect();
    assert!(missing.is_empty(), "there is no row for {missing:?}");
}
