//! The reads of a ledger that both the evidence and the search for work in progress need.

use std::collections::BTreeSet;

use holdfast_ledger::State;
use holdfast_ledger::entities::{Payment, PaymentStatus};
use holdfast_ledger::id::{Id, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::{Order, Read, StoreError};
use holdfast_ledger::storage::tables::Table;
use holdfast_raft::state::StateStore;

/// The longest offer of a waiting list for whose end a run waits, in milliseconds.
const OFFER_MS_MAX: u64 = 30_000;

/// Returns the orders whose locks outlast any run, and still have time: they wait for a bank transfer, or a waiting list
/// has offered them long before their show.
pub(super) fn long_locks(state: &State<StateStore>) -> Result<BTreeSet<String>, StoreError> {
    let mut long = BTreeSet::new();
    for (id, order) in all(|after| query::locks_live(state, after, PAGE_ROWS_MAX))? {
        let is_offer = order.deadline_ms > order.created_ms + OFFER_MS_MAX && query::is_from_waiting_list(state, id)?;
        if (is_offer || order.awaits_bank_transfer()) && order.deadline_ms > state.meta().now_ms {
            long.insert(id.to_string());
        }
    }
    Ok(long)
}

/// Returns the payment for which a charge was captured. After a restore it may be another one of the order, or none.
pub(super) fn captured_payment(
    state: &State<StateStore>,
    intent: &str,
    order: &str,
) -> Result<Option<Payment>, StoreError> {
    let order = query::order(state, order.parse().expect("a charge names an order by its id"))?;
    for id in order.iter().flat_map(|order| &order.payments) {
        let payment = query::payment(state, *id)?.filter(|it| it.intent_id.as_deref() == Some(intent));
        if payment.as_ref().is_some_and(|it| it.status != PaymentStatus::Voided) {
            return Ok(payment);
        }
    }
    Ok(None)
}

pub(super) fn all_users(state: &State<StateStore>) -> Result<Vec<UserId>, StoreError> {
    let rows = state.store().range(Table::Users, &[], None, Order::Ascending, usize::MAX)?;
    Ok(rows.iter().map(|(key, _)| UserId(Id::from_bytes(*key.last_chunk().expect("an id")))).collect())
}

/// Returns all rows of a list, from all its pages.
pub(super) fn all<T>(page: impl Fn(Option<&Cursor>) -> Result<Page<T>, StoreError>) -> Result<Vec<T>, StoreError> {
    let mut rows = Vec::new();
    let mut after = None;
    loop {
        let next = page(after.as_ref())?;
        rows.extend(next.rows);
        match next.next {
            Some(cursor) => after = Some(cursor),
            None => return Ok(rows),
        }
    }
}
