//! The example's workload runs next to a schedule's own, through the public API alone.

use std::sync::{Arc, OnceLock};

use holdfast_sim::finding::Class;
use holdfast_sim::report::Report;
use holdfast_sim::run::run_with;

use crate::example::editors::Editors;
use crate::scenarios;

fn run_editors(scenario: &str, uses_versions: bool) -> Report {
    run_with(&scenarios::read(scenario), vec![Arc::new(Editors { uses_versions, draft: OnceLock::new() })], false)
}

#[test]
fn no_edit_is_lost_under_a_version() {
    for scenario in ["all-lose-their-power", "backup-restored-while-tickets-sell"] {
        let report = run_editors(scenario, true);
        assert_eq!(report.class, Class::Passed, "{scenario}: {:#?}", report.findings);
    }
}

#[test]
fn the_invariant_of_a_workload_fails_its_run() {
    let report = run_editors("all-lose-their-power", false);
    assert!(!report.findings.is_empty());
    assert!(report.findings.iter().all(|it| it.source() == "lost update"), "{:#?}", report.findings);
}
