//! `RequestTickets`: requests an email with a user's tickets. By anybody. Since version 7 of the cluster.
//!
//! The caller has proved nothing but the knowledge of an address, so a user gets a few such emails a day. A guest needs
//! a purchase, or since version 12 an order that waits for a bank transfer.
//!
//! Story: "tickets are sent again".

use crate::entities::{Purpose, User};
use crate::entry::{Decided, Entry, Stop};
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId) -> Decided {
    let mut user = recipient(entry, id)?;
    if user.guest.is_some() && !entry.state.has_purchases(id)? && entry.state.findable_orders(id)?.is_empty() {
        return Err(Refusal::OrderNotFound.into());
    }
    entry.open_request(id, &mut user, Purpose::Tickets)?;
    entry.put_user(id, &user);
    entry.send_tickets(id)?;
    Ok(Reply::Done)
}

/// Returns a user who can get an email.
pub(super) fn recipient<S: Write>(entry: &mut Entry<S>, id: UserId) -> Result<User, Stop> {
    let user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    if user.banned {
        return Err(Refusal::Banned.into());
    }
    entry.check_has_email(id)?;
    Ok(user)
}
