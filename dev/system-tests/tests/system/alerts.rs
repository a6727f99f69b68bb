//! Tests of the alerts in `deploy/prometheus/`: `promtool` runs their cases, and every alert has one.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use holdfast_cli::testbed::tools;

use crate::deployment::deploy;
use crate::support::{program, text};

const CASES: [&str; 2] = ["prometheus/tests.yaml", "prometheus/tests-days.yaml"];

#[test]
fn alerts_fire_in_their_cases_and_are_silent_otherwise() {
    let promtool = tools::find("promtool", &program()).expect("the test tools");
    let cases = CASES.map(|file| deploy().join(file));
    let output = Command::new(promtool).args(["test", "rules"]).args(&cases).output().expect("promtool starts");
    assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
}

#[test]
fn every_alert_has_a_case_in_which_it_fires() {
    let rules = fs::read_to_string(deploy().join("prometheus/rules.yaml")).expect("the rules");
    let cases = CASES.map(|file| fs::read_to_string(deploy().join(file)).expect("the cases")).concat();
    let alerts: BTreeSet<&str> = rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    assert!(alerts.len() > 20, "{alerts:?}");
    let untested: Vec<&&str> =
        alerts.iter().filter(|alert| !cases.contains(&format!("{{alertname=\"{alert}\"}}"))).collect();
    assert!(untested.is_empty(), "no case for {untested:?}");
}

#[test]
fn every_critical_alert_says_what_to_do() {
    let rules = fs::read_to_string(deploy().join("prometheus/rules.yaml")).expect("the rules");
    let critical = rules.split("- alert: ").skip(1).filter(|rule| rule.contains("severity: critical"));
    let without: Vec<&str> =
        critical.filter(|rule| !rule.contains("action: ")).filter_map(|rule| rule.lines().next()).collect();
    assert!(without.is_empty(), "no action for {without:?}");
}
