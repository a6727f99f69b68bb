//! Queries about the guests of an address. Before version 7 of the cluster they find none.

use super::pages::{Cursor, Page};
use crate::entities::{Order, SignedIn, Transfer, TransferStatus, User};
use crate::id::{ID_BYTES, Id, OrderId, PaymentId, TicketId, UserId};
use crate::limits::GUESTS_PER_ADDRESS_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Returns the guests who have bought or received tickets with an address and are not banned, the newest first.
pub fn guests_with_purchases<S: Read>(state: &State<S>, address: &str) -> Result<Vec<UserId>, StoreError> {
    let mut guests = Vec::new();
    for id in state.guests_at(address)? {
        if !state.row_required::<User>(Table::Users, id.as_bytes())?.banned && state.has_purchases(id)? {
            guests.push(id);
        }
    }
    Ok(guests)
}

/// Returns the user who has a guest's purchases now: the guest, unless they have joined another user.
pub fn successor<S: Read>(state: &State<S>, mut user: UserId) -> Result<UserId, StoreError> {
    for _ in 0..GUESTS_PER_ADDRESS_MAX {
        let Some(next) = state.row(Table::GuestsJoined, user.as_bytes())? else { break };
        user = next;
    }
    Ok(user)
}

/// Returns the users whose purchases a session opens: its own, and the guests that it has created for other addresses.
pub fn holders<S: Read>(state: &State<S>, signed_in: SignedIn) -> Result<Vec<UserId>, StoreError> {
    let SignedIn { user: id, session, .. } = signed_in;
    super::accounts::user(state, id)?.map_or(Ok(vec![id]), |user| state.holders((id, &user), session))
}

/// Returns the users to whom an order, payment, ticket or transfer belongs, wholly or in part.
pub fn owners<S: Read>(state: &State<S>, id: Id) -> Result<Vec<UserId>, StoreError> {
    if let Some(order) = super::orders::order(state, OrderId(id))? {
        return owners_of_order(state, &order);
    }
    if let Some(ticket) = super::tickets::ticket(state, TicketId(id))? {
        let order = ticket.bought_by().map_or(Ok(None), |order| super::orders::order(state, order))?;
        return Ok(Vec::from_iter(order.map(|order| ticket.holder(&order))));
    }
    Ok(match state.row::<Transfer>(Table::Transfers, id.as_bytes())? {
        Some(Transfer { sender, status: TransferStatus::Accepted { by }, .. }) => vec![by, sender],
        Some(transfer) => vec![transfer.sender],
        None => Vec::from_iter(super::orders::payment(state, PaymentId(id))?.map(|payment| payment.user)),
    })
}

/// Returns an order's buyer, and the users who have accepted its tickets.
pub(crate) fn owners_of_order<S: Read>(state: &State<S>, order: &Order) -> Result<Vec<UserId>, StoreError> {
    let mut owners = vec![order.user];
    for line in order.kept_lines() {
        owners.extend(super::tickets::ticket(state, line.ticket)?.and_then(|ticket| ticket.custody.holder));
    }
    Ok(owners)
}

/// Merges the lists of several users, whose keys are user and order, into one page with the newest order first.
pub(super) fn of_holders<T>(
    holders: &[UserId],
    (after, limit): (Option<&Cursor>, usize),
    order_of: impl Fn(&T) -> OrderId,
    list: impl Fn(UserId, Option<&Cursor>) -> Result<Page<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    if let [user] = holders {
        return list(*user, after);
    }
    let order_at = |cursor: &Cursor| keys::id_at(cursor.key(), ID_BYTES).map(OrderId);
    let cursor = |user: UserId, order: OrderId| Cursor::at(&keys::pair(user.0, order.0));
    let (mut rows, mut last) = (Vec::new(), None);
    for user in holders {
        let page = list(*user, after.and_then(order_at).map(|order| cursor(*user, order)).as_ref())?;
        last = last.max(page.next.as_ref().and_then(order_at));
        rows.extend(page.rows);
    }
    rows.sort_by_key(|row| std::cmp::Reverse(order_of(row)));
    if rows.len() > limit {
        last = last.max(rows.get(limit.saturating_sub(1)).map(&order_of));
    }
    rows.retain(|row| Some(order_of(row)) >= last);
    Ok(Page { rows, next: holders.first().zip(last).map(|(user, order)| cursor(*user, order)) })
}
