//! `SetGuestEmail`: sets the address to which a guest's tickets are sent. By the guest. Since version 6 of the cluster.
//!
//! The address need not be unused, so the reply reveals no account. A new address is not proven.
//!
//! Story: "a guest buys and claims an account".

use crate::email;
use crate::entities::{Guest, Personal};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, email: &str) -> Decided {
    change(entry, caller.user()?, email)
}

/// Changes a guest's address.
pub(crate) fn change<S: Write>(entry: &mut Entry<S>, id: UserId, email: &str) -> Decided {
    let mut user = entry.user_required(id)?;
    let guest = user.guest.ok_or(Refusal::Forbidden)?;
    if !email::is_plausible(email) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    if email::folded(&personal.email) == email::folded(email) {
        return unchanged();
    }
    entry.index_email(id, &personal.email, email)?;
    entry.state.put(Table::Personal, id.as_bytes(), &Personal { email: email.to_string(), ..personal })?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.verified = false;
        user.guest = Some(Guest { proven: None, ..guest });
    })?;
    Ok(Reply::Done)
}
