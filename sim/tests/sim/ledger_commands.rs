//! Clients send every command that the ledger has.

use std::collections::BTreeSet;

use holdfast_ledger::command::Command;
use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::from_seed::{Size, from_seed};
use holdfast_sim::schedule::{Pressing, Schedule};

/// Some commands need a race to go one way, such as a capture before a refund, so no single seed can be relied on.
const SEEDS: u64 = 10;

/// The commands that no client sends.
const NOT_SENT: [&str; 1] = [
    // Only the tests' next version has it.
    "ForgetLocks",
];

/// The commands that roamers may send only where they change nothing.
const WITHOUT_EFFECT: &[&str] = &[
    // Only the payments service can report what the provider has done. Roamers send these about a declined payment.
    "RecordAction",
    "RecordAuthorizationCancelled",
    "RecordAuthorized",
    "RecordCaptureFailed",
    "RecordDispute",
    "RecordExternalRefund",
    "RecordFault",
    "RecordLostRefund",
    "RecordOutsideRefunds",
    "RecordProviderRefunds",
    "RecordRefundFailed",
    "RecordRefundPending",
    "RecordRefundResult",
    "RecordRefunded",
    "RecordVoided",
    // These need a failed capture or refund, or an overpayment.
    "RecordManualRefund",
    "RetryCapture",
    "RetryRefund",
    "SettleOverpayment",
    // These need a restore or an upgrade.
    "RaiseLineage",
    "RaiseVersion",
    "RecordLostAddress",
    "RecordReconciled",
    "ResumeSale",
    // These need a cluster without an operator.
    "ClaimOperator",
    "SetBootstrapToken",
    // This needs a guest's order under the address of an account.
    "CollectGuestOrders",
    // This needs a session that is a minute old.
    "RefreshSession",
];

/// Returns the names of all variants of [`Command`], which serde lists when it meets an unknown one.
fn all_commands() -> BTreeSet<String> {
    let error = serde_json::from_str::<Command>("\"\"").expect_err("no command has an empty name").to_string();
    let names: BTreeSet<String> = error.split('`').skip(3).step_by(2).map(str::to_string).collect();
    assert!(names.contains("SignUp") && names.contains("ForgetLocks"), "{error}");
    names
}

#[test]
fn runs_with_a_roamer_commit_every_command() {
    let mut schedule = Schedule::plain(0, 26_000);
    (schedule.workload.buyers, schedule.workload.reading_ms, schedule.workload.operator_ms) = (1, 0, 0);
    schedule.workload.pressing = Some(Pressing { roamers: 1, private_sellers: 1, pause_ms: 50, ..Pressing::default() });
    let mut missing = all_commands();
    for seed in 0..SEEDS {
        let report = run(&Schedule { seed, ..schedule.clone() }, false);
        assert_eq!(report.class, Class::Passed, "seed {seed}: {:#?}", report.findings);
        missing.retain(|name| match report.commands.get(name) {
            None => !NOT_SENT.contains(&name.as_str()),
            Some(has_effect) => !has_effect && !WITHOUT_EFFECT.contains(&name.as_str()),
        });
        if missing.is_empty() {
            break;
        }
    }
    assert!(missing.is_empty(), "{missing:?}: add a step with an effect to sim/src/clients/errands/rare.rs");
}

#[test]
fn seeds_have_roamers_at_the_newest_version() {
    let has_roamers = |schedule: &Schedule| schedule.cluster.version.is_none() && schedule.workload.has_roamers();
    let seeds = (0..200).map(|seed| from_seed(seed, Size::default())).filter(has_roamers).count();
    assert!(seeds >= 10, "only {seeds} of 200 seeds");
}
