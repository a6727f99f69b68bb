//! Sends the ledger's requests for refunds, and reports what the provider has. The ledger's journal works out the rest.
//!
//! Idempotency keys expire, and the provider would pay a repeated partial refund twice. So each refund carries its
//! request, and the charge's refunds are read before every attempt. The same read finds refunds that failed later, and
//! those that a restore has lost.

use std::collections::BTreeMap;

use holdfast_events::wire::journal::{ChargeReport, Journal, ListedDispute, ListedRefund, Rejection, Request};
use holdfast_events::wire::payments::steps::{Movements, RefundResult, ResultName, StepReport};
use holdfast_events::wire::refunds::{MovementKind, RefundState};
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::planted::{Bug, at_work};
use serde_json::json;
use tracing::warn;

use super::provider::{
    Dispute, NewRefund, PaymentProvider, ProviderError, ProviderRefund, Refund, RefundTag, Submission, cut,
};
use super::row::{PaymentRow, RefundRow, lacks_failed_amount, read_payment, report_step};
use super::step_error::StepError;
use crate::client::Signed;

/// How often a charge is read in a row while the ledger still changes because of it.
const READS_MAX: usize = 4;

/// Keeps the journal of one payment up to date.
pub(super) struct Reporter<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PaymentProvider,
    pub intent_id: &'a str,
}

impl Reporter<'_> {
    /// Takes the next step of a payment's current refund. `key` is the idempotency key of its attempt.
    pub async fn advance(&self, row: &PaymentRow, refund: &RefundRow, key: &str) -> Result<PaymentRow, StepError> {
        if at_work(Bug::RefundRetryPaysAgain) {
            return self.submit(row, refund, &format!("{key}:{}", rand::random::<u32>()), Vec::new()).await;
        }
        let listed = match self.provider.refunds(self.intent_id, &row.currency).await {
            // A journal that opened without the list could not match the earlier bookings.
            Err(ProviderError::Refused(code)) if row.journal.is_none() => {
                let Rejection { refund_id, attempt, failure } = rejection(refund, Some(&code));
                let result = RefundResult { refund_id, attempt, result: ResultName::Failed, failure };
                return Ok(report_step(self.api, row.id, &StepReport::RefundResult(result)).await?);
            }
            Err(ProviderError::Refused(code)) if refund.status == RefundState::Requested => {
                let rejected = Some(rejection(refund, Some(&code)));
                return self.send(row, ChargeReport { rejected, ..report(&[], None) }).await;
            }
            listed => listed?,
        };
        let is_pending = refund.status == RefundState::Pending;
        if is_news(row, &report(&listed, None)) || (row.journal.is_none() && (is_pending || row.dispute.is_some())) {
            return self.report_all(row).await;
        }
        if is_pending { Err(StepError::Waits) } else { self.submit(row, refund, key, listed).await }
    }

    async fn submit(
        &self,
        row: &PaymentRow,
        refund: &RefundRow,
        key: &str,
        mut listed: Vec<ProviderRefund>,
    ) -> Result<PaymentRow, StepError> {
        let failure = match self.provider.refund_part(key, self.intent_id, &request(row, refund)?).await {
            Ok(Submission::Made(made)) if listed.iter().all(|known| known.id != made.id) => {
                let is_pending = made.state == Refund::Pending;
                listed.insert(0, made);
                let row = self.send(row, report(&listed, None)).await?;
                return if is_pending { Err(StepError::Waits) } else { Ok(row) };
            }
            Ok(Submission::Made(_) | Submission::KeyUsed) => None,
            Err(ProviderError::Refused(code) | ProviderError::Declined(code)) => Some(code),
            Err(error) => return Err(error.into()),
        };
        // The charge shows why: another instance has made the refund, too little is left, or there is a dispute.
        let row = read_payment(self.api, row.id).await?;
        let rejected = Some(rejection(refund, failure.as_deref()));
        self.send(&row, ChargeReport { rejected, ..self.read().await? }).await
    }

    /// Reports the charge until the journal has all of it. The caller has read `row` before this call, so the
    /// provider's response is the newer one.
    pub async fn synchronise(&self, mut row: PaymentRow) -> Result<PaymentRow, StepError> {
        for _ in 0..READS_MAX {
            let (version, report) = (row.version, self.read().await?);
            if is_news(&row, &report) {
                row = self.send(&row, report).await?;
            }
            if row.version == version {
                break;
            }
        }
        Ok(row)
    }

    /// Reports the refunds and disputes of the charge, even if it has none.
    pub async fn report_all(&self, row: &PaymentRow) -> Result<PaymentRow, StepError> {
        self.send(row, self.read().await?).await
    }

    async fn read(&self) -> Result<ChargeReport, ProviderError> {
        let back = self.provider.money_back(&self.provider.inspect(self.intent_id).await?).await?;
        Ok(report(&back.refunds, Some(&back.disputes)))
    }

    async fn send(&self, row: &PaymentRow, report: ChargeReport) -> Result<PaymentRow, StepError> {
        let (payment, order) = (row.id, row.order_id);
        let report = StepReport::Movements(Movements { version: row.version, report });
        let after = report_step(self.api, payment, &report).await?;
        let failed = |row: &PaymentRow| row.refunds.iter().filter(|it| it.status == RefundState::Failed).count();
        let overpaid = |row: &PaymentRow| row.balance.map(|balance| balance.overpaid_minor);
        for (is_new, what) in [
            (failed(&after) > failed(row), "a refund failed: an operator has to look"),
            (after.dispute != row.dispute, "the buyer disputes the payment with the issuer"),
            (overpaid(&after) > overpaid(row), "the buyer has got more than the price: an operator has to look"),
            (
                after.refunds_held() > row.refunds_held(),
                "a refund waits until you add money to your balance at the provider",
            ),
        ] {
            if is_new {
                warn!(%payment, %order, body = %json!(report), "{what}");
            }
        }
        Ok(after)
    }
}

/// Returns what the provider is to be sent for a refund.
fn request(row: &PaymentRow, refund: &RefundRow) -> Result<NewRefund, StepError> {
    let RefundRow { id, attempt, reason, amount_minor, show_id: show, .. } = *refund;
    let currency = row.currency.parse().map_err(|_| StepError::Fault("a currency that is none".into()))?;
    Ok(NewRefund {
        tag: RefundTag { id, attempt, reason, amounts: refund.amounts.clone(), show },
        amount_minor,
        currency,
    })
}

fn rejection(refund: &RefundRow, failure: Option<&str>) -> Rejection {
    Rejection { refund_id: refund.id, attempt: refund.attempt, failure: failure.map(|code| cut(code).into()) }
}

/// Returns the report of a charge. The provider lists the newest refund first.
pub(super) fn report(refunds: &[ProviderRefund], disputes: Option<&[(String, Dispute)]>) -> ChargeReport {
    let request = |RefundTag { id, attempt, reason, amounts, show }| Request {
        refund_id: id,
        attempt,
        reason,
        amounts,
        show_id: show,
    };
    let refund = |it: &ProviderRefund| ListedRefund {
        id: it.id.clone(),
        amount_minor: it.amount_minor,
        state: it.state.reported(),
        failure: it.state.failure().map(String::from),
        awaits_balance: it.awaits_balance,
        request: it.tag.clone().map(request),
        created_s: it.created_s,
        failed_s: it.failed_s,
    };
    let dispute = |(id, it): &(String, Dispute)| ListedDispute {
        id: id.clone(),
        amount_minor: it.amount_minor,
        status: it.status,
    };
    let disputes = disputes.map(|disputes| disputes.iter().map(dispute).collect());
    ChargeReport { refunds: refunds.iter().rev().map(refund).collect(), disputes, rejected: None }
}

/// The amounts of the movements that have not come back, by the provider's id.
pub(super) type StandingAmounts<'a> = BTreeMap<&'a str, i64>;

/// Returns the amounts of a journal's refunds or chargebacks, less the movements of the kind `back`.
pub(super) fn recorded(journal: &Journal, out: MovementKind, back: MovementKind) -> StandingAmounts<'_> {
    let mut amounts = StandingAmounts::new();
    for movement in &journal.movements {
        let sign = i64::from(movement.kind == out) - i64::from(movement.kind == back);
        *amounts.entry(movement.id.as_deref().unwrap_or("without an id")).or_default() +=
            sign * movement.amount_minor as i64;
    }
    amounts.retain(|_, minor| *minor != 0);
    amounts
}

/// Returns the amounts of a report's disputes with one status.
pub(super) fn disputed(report: &ChargeReport, status: DisputeStatus) -> StandingAmounts<'_> {
    let disputes = report.disputes.iter().flatten().filter(|it| it.status == status);
    disputes.map(|it| (it.id.as_str(), it.amount_minor as i64)).collect()
}

/// Returns whether the ledger can learn anything from a report. This only saves writes.
fn is_news(row: &PaymentRow, report: &ChargeReport) -> bool {
    let has_disputes = report.disputes.as_ref().is_some_and(|disputes| !disputes.is_empty());
    let Some(journal) = &row.journal else {
        return has_disputes || !report.refunds.is_empty() || lacks_failed_amount(row);
    };
    let is_known = |refund: &ListedRefund| {
        let listed = (&refund.id, refund.state, refund.awaits_balance);
        journal.refunds.iter().any(|known| (&known.id, known.state, known.awaits_balance) == listed)
    };
    let chargebacks = recorded(journal, MovementKind::Chargeback, MovementKind::ChargebackReversed);
    let knows_disputes = row.dispute.is_some()
        && disputed(report, DisputeStatus::Lost) == chargebacks
        && disputed(report, DisputeStatus::Opened).values().sum::<i64>() == journal.disputed_minor as i64;
    !report.refunds.iter().all(is_known) || (has_disputes && !knows_disputes)
}
