//! The records of a payments service that knows no refund ids, for a payment that has refunds of version 6, and since
//! version 7 for every payment.
//!
//! Such a service can only refund all that is left of a charge, and is shown only refunds of that size. Its records
//! count where they can mean just one refund. All others are rejected, and wait for a service that knows the ids.
//!
//! Story: "an old payments service refunds only whole charges".

use crate::entities::{OrderRefund, RefundChannel, RefundStatus};
use crate::entry::refunds::owed_refunds::Refunding;
use crate::entry::{Decided, Entry, unchanged};
use crate::id::RefundId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

/// Records that the refund of all that was left is pending or done.
pub(crate) fn progress<S: Write>(entry: &mut Entry<S>, mut refunding: Refunding, status: RefundStatus) -> Decided {
    let returned_minor = refunding.own_minor() + refunding.outside_minor;
    let book = &mut refunding.book;
    let Some(refund) = book.current_if_whole().and_then(|id| book.get_mut(id)) else {
        let is_refunded = returned_minor == book.price_total();
        return match (is_refunded, refunding.has_changed()) {
            // The refund is older than version 7, and its order may not have followed it yet.
            (true, true) => entry.save_refunds(refunding).map(|()| Reply::Done).map_err(Into::into),
            (true, false) => unchanged(),
            (false, _) => Err(Refusal::PaymentConflict.into()),
        };
    };
    if refund.status == status {
        return unchanged();
    }
    (refund.status, refund.untagged) = (status, true);
    let reply = refunding.reply();
    entry.save_refunds(refunding)?;
    Ok(if status == RefundStatus::Done { Reply::Done } else { reply })
}

pub(crate) fn failed<S: Write>(entry: &mut Entry<S>, mut refunding: Refunding, failure: &str) -> Decided {
    let is_of_provider =
        refunding.book.current().is_none() && refunding.own_minor() == 0 && refunding.outside_minor > 0;
    if refunding.has_records && is_of_provider {
        // The service reports next how much of the provider's refunds is left, which settles that part again.
        entry.set_outside_sum(&mut refunding, 0, Some(failure));
        let reply = refunding.reply();
        entry.save_refunds(refunding)?;
        return Ok(reply);
    }
    let Some(refund) = failing(&refunding).and_then(|id| refunding.book.get_mut(id)) else {
        let book = &refunding.book;
        let is_known = book.with_status(RefundStatus::Failed).next().is_some() && book.done_total() == 0;
        return if is_known { unchanged() } else { Err(Refusal::PaymentConflict.into()) };
    };
    refund.fail(failure);
    let reply = refunding.reply();
    entry.save_refunds(refunding)?;
    Ok(reply)
}

/// Returns the refund that a failure without an id concerns.
fn failing(Refunding { book, outside_minor, .. }: &Refunding) -> Option<RefundId> {
    if book.current().is_some() {
        return book.current_if_whole();
    }
    let is_ours = |(_, it): &(RefundId, &OrderRefund)| it.amount_minor() > 0 && it.channel == RefundChannel::Ledger;
    let done: Vec<_> = book.with_status(RefundStatus::Done).filter(is_ours).collect();
    let only = done.first().filter(|_| done.len() == 1 && *outside_minor == 0);
    done.iter().find(|(_, refund)| refund.untagged).or(only).map(|(id, _)| *id)
}

/// Records the sum of all refunds at the provider, ours included.
pub(crate) fn total<S: Write>(entry: &mut Entry<S>, mut refunding: Refunding, refunded_minor: u64) -> Decided {
    let book = &refunding.book;
    if refunded_minor > book.price_total() {
        return Err(Refusal::Invalid { field: Field::Price }.into());
    }
    let outside_minor = refunded_minor.saturating_sub(refunding.own_minor());
    if outside_minor <= refunding.outside_minor {
        return unchanged();
    }
    // The sum may or may not include the refund that is at the provider.
    if book.current().is_some() && refunded_minor < book.price_total() {
        return Err(Refusal::PaymentConflict.into());
    }
    entry.set_outside_sum(&mut refunding, outside_minor, None);
    let reply = refunding.reply();
    entry.save_refunds(refunding)?;
    Ok(reply)
}
