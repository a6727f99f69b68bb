//! `ResendTickets`: requests an email with a user's tickets. By an operator or the cluster. Since version 7 of the
//! cluster.
//!
//! It does not count towards the limit of `RequestTickets`.
//!
//! Story: "tickets are sent again".

use super::request_tickets::recipient;
use crate::entry::{Caller, Decided, Entry};
use crate::id::UserId;
use crate::outcome::Reply;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId) -> Decided {
    caller.operator()?;
    recipient(entry, id)?;
    entry.send_tickets(id)?;
    Ok(Reply::Done)
}
