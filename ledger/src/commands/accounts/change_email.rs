//! `ChangeEmail`: changes the address of an account. By its user.
//!
//! The address must be plausible and unused. It is not verified yet, and links that were emailed to the old one no
//! longer count. If only the case of letters changes, the address stays verified and the links stay valid.
//!
//! Story: "a changed address is not verified".

use crate::email;
use crate::entities::Personal;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, email: &str) -> Decided {
    change(entry, caller.user()?, email)
}

/// Changes a user's address.
pub(crate) fn change<S: Write>(entry: &mut Entry<S>, id: UserId, email: &str) -> Decided {
    if !email::is_plausible(email) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    if personal.email == email {
        return unchanged();
    }
    let (before, folded) = (email::folded(&personal.email), email::folded(email));
    let mut user = entry.user_required(id)?;
    if folded != before {
        if entry.state.store.get(Table::UsersByEmail, folded.as_bytes())?.is_some() {
            return Err(Refusal::EmailInUse.into());
        }
        entry.state.remove(Table::UsersByEmail, before.as_bytes())?;
        entry.state.insert(Table::UsersByEmail, folded.as_bytes(), &id)?;
        entry.drop_requests(id, &mut user, |_| true)?;
        if user.verified {
            entry.leave_mailbox(id, &personal.email)?;
        }
    }
    entry.index_email(id, &personal.email, email)?;
    entry.state.put(Table::Personal, id.as_bytes(), &Personal { email: email.to_string(), ..personal })?;
    user.tagged.email_changed = entry.has(Feature::NamedOrganisers).then_some(());
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| user.verified &= folded == before)?;
    Ok(Reply::Done)
}
