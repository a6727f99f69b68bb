//! `SetGuestEmail`: sets the address to which a guest's tickets are sent. By the guest. Since version 6 of the cluster.
//!
//! The address need not be unused, so the reply reveals no account. A new address is not proven.
//!
//! Since version 7, a correction sends the guest's tickets to the new address, and takes them from the old one: the
//! sessions that its link has opened end, and the codes are replaced. A session that has proved the old address keeps
//! the codes. A guest with tickets corrects their address a few times a day at most. Since version 8, the old address is
//! told.
//!
//! Stories: "a guest buys and claims an account", "a corrected address gets the tickets".

use crate::email;
use crate::entities::{Guest, Personal, Purpose};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{SessionId, UserId};
use crate::limits::GUEST_TTL_MS;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, email: &str) -> Decided {
    change(entry, caller.user()?, caller.session().ok().map(|(_, session)| session), email)
}

/// Changes a guest's address, in a session of theirs or else for an operator.
pub(crate) fn change<S: Write>(entry: &mut Entry<S>, id: UserId, session: Option<SessionId>, email: &str) -> Decided {
    let mut user = entry.user_required(id)?;
    let guest = user.guest.ok_or(Refusal::Forbidden)?;
    if !email::is_plausible(email) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    if email::folded(&personal.email) == email::folded(email) {
        return unchanged();
    }
    let is_correction = Feature::GuestAddresses.enabled(entry.state.meta.version) && !personal.email.is_empty();
    let has_tickets = is_correction && entry.state.has_purchases(id)?;
    if has_tickets && session.is_some() {
        entry.open_request(id, &mut user, Purpose::Correction)?;
    }
    let is_proven = session.is_some_and(|session| user.has_proved(session));
    entry.drop_requests(id, &mut user, |request| request.purpose == Purpose::Tickets)?;
    match session {
        _ if !is_correction || (!user.verified && user.sessions <= 1) => {}
        Some(session) => entry.close_other_sessions(id, &mut user, session)?,
        None => entry.close_sessions(id, &mut user)?,
    }
    entry.index_email(id, &personal.email, email)?;
    entry.index_guest(id, &personal.email, email)?;
    entry.state.put(Table::Personal, id.as_bytes(), &Personal { email: email.to_string(), ..personal })?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.verified = false;
        user.guest = Some(Guest { proven: None, ..guest });
        user.tagged.proven_earlier = None;
    })?;
    if has_tickets {
        entry.end_links(id)?;
        if !is_proven {
            entry.replace_codes(id)?;
            tell_former_address(entry, id, &personal.email)?;
        }
        entry.send_tickets(id)?;
        entry.readdress_deliveries(id)?;
    }
    Ok(Reply::Done)
}

/// No event has an address. So the email goes to a new guest without tickets, whom the sweep deletes after a day.
fn tell_former_address<S: Write>(entry: &mut Entry<S>, id: UserId, address: &str) -> Result<(), StoreError> {
    if !entry.has(Feature::OrderAddresses) {
        return Ok(());
    }
    let former = entry.create_guest(address)?;
    let mut user = entry.user_required(former)?;
    if let Some(guest) = &mut user.guest {
        entry.set_guest_end(former, guest, Some(entry.now_ms() + GUEST_TTL_MS))?;
    }
    entry.put_user(former, &user);
    let newest = entry.state.purchases(id)?.first().map(|(order, _)| *order);
    let is_alone = !entry.has_other_tickets(id, newest)?;
    entry.report_moved(former, newest.filter(|_| is_alone))
}
