//! `ListTogether`: creates loose tickets as one listing, all or none. By a seller. Since version 12 of the cluster.
//!
//! - Each ticket follows the rules in `create_tickets.rs`. They have one event, currency and delivery, and fit into one
//!   order.
//! - An order takes only the quantities that the listing's [`Split`] allows of its free tickets. A late payment is not
//!   checked again. Nobody waits in line for such a ticket.
//! - If all external ids are known, the reply has their tickets, which stay as they are. If only some are, the command is
//!   rejected.
//!
//! Stories: "seats that are listed together stay together", "a listing is created whole or not at all".

use crate::command::NewTicket;
use crate::commands::tickets::create_tickets::{create, seller_of};
use crate::entities::{Split, TicketFields, TicketGroup, Timing};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::identity;
use crate::limits::LISTING_TICKETS_MAX;
use crate::outcome::{Field, ListingField, ListingRefusal, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    tickets: &[(NewTicket, Timing, TicketFields)],
    split: Split,
) -> Decided {
    let seller = seller_of(entry, caller)?;
    let first = tickets.first().ok_or(Refusal::Invalid { field: Field::Tickets })?;
    let max = entry.state.meta.policy.tickets_per_order_max.min(LISTING_TICKETS_MAX as u32);
    if tickets.len() > max as usize {
        return Err(ListingRefusal::Invalid(ListingField::Size { max }).into());
    }
    let kind = |(new, _, tagged): &(NewTicket, Timing, TicketFields)| {
        (identity::show_key(&new.details), new.currency, tagged.sent_by_seller)
    };
    if tickets.iter().any(|ticket| kind(ticket) != kind(first)) {
        return Err(ListingRefusal::Invalid(ListingField::Tickets).into());
    }
    entry.all_or_nothing(|entry| {
        let mut created = Vec::with_capacity(tickets.len());
        for (new, timing, tagged) in tickets {
            match create(entry, seller, new, timing, tagged) {
                // The listing has a seat twice, and its first ticket will not exist.
                Err(Stop::Refused(Refusal::SeatTaken { ticket: Some(own) })) if created.contains(&(own, true)) => {
                    return Err(Refusal::SeatTaken { ticket: None }.into());
                }
                result => created.push(result?),
            }
        }
        let new: Vec<_> = created.iter().filter(|(_, is_new)| *is_new).map(|(id, _)| *id).collect();
        if !new.is_empty() && new.len() < created.len() {
            return Err(ListingRefusal::Invalid(ListingField::ExternalIds).into());
        }
        // No index or event has the listing, so it is part of each ticket's first version.
        for id in new.iter().filter(|_| new.len() > 1) {
            let mut ticket = entry.ticket_required(*id)?;
            ticket.tagged.group = Some(Box::new(TicketGroup { tickets: new.clone(), split }));
            entry.put_ticket_counters(*id, &ticket)?;
        }
        Ok(Reply::Tickets(created.into_iter().map(Ok).collect()))
    })
}
