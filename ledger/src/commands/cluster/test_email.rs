//! `RequestTestEmail` and `RecordTestEmail`: an operator tests the mail server with an email to their own address, and
//! the notifications service records the result. Since version 7 of the cluster.
//!
//! Only the last test is kept, and only its first result.
//!
//! Story: "an operator tests the mail server".

use crate::entities::{TestEmail, TestEmailResult};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::RequestId;
use crate::limits::TEXT_CHARS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::is_text;

pub(crate) fn request<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    caller.operator()?;
    let (operator, now_ms) = (caller.user()?, entry.now_ms());
    let (id, expires_ms) = (RequestId(entry.mint()), now_ms + entry.state.meta.policy.request_ttl_ms);
    entry.state.put(Table::TestEmail, &[], &TestEmail { id, requested_ms: now_ms, result: None })?;
    let mut user = entry.user_required(operator)?;
    entry.update_user_asking(operator, &mut user, EventType::UserTestEmailRequested, id, expires_ms)?;
    Ok(Reply::Request { user: operator, request: id, expires_ms })
}

pub(crate) fn record<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    request: RequestId,
    result: &TestEmailResult,
) -> Decided {
    caller.operator_or_notifications()?;
    if matches!(result, TestEmailResult::Failed(why) if !is_text(why, TEXT_CHARS_MAX)) {
        return Err(Refusal::Invalid { field: Field::Failure }.into());
    }
    let last: Option<TestEmail> = entry.state.row(Table::TestEmail, &[])?;
    let Some(test) = last.filter(|last| last.id == request && last.result.is_none()) else { return unchanged() };
    entry.state.put(Table::TestEmail, &[], &TestEmail { result: Some(result.clone()), ..test })?;
    Ok(Reply::Done)
}
