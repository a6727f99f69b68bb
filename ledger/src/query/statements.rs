//! The rows of sellers' statements. Money is that of the cluster's current provider.

use super::pages::{Cursor, List, Page, step};
use super::tickets::ticket_required;
use crate::entities::{Order, StatementKind, StatementRow, StatementSource};
use crate::id::{OrderId, UserId};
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
    /// For the row of an order: the event of the seller's first ticket in it, or else that ticket's title.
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
        let event = if let StatementSource::Order(order) = row.source { event(state, order, seller)? } else { None };
        Ok(Some(StatementLine { seller, row, event }))
    })
}

fn event<S: Read>(state: &State<S>, order: OrderId, seller: UserId) -> Result<Option<String>, StoreError> {
    for line in state.row_required::<Order>(Table::Orders, order.as_bytes())?.lines {
        let ticket = ticket_required(state, line.ticket)?;
        if ticket.seller == seller {
            return Ok(Some(ticket.details.event_name.unwrap_or(ticket.title)));
        }
    }
    Ok(None)
}
