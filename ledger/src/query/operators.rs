//! Lists for operators: live locks, users, stuck payments, and the audit.

use super::pages::{Cursor, List, Page, id_at_end, page, step};
use crate::email;
use crate::entities::{AuditRow, Bootstrap, Order, Payment, Personal, User};
use crate::id::{OrderId, PaymentId, UserId};
use crate::limits::PAGE_ROWS_MAX;
use crate::state::State;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns the orders with a live lock, in the order in which the locks expire.
pub fn locks_live<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::Deadlines, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        // The other deadlines belong to offers in a waiting line.
        let order: Option<Order> = state.row(Table::Orders, id.as_bytes())?;
        Ok(order.map(|order| (id, order)))
    })
}

/// Returns a step of the orders for which `is_wanted` returns true, newest first.
pub fn orders<S: Read>(
    state: &State<S>,
    is_wanted: impl Fn(&Order) -> bool,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::Orders, prefix: &[], order: Direction::Descending };
    step(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        Ok(is_wanted(&order).then_some((id, order)))
    })
}

/// Returns all payments, oldest first.
pub fn payments<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(PaymentId, Payment)>, StoreError> {
    let list = List { table: Table::Payments, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = PaymentId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Payments, id.as_bytes())?)))
    })
}

/// Returns the payments whose present step has been open for at least `for_ms`, oldest first.
pub fn payments_stuck<S: Read>(
    state: &State<S>,
    for_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(PaymentId, Payment)>, StoreError> {
    let list = List { table: Table::PaymentsOpen, prefix: &[], order: Direction::Ascending };
    let since_ms = state.meta().now_ms.saturating_sub(for_ms);
    page(state, &list, after, limit, |key| {
        let id = PaymentId(id_at_end(list.table, key)?);
        let payment: Payment = state.row_required(Table::Payments, id.as_bytes())?;
        Ok((payment.changed_ms <= since_ms).then_some((id, payment)))
    })
}

/// Returns the payments that an operator has to look at, oldest first. They have a fault on our side, a failed capture
/// or refund, or an open dispute. The list exists since version 2 of the cluster, whose sweep adds the older payments.
pub fn payments_troubled<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(PaymentId, Payment)>, StoreError> {
    let list = List { table: Table::PaymentsTroubled, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = PaymentId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Payments, id.as_bytes())?)))
    })
}

/// Returns the accounts whose address begins with `prefix`, regardless of case, in the order of the addresses. Erased
/// accounts have no address.
pub fn users_by_email<S: Read>(
    state: &State<S>,
    prefix: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(UserId, User, Personal)>, StoreError> {
    let prefix = email::folded(prefix);
    let list = List { table: Table::UsersByEmail, prefix: prefix.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id: UserId = state.row_required(list.table, key)?;
        let user = state.row_required(Table::Users, id.as_bytes())?;
        Ok(Some((id, user, state.row_required(Table::Personal, id.as_bytes())?)))
    })
}

/// Returns the audit's rows that are still stored, newest first.
pub fn audit<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(u64, AuditRow)>, StoreError> {
    let list = List { table: Table::Audit, prefix: &[], order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let seq = key.first_chunk().map(|bytes| u64::from_be_bytes(*bytes));
        let seq = seq.ok_or_else(|| corrupt(list.table, key, "short key"))?;
        Ok(Some((seq, state.row_required(list.table, key)?)))
    })
}

/// Returns whether one of the oldest troubled payments has more than an open dispute or a held refund. An amount that
/// the provider rejects does not count either, because a buyer can cause it, and it ends with their order.
pub fn has_failed_payment<S: Read>(state: &State<S>) -> Result<bool, StoreError> {
    let list = List { table: Table::PaymentsTroubled, prefix: &[], order: Direction::Ascending };
    let failed = page(state, &list, None, 1, |key| {
        let payment: Payment =
            state.row_required(Table::Payments, PaymentId(id_at_end(list.table, key)?).as_bytes())?;
        Ok((payment.has_failed_step() && payment.price_fault().is_none()).then_some(()))
    })?;
    Ok(!failed.rows.is_empty())
}

/// Returns the email addresses of the first operator and of one page of the other known administrators.
pub fn administrator_addresses<S: Read>(state: &State<S>) -> Result<Vec<String>, StoreError> {
    let first = state.row::<Bootstrap>(Table::Bootstrap, &[])?.and_then(|bootstrap| bootstrap.claimed_by);
    let mut ids = state.keys(Table::Administrators, &[], PAGE_ROWS_MAX)?;
    ids.extend(first.map(|user| user.as_bytes().to_vec().into()).filter(|id| !ids.contains(id)));
    let mut addresses = Vec::new();
    for id in ids {
        if state.row_required::<User>(Table::Users, &id)?.administers() {
            addresses.push(state.row_required::<Personal>(Table::Personal, &id)?.email);
        }
    }
    Ok(addresses)
}
