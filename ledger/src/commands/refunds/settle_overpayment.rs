//! `SettleOverpayment`: takes an overpaid order off the operators' list. By an operator or the cluster. Since version 8
//! of the cluster.
//!
//! It moves no money, and the bookings stay. A further overpayment is listed again. Since version 10, a refund that
//! was paid twice counts as an overpayment here, also within the price.
//!
//! Story: "a buyer gets a refund and a chargeback".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, order: OrderId) -> Decided {
    caller.operator()?;
    let mut refunding = entry.open_refunds(order, entry.order(order)?.ok_or(Refusal::OrderNotFound)?)?;
    let journal = refunding.payment.as_mut().and_then(|(_, payment)| payment.tagged.journal.as_mut());
    let Some(journal) = journal.filter(|journal| journal.has_open_overpayment()) else { return unchanged() };
    journal.overpaid_settled_minor = journal.overpaid_minor();
    journal.tagged.repeated = None;
    entry.save_refunds(refunding)?;
    Ok(Reply::Done)
}
