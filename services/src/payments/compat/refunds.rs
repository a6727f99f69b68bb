//! Refunds with ids in a cluster at version 6 or 7, where the service works out what the ledger has to record.
//! [`journal`](crate::payments::journal) describes the reads.

use holdfast_events::wire::payments::steps::{LostRefund, RefundResult, ResultName, StepReport};
use holdfast_events::wire::refunds::RefundState;
use holdfast_events::wire::types::DisputeStatus;
use serde_json::json;
use tracing::{info, warn};

use super::outside_refunds;
use crate::client::{RequestError, Signed};
use crate::payments::journal::{READS_MAX, refund_result, request};
use crate::payments::provider::{
    MoneyBack, PaymentProvider, ProviderError, ProviderRefund, Refund, RefundTag, Submission,
};
use crate::payments::row::{PaymentRow, RefundRow, read_payment, report_step};
use crate::payments::step_error::StepError;
use crate::versions::Versioned;

/// The refunds of one payment.
pub(crate) struct Refunds<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PaymentProvider,
    pub intent_id: &'a str,
}

impl Refunds<'_> {
    /// Takes the next step of a payment's current refund. `key` is the idempotency key of its attempt.
    pub async fn advance(&self, row: &PaymentRow, refund: &RefundRow, key: &str) -> Result<PaymentRow, StepError> {
        let listed = match self.provider.refunds(self.intent_id, &row.currency).await {
            Err(ProviderError::Refused(code)) => return self.record_state(row, refund, Refund::Failed(code)).await,
            listed => listed?,
        };
        let outside = row.has_refund_records().then(|| outside_refunds::by_id(row, &listed, None)).flatten();
        if let Some(changed) = self.record_all(row, news(row, &listed).into_iter().chain(outside).collect()).await? {
            return Ok(changed);
        }
        let is_there = live(row, refund, &listed).is_some();
        // Refunds in the provider's dashboard may leave too little for this one. They count once they have arrived.
        let in_flight = listed.iter().any(|other| other.state == Refund::Pending);
        let taken_minor: u64 = listed.iter().filter(|other| other.is_live()).map(|other| other.amount_minor).sum();
        if is_there || (in_flight && taken_minor + refund.amount_minor > row.amount_minor) {
            return self.record_state(row, refund, Refund::Pending).await;
        }
        self.submit(row, refund, key).await
    }

    async fn submit(&self, row: &PaymentRow, refund: &RefundRow, key: &str) -> Result<PaymentRow, StepError> {
        match self.provider.refund_part(key, self.intent_id, &request(row, refund)?).await {
            Ok(Submission::Made(made)) => self.record_state(row, refund, made.state).await,
            Ok(Submission::KeyUsed) => {
                let RefundRow { id: refund_id, attempt, .. } = *refund;
                let result = RefundResult { refund_id, attempt, result: ResultName::KeyUsed, failure: None };
                Ok(self.record(row, &StepReport::RefundResult(result)).await?)
            }
            Err(ProviderError::Refused(code) | ProviderError::Declined(code)) => {
                // Another instance may have made it, or money that went back in another way may have shrunk it.
                let row = self.synchronise(read_payment(self.api, row.id).await?).await?;
                match row.current_refund() == Some(refund) {
                    true => self.record_state(&row, refund, Refund::Failed(code)).await,
                    false => Ok(row),
                }
            }
            Err(error) => Err(error.into()),
        }
    }

    async fn record_state(&self, row: &PaymentRow, refund: &RefundRow, state: Refund) -> Result<PaymentRow, StepError> {
        if state == Refund::Pending && refund.status == RefundState::Pending {
            return Err(StepError::Waits);
        }
        let row = self.record(row, &refund_result(refund.id, refund.attempt, &state)).await?;
        if state == Refund::Pending { Err(StepError::Waits) } else { Ok(row) }
    }

    /// Records all that the provider knows and the ledger does not. The caller has read `row` before this call, so the
    /// provider's response is the newer one.
    pub async fn synchronise(&self, mut row: PaymentRow) -> Result<PaymentRow, StepError> {
        for _ in 0..READS_MAX {
            let back = self.provider.money_back(&self.provider.inspect(self.intent_id).await?).await?;
            match self.record_differences(&row, &back).await? {
                Some(changed) => row = changed,
                None => break,
            }
        }
        Ok(row)
    }

    /// Records the differences from one read of the charge. Returns the payment, if there were any.
    async fn record_differences(&self, row: &PaymentRow, back: &MoneyBack) -> Result<Option<PaymentRow>, RequestError> {
        let mut records = news(row, &back.refunds);
        if row.has_refund_records() {
            // Ours come first, because the provider's may settle one that has failed. The cost of disputes needs the
            // payment's version, so after other records it waits for the next read.
            let has_cost = records.is_empty() && back.dispute != Some(DisputeStatus::Lost);
            records.extend(outside_refunds::by_id(row, &back.refunds, has_cost.then_some(back.disputed_minor)));
        } else if let Some(sum) = outside_refunds::as_sum(row, back) {
            records.insert(0, sum);
        }
        if let Some(status) = back.dispute.filter(|dispute| row.dispute != Some(*dispute)) {
            records.push(StepReport::Dispute { status });
        }
        self.record_all(row, records).await
    }

    async fn record_all(&self, row: &PaymentRow, records: Vec<StepReport>) -> Result<Option<PaymentRow>, RequestError> {
        let mut changed = None;
        for record in records {
            changed = Some(self.record(row, &record).await?);
        }
        Ok(changed.filter(|changed| changed.version != row.version || changed.all_refunds().ne(row.all_refunds())))
    }

    async fn record(&self, row: &PaymentRow, report: &StepReport) -> Result<PaymentRow, RequestError> {
        let (payment, order, body) = (row.id, row.order_id, json!(report));
        match report {
            StepReport::LostRefund(_) => {
                warn!(%payment, %order, %body, "the provider has a refund that the restored ledger lacks")
            }
            StepReport::Dispute { .. } => {
                warn!(%payment, %order, %body, "the buyer disputes the payment with the issuer")
            }
            StepReport::OutsideRefunds(_) | StepReport::ProviderRefunds(_) => {
                info!(%payment, %order, %body, "money was given back at the provider")
            }
            StepReport::RefundResult(RefundResult { result: ResultName::Failed, .. }) => {
                warn!(%payment, %order, %body, "a refund failed: an operator has to look")
            }
            _ => {}
        }
        report_step(self.api, payment, report).await
    }
}

/// Returns the provider's refunds that were made for this one.
pub(crate) fn attempts<'a>(
    refund: &RefundRow,
    listed: &'a [ProviderRefund],
) -> impl Iterator<Item = (u32, &'a ProviderRefund)> + use<'a> {
    let id = refund.id;
    listed.iter().filter_map(move |other| Some((other.tag.as_ref().filter(|tag| tag.id == id)?.attempt, other)))
}

/// Returns the attempt of a refund that has not failed. One that has arrived comes first, and then the oldest.
pub(crate) fn live<'a>(
    row: &PaymentRow,
    refund: &RefundRow,
    listed: &'a [ProviderRefund],
) -> Option<(u32, &'a ProviderRefund)> {
    let live = attempts(refund, listed).filter(|(_, it)| it.is_live() && row.recorded(&it.id).is_none());
    live.max_by_key(|(_, it)| it.state == Refund::Arrived)
}

/// Returns the tag of a refund that an earlier lineage of the ledger has made, and that this one lacks. From version 7,
/// one that has failed counts too, because its money is still owed.
pub(crate) fn lost<'a>(row: &PaymentRow, refund: &'a ProviderRefund) -> Option<&'a RefundTag> {
    let is_lost = |tag: &&RefundTag| tag.id.0.lineage() < row.lineage && row.all_refunds().all(|it| it.id != tag.id);
    let counts = row.has_refund_records() || (refund.is_live() && row.takes_line_refunds());
    refund.tag.as_ref().filter(is_lost).filter(|_| counts)
}

/// Returns the records of lost refunds, and of those whose state at the provider is news to the ledger.
fn news(row: &PaymentRow, listed: &[ProviderRefund]) -> Vec<StepReport> {
    let mut lost: Vec<_> = listed.iter().filter_map(|refund| Some((lost(row, refund)?, refund))).collect();
    // Of several attempts, the one that has not failed counts, or else the last.
    lost.sort_by_key(|(tag, refund)| (tag.id, !refund.is_live(), std::cmp::Reverse(tag.attempt)));
    lost.dedup_by_key(|(tag, _)| tag.id);
    let mut records = Vec::new();
    for (tag, refund) in lost {
        let lost = LostRefund { refund_id: tag.id, reason: tag.reason, amounts: tag.amounts.clone() };
        records.push(StepReport::LostRefund(lost));
        records.extend(row.has_refund_records().then(|| refund_result(tag.id, tag.attempt, &refund.state)));
    }
    let known = row.refunds.iter().filter(|refund| refund.amount_minor > 0);
    records.extend(known.filter_map(|refund| result(row, refund, listed)));
    records
}

fn result(row: &PaymentRow, refund: &RefundRow, listed: &[ProviderRefund]) -> Option<StepReport> {
    use RefundState::{Done, Failed, Owed, Pending, Requested};
    if let Some((attempt, found)) = live(row, refund, listed) {
        // A failure is final for its attempt, so only a later one can overrule it.
        let attempt = attempt.max(refund.attempt + u32::from(refund.status == Failed));
        let is_news = matches!(
            (&found.state, refund.status),
            (Refund::Arrived, Owed | Requested | Pending | Failed) | (Refund::Pending, Requested | Failed)
        );
        return is_news.then(|| refund_result(refund.id, attempt, &found.state));
    }
    let (attempt, failed) =
        attempts(refund, listed).filter(|(_, it)| !it.is_live()).max_by_key(|(attempt, _)| *attempt)?;
    let is_news = match refund.status {
        Owed | Requested => attempt >= refund.attempt,
        Pending | Done => !refund.untagged,
        Failed => attempt > refund.attempt,
    };
    is_news.then(|| refund_result(refund.id, attempt.max(refund.attempt), &failed.state))
}
