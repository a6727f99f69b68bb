//! The tickets of a set stay together in an exchange. Since version 12 of the cluster.
//!
//! Tickets that staff could not exchange do not count, so one who was ill can still come on another day.
//!
//! Story: "a set is sold whole".

use std::collections::BTreeMap;

use crate::command::{Exchange, ExchangeStock};
use crate::entities::{Holding, Order};
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, ShowId};
use crate::outcome::{PriceRefusal, Refusal};
use crate::storage::store::Write;

/// Checks that the tickets of each set price that leave are whole sets, or that those which stay are.
pub(super) fn check<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    (id, order): (OrderId, &Order),
    exchange: &Exchange,
) -> Result<(), Stop> {
    if exchange.to == show && matches!(exchange.stock, ExchangeStock::Seats(_)) {
        return Ok(());
    }
    let mut sets = BTreeMap::<_, [u32; 2]>::new();
    for ticket in entry.tickets_in_show(order, show)? {
        let row = entry.ticket_required(ticket)?;
        let Some((allocation, price)) = row.allocation.zip(row.price_id) else { continue };
        // Prices need no index of runs, and indexing at another moment would change what is stored.
        let category = entry.cached.categories.required(entry.state, *allocation.category.as_bytes())?;
        let Some(of) = category.price_with_id(price).and_then(|price| price.rules.tagged.set_of) else { continue };
        if row.holding == (Holding::Sold { order: id }) && entry.purchase(ticket)?.check_exchange().is_ok() {
            let leaves = exchange.tickets.contains(&ticket);
            sets.entry((allocation.category, price, of)).or_default()[usize::from(leaves)] += 1;
        }
    }
    match sets.into_iter().find(|((.., of), counts)| counts.iter().all(|count| !count.is_multiple_of(*of))) {
        Some(((.., of), _)) => Err(Refusal::Price(PriceRefusal::IncompleteSet { of }).into()),
        None => Ok(()),
    }
}
