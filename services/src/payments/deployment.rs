//! The cluster's decisions about payments, and whether they let this instance take a step.
//!
//! - **The version.** No instance takes a step in a cluster below [`SERVED_MIN`], whose refunds follow other rules.
//! - **The provider.** An instance with play money takes no step in a cluster that has a more real provider. A Stripe
//!   instance records Stripe when it starts, and live mode once Stripe has accepted a live charge. An instance within a node
//!   takes no step once another node has stated that payments are taken elsewhere.
//! - **The rate limit.** An instance records its provider's rate once, for the waiting rooms. So instances with
//!   different limits do not overwrite each other again and again: the last one to start decides.
//! - **Restores.** No charge begins, and no payment without a charge ends, until [`recovery`](super::recovery) has
//!   compared the provider's charges with the restored ledger.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU16, AtomicU32, Ordering};
use std::time::Duration;

use holdfast_events::wire::payments::deployment::{Deployment, DeploymentRecord};
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::version::SERVED_MIN;
use tokio::sync::{Mutex, Notify};
use tokio::time::Instant;
use tracing::{error, info};

use super::provider::ProviderKind;
use super::row::PaymentRow;
use crate::client::{RequestError, Signed};

const PATH: &str = "/api/services/deployment";
/// How long a response is reused. A payment of another lineage or provider ends that at once.
const CACHE_TTL: Duration = Duration::from_secs(1);

/// The code of the error for a cluster that is too old.
pub(super) const VERSION_TOO_LOW: &str = "version_too_low";

/// Reads the deployment.
pub async fn read_deployment(api: &Signed) -> Result<Deployment, RequestError> {
    read_from(api, PATH).await
}

/// Every request that moves money needs the deployment, so this one check keeps them all from a cluster that is too old.
async fn read_from(api: &Signed, path: &str) -> Result<Deployment, RequestError> {
    let deployment: Deployment = api.get(path).await?;
    let version = deployment.cluster_version;
    if version < SERVED_MIN {
        let message = format!(
            "the cluster has version {version}, and this service needs {SERVED_MIN}: upgrade the nodes, \
             or run `holdfast cluster raise`"
        );
        return Err(RequestError::Refused { status: 409, code: VERSION_TOO_LOW.into(), message });
    }
    Ok(deployment)
}

/// Returns the names by which charges belong to this shop, at least one. New charges get the first.
pub(super) fn shop_names<'a>(api: &'a Signed, deployment: &'a Deployment) -> Vec<&'a str> {
    if deployment.shop_names.is_empty() || at_work(Bug::ReconcileOwnKeyOnly) {
        return vec![api.key_id()];
    }
    deployment.shop_names.iter().map(String::as_str).collect()
}

fn agree(row: &PaymentRow, deployment: &Deployment) -> bool {
    (row.lineage, row.provider) == (deployment.lineage, deployment.provider)
}

/// Whether a payment's next step may be taken.
pub enum Clearance {
    /// It may. A new charge carries this name of the ledger.
    Granted {
        ledger_name: String,
    },
    Withheld,
}

/// One instance's view of the deployment.
pub struct Gate {
    api: Signed,
    kind: ProviderKind,
    is_within_node: bool,
    payments_per_s: AtomicU32,
    has_recorded_rate: AtomicBool,
    cached: Mutex<Option<(Instant, Arc<Deployment>)>>,
    /// The lineage with which this instance has compared the provider's charges.
    reconciled: AtomicU16,
    is_excluded: AtomicBool,
    /// Notified when a payment waits for a reconciliation, or has left late money.
    pub reconciliation_wanted: Notify,
    /// Notified again and again while the ledger has work on payouts.
    pub payouts_wanted: Notify,
}

impl Gate {
    pub fn new(api: Signed, kind: ProviderKind, payments_per_s: u32, is_within_node: bool) -> Gate {
        Gate {
            api,
            kind,
            is_within_node,
            payments_per_s: payments_per_s.into(),
            has_recorded_rate: AtomicBool::new(false),
            cached: Mutex::default(),
            reconciled: AtomicU16::new(0),
            is_excluded: AtomicBool::new(false),
            reconciliation_wanted: Notify::new(),
            payouts_wanted: Notify::new(),
        }
    }

    /// Returns whether the cluster has another provider, so that this instance takes no steps.
    pub fn is_excluded(&self) -> bool {
        self.is_excluded.load(Ordering::Relaxed)
    }

    pub fn rate(&self) -> u32 {
        self.payments_per_s.load(Ordering::Relaxed)
    }

    /// Sets the rate that the next step records, unless the cluster has it.
    pub fn set_rate(&self, payments_per_s: u32) {
        self.payments_per_s.store(payments_per_s, Ordering::Relaxed);
        self.has_recorded_rate.store(false, Ordering::Relaxed);
    }

    /// Decides about the next step of a payment.
    pub async fn clear(&self, row: &PaymentRow) -> Result<Clearance, RequestError> {
        let has_charge = row.intent_id.is_some();
        let Some(deployment) = self.deployment(Some(row), has_charge).await? else {
            return Ok(Clearance::Withheld);
        };
        let is_pending = deployment.lineage != row.lineage || self.unreconciled_since(&deployment).is_some();
        if is_pending && !has_charge {
            self.reconciliation_wanted.notify_one();
            return Ok(Clearance::Withheld);
        }
        Ok(Clearance::Granted { ledger_name: shop_names(&self.api, &deployment)[0].to_string() })
    }

    /// Returns the time from which this instance still has to compare charges.
    pub fn unreconciled_since(&self, deployment: &Deployment) -> Option<u64> {
        let is_done = self.reconciled.load(Ordering::Relaxed) == deployment.lineage;
        deployment.unreconciled_since.filter(|_| !is_done && !at_work(Bug::SkipReconciliation))
    }

    /// Records that the provider's charges were compared with the ledger of this deployment.
    pub async fn record_reconciled(&self, deployment: &Deployment) -> Result<(), RequestError> {
        self.record(DeploymentRecord { reconciled: Some(deployment.lineage), ..Default::default() }).await?;
        self.reconciled.store(deployment.lineage, Ordering::Relaxed);
        Ok(())
    }

    /// Returns the deployment, or `None` if the cluster has another provider. Records this instance's provider if it is
    /// more real than the cluster's, and its rate.
    pub async fn deployment(
        &self,
        row: Option<&PaymentRow>,
        has_charge: bool,
    ) -> Result<Option<Arc<Deployment>>, RequestError> {
        let mut cached = self.cached.lock().await;
        let is_fresh = |(read_at, deployment): &(Instant, Arc<Deployment>)| {
            read_at.elapsed() < CACHE_TTL && row.is_none_or(|row| agree(row, deployment))
        };
        let (read_at, mut deployment) = match cached.take().filter(is_fresh) {
            Some(fresh) => fresh,
            None => (Instant::now(), Arc::new(self.read(row).await?)),
        };
        // A live key that was given by mistake charges nothing, and can be taken back.
        let provider = if has_charge { self.kind } else { self.kind.min(ProviderKind::StripeTest) };
        if provider > deployment.provider {
            let record = DeploymentRecord { provider: Some(provider), ..Default::default() };
            deployment = Arc::new(self.record(record).await?);
        }
        *cached = Some((read_at, deployment.clone()));
        self.note(&deployment);
        self.record_rate(&deployment).await?;
        Ok((!self.is_excluded()).then_some(deployment))
    }

    /// Reads the deployment. For a step of a payment, one node's state is enough if it agrees with the payment and has no
    /// restore to reconcile. That saves a round trip between nodes.
    async fn read(&self, row: Option<&PaymentRow>) -> Result<Deployment, RequestError> {
        if let Some(row) = row
            && let Ok(local) = read_from(&self.api, &format!("{PATH}?consistency=stale")).await
            && agree(row, &local)
            && local.unreconciled_since.is_none()
        {
            return Ok(local);
        }
        read_deployment(&self.api).await
    }

    /// Records the provider's rate, once for each period in which this instance takes payments.
    async fn record_rate(&self, deployment: &Deployment) -> Result<(), RequestError> {
        let may_record = !self.is_excluded();
        let differs = deployment.payments_per_second != self.rate();
        if may_record && differs && !self.has_recorded_rate.load(Ordering::Relaxed) {
            self.record(DeploymentRecord { payments_per_second: Some(self.rate()), ..Default::default() }).await?;
        }
        self.has_recorded_rate.store(may_record, Ordering::Relaxed);
        Ok(())
    }

    async fn record(&self, record: DeploymentRecord) -> Result<Deployment, RequestError> {
        self.api.post(PATH, &record).await
    }

    fn note(&self, deployment: &Deployment) {
        let cluster = deployment.provider;
        let is_excluded = self.kind < cluster || self.is_within_node && deployment.payments_elsewhere;
        metrics::gauge!("holdfast_payments_wrong_provider").set(u8::from(is_excluded));
        match (self.is_excluded.swap(is_excluded, Ordering::Relaxed), is_excluded) {
            (false, true) if self.kind >= cluster => error!(
                "the cluster's payments are taken elsewhere and this node has the sandbox, so it takes no payments: \
                 give it the --payments of the others"
            ),
            (false, true) => error!(
                "the cluster's payment provider is {cluster} and this process has {}, so it takes no payments: \
                 give it the settings of the others (--nats on a node; --provider and the secret key on a service)",
                self.kind
            ),
            (true, false) => info!("this process has the cluster's payment provider again"),
            _ => {}
        }
    }
}
