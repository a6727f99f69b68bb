//! `RecordUnpaid`: ends an order whose invoice was never paid. By staff who may refund. Since version 8 of the cluster.
//!
//! Its tickets go back, and a credit note cancels what is left of the invoice. Nothing counts as repaid: the amount
//! leaves the till in which the invoice was issued.
//! Since version 11, it also ends a bank transfer that staff have confirmed by mistake. Since version 12, the order and
//! its tickets leave the till too.
//!
//! Story: "a claim ends without money".

use crate::entities::{IssueMethod, Permission, RefundReason, RefundStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, ShowId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, (show, id): (ShowId, OrderId)) -> Decided {
    let order = entry.order_of_show(caller, (show, id), Permission::Refunds)?;
    let may_be_unpaid =
        |method| method == IssueMethod::Invoice || method == IssueMethod::External && order.bank_transfer().is_some();
    if !order.issued.is_some_and(|issued| may_be_unpaid(issued.method)) {
        return Err(Refusal::NotOnInvoice.into());
    }
    entry.check_expected_lines((id, &order), |_| true)?;
    let all: Vec<_> = order.lines.iter().map(|line| (line.ticket, u64::MAX)).collect();
    let added = entry.owe_refund(id, &all, RefundReason::Operator)?;
    let mut refunding = entry.open_refunds(id, entry.order_required(id)?)?;
    let unpaid_minor = refunding.book.total(|claim| claim.status == RefundStatus::Owed);
    if added.is_none() && unpaid_minor == 0 {
        return unchanged();
    }
    for (_, claim) in refunding.book.refunds.iter_mut().filter(|(_, claim)| claim.status == RefundStatus::Owed) {
        (claim.status, claim.tagged.unpaid) = (RefundStatus::Done, Some(()));
    }
    entry.save_refunds(refunding)?;
    entry.remove_from_till(id, unpaid_minor)?;
    Ok(Reply::Done)
}
