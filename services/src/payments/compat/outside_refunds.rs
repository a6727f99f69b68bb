//! Money that went back without one of our ids, as a cluster below version 8 is told about it.
//!
//! At version 7, each such refund is reported under the provider's id. Version 6 takes only their sum.

use holdfast_events::wire::payments::steps::{OutsideRefunds, ProviderRefunds, ReportedBody, StepReport};
use holdfast_events::wire::refunds::{RefundChannel, RefundState};
use holdfast_events::wire::types::DisputeStatus;

use super::refunds::{attempts, live, lost};
use crate::payments::journal::refund_result;
use crate::payments::provider::{MoneyBack, ProviderRefund, Refund};
use crate::payments::row::{PaymentRow, RefundRow, lacks_failed_amount};

/// Returns refunds as the ledger takes them, oldest first. The provider lists the newest first.
pub(crate) fn reported<'a>(refunds: impl DoubleEndedIterator<Item = &'a ProviderRefund>) -> Vec<ReportedBody> {
    let row = |refund: &ProviderRefund| ReportedBody {
        id: refund.id.clone(),
        amount_minor: refund.amount_minor,
        result: refund.state.reported(),
        failure: refund.state.failure().map(String::from),
    };
    refunds.rev().map(row).collect()
}

/// Returns whether a refund at the provider is none of the ledger's own. A second payment of one of those counts too.
fn is_outside(row: &PaymentRow, refund: &ProviderRefund, listed: &[ProviderRefund]) -> bool {
    let Some(tag) = refund.tag.as_ref().filter(|_| row.recorded(&refund.id).is_none()) else { return true };
    // Any other id is that of a lost refund, or of one that is newer than `row`.
    let Some(own) = row.refunds.iter().find(|own| own.id == tag.id) else { return false };
    refund.is_live() && (own.amount_minor == 0 || live(row, own, listed).is_some_and(|(_, it)| it.id != refund.id))
}

/// Returns whether the ledger lacks a refund that was made at the provider, or has an earlier state of it.
fn is_news(row: &PaymentRow, refund: &ProviderRefund) -> bool {
    let Some(recorded) = row.recorded(&refund.id) else { return true };
    let has_moved_on = matches!(
        (recorded.status, &refund.state),
        (RefundState::Pending, Refund::Arrived) | (RefundState::Pending | RefundState::Done, Refund::Failed(_))
    );
    has_moved_on && recorded.channel == RefundChannel::Provider && recorded.amount_minor > 0
}

/// Returns the record of the refunds that were made at the provider, and of the cost of disputes about a part, if the
/// ledger has anything to learn from them.
pub(crate) fn by_id(row: &PaymentRow, listed: &[ProviderRefund], disputed_minor: Option<u64>) -> Option<StepReport> {
    let outside: Vec<_> = listed.iter().filter(|it| is_outside(row, it, listed)).collect();
    let disputed_minor = disputed_minor.filter(|minor| *minor != row.disputed_minor());
    let disputed_minor = disputed_minor.filter(|_| row.dispute != Some(DisputeStatus::Lost));
    let differs = outside.iter().any(|it| is_news(row, it)) || disputed_minor.is_some() || lacks_failed_amount(row);
    let report = ProviderRefunds { version: row.version, refunds: reported(outside.into_iter()), disputed_minor };
    differs.then_some(StepReport::ProviderRefunds(report))
}

/// Returns the record of their sum, if a ledger at version 6 has another one.
pub(crate) fn as_sum(row: &PaymentRow, back: &MoneyBack) -> Option<StepReport> {
    if row.refunds.is_empty() {
        return None;
    }
    let has_arrived = |refund: &&RefundRow| attempts(refund, &back.refunds).any(|(_, it)| it.state == Refund::Arrived);
    let lost = back.refunds.iter().filter(|it| it.state == Refund::Arrived && lost(row, it).is_some());
    let ours_minor: u64 = row.refunds.iter().filter(has_arrived).map(|refund| refund.amount_minor).sum();
    let untagged_minor = back.refunded_minor.saturating_sub(ours_minor + lost.map(|it| it.amount_minor).sum::<u64>());
    let failure = back.refunds.iter().find(|it| it.tag.is_none() && !it.is_live()).map(|it| &it.state);
    // A service that knows no ids may have made one of our refunds.
    let by_old_service =
        row.refunds.iter().find(|it| it.untagged && it.status == RefundState::Done && !has_arrived(it));
    let old_minor = by_old_service.map_or(0, |refund| refund.amount_minor);
    if let (Some(refund), Some(failure)) = (by_old_service, failure)
        && untagged_minor <= row.outside_minor()
    {
        return Some(refund_result(refund.id, refund.attempt, failure));
    }
    let outside_minor = untagged_minor.saturating_sub(old_minor);
    let failure = failure.and_then(Refund::failure).map(String::from);
    let report = OutsideRefunds { version: row.version, outside_minor, failure };
    (outside_minor != row.outside_minor()).then_some(StepReport::OutsideRefunds(report))
}
