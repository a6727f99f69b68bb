//! `SetGuestEmail`: sets the address to which a guest's tickets are sent. By the guest. Since version 6 of the cluster.
//!
//! The address need not be unused, so the reply reveals no account. A new address is not proven.
//!
//! Since version 7, a correction sends the guest's tickets to the new address, and takes them from the old one: the
//! sessions that its link has opened end, and the codes are replaced. A session that has proved the old address keeps
//! the codes. A guest with tickets corrects their address a few times a day at most.
//!
//! Stories: "a guest buys and claims an account", "a corrected address gets the tickets".

use crate::email;
use crate::entities::{Guest, Personal, Purpose};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{SessionId, UserId};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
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
    })?;
    if has_tickets {
        if session.is_none() || session != guest.proven {
            entry.replace_codes(id)?;
        }
        entry.send_tickets(id)?;
    }
    Ok(Reply::Done)
}
