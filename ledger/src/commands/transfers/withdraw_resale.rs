//! `WithdrawResale`: takes a listing off sale, so that the old code is valid again. By the reseller, who names their
//! ticket or the listing. Since version 6 of the cluster.
//!
//! A locked listing is withdrawn at its release, unless its buyer completes the purchase first. A paid one cannot be
//! withdrawn.
//!
//! Story: "a resale is withdrawn or loses its capture".

use crate::entities::{Holding, Offer, OfferEnd, ResaleStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::outcome::{Obstacle, Refusal, Reply, TransferRefusal};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    let user = caller.user()?;
    let ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    let resale_id = match (ticket.custody.offer, ticket.resale_of) {
        (Some(Offer::Resale(resale)), _) => resale,
        _ if ticket.is_resold() => return Err(Refusal::of_ticket(id, Obstacle::Resold).into()),
        (_, Some(of)) if !of.has_seat => of.resale,
        _ => return Err(Refusal::Transfer(TransferRefusal::ResaleNotFound).into()),
    };
    let resale = entry.resale_required(resale_id)?;
    if resale.reseller != user {
        return Err(Refusal::NotOwner.into());
    }
    if resale.status != ResaleStatus::Listed {
        return Err(Refusal::Transfer(TransferRefusal::ResaleNotFound).into());
    }
    if matches!(entry.ticket_required(resale.listing)?.holding, Holding::Sold { .. }) {
        return Err(Refusal::of_ticket(resale.ticket, Obstacle::Resold).into());
    }
    entry.stop_resale(resale_id, OfferEnd::Withdrawn)?;
    Ok(Reply::Ticket { ticket: resale.listing, version: entry.ticket_required(resale.listing)?.version })
}
