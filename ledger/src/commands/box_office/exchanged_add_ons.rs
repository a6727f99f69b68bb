//! The add-ons that go along with the tickets of an exchange. Since version 12 of the cluster.
//!
//! - Those go along that the exchange names among its tickets. If the order keeps no ticket on the old date, so do all
//!   others that its payer still has, unless staff leave them.
//! - Each gets the new date's add-on of the same name. If there is none, or it is sold out, nothing is exchanged.
//! - In an exchange within one date, they stay as they are.
//!
//! Story: "an exchange takes add ons along".

use std::collections::BTreeMap;

use super::issue_tickets::has_room;
use crate::command::{Exchange, ExchangeFields};
use crate::entities::{Holding, Order};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, OrderId, ShowId, TicketId};
use crate::outcome::{Obstacle, Refusal, TransferRefusal};
use crate::storage::store::Write;
use crate::version::Feature;

/// Returns the exchange without the add-ons that go along, and those add-ons. Its tickets are of the order and show.
pub(super) fn split<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    (id, order): (OrderId, &Order),
    exchange: &Exchange,
    tagged: &ExchangeFields,
) -> Result<(Exchange, Vec<TicketId>), Stop> {
    let (mut tickets, mut add_ons) = (Vec::new(), Vec::new());
    for ticket in &exchange.tickets {
        let list = if entry.ticket_required(*ticket)?.is_add_on() { &mut add_ons } else { &mut tickets };
        list.push(*ticket);
    }
    if tickets.is_empty() || !entry.has(Feature::AddOnExchanges) {
        return Ok((exchange.clone(), Vec::new()));
    }
    if exchange.to == show {
        add_ons.clear();
    } else if tagged.leaves_add_ons.is_none() {
        add_ons.extend(stranded(entry, show, (id, order), &exchange.tickets)?);
    }
    Ok((Exchange { tickets, ..exchange.clone() }, add_ons))
}

/// Returns the payer's unused add-ons that would stay on a date for which the order has no ticket any more.
fn stranded<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    (id, order): (OrderId, &Order),
    leaving: &[TicketId],
) -> Result<Vec<TicketId>, Stop> {
    let mut add_ons = Vec::new();
    for ticket in entry.tickets_in_show(order, show)?.into_iter().filter(|it| !leaving.contains(it)) {
        let row = entry.ticket_required(ticket)?;
        if row.holding != (Holding::Sold { order: id }) {
            continue;
        }
        match entry.purchase(ticket)?.check_exchange() {
            Err(Obstacle::Refunded | Obstacle::Resold | Obstacle::Transferred) => {}
            _ if !row.is_add_on() => return Ok(Vec::new()),
            Err(Obstacle::Admitted) => {}
            _ => add_ons.push(ticket),
        }
    }
    Ok(add_ons)
}

/// Returns the add-ons by their category on the date `to`, which has room for them.
pub(super) fn by_new_category<S: Write>(
    entry: &mut Entry<S>,
    add_ons: &[TicketId],
    to: ShowId,
) -> Result<BTreeMap<CategoryId, Vec<TicketId>>, Stop> {
    let date = entry.show_required(to)?.clone();
    let mut groups: BTreeMap<CategoryId, Vec<TicketId>> = BTreeMap::new();
    for ticket in add_ons.iter().copied() {
        let unavailable = Refusal::Transfer(TransferRefusal::AddOnUnavailable { ticket });
        let old = entry.ticket_required(ticket)?.allocation.expect("an add-on has a category").category;
        let name = entry.category_required(old)?.name.clone();
        let Some(id) = entry.category_named(&date, &name)? else { return Err(unavailable.into()) };
        let group = groups.entry(id).or_default();
        group.push(ticket);
        let category = entry.category_required(id)?;
        if !category.is_add_on() || !has_room(category, group.len() as u32) {
            return Err(unavailable.into());
        }
    }
    Ok(groups)
}
