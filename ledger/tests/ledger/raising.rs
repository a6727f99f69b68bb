//! A cluster reaches a higher version in the middle of its life: locks are live, buyers wait in line, and payments are
//! open. Their rows have the older forms, and change one by one.

use holdfast_ledger::command::{Actor, Batch, Command, Submitted};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::outcome::{Applied, Reply};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::{MemoryStore, Write};
use holdfast_ledger::version::{FIRST, Version, Versions};
use proptest::prelude::*;

use crate::hash_store::{HashStore, rows};
use crate::walk::{Step, Walker, policy, walk_at};

/// Generates two versions, the lower one first, and a walk with the requests that the higher one knows.
fn raised_walk(steps_max: usize) -> impl Strategy<Value = (Version, Version, Vec<Step>)> {
    let versions = (FIRST..Versions::SHIPPED.max).prop_flat_map(|from| (Just(from), from + 1..=Versions::SHIPPED.max));
    versions.prop_flat_map(move |(from, to)| (Just(from), Just(to), walk_at(to, steps_max)))
}

fn apply<S: Write>(state: &mut State<S>, batch: &Batch) -> Applied {
    state.apply(state.meta().index + 1, batch).expect("a store in memory")
}

proptest! {
    /// One replica restarts right after the raise.
    #[test]
    fn a_raise_breaks_no_invariant_and_replicas_agree(
        policy in policy(),
        (from, to, steps) in raised_walk(80),
        raised_at in any::<prop::sample::Index>(),
    ) {
        let mut state = State::open(MemoryStore::default()).expect("a store in memory");
        let mut replica = State::open(HashStore::default()).expect("a store in memory");
        let mut walker = Walker::at(from);
        for batch in walker.opening(&policy) {
            let applied = apply(&mut state, &batch);
            apply(&mut replica, &batch);
            walker.learn(&batch, &applied);
        }
        let raised_at = raised_at.index(steps.len());
        for (number, step) in steps.iter().enumerate() {
            let mut batch = walker.batch(step);
            if number == raised_at {
                let command = Command::RaiseVersion { to, certificate: None };
                batch.commands.push(Submitted { actor: Actor::System, idempotency: None, command });
            }
            let applied = apply(&mut state, &batch);
            walker.learn(&batch, &applied);
            apply(&mut replica, &batch);
            if number == raised_at {
                let raised = applied.outcomes.last().map(|raise| raise.settled.clone());
                prop_assert_eq!(raised, Some(Ok(Reply::Done)));
                replica = State::open(replica.into_store()).expect("a store in memory");
            }
            let broken = check_invariants(&state);
            prop_assert!(broken.is_ok(), "{:?} after {:#?}", broken, batch);
        }
        prop_assert_eq!(state.meta().version, to);
        prop_assert_eq!(rows(replica.store()), rows(state.store()));
    }
}
