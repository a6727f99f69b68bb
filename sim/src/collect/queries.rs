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

/// Returns the orders that wait for a bank transfer, and still have time. Their locks last longer than any run.
pub(super) fn awaited_bank_transfers(state: &State<StateStore>) -> Result<BTreeSet<String>, StoreError> {
    let mut locks = all(|after| query::locks_live(state, after, PAGE_ROWS_MAX))?;
    locks.retain(|(_, order)| order.awaits_bank_transfer() && order.deadline_ms > state.meta().now_ms);
    Ok(locks.iter().map(|(id, _)| id.to_string()).collect())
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
