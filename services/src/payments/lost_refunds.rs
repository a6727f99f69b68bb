//! The one way back for money without an order: late money, and charges that a restore has lost.
//!
//! Each refund is for all that the provider still holds, so no key can pay it twice. That also finishes a refund which
//! an older release has begun under another key.
//!
//! A lost charge that its bank is still processing is read with a backoff, until [`recovery`](super::recovery) can
//! decide about it.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::journal::Rejection;
use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::lost_charges::{LostChargeView, StatusName};
use holdfast_ledger::entities::BALANCE_INSUFFICIENT;
use holdfast_ledger::id::RefundId;
use tokio::time::Instant;
use tracing::{info, warn};

use super::backoffs::BackoffSettings;
use super::balance_backoff::{BalanceBackoff, Unfunded};
use super::lost_charges::{self, provider_key};
use super::provider::{ChargeStatus, PaymentProvider, ProviderError, Refund};
use super::reconcile::ReconcileError;
use super::recovery::Recovery;
use crate::client::Signed;

/// The first backoff of a charge that is not settled.
const BACKOFF_MIN: Duration = Duration::from_secs(1);

/// Returns whether a lost charge waits for this service or the provider, and not for an operator.
pub(super) fn has_step(row: &LostChargeView) -> bool {
    row.status == StatusName::Refunding || row.in_transit
}

/// Takes the steps of lost charges.
pub(super) struct LostRefunds {
    pauses: BackoffSettings,
    /// The last delay and the next attempt of each step, unless it waits for the balance.
    retries: BTreeMap<(String, Option<RefundId>), (Duration, Instant)>,
    unfunded: BalanceBackoff,
}

impl LostRefunds {
    pub(super) fn new(pauses: BackoffSettings) -> LostRefunds {
        LostRefunds { pauses, retries: BTreeMap::new(), unfunded: BalanceBackoff::default() }
    }

    /// Takes the steps of these unsettled charges that are due.
    pub(super) async fn advance(
        &mut self,
        api: &Signed,
        provider: &dyn PaymentProvider,
        deployment: &Deployment,
        rows: &[LostChargeView],
    ) {
        let work = Work { api, provider, lineage: deployment.lineage };
        let earlier = std::mem::take(&mut self.retries);
        let mut unfunded = Vec::new();
        for row in rows {
            if !has_step(row) {
                continue;
            }
            if let Some(amount_minor) = row.unfunded_minor() {
                unfunded.push(Unfunded { row, currency: row.currency.code(), amount_minor });
                continue;
            }
            let key = (row.intent_id.clone(), row.refund_id);
            let retry = earlier.get(&key).copied();
            if let Some(retry) = retry.filter(|(_, due)| *due > Instant::now()) {
                self.retries.insert(key, retry);
                continue;
            }
            work.step(row).await;
            let longest = if row.in_transit { self.pauses.waiting } else { self.pauses.lost_refund };
            let delay = Backoff::new(BACKOFF_MIN.min(longest), longest).after(retry.map(|(delay, _)| delay));
            self.retries.insert(key, (delay, Instant::now() + delay));
        }
        self.unfunded.retry(unfunded, |row| work.step(row)).await;
    }
}

struct Work<'a> {
    api: &'a Signed,
    provider: &'a dyn PaymentProvider,
    lineage: u16,
}

impl Work<'_> {
    /// Takes a charge's next step. Returns `false` after an error, or if the balance is too low.
    async fn step(&self, row: &LostChargeView) -> bool {
        let passed = if row.in_transit {
            let recovery = Recovery::new(self.api, self.provider, self.lineage);
            recovery.follow_transit(&row.intent_id).await.map(|()| true)
        } else {
            self.refund(row).await.map(|state| state.failure() != Some(BALANCE_INSUFFICIENT))
        };
        passed.unwrap_or_else(|why| {
            warn!(intent = row.intent_id, %why, "a step of a lost charge has failed; retrying with backoff");
            false
        })
    }

    /// Requests the refund of a charge unless the provider has it, and records its state.
    async fn refund(&self, row: &LostChargeView) -> Result<Refund, ReconcileError> {
        let intent_id = row.intent_id.as_str();
        let state = if row.awaits_provider == Some(true) { Refund::Pending } else { self.request(row).await? };
        match &state {
            Refund::Arrived => info!(intent = intent_id, order = %row.order_id, "a lost charge was refunded"),
            Refund::Failed(why) if why == BALANCE_INSUFFICIENT => {
                warn!(intent = intent_id, "a refund waits until you add money to your balance at the provider")
            }
            Refund::Failed(why) => warn!(intent = intent_id, why, "the refund of a lost charge has failed"),
            Refund::Pending => {}
        }
        let attempt = row.refund_attempt.unwrap_or(0);
        let rejected = row.refund_id.zip(state.failure());
        let rejected = rejected.map(|(refund_id, why)| Rejection { refund_id, attempt, failure: Some(why.into()) });
        let intent = self.provider.inspect(intent_id).await?;
        // A sandbox that has restarted since the charge knows no amount, and so lists no refund.
        if state == Refund::Arrived && intent.amount_minor == 0 {
            lost_charges::report_unlisted(self.api, row).await?;
        } else {
            lost_charges::report(self.api, self.provider, &intent, None, rejected).await?;
        }
        Ok(state)
    }

    /// Refunds all that is left of a charge. Each attempt of the ledger has its own idempotency key.
    async fn request(&self, row: &LostChargeView) -> Result<Refund, ProviderError> {
        let intent_id = row.intent_id.as_str();
        let step = match (row.refund_id, row.refund_attempt) {
            (Some(refund), Some(attempt)) => format!("refund-{refund}-{attempt}"),
            (Some(refund), None) => format!("refund-{refund}"),
            (None, _) => "refund".into(),
        };
        match self.provider.refund(&provider_key(row.order_id, &step, intent_id), intent_id).await {
            Ok(refund @ (Refund::Arrived | Refund::Pending)) => Ok(refund),
            // An operator may have refunded it at the provider.
            _ if self.provider.inspect(intent_id).await?.standing == ChargeStatus::Refunded => Ok(Refund::Arrived),
            // Retries alone would hide a fault from operators.
            Err(ProviderError::Refused(why) | ProviderError::Declined(why) | ProviderError::Fault(why)) => {
                Ok(Refund::Failed(why))
            }
            failed => failed,
        }
    }
}
