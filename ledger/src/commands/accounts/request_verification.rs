//! `RequestVerification`: requests an email that verifies the address. By its user. A few requests may be open at a time.
//!
//! Story: "a changed address is not verified".

use crate::entities::Purpose;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::outcome::Reply;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    let id = caller.user()?;
    let mut user = entry.user_required(id)?;
    if user.verified {
        return unchanged();
    }
    let (request, row) = entry.open_request(id, &mut user, Purpose::Verify)?;
    entry.update_user_asking(id, &mut user, EventType::UserVerificationRequested, request, row.expires_ms)?;
    Ok(Reply::Request { user: id, request, expires_ms: row.expires_ms })
}
