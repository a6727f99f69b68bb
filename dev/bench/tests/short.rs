//! The short form of the benchmark: it works, and its figures add up. Speed is never tested.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// The benchmark fails if a system has not recorded exactly the orders that it has acknowledged.
#[test]
fn all_systems_record_what_they_acknowledge() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let holdfast = bench.with_file_name("holdfast");
    assert!(holdfast.exists(), "{} is missing: build the whole workspace", holdfast.display());
    let dir = tempfile::tempdir().expect("a directory");
    let (json, page) = (dir.path().join("figures.json"), dir.path().join("page.md"));
    fs::write(&page, "# Figures\n<!-- make bench: begin -->\n<!-- make bench: end -->\n").expect("written");
    let output = Command::new(bench)
        .args(["compare", "--rounds", "1", "--turn-ms", "200", "--clients", "16", "--holdfast"])
        .arg(&holdfast)
        .arg("--json")
        .arg(&json)
        .arg("--write")
        .arg(&page)
        .output()
        .expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let figures: Value = serde_json::from_slice(&fs::read(&json).expect("figures")).expect("JSON");
    let series = figures["series"].as_array().expect("a list");
    for one in series {
        check(one, &one["rounds"][0]);
    }
    let curves = figures["curves"].as_array().expect("a list");
    assert_eq!([systems(curves, "lock").len(), systems(curves, "hold").len()], [2, 2]);
    let locking = systems(series, "lock");
    assert_eq!(locking.len(), 7, "{locking:?}");
    for work in ["lock", "half_rate", "hot", "purchase", "hold", "standing", "adjacent"] {
        let replicated = systems(series, work).iter().filter(|system| system.contains("replicated")).count();
        assert_eq!(replicated, 2, "{work}: without HTTP, and behind the thin service");
    }
    for work in ["half_rate", "hot", "ticket", "page", "purchase", "hold", "standing", "adjacent", "nothing"] {
        assert!(systems(series, work).contains("Holdfast, 3 nodes"), "{work}");
    }
    let page = fs::read_to_string(&page).expect("the page");
    assert!(page.contains("At the same rate, their median is "), "{page}");
    assert!(locking.iter().all(|system| page.contains(&format!("| {system} | "))), "{page}");
}

#[test]
fn both_systems_fail_over_after_both_faults() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let mut command = Command::new(bench);
    command.args(["failover", "--times", "1", "--holdfast"]).arg(bench.with_file_name("holdfast"));
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let table = String::from_utf8_lossy(&output.stdout);
    for row in [
        "killed (SIGKILL) | Holdfast",
        "killed (SIGKILL) | etcd",
        "halted (SIGSTOP) | Holdfast",
        "halted (SIGSTOP) | etcd",
    ] {
        assert!(table.contains(&format!("| {row} | 1 | ")), "{table}");
    }
}

/// Returns the names of the systems that did this work.
fn systems<'a>(series: &'a [Value], work: &str) -> BTreeSet<&'a str> {
    series.iter().filter(|one| one["work"] == work).filter_map(|one| one["system"].as_str()).collect()
}

/// Compares the figures of one turn with each other.
fn check(series: &Value, round: &Value) {
    let figure = |name: &str| round[name].as_f64().unwrap_or_else(|| panic!("{name}: {series}"));
    let responses = figure("done") + figure("refused");
    assert!(responses >= 1.0 && figure("seconds") > 0.0, "{series}");
    assert!((figure("per_second") * figure("seconds") - responses).abs() < 0.01 * responses, "{series}");
    assert!(figure("p50_us") <= figure("p99_us") && figure("p99_us") <= figure("p999_us"), "{series}");
    // With one request in flight for each client, nobody waits longer than the turn.
    assert!(figure("p50_us") <= 1_010_000.0 * figure("seconds"), "{series}");
    assert!(figure("busiest_us") <= figure("processor_us"), "{series}");
    match series["work"].as_str() {
        Some("hot") => assert_eq!(figure("done"), 1.0, "one buyer gets the ticket: {series}"),
        _ => assert_eq!(figure("refused"), 0.0, "nobody competes: {series}"),
    }
}
