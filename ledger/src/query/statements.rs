//! The rows of sellers' statements. Money is that of the cluster's current provider.

use super::pages::{Cursor, List, Page, step};
use super::tickets::ticket_required;
use crate::entities::{Booking, Order, StatementKind, StatementRow, StatementSource};
use crate::id::{OrderId, TicketId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// The rows that a list has. `None` does not limit it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StatementFilter {
    pub seller: Option<UserId>,
    pub kind: Option<StatementKind>,
    /// The first moment of a period, and the first after it.
    pub period_ms: Option<(u64, u64)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatementLine {
    pub seller: UserId,
    pub row: StatementRow,
    /// For the row of an order: the events of its tickets, or else their titles, each once. The row of a season's
    /// date names that in its source.
    pub event: Option<String>,
}

/// Returns a step of rows, seller by seller, each with the newest row first. With a filter it can be short, or empty.
pub fn statement<S: Read>(
    state: &State<S>,
    filter: StatementFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<StatementLine>, StoreError> {
    let (table, provider) = (Table::Statements, state.deployment()?.provider);
    let prefix = filter.seller.map_or(vec![provider as u8], |seller| keys::payee(provider, seller).to_vec());
    step(state, &List { table, prefix: &prefix, order: Direction::Descending }, after, limit, |key| {
        let row: StatementRow = state.row_required(table, key)?;
        let is_in_period = filter.period_ms.is_none_or(|(from_ms, until_ms)| (from_ms..until_ms).contains(&row.at_ms));
        if !is_in_period || filter.kind.is_some_and(|kind| kind != row.kind) {
            return Ok(None);
        }
        let seller = UserId(keys::id_at(key, 1).ok_or_else(|| corrupt(table, key, "short key"))?);
        let event =
            if let StatementSource::Order(order) = row.source { event(state, order, seller, &row)? } else { None };
        Ok(Some(StatementLine { seller, row, event }))
    })
}

fn event<S: Read>(
    state: &State<S>,
    order: OrderId,
    seller: UserId,
    row: &StatementRow,
) -> Result<Option<String>, StoreError> {
    let mut own = Vec::new();
    for line in state.row_required::<Order>(Table::Orders, order.as_bytes())?.lines {
        let ticket = ticket_required(state, line.ticket)?;
        if ticket.seller == seller {
            own.push((line.ticket, ticket.details.event_name.unwrap_or(ticket.title)));
        }
    }
    if own.iter().any(|(_, name)| *name != own[0].1) {
        let booked = booked_tickets(state.bookings_of(order)?, seller, row);
        own.retain(|(ticket, _)| booked.is_empty() || booked.contains(ticket));
    }
    let mut names = Vec::new();
    for (_, name) in own {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    Ok((!names.is_empty()).then(|| names.join("; ")))
}

/// Returns the tickets whose money a row is about. A row does not name its booking, but follows it: it is the seller's
/// last one in that direction, and among several of one moment, one with that amount.
fn booked_tickets(mut bookings: Vec<Booking>, seller: UserId, row: &StatementRow) -> Vec<TicketId> {
    let is_fee = row.kind == StatementKind::Fee;
    let sign = if is_fee { -row.amount_minor.signum() } else { row.amount_minor.signum() };
    bookings.retain(|it| {
        it.seller == seller && it.booked_ms <= row.at_ms && it.kind.sign() == sign && !it.kind.is_overpayment()
    });
    let last_ms = bookings.iter().map(|it| it.booked_ms).max();
    bookings.retain(|it| Some(it.booked_ms) == last_ms);
    let has_amount = |it: &Booking| !is_fee && it.gross_minor() == row.amount_minor.unsigned_abs();
    if bookings.iter().any(has_amount) {
        bookings.retain(has_amount);
    }
    bookings.iter().flat_map(|it| &it.lines).map(|line| line.ticket).collect()
}
