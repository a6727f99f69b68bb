//! `RecordManualRefund`: records that a failed refund was paid in another way, such as by a bank transfer. By an
//! operator or the cluster. Since version 7 of the cluster.
//!
//! The refund is then done like any other: its tickets go back, and it counts in the sellers' statements. The provider
//! keeps that money for the seller. A refund that has not failed is rejected, because the provider may be paying it.
//! Since version 8, so is one during a dispute, because the bank may pay it too.
//!
//! Story: "a failed refund is paid in another way".

use crate::entities::{RefundChannel, RefundStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::journal::Bookkeeper;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, order: OrderId, id: RefundId) -> Decided {
    caller.operator()?;
    let mut refunding = entry.open_refunds(order, entry.order(order)?.ok_or(Refusal::OrderNotFound)?)?;
    let payment = refunding.payment.as_mut().map(|(_, payment)| payment);
    let is_disputed =
        payment.as_ref().is_some_and(|it| it.has_open_dispute()) && Feature::Journal.enabled(entry.state.meta.version);
    let refund = refunding.book.get_mut(id).ok_or(Refusal::RefundNotFound)?;
    let owed_minor = if refund.status == RefundStatus::Done { 0 } else { refund.amount_minor() };
    entry.check_expected_amount(owed_minor, refund.currency)?;
    match (refund.status, refund.channel) {
        (_, RefundChannel::Manual) => return unchanged(),
        _ if is_disputed => return Err(Refusal::DisputeOpen.into()),
        (RefundStatus::Failed, _) => {}
        _ => return Err(Refusal::RefundNotFailed.into()),
    }
    match payment.and_then(|payment| payment.tagged.journal.as_mut()) {
        Some(journal) => {
            let (amount_minor, mint) = (refund.amount_minor(), &mut || RefundId(entry.mint()));
            let mut keeper = Bookkeeper::new(journal, &mut refunding.book, mint);
            keeper.pay_by_transfer(Some(id), amount_minor);
            refunding.moved = keeper.moved;
        }
        None => refund.go_by(RefundChannel::Manual, RefundStatus::Done),
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Refund { refund: id, order })
}
