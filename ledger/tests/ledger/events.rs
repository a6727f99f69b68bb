//! Events have no gaps, and each change of an entity is one event: no version is missing, and none occurs twice.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{Order, OrderRefund, Payment, Place, Ticket, User};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{ID_BYTES, Id};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::{self, MemoryStore, Read};
use holdfast_ledger::storage::tables::Table;
use proptest::prelude::*;

use crate::story::events_after;
use crate::walk::{Walker, policy, versioned_walk};

fn table<T: Versioned>(store: &MemoryStore, table: Table) -> Vec<(Vec<u8>, T)> {
    let rows = store.range(table, &[], None, store::Order::Ascending, usize::MAX).expect("a store in memory");
    rows.iter().map(|(key, row)| (key.to_vec(), T::read(row).expect("a row"))).collect()
}

/// Returns the version of every entity that has one.
fn versions(store: &MemoryStore) -> BTreeMap<Id, u64> {
    let id = |key: Vec<u8>| Id::from_bytes(key.try_into().expect("an id"));
    let mut versions = BTreeMap::new();
    versions.extend(table::<Ticket>(store, Table::Tickets).into_iter().map(|(key, ticket)| (id(key), ticket.version)));
    versions.extend(table::<Order>(store, Table::Orders).into_iter().map(|(key, order)| (id(key), order.version)));
    versions
        .extend(table::<Payment>(store, Table::Payments).into_iter().map(|(key, payment)| (id(key), payment.version)));
    versions.extend(table::<Place>(store, Table::Places).into_iter().map(|(key, place)| (id(key), place.version)));
    versions.extend(table::<User>(store, Table::Users).into_iter().map(|(key, user)| (id(key), user.version)));
    let refunds = table::<OrderRefund>(store, Table::Refunds).into_iter();
    versions.extend(refunds.map(|(key, refund)| (id(key[ID_BYTES..].to_vec()), refund.version)));
    versions
}

proptest! {
    #[test]
    fn every_version_has_one_event(policy in policy(), (version, steps) in versioned_walk(60)) {
        let mut state = State::open(MemoryStore::default()).expect("a store in memory");
        let mut walker = Walker::at(version);
        let mut counted = 0;
        let mut batches = walker.opening(&policy);
        for step in std::iter::once(None).chain(steps.iter().map(Some)) {
            batches.extend(step.map(|step| walker.batch(step)));
            let batch = batches.pop().expect("one entry at a time");
            let applied = state.apply(state.meta().index + 1, &batch).expect("a store in memory");
            counted += u64::from(applied.events);
            prop_assert_eq!(counted, state.meta().event_seq, "an entry counts its events");
            walker.learn(&batch, &applied);
        }

        let events = events_after(&state, 0).expect("a store in memory");
        prop_assert_eq!(events.len() as u64, state.meta().event_seq);
        let mut seen: BTreeMap<Id, u64> = BTreeMap::new();
        let mut types: BTreeMap<(Id, u64), EventType> = BTreeMap::new();
        let mut before = (0, 0);
        for (number, event) in (1u64..).zip(&events) {
            prop_assert_eq!(event.seq, number, "dense");
            prop_assert!((event.index, event.time_ms) >= before, "in the order of the log");
            before = (event.index, event.time_ms);
            if event.event_type == EventType::ExpirationComplete {
                prop_assert!(seen.contains_key(&event.entity), "only existing orders can expire");
                continue;
            }
            prop_assert_eq!(event.version, seen.get(&event.entity).map_or(0, |version| version + 1));
            seen.insert(event.entity, event.version);
            types.insert((event.entity, event.version), event.event_type);
        }
        prop_assert_eq!(&seen, &versions(state.store()), "every change has an event");

        for entity in seen.into_keys() {
            for (version, change) in query::history(&state, entity, None, PAGE_ROWS_MAX).expect("a store in memory").rows {
                prop_assert_eq!(types.remove(&(entity, version)), Some(change.event_type), "history equals the events");
            }
        }
        prop_assert!(types.is_empty(), "and all of it: {:?}", types);
    }
}
