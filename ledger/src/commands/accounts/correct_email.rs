//! `CorrectEmail`: corrects the address of a user who mistyped it and gets no email. By an operator or the cluster.
//! Since version 2 of the cluster.
//!
//! The rules are those of a change by the user: see `change_email.rs` and `set_guest_email.rs`. Since version 7, an
//! account's tickets are sent again too, with new codes unless it had verified the old address.
//!
//! Stories: "an operator corrects an address", "a corrected address gets the tickets".

use super::{change_email, set_guest_email};
use crate::email::folded;
use crate::entities::Personal;
use crate::entry::{Caller, Decided, Entry};
use crate::id::UserId;
use crate::outcome::Refusal;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId, email: &str) -> Decided {
    caller.operator()?;
    let user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.guest.is_some() {
        return set_guest_email::change(entry, id, None, email);
    }
    let before: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    let reply = change_email::change(entry, id, email)?;
    let is_other = folded(&before.email) != folded(email);
    if is_other && Feature::GuestAddresses.enabled(entry.state.meta.version) && entry.state.has_purchases(id)? {
        if !user.verified {
            entry.replace_codes(id)?;
        }
        entry.send_tickets(id)?;
        entry.readdress_deliveries(id)?;
    }
    Ok(reply)
}
