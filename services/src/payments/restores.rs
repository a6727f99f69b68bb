//! The saga's background work for restores: notices one, reconciles, refunds lost charges, and lists
//! those of an abandoned ledger.

use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::lost_charges::LostChargeView;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tracing::{error, warn};

use super::abandoned::Search;
use super::backoffs::BackoffSettings;
use super::deployment::{Gate, VERSION_TOO_LOW};
use super::lost_charges;
use super::lost_refunds::{LostRefunds, has_step};
use super::payout_provider::TransferFilter;
use super::payouts::comparison::{CompareError, Purpose, compare};
use super::payouts::work::Round;
use super::provider::{PaymentProvider, ProviderError};
use super::reconcile::ReconcileError;
use super::recovery::Recovery;
use crate::client::Signed;

/// A comparison of transfers begins this long before the restored entry, for clocks that differ.
const RESTORE_MARGIN_S: u64 = 86_400;

/// What a saga and its watch tell each other about lost charges.
#[derive(Default)]
pub(super) struct LostChargeSignals {
    /// A payment may have left late money since the last poll.
    pub has_news: AtomicBool,
    /// The number of their refunds that wait for the shop's balance.
    pub refunds_held: AtomicUsize,
}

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
    pub pauses: BackoffSettings,
    pub lost: &'a LostChargeSignals,
}

impl<'a> RestoreWatch<'a> {
    pub(super) async fn run(self) -> Infallible {
        let (mut recovery, mut refunds, mut failure) = (None, LostRefunds::new(self.pauses), None);
        let (mut unsettled, mut search) = (Vec::new(), Search::default());
        loop {
            let begun = Instant::now();
            let error = self.poll(&mut recovery, &mut refunds, &mut unsettled, &mut search).await.err();
            match error.as_ref().filter(|_| error != failure) {
                Some(ReconcileError::Ledger(error)) if error.code() == Some(VERSION_TOO_LOW) => {
                    error!(%error, "this process takes no payments");
                }
                Some(error) if recovery.is_some() => {
                    warn!(%error, "charges cannot be compared with the restored ledger yet; new charges wait");
                }
                // The saga reports a cluster that does not respond.
                _ => {}
            }
            metrics::gauge!("holdfast_payments_reconciling").set(u8::from(recovery.is_some()));
            failure = error;
            let wanted = self.gate.reconciliation_wanted.notified();
            if failure.is_some() {
                // Another ledger may sell while this one is down.
                search.hasten();
                sleep(self.interval).await;
            } else if self.polls_when_idle || unsettled.iter().any(has_step) {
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
        let Some(round) = round.filter(|_| !deployment.has_payouts) else {
            return Ok(());
        };
        let since_s = since_s.min(self.api.now_s()).saturating_sub(RESTORE_MARGIN_S);
        match compare(&round, Purpose::Record(TransferFilter::Since(since_s))).await {
            // The key of a shop that has never paid out need not have the right to read transfers.
            Err(CompareError::Provider(ProviderError::Fault(_))) => Ok(()),
            compared => compared.map(drop),
        }
    }

    async fn poll(
        &self,
        recovery: &mut Option<Recovery<'a>>,
        refunds: &mut LostRefunds,
        rows: &mut Vec<LostChargeView>,
        search: &mut Search,
    ) -> Result<(), ReconcileError> {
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
            let since_s = recovery.insert(started).run(&deployment, since_s).await?;
            self.find_forgotten_payouts(&deployment, since_s).await?;
            // This comes first, because the ledger may record the end although its response is lost.
            self.reconciled_since.send_replace(since_s);
            self.gate.record_reconciled(&deployment).await?;
        }
        *recovery = None;
        // The deployment comes from a cache, which may be older than the last late money.
        let has_news = self.lost.has_news.swap(false, Ordering::Relaxed);
        let may_have_rows = has_news || deployment.lineage > 0 || deployment.has_lost_charges || !rows.is_empty();
        if may_have_rows {
            *rows = lost_charges::unsettled(self.api).await?;
            lost_charges::gauge().set(rows.iter().filter(|row| !row.is_under_way()).count() as f64);
            self.lost.refunds_held.store(rows.iter().map(LostChargeView::refunds_held).sum(), Ordering::Relaxed);
            refunds.advance(self.api, self.provider, &deployment, rows).await;
        }
        search.advance(self.api, self.provider, &deployment).await;
        Ok(())
    }
}
