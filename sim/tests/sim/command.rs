//! Tests of the command: its output for a run, and its exit code for each class.

use std::fs;
use std::process::{Command, Output};

use holdfast_ledger::planted::Bug;
use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::from_seed::{Size, WorldKind, from_seed};
use holdfast_sim::schedule::planted::with_bug;
use holdfast_sim::schedule::{Planted, Schedule};

use crate::{directory, printed, sim, sim_in};

/// The seeds within which a bug must show. A search ends at the first that does.
const SEEDS: u64 = 30;

/// Runs a schedule through the command.
fn replay(name: &str, schedule: &Schedule) -> Output {
    let file = directory(name).join("schedule.toml");
    fs::write(&file, schedule.to_text()).expect("room");
    sim(&["replay", file.to_str().expect("a path of letters")])
}

#[test]
fn a_passing_run_prints_its_identity_and_exits_with_0() {
    let output = sim(&["run", "--seed", "7", "--seconds", "5", "--twice"]);
    let said = printed(&output);
    assert_eq!(output.status.code(), Some(0), "{said}");
    let words = [
        "seed: 7\n",
        "commit: ",
        "schedule: ",
        "trace-hash: ",
        "cpu: ",
        " virtual seconds a second",
        "verdict: passed",
    ];
    for word in words {
        assert!(said.contains(word), "nothing of {word:?} in {said}");
    }
}

#[test]
fn a_cluster_that_cannot_form_fails_liveness() {
    let mut schedule = Schedule::plain(1, 4_000);
    // Every message takes half a minute.
    schedule.cluster.latency_us = (30_000_000, 31_000_000);
    let output = replay("liveness", &schedule);
    assert_eq!(output.status.code(), Some(11), "{}", printed(&output));
    assert!(printed(&output).contains("\nnoticed by: liveness\n"), "{}", printed(&output));
}

#[test]
fn broken_promises_and_crashes_have_their_own_exit_codes() {
    let size = Size { world: Some(WorldKind::Shop), ..Size::default() };
    for (bug, code) in [(Bug::PriceNotFrozen, 12), (Bug::OldSnapshotLabel, 10)] {
        let mut codes = (0..SEEDS).map(|seed| {
            let schedule = Schedule { planted: Some(Planted(bug)), ..from_seed(seed, size) };
            replay(bug.name(), &schedule).status.code()
        });
        assert!(codes.any(|one| one == Some(code)), "{bug} never ended with {code}");
    }
}

#[test]
fn runs_that_differ_name_the_first_different_event() {
    // `--unlike` changes only the payment provider, and under a seed's faults perhaps nobody pays.
    let file = directory("unlike-runs").join("plain.toml");
    fs::write(&file, Schedule::plain(7, 5_000).to_text()).expect("written");
    let output = sim(&["replay", file.to_str().expect("text"), "--twice", "--unlike"]);
    let said = printed(&output);
    assert_eq!(output.status.code(), Some(13), "{said}");
    let lines: Vec<&str> = said.lines().skip_while(|line| !line.starts_with("divergence at event ")).take(3).collect();
    assert!(matches!(lines[..], [_, one, other] if one != other), "{said}");
}

#[test]
fn an_invalid_schedule_is_an_error_and_no_verdict() {
    assert_eq!(sim(&["replay", "/nowhere.toml"]).status.code(), Some(1));
    assert_eq!(sim(&["walk"]).status.code(), Some(2));
    assert_eq!(sim(&["swarm", "--seeds", "0"]).status.code(), Some(2), "no run is no result");
    assert_eq!(sim(&["list"]).status.code(), Some(0));
}

/// The directories are those of `deploy/package.sh`.
#[test]
fn an_installed_simulator_uses_the_scenarios_of_its_package() {
    let root = directory("installed");
    let (program, scenarios) = (root.join("bin/holdfast-sim"), root.join("share/holdfast/scenarios"));
    fs::create_dir_all(&scenarios).and_then(|()| fs::create_dir(root.join("bin"))).expect("directories");
    fs::hard_link(env!("CARGO_BIN_EXE_sim"), &program).expect("one file system");
    let schedule = Schedule { story: "of the package".into(), ..Schedule::plain(7, 3_000) };
    fs::write(scenarios.join("packed.toml"), schedule.to_text()).expect("room");
    let installed = |arguments: &[&str]| {
        let output = Command::new(&program).current_dir(&root).args(arguments).output().expect("the command starts");
        assert!(output.status.success(), "{output:?}");
        printed(&output)
    };
    assert_eq!(installed(&["list"]).split_whitespace().collect::<Vec<_>>(), ["packed", "of", "the", "package"]);
    assert!(installed(&["replay", "packed"]).starts_with("seed: 7\ncommit: unknown "));
    assert!(installed(&["swarm", "--help"]).contains("[default: swarms.txt]"));
    assert!(installed(&["--version"]).contains(" (code "));
}

#[test]
fn swarms_add_up_and_keep_failures() {
    let directory = directory("swarms");
    let (log, failures) = (directory.join("log.txt"), directory.join("failures"));
    let swarm = |from: &str| {
        let paths = [log.to_str().expect("letters"), failures.to_str().expect("letters")];
        let output = sim(&[
            "swarm",
            "--seeds",
            "2",
            "--from",
            from,
            "--seconds",
            "4",
            "--log",
            paths[0],
            "--failures",
            paths[1],
        ]);
        (output.status.code(), printed(&output))
    };
    assert_eq!(swarm("0").0, Some(0));
    let (code, said) = swarm("1");
    assert_eq!(code, Some(0));
    assert!(said.contains(": 3 seeds of this size, 0 failed"), "{said}");
    assert_eq!(fs::read_to_string(&log).expect("the log").lines().count(), 3, "a heading and a line for each swarm");
    assert_eq!(fs::read_dir(failures).expect("the directory").count(), 0);
}

#[test]
fn json_has_the_verdict_and_the_time_without_a_leader() {
    let figures = |changes: &[&str]| {
        let output = sim(&[&["replay", "leader-halts-and-fails-its-probe", "--json"], changes].concat());
        serde_json::from_slice::<serde_json::Value>(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    };
    let (halted, calm) = (figures(&[]), figures(&["--set", "faults=[]"]));
    assert_eq!(
        (&halted["verdict"], &calm["elections"], &calm["leaderless_ms"]),
        (&"passed".into(), &0.into(), &0.into())
    );
    assert!(halted["elections"].as_u64() > Some(0) && halted["leaderless_max_ms"].as_u64() > Some(200), "{halted}");
    assert!(calm["latency_p50_ms"].as_f64() > Some(0.0), "{calm}");
}

#[test]
fn a_sweep_writes_a_row_for_each_run_and_a_chart() {
    let directory = directory("sweep");
    fs::write(directory.join("plain.toml"), Schedule::plain(7, 1_000).to_text()).expect("room");
    let sweep = |set| sim_in(&directory, &["sweep", "plain.toml", "--set", set, "--seeds", "2"]);
    assert_eq!(sweep("nodes=1,3").status.code(), Some(0));
    let table = fs::read_to_string(directory.join("plain.csv")).expect("the table");
    let rows: Vec<Vec<&str>> = table.lines().map(|line| line.split(',').take(3).collect()).collect();
    let passed = |nodes, seed| [nodes, seed, "passed"];
    assert_eq!(
        rows,
        [["value", "seed", "verdict"], passed("1", "7"), passed("1", "8"), passed("3", "7"), passed("3", "8")]
    );
    assert!(fs::read_to_string(directory.join("plain.svg")).expect("the chart").contains("elections"));
    let rejected = sweep("nodes=1,30");
    assert!(String::from_utf8_lossy(&rejected.stderr).contains("nodes: 1 to 7, not 30"), "{rejected:?}");
}

#[test]
fn mutants_names_the_first_seed_that_shows_a_bug() {
    let bug = Bug::ReadFromFollower;
    let seeds = SEEDS.to_string();
    let output = sim(&["mutants", "--only", bug.name(), "--series", "1", "--seeds-max", &seeds, "--nodes", "3"]);
    let said = String::from_utf8_lossy(&output.stderr);
    let line = said.lines().find_map(|line| line.strip_prefix(&format!("{bug}: ")));
    let seed = line.and_then(|line| line.rsplit(' ').next()?.parse::<u64>().ok());
    let seed = seed.unwrap_or_else(|| panic!("no seed in {said}"));
    let fails = |seed| run(&with_bug(bug, seed, Size { nodes: 3, ..Size::default() }), false).class != Class::Passed;
    assert!(fails(seed) && !(0..seed).any(fails), "{said}");
}

#[test]
fn a_schedule_whose_runs_differ_is_shrunk_as_well() {
    let file = directory("divergence").join("schedule.toml");
    fs::write(&file, from_seed(7, Size { world: Some(WorldKind::Shop), nodes: 3, duration_ms: 10_000 }).to_text())
        .expect("room");
    let output = sim(&["shrink", file.to_str().expect("letters"), "--runs-max", "2", "--unlike"]);
    let said = printed(&output);
    assert_eq!(output.status.code(), Some(13), "{said}");
    assert!(said.contains("divergence at event "), "{said}");
    assert!(file.with_extension("shrunk.toml").exists(), "{said}");
}
