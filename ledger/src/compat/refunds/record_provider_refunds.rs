//! `RecordProviderRefunds`: records the refunds of a charge that were made at the provider, each under its id there.
//! By the payments service. Since version 7 of the cluster.
//!
//! - A new one settles failed refunds first, and then counts against what is left of the prices. The tickets stay valid
//!   until all money has gone back.
//! - One that fails stays owed to the payer, with its amount. A repeated or older report changes nothing.
//! - The cost of disputes about a part of the charge may rise or fall. So a change of it is rejected unless the command
//!   names the payment's version, which the service has read before it asked the provider.
//!
//! Stories: "a refund at the provider is a refund like any other", "sums and flags become refunds at version 7".

use crate::command::{ReportedRefund, ReportedState};
use crate::entities::{OrderStatus, RefundChannel, WON_AFTER_ALL};
use crate::entry::refunds::outside_refunds::{check_reported, check_room};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{PaymentId, RefundId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (payment, version): (PaymentId, u64),
    refunds: &[ReportedRefund],
    disputed_minor: Option<u64>,
) -> Decided {
    caller.payments()?;
    check_reported(refunds)?;
    let row = entry.payment(payment)?.ok_or(Refusal::PaymentNotFound)?;
    let mut refunding = entry.itemised_refunds(&row)?.ok_or(Refusal::PaymentConflict)?;
    let mint = &mut || RefundId(entry.mint());
    refunding.book.record_reported(mint, refunds);
    let is_news =
        |minor: &u64| !refunding.is_charged_back() && *minor != refunding.book.done_by(RefundChannel::Dispute);
    if let Some(disputed_minor) = disputed_minor.filter(is_news) {
        if row.version != version {
            return Err(Refusal::PaymentConflict.into());
        }
        let has_no_tickets = refunding.order.status == OrderStatus::Refunded;
        refunding.book.set_disputed(mint, disputed_minor, has_no_tickets.then_some(WON_AFTER_ALL));
    }
    let unknown = refunding.failure_without_amount.take();
    // If the provider has no failed refund, it had rejected that of the whole order.
    let was_rejected = refunds.iter().all(|it| !matches!(it.state, ReportedState::Failed(_)));
    if let Some(failure) = unknown.as_ref().filter(|_| was_rejected && refunding.book.left_total() > 0) {
        refunding.book.add_whole(mint).fail(failure);
    }
    if unknown.is_none() && !refunding.has_changed() {
        return unchanged();
    }
    check_room(&refunding.book)?;
    entry.save_refunds(refunding)?;
    Ok(Reply::Payment { payment, order: row.order })
}
