//! `SignUp`: creates an account and its first session. By anybody.
//!
//! - The address must be plausible, and unique regardless of case.
//! - The password arrives as a hash. Hashing is slow and salted, so the proposer does it.
//!
//! Story: "one account per address".

use crate::email;
use crate::entities::{Personal, User};
use crate::entry::{Decided, Entry};
use crate::id::UserId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_password_hash;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, email: &str, password_hash: &str, agent: &str) -> Decided {
    if !email::is_plausible(email) {
        return Err(Refusal::Invalid { field: Field::Email }.into());
    }
    check_password_hash(password_hash)?;
    let folded = email::folded(email);
    if entry.state.store.get(Table::UsersByEmail, folded.as_bytes())?.is_some() {
        return Err(Refusal::EmailInUse.into());
    }
    let id = UserId(entry.mint());
    let personal = Personal { email: email.to_string(), password_hash: password_hash.to_string() };
    entry.state.insert(Table::Personal, id.as_bytes(), &personal)?;
    entry.state.insert(Table::UsersByEmail, folded.as_bytes(), &id)?;
    entry.index_email(id, "", email)?;
    let mut user = User::new(entry.now_ms());
    let session = entry.open_session(id, &mut user, agent)?;
    entry.create_user(id, &user)?;
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}
