//! `PostponeOpenShow`: gives the loose tickets of an open show a later start. By an operator. Since version 9 of the
//! cluster.
//!
//! - Each ticket changes as if its seller had corrected it. So it joins the open show of the new start, its buyer is
//!   told, and the deadline of its delivery and its payout follow. Withdrawn tickets stay.
//! - One command moves a bounded number of tickets, and is repeated until it changes nothing.
//! - A ticket stays if its seat is listed for the new start already. The command is rejected if only such are left.
//!
//! Story: "an operator postpones an open show".

use crate::entities::{Holding, StockClass, Ticket, TicketDetails};
use crate::entry::{Caller, Decided, Entry, settle, unchanged};
use crate::event::News;
use crate::id::{OrderId, ShowId, TicketId};
use crate::identity::MINUTE_MS;
use crate::limits::TIME_MS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::keys::{self, ShowTicketKey};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The most tickets that one command moves.
const MOVED_MAX: usize = 32;
/// The most tickets of each class that it reads.
const READ_MAX: usize = 4 * MOVED_MAX;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, starts_ms: u64) -> Decided {
    caller.operator()?;
    let show = entry.show(id)?.ok_or(Refusal::ShowNotFound)?;
    let (is_organised, was_ms) = (show.organiser.is_some(), show.details.starts_ms);
    if is_organised {
        return Err(Refusal::ShowIsOrganised { show: id }.into());
    }
    entry.check_not_cancelled(Some(id))?;
    if entry.state.migration_is_due() {
        return Err(Refusal::ShowsNotReady.into());
    }
    if starts_ms / MINUTE_MS <= was_ms / MINUTE_MS || starts_ms > TIME_MS_MAX {
        return Err(Refusal::Invalid { field: Field::Move }.into());
    }
    if starts_ms <= entry.now_ms() {
        return Err(Refusal::StartInPast.into());
    }
    let (mut moved, mut refusal, mut orders) = (0, None, Vec::new());
    for ticket_id in next_tickets(entry, id)? {
        let Some(mut ticket) = entry.ticket_seen(ticket_id)?.filter(|it| it.is_in_stock() && !it.withdrawn) else {
            continue;
        };
        let details = TicketDetails { starts_ms: Some(starts_ms), ..ticket.details.clone() };
        if let Err(obstacle) = settle(entry.check_seat(ticket.seller, &details))? {
            refusal = Some(obstacle);
            continue;
        }
        entry.update_listing(ticket_id, &mut ticket, |ticket| {
            ticket.details = details;
            if ticket.holding != Holding::Free {
                ticket.details_version = ticket.version;
            }
        })?;
        orders.extend(sent_in(&ticket).map(|order| (order, ticket.seller)).filter(|it| !orders.contains(it)));
        moved += 1;
        if moved == MOVED_MAX {
            break;
        }
    }
    for (order, seller) in orders {
        entry.notify(seller, News::DeliveryPostponed(order))?;
    }
    match refusal {
        _ if moved > 0 => Ok(Reply::Done),
        Some(Refusal::SeatTaken { .. }) => Err(Refusal::SeatTaken { ticket: None }.into()),
        Some(refusal) => Err(refusal.into()),
        None => unchanged(),
    }
}

/// Returns the first tickets of a show. Sold ones come first, because deadlines and payouts depend on them.
fn next_tickets<S: Write>(entry: &Entry<S>, show: ShowId) -> Result<Vec<TicketId>, StoreError> {
    let mut tickets = Vec::new();
    for class in [StockClass::Sold, StockClass::Locked, StockClass::Free] {
        let rows = entry.state.keys(Table::TicketsByShow, &keys::show_tickets(show, class), READ_MAX)?;
        tickets.extend(rows.iter().filter_map(|key| ShowTicketKey::parse(key)).map(|key| key.ticket));
    }
    Ok(tickets)
}

/// Returns the order of a sold ticket that its seller sends.
fn sent_in(ticket: &Ticket) -> Option<OrderId> {
    match ticket.holding {
        Holding::Sold { order } if ticket.is_sent_by_seller() => Some(order),
        _ => None,
    }
}
