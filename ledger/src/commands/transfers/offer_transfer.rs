//! `OfferTransfer`: offers tickets to whoever presents the transfer's link. By their holder. Since version 6 of the
//! cluster.
//!
//! - No ticket may be admitted, being refunded, listed or in another open transfer, and its show must allow transfers.
//! - A session that an order's link has opened offers only the tickets of such orders.
//! - The sender's codes stay valid until the transfer is accepted.
//! - The transfer expires after a week, or when the first of its tickets can no longer be transferred.
//! - Beyond the sender's daily invitations, the transfer has no address, so no email is sent. Since version 7.
//!
//! Stories: "a ticket is given to a friend", "emails are limited by sender".

use crate::email;
use crate::entities::{Transfer, TransferStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{TicketId, TransferId};
use crate::limits::{TRANSFER_TICKETS_MAX, TRANSFER_TTL_MS};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::has_duplicates;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, ids: &[TicketId], to: Option<&str>) -> Decided {
    let sender = caller.user()?;
    if ids.len() > TRANSFER_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: TRANSFER_TICKETS_MAX as u32 }.into());
    }
    if ids.is_empty() || has_duplicates(ids) {
        return Err(Refusal::Invalid { field: Field::Tickets }.into());
    }
    if to.is_some_and(|to| !email::is_plausible(to)) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let now_ms = entry.now_ms();
    let (mut tickets, mut ends_ms) = (Vec::with_capacity(ids.len()), now_ms + TRANSFER_TTL_MS);
    let linked = entry.linked_orders(caller)?;
    for &id in ids {
        let sold = entry.purchase(id)?;
        if linked.as_ref().is_some_and(|orders| !orders.contains(&sold.order_id)) {
            return Err(Refusal::NotOwner.into());
        }
        let closes_ms = sold.check_offer(sender, now_ms).map_err(|why| Refusal::of_ticket(id, why))?;
        ends_ms = ends_ms.min(closes_ms);
        tickets.push((id, sold.ticket.custody.issue));
    }
    entry.check_open_offers(sender, ids[0])?;
    let is_emailed = to.is_some() && entry.take_invitation(sender)?;
    let (id, email) = (TransferId(entry.mint()), to.filter(|_| is_emailed).map(String::from));
    entry.create_transfer(
        id,
        &Transfer { version: 0, sender, status: TransferStatus::Offered, tickets, email, ends_ms },
    )?;
    Ok(Reply::Transfer { transfer: id })
}
