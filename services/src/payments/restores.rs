//! The saga's background work for restores: notices one, reconciles, and refunds lost charges.

use std::convert::Infallible;
use std::time::Duration;

use holdfast_events::wire::payments::deployment::Deployment;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tracing::warn;

use super::deployment::Gate;
use super::lost_charges::Refunds;
use super::payout_provider::TransferFilter;
use super::payouts::comparison::{CompareError, Purpose, RESTORE_MARGIN_S, compare};
use super::payouts::work::Round;
use super::provider::{PaymentProvider, ProviderError};
use super::reconcile::ReconcileError;
use super::recovery::Recovery;
use crate::client::Signed;
use crate::versions::Versioned;

/// Watches for restores on behalf of a saga.
pub(super) struct RestoreWatch<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PaymentProvider,
    pub gate: &'a Gate,
    /// Gets the time from which charges were compared, after each reconciliation.
    pub reconciled_since: &'a watch::Sender<u64>,
    /// The interval between two polls.
    pub interval: Duration,
    /// Whether it polls although no payment waits.
    pub polls_when_idle: bool,
    /// The longest backoff of a lost charge's refund.
    pub backoff_max: Duration,
}

impl<'a> RestoreWatch<'a> {
    pub(super) async fn run(self) -> Infallible {
        let (mut recovery, mut refunds, mut failure) = (None, Refunds::new(self.backoff_max), None);
        loop {
            let begun = Instant::now();
            let error = self.poll(&mut recovery, &mut refunds).await.err();
            // The saga reports a cluster that does not respond.
            if let Some(error) = error.as_ref().filter(|_| recovery.is_some() && error != failure) {
                warn!(%error, "charges cannot be compared with the restored ledger yet; new charges wait");
            }
            metrics::gauge!("holdfast_payments_reconciling").set(u8::from(recovery.is_some()));
            failure = error;
            let wanted = self.gate.reconciliation_wanted.notified();
            if failure.is_some() {
                sleep(self.interval).await;
            } else if self.polls_when_idle {
                // A long list is read less often.
                let _ = timeout(self.interval.max(begun.elapsed()), wanted).await;
            } else {
                wanted.await;
            }
        }
    }

    /// Books the transfers of a shop whose backup is older than its payouts, which makes the ledger pause them.
    async fn find_forgotten_payouts(&self, deployment: &Deployment, since_s: u64) -> Result<(), CompareError> {
        let round = Round::new(self.api, self.provider, deployment);
        let Some(round) = round.filter(|round| round.compares_transfers && !deployment.has_payouts) else {
            return Ok(());
        };
        let since_s = since_s.min(self.api.now_s()).saturating_sub(RESTORE_MARGIN_S);
        match compare(&round, Purpose::Record(TransferFilter::Since(since_s))).await {
            // The key of a shop that has never paid out need not have the right to read transfers.
            Err(CompareError::Provider(ProviderError::Fault(_))) => Ok(()),
            compared => compared.map(drop),
        }
    }

    async fn poll(&self, recovery: &mut Option<Recovery<'a>>, refunds: &mut Refunds) -> Result<(), ReconcileError> {
        let Some(deployment) = self.gate.deployment(None, false).await? else {
            *recovery = None;
            return Ok(());
        };
        if deployment.has_payout_work {
            self.gate.payouts_wanted.notify_waiters();
        }
        if let Some(since_s) = self.gate.unreconciled_since(&deployment) {
            metrics::gauge!("holdfast_payments_reconciling").set(1);
            let resumed = recovery.take().filter(|recovery| recovery.lineage == deployment.lineage);
            let started = resumed.unwrap_or_else(|| Recovery::new(self.api, self.provider, deployment.lineage));
            recovery.insert(started).run(&deployment, since_s).await?;
            self.find_forgotten_payouts(&deployment, since_s).await?;
            self.gate.record_reconciled(&deployment).await?;
            self.reconciled_since.send_replace(since_s);
        }
        *recovery = None;
        if deployment.stores_deployment() && (deployment.lineage > 0 || deployment.has_lost_charges || refunds.has_rows)
        {
            refunds.poll(self.api, self.provider, deployment.has_refund_records()).await?;
        }
        Ok(())
    }
}
