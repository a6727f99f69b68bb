//! `ClaimGuest`: turns a guest into an account, or joins an existing one. By the guest, in the session that the emailed
//! link opened. Since version 6 of the cluster.
//!
//! - With a password, the guest becomes a verified account, and their other sessions end.
//! - Without one, the guest's purchases move to the account of the same address, and the guest is erased. That account
//!   must be verified, because anybody can sign up with any address. The guest must have no live order. The tickets
//!   keep counting against the guest's limit, not the account's.
//! - Since version 7, the account also receives the purchases of the address's other guests.
//!
//! Stories: "a guest buys and claims an account", "a guest joins an account".

use super::collect_guest_orders::{collect, join};
use crate::email;
use crate::entities::{Personal, Roles, UserFields};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Field, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_password_hash;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, password_hash: Option<&str>) -> Decided {
    let (id, session) = caller.session()?;
    let mut user = entry.user_required(id)?;
    let mut guest = user.guest.ok_or(Refusal::Forbidden)?;
    entry.check_has_email(id)?;
    if !user.has_proved(session) && !at_work(Bug::ClaimWithoutProof) {
        return Err(Refusal::EmailNotProven.into());
    }
    let Personal { email, .. } = entry.state.row_required(Table::Personal, id.as_bytes())?;
    let folded = email::folded(&email);
    let password_hash = match (password_hash, entry.state.row(Table::UsersByEmail, folded.as_bytes())?) {
        (None, Some(account)) => return join_account(entry, id, account),
        (None, None) => return Err(Refusal::Invalid { field: Field::Password }.into()),
        (Some(_), Some(_)) => return Err(Refusal::EmailInUse.into()),
        (Some(password_hash), None) => password_hash.to_string(),
    };
    check_password_hash(&password_hash)?;
    entry.index_guest(id, &email, "")?;
    entry.state.put(Table::Personal, id.as_bytes(), &Personal { email, password_hash })?;
    entry.state.insert(Table::UsersByEmail, folded.as_bytes(), &id)?;
    entry.set_guest_end(id, &mut guest, None)?;
    entry.close_other_sessions(id, &mut user, session)?;
    let claimed_at = entry.has(Feature::OrderAddresses).then_some(entry.state.meta.index);
    user.tagged = UserFields { claimed_at, ..UserFields::default() };
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        (user.guest, user.roles) = (None, Roles::default());
        user.epoch += 1;
    })?;
    collect(entry, id)?;
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}

fn join_account<S: Write>(entry: &mut Entry<S>, guest: UserId, account: UserId) -> Decided {
    let user = entry.user_required(account)?;
    if !user.verified || !user.in_good_standing() {
        return Err(Refusal::VerifiedAccountRequired.into());
    }
    join(entry, guest, account)?;
    collect(entry, account)?;
    Ok(Reply::Done)
}
