//! The benchmarks of `holdfast bench` in a short form: they work, and their counts add up. Speed is never tested.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use serde_json::Value;

use crate::support::{TestDir, holdfast, program, text};

/// Runs `holdfast bench sale` on one node, and returns its JSON.
fn sale(flags: &str) -> Value {
    let args: Vec<&str> = "bench sale --nodes 1 --json".split(' ').chain(flags.split(' ')).collect();
    let output = holdfast(&args);
    assert!(output.status.success(), "{}", text(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

/// Checks that every buyer is counted once, and that every winner got an email. Returns the number of buyers.
fn buyers_of(part: &Value) -> u64 {
    let count = |value: &Value| value.as_u64().unwrap_or_else(|| panic!("{part}"));
    let sum = |name: &str| part[name].as_object().expect("counts").values().map(count).sum::<u64>();
    assert_eq!(sum("failed"), 0, "{part}");
    assert_eq!(count(&part["bought"]) + count(&part["lost"]) + sum("gave_up"), count(&part["buyers"]), "{part}");
    for latency in ["winners_paid", "payment", "beyond_provider", "email"] {
        assert_eq!(part[latency]["count"], part["bought"], "{latency}: {part}");
    }
    assert_eq!(part["sales"].as_array().expect("a list").iter().map(count).sum::<u64>(), part["bought"], "{part}");
    count(&part["buyers"]) + count(&part["not_sent"])
}

#[test]
fn every_buyer_of_an_opening_is_counted_once() {
    let report = sale("--seats 8 --standing 4 --seconds 1 --capacity 4 --load 1,3 --provider-rate 25");
    let parts = report["parts"].as_array().expect("a list");
    assert_eq!(parts.iter().map(buyers_of).collect::<Vec<_>>(), [4, 12]);
    for part in parts {
        assert!((1..=6).contains(&part["bought"].as_u64().expect("a count")), "there are six pairs: {part}");
        assert_eq!([&part["releasing"], &part["released"]], [5, 5], "{part}");
    }
}

#[test]
fn a_stadium_is_sold_out_and_the_page_gets_its_tables_and_chart() {
    let dir = TestDir::new();
    let page = dir.path().join("page.md");
    fs::write(&page, "<!-- holdfast bench sale: begin -->\n<!-- holdfast bench sale: end -->\n").expect("written");
    let report = sale(&format!("--seats 8 --standing 4 --seconds 1 --load 1 --write {}", page.display()));
    let sell_out = &report["sell_out"];
    assert!(buyers_of(sell_out) > 6 && sell_out["sold_out_ms"].is_u64(), "{sell_out}");
    assert_eq!([&sell_out["bought"], &sell_out["tickets_sold"]], [6, 12], "{sell_out}");
    assert!(sell_out["provider"]["requests"].as_u64() >= Some(12), "{sell_out}");
    assert!(report["backlog_emails_per_second"].as_f64() > Some(0.0), "{report}");
    let stages = report["stages"].as_array().expect("a list");
    let names: Vec<&Value> = stages.iter().map(|stage| &stage["stage"]).collect();
    assert_eq!(names, ["page", "lock", "checkout", "payment", "tickets"]);
    for process in ["leader", "broker", "payments", "notifications", "provider"] {
        assert!(stages.iter().all(|stage| stage["cpu_us"][process].is_u64()), "{process}: {stages:?}");
    }
    let page = fs::read_to_string(page).expect("the page");
    assert!(page.contains("| all stages ") && page.contains("(performance/sales.svg)\n<!--"), "{page}");
    assert!(fs::read_to_string(dir.path().join("performance/sales.svg")).expect("a chart").contains("<polyline"));
}

#[test]
fn the_report_of_a_sale_names_the_version_of_the_measured_program() {
    let dir = TestDir::new();
    let other = dir.path().join("holdfast");
    let script = "#!/bin/sh\n[ \"$1\" != --version ] || exec echo holdfast 0.0.1\n";
    fs::write(&other, format!("{script}exec '{}' \"$@\"\n", program().display())).expect("written");
    fs::set_permissions(&other, Permissions::from_mode(0o755)).expect("executable");
    let line = "bench sale --nodes 1 --seats 8 --standing 4 --seconds 1 --capacity 1 --load 1 --instant --holdfast";
    let output = holdfast(&line.split(' ').chain(other.to_str()).collect::<Vec<_>>());
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert!(text(&output.stdout).starts_with("Measured with version 0.0.1. "), "{}", text(&output.stdout));
}

#[test]
fn buyers_get_their_tickets_through_a_waiting_room() {
    let report = sale("--seats 8 --standing 4 --seconds 1 --capacity 4 --load 1 --room --instant --payments 2");
    let part = &report["parts"][0];
    assert_eq!(buyers_of(part), 4, "{part}");
    assert!(part["tickets_sold"].as_u64() >= Some(2), "{part}");
}

/// The benchmark itself fails unless its crowd has done its work.
#[test]
fn a_crowd_looks_loses_and_searches_while_winners_buy() {
    let dir = TestDir::new();
    let page = dir.path().join("page.md");
    let markers = ["begin", "end"].map(|place| format!("<!-- holdfast bench sale with a crowd: {place} -->\n"));
    fs::write(&page, markers.concat()).expect("written");
    let shop = "--seats 50 --standing 1000 --instant --capacity 2 --seconds 2";
    let report =
        sale(&format!("{shop} --crowd --rounds 1 --viewers 4 --losers 2 --guests 3 --write {}", page.display()));
    let crowd = &report["crowd"];
    // The front page's two viewers also come for the count of rows.
    assert_eq!([&crowd["changes_seen"], &crowd["streams_rejected"]], [4, 0], "{report}");
    assert_eq!([&crowd["losers"]["served"], &crowd["searches"]["served"]], [10, 4], "{report}");
    assert!(crowd["polls"]["served"].as_u64() >= Some(2), "{report}");
    assert!(report["checkout_streams"].as_u64() > Some(0) && report["checkout_streams_rejected"] == 0, "{report}");
    let page = fs::read_to_string(page).expect("the page");
    assert!(page.contains("| whole crowd ") && page.contains("| rows read for a lock with 2 viewers"), "{page}");
}

#[test]
fn the_benchmark_of_shows_measures_every_request() {
    let output = holdfast(&["bench", "shows", "--seats", "1000", "--shows", "20"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert_eq!(text(&output.stdout).matches(" µs").count(), 5, "{}", text(&output.stdout));
}

#[test]
fn people_who_wait_add_no_log_entry_each() {
    let output = holdfast(&["bench", "waiting", "--people", "1000"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    let table = text(&output.stdout);
    let last: Vec<&str> = table.lines().last().expect("a row").split('|').map(str::trim).collect();
    assert_eq!(last[1], "1000", "{table}");
    assert!(last[5].parse::<u64>().expect("the new log entries") < 200, "{table}");
}

#[test]
fn each_round_of_a_failover_can_have_new_nodes() {
    // The default rate can overload unoptimised nodes on a busy machine.
    let line = "bench failover --kind kill --times 2 --interval-ms 100 --new-nodes --json";
    let output = holdfast(&line.split(' ').collect::<Vec<_>>());
    assert!(output.status.success(), "{}", text(&output.stderr));
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let kill = &report["failover"][0];
    assert_eq!([&kill["times"], &kill["over_limit"]], [2, 0], "{kill}");
    assert!(kill["terms"].as_array().expect("a list").iter().all(|terms| terms.as_u64() >= Some(1)), "{kill}");
}
