//! `CreateTicket`, `CreateTickets`, `ListTicket` and `ListTickets`: create tickets for sale. By a seller. The latter
//! two also name the venue's time zone, and whether the sale continues after the event has begun. They exist since
//! version 2 of the cluster.
//! - `ListTaggedTicket` and `ListTaggedTickets` of version 8 also say whether the seller sends the ticket, and since
//!   version 12 they have its note and face value.
//!
//! - Title, price and currency are required. The price is above 0 and has no more decimals than the currency.
//! - A second creation with the same id of the seller returns the first ticket, so an import may be repeated.
//! - Each of several tickets has its own outcome.
//! - Since version 6, a seat of a show has one ticket, and a loose ticket cannot be for an organised show.
//!
//! Stories: "import twice is import once", "a sale ends when the event begins", "a seat has one ticket".

use crate::command::NewTicket;
use crate::entities::{Permission, Ticket, TicketFields, Timing};
use crate::entry::{Caller, Decided, Entry, Stop, settle};
use crate::id::{TicketId, UserId};
use crate::limits::BULK_TICKETS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::{check_details, check_external_id, check_ticket_fields, check_timing, check_title, price_minor};

/// The timing of a ticket whose seller has named no time zone.
pub(crate) static UNTIMED: Timing = Timing { zone: None, sells_after_start: false };
pub(crate) static UNTAGGED: TicketFields = TicketFields {
    sent_by_seller: None,
    discount: None,
    days: None,
    awaits_transfer: None,
    limited_add_on: None,
    note: None,
    face_value_minor: None,
    group: None,
    barred: None,
    merged_from: None,
};

/// Creates one ticket, and returns it with its version.
pub(crate) fn run_one<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    new: &NewTicket,
    timing: &Timing,
    tagged: &TicketFields,
) -> Decided {
    let seller = seller_of(entry, caller)?;
    let (ticket, created) = create(entry, seller, new, timing, tagged)?;
    let version = match created {
        true => 0,
        false => entry.ticket_seen(ticket)?.ok_or(Refusal::TicketNotFound { ticket })?.version,
    };
    Ok(Reply::Ticket { ticket, version })
}

/// Creates several tickets, each with its own outcome.
pub(crate) fn run<'a, S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    new: impl ExactSizeIterator<Item = (&'a NewTicket, &'a Timing, &'a TicketFields)>,
) -> Decided {
    let seller = seller_of(entry, caller)?;
    if new.len() == 0 {
        return Err(Refusal::Invalid { field: Field::Tickets }.into());
    }
    if new.len() > BULK_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: BULK_TICKETS_MAX as u32 }.into());
    }
    let mut outcomes = Vec::with_capacity(new.len());
    for (new, timing, tagged) in new {
        outcomes.push(settle(create(entry, seller, new, timing, tagged))?);
    }
    Ok(Reply::Tickets(outcomes))
}

/// Returns the organiser for whom the caller lists tickets, if they may sell.
pub(crate) fn seller_of<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Result<UserId, Stop> {
    caller.seller()?;
    let seller = entry.workplace(caller, Permission::Shows)?;
    entry.check_may_sell(seller)?;
    Ok(seller)
}

/// Returns the ticket, and whether it is new.
pub(crate) fn create<S: Write>(
    entry: &mut Entry<S>,
    seller: UserId,
    new: &NewTicket,
    timing: &Timing,
    tagged: &TicketFields,
) -> Result<(TicketId, bool), Stop> {
    let version = entry.state.meta.version;
    check_title(&new.title, version)?;
    let price_minor = price_minor(new.price, new.currency)?;
    check_details(&new.details, version)?;
    check_timing(timing)?;
    check_ticket_fields(tagged, timing)?;
    if let Some(external_id) = &new.external_id {
        check_external_id(external_id, version)?;
        if let Some(id) = entry.state.row(Table::TicketsByExternalId, &keys::text(seller.0, external_id))? {
            return Ok((id, false));
        }
    }
    entry.check_face_value(price_minor, tagged.face_value_minor, new.currency)?;
    entry.check_seat(seller, &new.details)?;
    entry.take_ticket_quota(seller, 1)?;
    let id = TicketId(entry.mint());
    let ticket = Ticket {
        external_id: new.external_id.clone(),
        details: new.details.clone(),
        timing: timing.clone(),
        tagged: tagged.clone(),
        ..Ticket::new(seller, new.title.clone(), price_minor, new.currency, entry.now_ms())
    };
    entry.expect_delivery(&ticket)?;
    entry.create_ticket(id, ticket)?;
    Ok((id, true))
}
