//! `AcceptTransfer`: makes the caller the holder of a transfer's tickets. By a user with its link, which the proposer
//! has checked. Since version 6 of the cluster.
//!
//! - Each ticket's issue rises, so the old code is void from the entry on in which the new one is valid.
//! - All tickets move or none. One that was admitted since the offer, or whose show was cancelled, rejects it.
//! - A guest needs an email address, and is no longer deleted by the sweep. `AcceptTransferAt` gives one, which applies
//!   to these tickets alone. Since version 8.
//! - The tickets keep counting against the limit of their payer, and not against the recipient's.
//! - Since version 7, the tickets leave their payer's open request for a refund.
//! - The user who has accepted may repeat the command.
//!
//! Stories: "a ticket is given to a friend", "a guest receives a ticket and joins an account", "a transfer ends a
//! request for a refund".

use std::collections::BTreeSet;

use crate::commands::accounts::set_guest_email;
use crate::email;
use crate::entities::{OfferEnd, TransferStatus};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{TransferId, UserId};
use crate::limits::GUEST_RECEIVED_MAX;
use crate::outcome::{Field, Refusal, Reply, TransferRefusal};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TransferId, address: Option<&str>) -> Decided {
    let user = caller.user()?;
    let mut transfer = entry.transfer_seen(id)?.ok_or(Refusal::Transfer(TransferRefusal::NotFound))?;
    let row = entry.user_required(user)?;
    let refusal = match transfer.status {
        TransferStatus::Accepted { by } if by == user || row.companions().contains(&by) => return unchanged(),
        TransferStatus::Accepted { .. } => Some(TransferRefusal::Used),
        TransferStatus::Cancelled(OfferEnd::Expired) => Some(TransferRefusal::Expired),
        TransferStatus::Cancelled(_) => Some(TransferRefusal::Cancelled),
        TransferStatus::Offered => (transfer.sender == user).then_some(TransferRefusal::Own),
    };
    refusal.map_or(Ok(()), |refusal| Err(Refusal::Transfer(refusal)))?;
    let mut orders = BTreeSet::new();
    for &(ticket, _) in &transfer.tickets {
        let sold = entry.purchase(ticket)?;
        orders.insert(sold.order_id);
        sold.check_transferable(entry.now_ms()).map_err(|why| Refusal::of_ticket(ticket, why))?;
    }
    let user = address.map_or(Ok(user), |address| guest_at(entry, caller, address))?;
    count_for_guest(entry, user, transfer.tickets.len() as u32)?;
    entry.end_transfer(id, &mut transfer, TransferStatus::Accepted { by: user })?;
    orders.into_iter().try_for_each(|order| entry.end_request_for_transferred(order))?;
    entry.keep_proven_session(caller)?;
    Ok(Reply::Transfer { transfer: id })
}

/// Returns the guest who has this address for the caller's session.
fn guest_at<S: Write>(entry: &mut Entry<S>, caller: &Caller, address: &str) -> Result<UserId, Stop> {
    let (id, session) = caller.session()?;
    let guest = entry.user_required(id)?.guest.ok_or(Refusal::NotAGuest)?;
    if !email::is_plausible(address) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let is_other = email::folded(&entry.state.address_of(id)?) != email::folded(address);
    if is_other && (guest.received > 0 || entry.has_other_tickets(id, None)?) {
        return Ok(entry.create_companion((id, session), address)?);
    }
    set_guest_email::change(entry, id, Some(session), address).map(|_| id)
}

/// Checks that a guest may receive tickets, and keeps them from the sweep. Other users pass.
fn count_for_guest<S: Write>(entry: &mut Entry<S>, id: UserId, tickets: u32) -> Result<(), Stop> {
    entry.check_has_email(id)?;
    let mut user = entry.user_required(id)?;
    let Some(guest) = &mut user.guest else { return Ok(()) };
    if guest.received + tickets > GUEST_RECEIVED_MAX {
        return Err(Refusal::AccountRequired.into());
    }
    guest.received += tickets;
    entry.set_guest_end(id, guest, None)?;
    entry.put_user(id, &user);
    Ok(())
}
