//! One random walk over the whole ledger, which finds features that fail in pairs.
//!
//! A seed switches on a few topics of [`steps`], and plays them on very few people, shows and seats, so that they meet.
//! [`checks`] run after every entry. At the [`ending`], all shows are cancelled, the provider settles what is open, and
//! everybody is erased. A failure is shrunk to a few commands, which are printed with the names that a story would use.
//!
//! The simulator compiles [`plan`], [`provider`], [`steps`] and [`world`] too, so these use no other module.

mod add_ons;
mod bank_transfers;
mod checks;
mod days;
mod ending;
mod erasure;
mod failure;
mod frozen;
mod listings;
mod plan;
mod provider;
mod receipts;
mod searches;
mod slots;
mod steps;
mod tally;
mod walk;
mod world;

use std::collections::BTreeSet;
use std::ops::Range;

use holdfast_ledger::command::Command;
use serde::Deserialize;
use serde::de::value::{Error, StrDeserializer};

use plan::Plan;
use tally::Tally;
use walk::Walk;

/// The commands without a step, each with the reason.
const WITHOUT_A_STEP: &[(&str, &str)] = &[("ForgetLocks", "only the tests' next version has it")];

/// Events, refusals and cases that the long run has to meet, because they show that features have met.
const EXPECTED: &[&str] = &[
    "order:exchanged",
    "order:refunded",
    "resale:ended",
    "resale:sold",
    "transfer:accepted",
    "transfer:cancelled",
    "transfer:voided",
    "all_held",
    "awaits_bank_transfer",
    "bank_transfer_not_available",
    "staff ask for a bank transfer",
    "transferred money is to be repaid",
    "a late bank transfer buys its tickets",
    "a bank transfer pays a discounted order",
    "a bank transfer pays for day tickets",
    "a bank transfer is confirmed after a restore",
    "buyer_limit",
    "capacity_too_low",
    "charge_disputed",
    "email_required",
    "incomplete_set",
    "not_as_expected",
    "order_cancelled",
    "order_expired",
    "payment_in_progress",
    "seat_taken",
    "show_merged",
    "slot_closed",
    "split_not_allowed",
    "a part of a listing is locked",
    "ticket_admitted",
    "ticket_changed",
    "ticket_required",
    "ticket_resold",
    "ticket_transferred",
    "transfer_used",
    "a buyer's order is confirmed",
    "an early refusal",
    "a declined order is confirmed",
    "a discounted order is exchanged",
    "a discounted order is refunded",
    "a discounted order is sold late",
    "a hold is replaced",
    "a season is refunded",
    "a season is renewed",
    "a season's line is exchanged",
    "a set is exchanged",
    "a party waits for a shared capacity",
    "a sold order gets a lost payment",
    "a ticket is admitted on several days",
    "a corrected customer is erased",
    "a command meets an unfinished fill",
    "a command meets the fill of shows or tickets",
    "an answer is counted",
    "an expired hold is released",
    "an expired order is confirmed",
    "an import is undone",
    "an imported ticket gets its price",
    "an unsold order gets a lost payment",
    "standing tickets are replaced",
];

/// Walks the seeds, and prints the first failure of each kind. Returns what the walks have met, and the seeds of those
/// failures.
fn walk_seeds(seeds: Range<u64>) -> (Tally, Vec<u64>) {
    let mut tally = Tally::default();
    let mut kinds = BTreeSet::new();
    let mut failed = Vec::new();
    for seed in seeds {
        let plan = Plan::of(seed);
        let Err(failure) = Walk::new(&plan, &mut tally).run(&plan.moves) else { continue };
        if kinds.insert(failure.kind()) {
            eprintln!("Seed {seed} fails. `make walk FIRST={seed} SEEDS=1` repeats it.");
            // `make mutants-sample` only asks whether a seed fails.
            if std::env::var_os("WALK_UNSHRUNK").is_none() {
                eprintln!("{}\n", failure.shrunk(&plan));
            }
            failed.push(seed);
        }
    }
    (tally, failed)
}

fn commands_with_a_step() -> impl Iterator<Item = &'static str> {
    steps::TOPICS.iter().flat_map(|topic| topic.steps).flat_map(plan::Step::commands)
}

#[test]
fn every_command_has_a_step_or_a_reason() {
    // Serde's error for an unknown variant lists all known ones.
    let error = Command::deserialize(StrDeserializer::<Error>::new("?")).unwrap_err().to_string();
    let commands: Vec<&str> = error.split('`').skip(3).step_by(2).collect();
    assert!(commands.contains(&"PlaceOrder"), "{error}");
    let known: BTreeSet<_> = commands_with_a_step().chain(WITHOUT_A_STEP.iter().map(|(name, _)| *name)).collect();
    let missing: Vec<_> = commands.iter().filter(|name| !known.contains(**name)).collect();
    assert!(missing.is_empty(), "whole_walk/steps/ has no step for {missing:?}");
}

#[test]
fn fixed_seeds_pass_every_check() {
    let (_, failed) = walk_seeds(0..8);
    assert!(failed.is_empty(), "the seeds {failed:?} fail");
}

/// The variables `WALK_FIRST` and `WALK_SEEDS` choose other seeds. A shorter run need not meet everything.
/// `WALK_PLANT` names a planted bug.
#[test]
#[ignore = "`make walk` runs it in an optimised build"]
fn many_seeds_pass_and_every_command_is_accepted() {
    const SEEDS: u64 = 600;
    let variable = |name| std::env::var(name).ok().filter(|it| !it.is_empty()).map(|it| it.parse().expect("a number"));
    let first = variable("WALK_FIRST").unwrap_or(0);
    let count = variable("WALK_SEEDS").unwrap_or(SEEDS);
    #[cfg(feature = "planted")]
    if let Some(name) = std::env::var("WALK_PLANT").ok().filter(|it| !it.is_empty()) {
        use holdfast_ledger::planted::{Bug, plant};
        plant(Some(*Bug::ALL.iter().find(|bug| bug.name() == name).expect("the name of a planted bug")));
    }
    let (tally, failed) = walk_seeds(first..first + count);

    let path = concat!(env!("CARGO_TARGET_TMPDIR"), "/walk.txt");
    std::fs::write(path, tally.report()).expect("a writable file");
    eprintln!("{count} seeds have applied {} entries. {path} has the counts and the pairs.", tally.entries);
    assert!(failed.is_empty(), "the seeds {failed:?} fail");
    let expected = commands_with_a_step().chain(EXPECTED.iter().copied());
    let missed: Vec<_> = expected.filter(|name| !tally.has_met(name)).collect();
    assert!(count < SEEDS || missed.is_empty(), "never accepted or met: {missed:?}");
}
