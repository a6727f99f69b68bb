//! `RelistTicket`: puts a refunded or withdrawn ticket on sale again. By its seller. Since version 2 of the cluster.
//!
//! The seller may change the price of a loose ticket at the same time. Since version 6, its seat must still be free.
//! A resold ticket and the listing of a resale never come back on sale.
//! Since version 9, a kept seat that is locked or sold goes on sale when it is free again.
//!
//! Story: "a refunded seat is sold again".

use crate::entities::Permission;
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::money::Decimal;
use crate::outcome::{ListingRefusal, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::validate::{check_loose, price_minor};
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, price: Option<Decimal>) -> Decided {
    caller.seller()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    let seller = ticket.seller;
    entry.permit(caller, seller, Permission::Shows)?;
    entry.check_may_sell(seller)?;
    let revives = ticket.is_resold() && at_work(Bug::RelistResoldTicket);
    if !revives {
        crate::validate::check_in_stock(id, &ticket)?;
    }
    entry.check_not_cancelled(ticket.show)?;
    if ticket.tagged.barred.is_some() {
        return Err(ListingRefusal::Barred { ticket: id }.into());
    }
    let is_held_back = ticket.is_kept_back() && entry.has(Feature::SoldSeats);
    if !ticket.withdrawn && !is_held_back {
        return Err(Refusal::TicketNotWithdrawn { ticket: id }.into());
    }
    if ticket.closing {
        return Err(Refusal::LineClosed { ticket: id }.into());
    }
    if price.is_some() {
        check_loose(id, &ticket)?;
    }
    if ticket.allocation.is_none() && !revives {
        entry.check_seat(seller, &ticket.details)?;
    }
    let price = price.map(|price| price_minor(price, ticket.currency)).transpose()?;
    if ticket.allocation.is_none() {
        entry.check_face_value(price.unwrap_or(ticket.price_minor), ticket.tagged.face_value_minor, ticket.currency)?;
    }
    entry.change_ticket(id, &mut ticket, None, |ticket| {
        ticket.withdrawn = false;
        ticket.withdraw_at_release = false;
        ticket.refunded = None;
        ticket.custody.resold_as = None;
        if let Some(price_minor) = price {
            ticket.set_price(price_minor);
        }
    })?;
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}
