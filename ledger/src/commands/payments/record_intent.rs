//! `RecordIntent`: records the provider's id of an attempt before it is confirmed, so that another instance of the
//! service can continue.
//!
//! The same id again changes nothing. Another id for the same attempt is a conflict.
//!
//! Story: "pay and complete".

use crate::entities::PaymentStatus;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, intent_id: &str) -> Decided {
    caller.payments()?;
    check_provider_text(intent_id, Field::IntentId)?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.intent_id.as_deref() == Some(intent_id) {
        return unchanged();
    }
    if payment.intent_id.is_some() || payment.status != PaymentStatus::Requested {
        return Err(Refusal::PaymentConflict.into());
    }
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.intent_id = Some(intent_id.to_string());
    })?;
    Ok(Reply::Done)
}
