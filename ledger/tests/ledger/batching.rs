//! The division of requests into entries must not change the decisions. Only ids differ, because they are made from the
//! entry's index. The time of a sweep must not change the decisions either.

use std::collections::BTreeMap;

use holdfast_ledger::command::Batch;
use holdfast_ledger::entities::Policy;
use holdfast_ledger::outcome::{Applied, Refusal, Reply, Settled};
use holdfast_ledger::state::{Meta, State};
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::Version;
use proptest::prelude::*;

use crate::walk::{Step, Walker, first_or_newest_walk, policy, versioned_walk, without_lines};

/// Formats a reply without its ids.
fn without_ids(settled: &Settled) -> String {
    match settled {
        Ok(Reply::Ticket { version, .. }) => format!("ticket v{version}"),
        Ok(Reply::Order { version, .. }) => format!("order v{version}"),
        Ok(Reply::Payment { .. }) => "payment".into(),
        Ok(Reply::Refund { .. }) => "refund".into(),
        Ok(Reply::Request { expires_ms, .. }) => format!("a mail until {expires_ms}"),
        Ok(Reply::Place { version, .. }) => format!("place v{version}"),
        Ok(Reply::SignedIn { epoch, .. }) => format!("signed in, epoch {epoch}"),
        Ok(Reply::Tickets(tickets)) => format!("{} tickets", tickets.len()),
        Ok(other) => format!("{other:?}"),
        Err(Refusal::TicketReserved { deadline_ms, .. }) => format!("reserved until {deadline_ms}"),
        Err(Refusal::CoolingDown { until_ms }) => format!("cooling down until {until_ms}"),
        Err(refusal) => refusal.code().into(),
    }
}

/// Returns the counters that must not depend on the division.
fn counters(meta: &Meta) -> BTreeMap<&'static str, u64> {
    BTreeMap::from([
        ("now", meta.now_ms),
        ("events", meta.event_seq),
        ("locks", meta.locks_live),
        ("tickets", meta.tickets),
        ("sold", meta.tickets_sold),
        ("withdrawn", meta.tickets_withdrawn),
        ("orders", meta.orders),
        ("orders live", meta.orders_live),
        ("orders complete", meta.orders_complete),
        ("users", meta.users),
        ("places", meta.places_live),
        ("closing", meta.lines_closing),
        ("payments open", meta.payments_open),
        ("keys", meta.idempotency_records),
    ])
}

/// Walks with the requests of each step divided into entries of at most `commands_max`, with the same time stamp.
fn run(
    policy: &Policy,
    version: Version,
    steps: &[Step],
    commands_max: usize,
) -> (Vec<String>, BTreeMap<&'static str, u64>) {
    let mut state = State::open(MemoryStore::default()).expect("a store in memory");
    let mut walker = Walker::at(version);
    let mut told = Vec::new();
    let mut batches = walker.opening(policy);
    for step in std::iter::once(None).chain(steps.iter().map(Some)) {
        batches.extend(step.map(|step| walker.batch(step)));
        let batch = batches.pop().expect("one entry at a time");
        let mut whole = Applied { index: 0, time_ms: 0, outcomes: Vec::new(), events: 0 };
        for commands in batch.commands.chunks(commands_max) {
            let part = Batch { time_ms: batch.time_ms, commands: commands.to_vec() };
            let index = state.meta().index + 1;
            whole.outcomes.extend(state.apply(index, &part).expect("a store in memory").outcomes);
        }
        // The walker learns only after the whole step, because a step's requests must not depend on the division
        // either.
        walker.learn(&batch, &whole);
        told.extend(whole.outcomes.iter().map(|outcome| without_ids(&outcome.settled)));
    }
    (told, counters(state.meta()))
}

/// Walks with a sweep of at most `sweep_entries_max`, and returns every outcome.
fn answers(policy: &Policy, version: Version, steps: &[Step], sweep_entries_max: u32) -> Vec<Settled> {
    let policy = Policy { sweep_entries_max, ..policy.clone() };
    let mut state = State::open(MemoryStore::default()).expect("a store in memory");
    let mut walker = Walker::at(version);
    let mut batches = walker.opening(&policy);
    let mut answers = Vec::new();
    for step in std::iter::once(None).chain(steps.iter().map(Some)) {
        batches.extend(step.map(|step| walker.batch(step)));
        let batch = batches.pop().expect("one entry at a time");
        let applied = state.apply(state.meta().index + 1, &batch).expect("a store in memory");
        walker.learn(&batch, &applied);
        answers.extend(applied.outcomes.into_iter().map(|outcome| outcome.settled));
    }
    answers
}

proptest! {
    /// A sweep only tidies up: however late it comes, the outcomes are the same. Waiting lines are left out here. There
    /// the sweep also gives a ticket to the next buyer, whose offer begins at that moment, so a late sweep does not
    /// shorten it.
    #[test]
    fn the_time_of_a_sweep_changes_no_answer(policy in policy(), (version, steps) in versioned_walk(80)) {
        let steps = without_lines(&steps);
        prop_assert_eq!(answers(&policy, version, &steps, 1_000), answers(&policy, version, &steps, 1));
    }

    #[test]
    fn the_division_into_entries_changes_no_answer(
        policy in policy(),
        (version, steps) in first_or_newest_walk(60),
        commands_max in 1usize..4,
    ) {
        prop_assert_eq!(run(&policy, version, &steps, usize::MAX), run(&policy, version, &steps, commands_max));
    }
}
