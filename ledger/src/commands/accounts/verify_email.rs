//! `VerifyEmail`: verifies an address with an emailed link, which the proposer has checked. By anybody. All open
//! verifications end. Since version 7, the account receives the guest orders of the address.
//!
//! Story: "a changed address is not verified".

use super::collect_guest_orders::collect;
use crate::entities::Purpose;
use crate::entry::{Decided, Entry};
use crate::event::EventType;
use crate::id::{RequestId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, id: UserId, request: RequestId) -> Decided {
    let mut user = entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    entry.check_request(id, request, Purpose::Verify)?;
    entry.drop_requests(id, &mut user, |request| request.purpose == Purpose::Verify)?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| user.verified = true)?;
    collect(entry, id)?;
    Ok(Reply::Done)
}
