//! Queries for the limits of one visitor, and for their unpaid orders.

use super::tickets::ticket_required;
use crate::entities::{Order, OrderNews, OrderStatus, Show, Ticket, User, VisitorQuotas};
use crate::id::{OrderId, ShowId, UserId};
use crate::identity::digest;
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

/// Returns whether an order's confirmation was withheld, and the kinds of later emails that were.
pub fn withheld_emails<S: Read>(state: &State<S>, order: OrderId) -> Result<(bool, Vec<OrderNews>), StoreError> {
    let keys = state.keys(Table::EmailsWithheld, order.as_bytes(), OrderNews::ALL.len() + 1)?;
    let has = |wanted: &[u8]| keys.iter().any(|key| key[..] == *wanted);
    Ok((has(order.as_bytes()), OrderNews::ALL.into_iter().filter(|news| has(&news.key(order))).collect()))
}

/// Returns the key which records that the mail server has rejected the present address of an order's buyer. Two bytes of
/// its hash tell it from a corrected address, and are too few to identify a person.
pub(crate) fn rejection_key<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<u8>, StoreError> {
    let address = super::personal(state, order.user)?.map(|personal| personal.email).unwrap_or_default();
    let hash = digest(&[&address]);
    Ok([&id.as_bytes()[..], &[u8::MAX], &hash[..2]].concat())
}

/// Returns whether the mail server has rejected an email about an order to its buyer's present address.
pub fn is_email_rejected<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<bool, StoreError> {
    Ok(state.store().get(Table::EmailsWithheld, &rejection_key(state, id, order)?)?.is_some())
}

/// Returns the orders that hold tickets for a user, or for a guest's companions.
fn live_orders<S: Read>(state: &State<S>, id: UserId, user: &User) -> Result<Vec<OrderId>, StoreError> {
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

/// Returns the tickets that a user has locked or waits for. A show may occur several times. Bank transfers are left
/// out, because they would block everybody at a network address for days.
pub fn unpaid_tickets<S: Read>(state: &State<S>, id: UserId) -> Result<Vec<UnpaidTickets>, StoreError> {
    let Some(user) = super::user(state, id)? else { return Ok(Vec::new()) };
    let one = |ticket, is_awaited| -> Result<UnpaidTickets, StoreError> {
        Ok(UnpaidTickets { show: super::ticket(state, ticket)?.and_then(|ticket| ticket.show), count: 1, is_awaited })
    };
    let mut unpaid = Vec::new();
    for order in live_orders(state, id, &user)? {
        let order: Order = state.row_required(Table::Orders, order.as_bytes())?;
        for line in order.lines.iter().take(order.counted_tickets() as usize).filter(|_| !order.awaits_bank_transfer())
        {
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

/// Returns whether an order is of the kind that its buyer's next one for the same production replaces.
pub(crate) fn is_replaceable<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<bool, StoreError> {
    let is_own_lock = order.status == OrderStatus::Created && !order.is_hold() && !order.awaits_bank_transfer();
    Ok(is_own_lock && !super::is_from_waiting_list(state, id)?)
}

/// Returns the tickets that a user gives up if they order in an organised show with `ReplaceOrder`.
pub fn tickets_to_replace<S: Read>(state: &State<S>, id: UserId, show: &Show) -> Result<Vec<Ticket>, StoreError> {
    let Some((user, production)) = super::user(state, id)?.zip(show.production()) else { return Ok(Vec::new()) };
    let mut replaced = Vec::new();
    for order_id in live_orders(state, id, &user)? {
        let order: Order = state.row_required(Table::Orders, order_id.as_bytes())?;
        // The reader of a companion's address places orders of their own later.
        let is_own = order.user == id || order_id.0 < order.user.0;
        let mut is_replaced = is_own && is_replaceable(state, order_id, &order)?;
        let mut tickets = Vec::new();
        for line in &order.lines {
            let ticket = ticket_required(state, line.ticket)?;
            let date = ticket.show.map_or(Ok(None), |date| super::show(state, date))?;
            is_replaced &= date.and_then(|date| date.production()) == Some(production);
            tickets.push(ticket);
        }
        if is_replaced {
            replaced.append(&mut tickets);
        }
    }
    Ok(replaced)
}
