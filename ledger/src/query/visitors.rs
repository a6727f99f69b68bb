//! Queries for the limits of one visitor.

use crate::entities::{Order, User, VisitorQuotas};
use crate::id::{OrderId, ShowId, UserId};
use crate::limits::LOCKS_PER_USER_MAX;
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Tickets of one show that a user has not paid for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnpaidTickets {
    /// `None` for tickets without a show.
    pub show: Option<ShowId>,
    pub count: u32,
    /// Whether the user waits for them on a waiting list or in a line. Otherwise they are locked.
    pub is_awaited: bool,
}

/// Returns the bounds on what one visitor may hold and send.
pub fn visitor_quotas<S: Read>(state: &State<S>) -> Result<VisitorQuotas, StoreError> {
    Ok(state.row(Table::VisitorQuotas, &[])?.unwrap_or_default())
}

/// Returns whether an order's confirmation was not sent because of its recipient's daily limit.
pub fn is_email_withheld<S: Read>(state: &State<S>, order: OrderId) -> Result<bool, StoreError> {
    Ok(state.store().get(Table::EmailsWithheld, order.as_bytes())?.is_some())
}

/// Returns the orders that hold tickets for a user, or for a guest's companions.
pub(super) fn live_orders<S: Read>(state: &State<S>, id: UserId, user: &User) -> Result<Vec<OrderId>, StoreError> {
    let mut locks = user.locks.clone();
    for companion in user.companions() {
        locks.extend(super::user(state, *companion)?.into_iter().flat_map(|it| it.locks));
    }
    if user.locks_live > 0 {
        let listed = state.ids_under(Table::LocksByUser, id.as_bytes(), LOCKS_PER_USER_MAX as usize)?;
        locks.extend(listed.into_iter().map(OrderId));
    }
    Ok(locks)
}

/// Returns the tickets that a user has locked or waits for. A show may occur several times.
pub fn unpaid_tickets<S: Read>(state: &State<S>, id: UserId) -> Result<Vec<UnpaidTickets>, StoreError> {
    let Some(user) = super::user(state, id)? else { return Ok(Vec::new()) };
    let one = |ticket, is_awaited| -> Result<UnpaidTickets, StoreError> {
        Ok(UnpaidTickets { show: super::ticket(state, ticket)?.and_then(|ticket| ticket.show), count: 1, is_awaited })
    };
    let mut unpaid = Vec::new();
    for order in live_orders(state, id, &user)? {
        for line in state.row_required::<Order>(Table::Orders, order.as_bytes())?.lines {
            unpaid.push(one(line.ticket, false)?);
        }
    }
    if user.places > 0 {
        for (_, place) in super::places_of_user(state, id)? {
            unpaid.push(one(place.ticket, true)?);
        }
    }
    for (category, party) in super::waiting_lists_of_user(state, id)? {
        let show = super::category(state, category)?.map(|category| category.show);
        unpaid.push(UnpaidTickets { show, count: party.quantity, is_awaited: true });
    }
    Ok(unpaid)
}
