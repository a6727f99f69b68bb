//! `RecordOutsideRefunds`: sets the sum of the refunds that were made at the provider without the ledger, for a payment
//! that also has refunds of ours. Since version 6 of the cluster.
//!
//! The sum may rise or fall, so the command names the payment's version that the service read before it asked the
//! provider. Our own refunds shrink if too little of the charge is left for them. Money that came back because such a
//! refund failed stays reserved for the payer, as a failed refund.
//!
//! Since version 7 only older payments services send it. The difference becomes a refund without the provider's id.
//!
//! Story: "refunds at the provider are counted apart".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::PaymentId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (payment, version): (PaymentId, u64),
    outside_minor: u64,
    failure: Option<&str>,
) -> Decided {
    caller.payments()?;
    failure.map(|failure| check_provider_text(failure, Field::Failure)).transpose()?;
    let row = entry.payment(payment)?.ok_or(Refusal::PaymentNotFound)?;
    let mut refunding = entry.itemised_refunds(&row)?.ok_or(Refusal::PaymentConflict)?;
    let outside_minor = outside_minor.min(row.amount_minor - refunding.own_minor());
    if outside_minor == refunding.outside_minor {
        return unchanged();
    }
    if row.version != version {
        return Err(Refusal::PaymentConflict.into());
    }
    entry.set_outside_sum(&mut refunding, outside_minor, failure);
    entry.save_refunds(refunding)?;
    Ok(Reply::Payment { payment, order: row.order })
}
