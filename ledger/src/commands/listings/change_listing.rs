//! `ChangeListing`: changes all tickets of a listing in one step, or none. By their seller. Since version 12 of the
//! cluster. A ticket that was listed alone is its own listing.
//!
//! - The price changes on the tickets that are on sale or locked. A locked one gets it at its release.
//! - The note and the face value change on all unsold tickets, so that none comes back on sale without them. The buyer of
//!   a locked one is shown them before they pay.
//! - The event changes on sold tickets too, as `correct_listing.rs` describes.
//! - A withdrawal takes a locked ticket off sale at its release. A relisting leaves out tickets that were refunded, or
//!   that an operator has withdrawn.
//! - The split rule applies to new orders. A ticket that was listed alone has none.
//!
//! Stories: "a seller changes a whole listing", "buyers see a note and the face value".

use super::correct_listing::correct;
use crate::command::ListingChange;
use crate::entities::{Holding, Permission, Remarks, Ticket};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::TicketId;
use crate::outcome::{ListingField, ListingRefusal, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::{check_in_stock, check_loose, check_remarks, price_minor};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, change: &ListingChange) -> Decided {
    caller.user()?;
    let named = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    entry.permit(caller, named.seller, Permission::Shows)?;
    check_in_stock(id, &named)?;
    check_loose(id, &named)?;
    entry.check_not_cancelled(named.show)?;
    if change.on_sale == Some(true) {
        caller.seller()?;
        entry.check_may_sell(named.seller)?;
    }
    if change.split.is_some() && named.tagged.group.is_none() {
        return Err(ListingRefusal::Invalid(ListingField::Split).into());
    }
    check_remarks(&remarks_after(change, Remarks::default()))?;
    let price_minor = change.price.map(|price| price_minor(price, named.currency)).transpose()?;
    entry.all_or_nothing(|entry| {
        let (mut has_unsold, mut has_offer, mut has_changed) = (false, false, false);
        for other in named.listed_with(id) {
            if let Some(correction) = &change.correction {
                has_changed |= correct(entry, other, correction)?;
            }
            let mut ticket = entry.ticket_seen(other)?.ok_or(Refusal::TicketNotFound { ticket: other })?;
            let is_unsold = ticket.is_unsold_loose() && !entry.is_cancelled(ticket.show)?;
            let is_offered = is_unsold && is_offered(&ticket, change);
            has_unsold |= is_unsold;
            has_offer |= is_offered;
            let apply = |ticket: &mut Ticket| {
                if let Some((group, split)) = ticket.tagged.group.as_mut().zip(change.split) {
                    group.split = split;
                }
                if is_unsold {
                    change_remarks(ticket, change);
                }
                if is_offered {
                    change_offer(ticket, change, price_minor);
                }
            };
            has_changed |= change_one(entry, other, &mut ticket, apply)?;
        }
        let lacks_offer = !has_offer && (price_minor.is_some() || change.on_sale == Some(true));
        let lacks_unsold = !has_unsold && (change.note.is_some() || change.face_value_minor.is_some());
        match named.holding {
            _ if !lacks_offer && !lacks_unsold => {}
            Holding::Sold { .. } => return Err(Refusal::TicketNotEditable { ticket: id }.into()),
            _ if named.tagged.barred.is_some() => return Err(ListingRefusal::Barred { ticket: id }.into()),
            _ => return Err(Refusal::TicketWithdrawn { ticket: id }.into()),
        }
        let version = entry.ticket_required(id)?.version;
        Ok(if has_changed { Reply::Ticket { ticket: id, version } } else { Reply::Unchanged })
    })
}

/// Returns whether an unsold ticket is on sale or locked, or is to be put on sale again.
fn is_offered(ticket: &Ticket, change: &ListingChange) -> bool {
    let comes_back = change.on_sale == Some(true) && ticket.refunded.is_none();
    ticket.tagged.barred.is_none() && (!ticket.withdrawn || comes_back)
}

fn remarks_after(change: &ListingChange, before: Remarks) -> Remarks {
    Remarks {
        note: change.note.clone().unwrap_or(before.note),
        face_value_minor: change.face_value_minor.unwrap_or(before.face_value_minor),
    }
}

fn change_remarks(ticket: &mut Ticket, change: &ListingChange) {
    let remarks = remarks_after(change, ticket.tagged.remarks());
    if remarks != ticket.tagged.remarks() {
        // A late payment for an earlier lock must not get this ticket.
        (ticket.tagged, ticket.identity_version) = (ticket.tagged.with_remarks(remarks), ticket.version);
    }
}

fn change_offer(ticket: &mut Ticket, change: &ListingChange, price_minor: Option<u64>) {
    match price_minor {
        Some(price_minor) if ticket.holding == Holding::Free => ticket.set_price(price_minor),
        Some(price_minor) => ticket.price_next_minor = Some(price_minor).filter(|next| *next != ticket.price_minor),
        None => {}
    }
    match change.on_sale {
        Some(true) => (ticket.withdrawn, ticket.withdraw_at_release) = (false, false),
        Some(false) => ticket.withdraw(),
        None => {}
    }
}

/// Checks and makes the change of one ticket. Returns whether it is another afterwards.
fn change_one<S: Write>(
    entry: &mut Entry<S>,
    id: TicketId,
    ticket: &mut Ticket,
    apply: impl Fn(&mut Ticket),
) -> Result<bool, Stop> {
    let mut after = ticket.clone();
    apply(&mut after);
    if after == *ticket {
        return Ok(false);
    }
    if ticket.withdrawn && !after.withdrawn {
        if ticket.closing {
            return Err(Refusal::LineClosed { ticket: id }.into());
        }
        entry.check_seat(ticket.seller, &ticket.details)?;
        entry.check_face_value(after.price_minor, after.tagged.face_value_minor, after.currency)?;
    }
    // The relisting checks a withdrawn ticket, which may then get another price.
    if !(ticket.withdrawn && after.withdrawn) {
        entry.check_new_face_value(ticket, &after)?;
    }
    let remarks = ticket.tagged.remarks();
    entry.change_ticket(id, ticket, None, apply)?;
    entry.follow_remarks(id, remarks, ticket)?;
    Ok(true)
}
