//! `CorrectEmail`: corrects the address of a user who mistyped it and gets no email. By an operator or the cluster.
//! Since version 2 of the cluster.
//!
//! The rules are those of a change by the user: see `change_email.rs`.
//!
//! Story: "an operator corrects an address".

use super::{change_email, set_guest_email};
use crate::entry::{Caller, Decided, Entry};
use crate::id::UserId;
use crate::outcome::Refusal;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId, email: &str) -> Decided {
    caller.operator()?;
    let user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.guest.is_some() {
        set_guest_email::change(entry, id, email)
    } else {
        change_email::change(entry, id, email)
    }
}
