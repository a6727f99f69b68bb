//! Processes many payments concurrently, and the steps of each in order.
//!
//! Payments come from events ([`Saga::hint`]), from webhooks ([`Saga::wake`]), and from the sweeper in [`Saga::run`].
//! The sweeper reads the ledger's list of open payments, so a lost message loses no payment.
//!
//! The saga's memory is only an optimisation. The slots keep an instance from processing a payment twice at the same
//! time. Two instances that do so are as safe as one. The backoffs and the [partition](super::partition) of the payments
//! among the instances only reduce the load on the provider.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_events::wire::types::PaymentStep;
use holdfast_ledger::id::PaymentId;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tracing::{debug, info, warn};

use super::backoffs::{BackoffSettings, Backoffs, Cause};
use super::deployment::{Clearance, Gate};
use super::partition::Partition;
use super::provider::PaymentProvider;
use super::restores::{LostChargeSignals, RestoreWatch};
use super::row::{PaymentRow, Revision, read_new_payment, read_payment};
use super::slots::{Slot, Slots};
use super::step::{advance, report_fault, unknown_tokens};
use super::step_error::StepError;
use super::traced_call;
use crate::client::{RequestError, Signed};

/// Steps of one payment, retries included, before it is left to the next sweep.
const STEPS_MAX: u32 = 8;
/// The interval at which a stopping service checks whether all payments in flight are done.
const DRAIN_POLL: Duration = Duration::from_millis(10);
/// Any instance with free slots takes up a payment that has not changed for this long, because its owner may be unable
/// to reach the provider. In milliseconds of ledger time.
const NEGLECTED_MS: u64 = 10_000;
/// With this many payments in flight, a sweep that only [`Saga::notify`] causes reads the new payments alone.
const BUSY_FROM: usize = 8;
/// Even then, a sweep reads all open payments if the last such one is this long ago.
const WHOLE_SWEEP_INTERVAL: Duration = Duration::from_millis(250);
/// The shortest time between two changes of the rate of payments, each of which is a log entry.
const RATE_INTERVAL: Duration = Duration::from_secs(2);

/// How a saga works.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Settings {
    /// The maximum number of payments in flight at the same time.
    pub in_hand_max: usize,
    /// Interval between two sweeps of the ledger's open payments. `None`: the saga sweeps only after [`Saga::notify`].
    pub sweep_interval: Option<Duration>,
    /// The age from which a sweep takes up a payment, in milliseconds of ledger time. Events lead to the younger ones.
    pub sweep_age_ms: u64,
    /// The shortest time between two sweeps after [`Saga::notify`].
    pub poll_again: Duration,
    /// The interval between two checks for a restore, and for lost charges to refund.
    pub recovery_interval: Duration,
    /// The interval between two reads of the account's events, and two attempts with a charge that could not be read.
    pub account_interval: Duration,
    /// The interval between two reports that this instance is alive.
    pub heartbeat_interval: Duration,
    /// The backoffs between the steps of a payment.
    pub pauses: BackoffSettings,
    /// How long steps in flight may take to finish when the service stops.
    pub drain: Duration,
    /// Whether this instance runs in the process of a node.
    pub is_within_node: bool,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            in_hand_max: 256,
            sweep_interval: Some(Duration::from_secs(1)),
            sweep_age_ms: 0,
            poll_again: Duration::from_millis(5),
            recovery_interval: Duration::from_secs(2),
            account_interval: Duration::from_secs(30),
            heartbeat_interval: Duration::from_secs(1),
            pauses: BackoffSettings::default(),
            drain: Duration::from_secs(20),
            is_within_node: false,
        }
    }
}

/// The result of taking a payment up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PaymentProgress {
    /// Nothing is left to do.
    Done,
    /// The buyer or the issuer has to decide, the cluster does not clear the step yet, or it is another instance's
    /// turn. The sweeper polls again.
    Waits,
    /// This process already works on the payment or on too many others, or the service stops.
    Busy,
    /// No such payment.
    Unknown,
    /// The provider or the cluster did not respond. The step is retried.
    Unavailable(String),
    /// The provider rejects the step until an operator has corrected the cause. The step is repeated.
    Fault(String),
}

/// The saga. Clones are handles to the same one.
#[derive(Clone)]
pub struct Saga(Arc<Work>);

struct Work {
    api: Signed,
    provider: Arc<dyn PaymentProvider>,
    settings: Settings,
    slots: Arc<Slots>,
    backoffs: Backoffs,
    gate: Gate,
    lost: LostChargeSignals,
    partition: Partition,
    /// The time from which charges were compared after the last restore, in seconds since the Unix epoch.
    reconciled_since: watch::Sender<u64>,
    /// The last poll of the ledger succeeded.
    is_connected: AtomicBool,
}

impl Saga {
    pub fn new(api: Signed, provider: Arc<dyn PaymentProvider>, settings: Settings) -> Saga {
        Saga(Arc::new(Work {
            gate: Gate::new(api.clone(), provider.kind(), provider.payments_per_s(), settings.is_within_node),
            partition: Partition::new(api.clone(), settings.heartbeat_interval),
            reconciled_since: watch::Sender::new(u64::MAX),
            api,
            provider,
            settings,
            slots: Arc::new(Slots::new(settings.in_hand_max)),
            backoffs: Backoffs::new(settings.pauses),
            lost: LostChargeSignals::default(),
            is_connected: AtomicBool::new(false),
        }))
    }

    /// Wakes the service, which then sweeps the open payments, whatever their age.
    pub fn notify(&self) {
        self.0.slots.sweep_wanted.notify_one();
    }

    /// Wakes the work on payouts, in a service that does not poll.
    pub fn notify_payouts(&self) {
        self.0.gate.payouts_wanted.notify_waiters();
    }

    /// Returns whether the cluster responded to the last request for open payments.
    pub fn is_cluster_reachable(&self) -> bool {
        self.0.is_connected.load(Ordering::Relaxed)
    }

    /// Returns whether the cluster has another provider, so that this saga takes no steps.
    pub fn has_wrong_provider(&self) -> bool {
        self.0.gate.is_excluded()
    }

    /// Returns the time from which the ledger has lost changes of charges. It changes after each restore.
    pub(super) fn reconciled_since(&self) -> watch::Receiver<u64> {
        self.0.reconciled_since.subscribe()
    }

    pub(super) fn account_interval(&self) -> Duration {
        self.0.settings.account_interval
    }

    pub(super) fn stands_by(&self) -> bool {
        self.0.partition.stands_by()
    }

    /// Returns the number of instances that are alive, if another one owns the payment.
    pub(super) fn other_owner_among(&self, payment: PaymentId) -> Option<u64> {
        (!self.0.partition.owns(payment)).then(|| self.0.partition.instances())
    }

    /// Returns whether this instance owns a payment, or has the time to help with a neglected one.
    fn is_responsible(&self, row: &PaymentRow) -> bool {
        let may_help = self.0.slots.is_nearly_idle() && !self.stands_by();
        self.0.partition.owns(row.id) || row.idle_ms >= NEGLECTED_MS && may_help
    }

    /// Takes all steps of one payment that are possible now, even during a backoff.
    pub async fn drive(&self, payment: PaymentId) -> PaymentProgress {
        match self.0.slots.take(payment) {
            Some(slot) => self.work_on(slot, true).await,
            None => PaymentProgress::Busy,
        }
    }

    /// Reports an event of a payment. Its steps are taken in a separate task, unless it backs off, this instance has
    /// already dealt with that revision, or older payments wait for a slot.
    pub fn hint(&self, payment: PaymentId, revision: Revision) {
        if let Some(slot) = self.0.slots.take_for_event(payment, revision) {
            tokio::spawn(self.clone().work_on_event(slot, revision));
        }
    }

    async fn work_on_event(self, slot: Slot, revision: Revision) {
        if revision.version == 0
            && !self.0.backoffs.contains(slot.payment)
            && let Some(row) = read_new_payment(&self.0.api, slot.payment, revision.lineage).await
        {
            return self.work_on_row(slot, row).await;
        }
        self.work_on(slot, false).await;
    }

    /// Reports that a charge has changed. The service checks its payment soon, in a separate task.
    pub fn wake(&self, payment: PaymentId) {
        self.0.backoffs.end(payment);
        if !self.0.slots.request_rerun(payment) {
            let saga = self.clone();
            tokio::spawn(async move { saga.drive(payment).await });
        }
    }

    /// Returns the payment that waits here for news of this charge.
    pub fn waiting_with(&self, intent_id: &str) -> Option<PaymentId> {
        self.0.backoffs.with_charge(intent_id)
    }

    async fn work_on(&self, slot: Slot, mut is_woken: bool) -> PaymentProgress {
        loop {
            let progress = match self.read(slot.payment).await {
                Ok(row) if !is_woken && !self.0.backoffs.is_due(&row) => PaymentProgress::Waits,
                Ok(row) => self.process(row, is_woken).await,
                Err(RequestError::Refused { status: 404, .. }) => PaymentProgress::Unknown,
                Err(error) => PaymentProgress::Unavailable(error.to_string()),
            };
            is_woken = slot.take_rerun();
            if !is_woken {
                return progress;
            }
        }
    }

    /// Sweeps and reconciles until `stop` resolves, and then waits for the steps in flight. No step begins after `stop`.
    pub async fn run(&self, stop: impl Future<Output = ()>) {
        begin_counters();
        let Work { api, provider, gate, partition, reconciled_since, settings, .. } = &*self.0;
        let restores = RestoreWatch {
            api,
            provider: &**provider,
            gate,
            reconciled_since,
            interval: settings.recovery_interval,
            polls_when_idle: settings.sweep_interval.is_some(),
            pauses: settings.pauses,
            lost: &self.0.lost,
        };
        let backoff_max = settings.pauses.transfer;
        let payouts = super::payouts::Payouts { api, provider: &**provider, gate, partition, backoff_max };
        tokio::select! {
            biased;
            () = stop => {}
            never = self.sweep() => match never {},
            never = restores.run() => match never {},
            never = payouts.run() => match never {},
            never = self.follow_rate(), if gate.rate() > 0 => match never {},
            never = self.follow_partition(), if !settings.is_within_node => match never {},
        }
        self.0.slots.close();
        if !settings.is_within_node {
            self.0.partition.leave().await;
        }
        self.drain().await;
    }

    async fn follow_partition(&self) -> Infallible {
        self.0.partition.run(&*self.0.provider, || !self.has_wrong_provider(), || self.notify()).await
    }

    /// Keeps the cluster's rate of payments up to date, also after a takeover. An instance with its own limits does so
    /// only while the provider's latency lowers its rate, and once afterwards.
    async fn follow_rate(&self) -> Infallible {
        let highest = self.0.provider.payments_per_s();
        loop {
            sleep(RATE_INTERVAL).await;
            let rate = self.0.provider.payments_per_s();
            let decides = self.0.provider.can_serve_alone() || rate.min(self.0.gate.rate()) < highest;
            if decides && self.0.slots.in_flight() > 0 && !self.stands_by() {
                self.0.gate.set_rate(rate);
            }
        }
    }

    async fn sweep(&self) -> Infallible {
        let settings = self.0.settings;
        let mut min_age_ms = 0;
        let (mut newest, mut last_whole) = (None, Instant::now());
        loop {
            let begun = Instant::now();
            // Without events, each entry causes a sweep, and most of a busy sale's open payments are in flight.
            let is_busy = settings.sweep_interval.is_none()
                && self.0.slots.in_flight() >= BUSY_FROM
                && !self.0.slots.has_backlog();
            let after = newest.filter(|_| is_busy && begun < last_whole + WHOLE_SWEEP_INTERVAL);
            if after.is_none() {
                last_whole = begun;
            }
            newest = self.poll_open(min_age_ms, after).await;
            let took = begun.elapsed();
            let wanted = self.0.slots.sweep_wanted.notified();
            let is_notified = match settings.sweep_interval {
                Some(interval) => timeout(interval, wanted).await.is_ok(),
                None => {
                    wanted.await;
                    true
                }
            };
            min_age_ms = if is_notified || self.0.slots.has_backlog() { 0 } else { settings.sweep_age_ms };
            // A long list is read again after a longer delay, so that the payments themselves have the time.
            sleep(settings.poll_again.max(took)).await;
        }
    }

    /// Waits for the steps in flight, and begins no others.
    pub async fn drain(&self) {
        self.0.slots.close();
        let deadline = Instant::now() + self.0.settings.drain;
        while self.0.slots.in_flight() > 0 && Instant::now() < deadline {
            sleep(DRAIN_POLL).await;
        }
        match self.0.slots.in_flight() {
            0 => info!("all steps in flight are done"),
            left => warn!(left, "stopped with steps in flight; another instance, or the next start, continues them"),
        }
    }

    /// Works on every open payment that is old enough, not in flight, and due, the oldest first. Ends early if no more
    /// payments fit. With `after`, it reads only newer ones. Returns the newest payment, unless it has ended early.
    async fn poll_open(&self, min_age_ms: u64, after: Option<PaymentId>) -> Option<PaymentId> {
        let path =
            format!("/api/services/payments?state=open{}", after.map(|id| format!("&after={id}")).unwrap_or_default());
        let mut cursor: Option<String> = None;
        let (mut open, mut refunds_held) = (BTreeSet::new(), 0);
        loop {
            let page = self.0.api.page::<PaymentRow>(&path, cursor.as_deref()).await;
            let (rows, next) = match page {
                Ok(page) => page,
                Err(error) => {
                    if self.0.is_connected.swap(false, Ordering::Relaxed) {
                        warn!(%error, "the open payments cannot be read; retrying");
                    }
                    return None;
                }
            };
            self.0.is_connected.store(true, Ordering::Relaxed);
            open.extend(rows.iter().map(|row| row.id));
            refunds_held += rows.iter().map(PaymentRow::refunds_held).sum::<usize>();
            // No event follows a failed step, so it is retried whatever the payment's age.
            let is_swept = |row: &PaymentRow| row.age_ms >= min_age_ms || self.0.backoffs.contains(row.id);
            let is_due = |row: &PaymentRow| is_swept(row) && self.0.backoffs.is_due(row) && self.is_responsible(row);
            for row in rows.into_iter().filter(is_due) {
                if let Some(slot) = self.0.slots.take_for_listed(row.id, row.revision()) {
                    tokio::spawn(self.clone().work_on_row(slot, row));
                } else if self.0.slots.is_full() && self.0.slots.has_backlog() {
                    return None;
                }
            }
            let Some(next) = next else { break };
            cursor = Some(next);
        }
        if after.is_none() {
            refunds_held += self.0.lost.refunds_held.load(Ordering::Relaxed);
            metrics::gauge!("holdfast_payments_refunds_held").set(refunds_held as f64);
            self.0.backoffs.keep(&open);
            self.0.slots.end_backlog();
        }
        open.last().copied().or(after)
    }

    async fn work_on_row(self, slot: Slot, row: PaymentRow) {
        self.process(row, false).await;
        if slot.take_rerun() {
            self.work_on(slot, true).await;
        }
    }

    async fn read(&self, payment: PaymentId) -> Result<PaymentRow, RequestError> {
        read_payment(&self.0.api, payment).await
    }

    /// Takes a payment's steps. Only one instance gets a webhook, so with `is_woken` it also takes a step of another's
    /// payment that has waited for the provider.
    async fn process(&self, mut row: PaymentRow, is_woken: bool) -> PaymentProgress {
        let (id, is_responsible) = (row.id, self.is_responsible(&row));
        let mut just_seen = false;
        for _ in 0..STEPS_MAX {
            if self.0.slots.is_closed() {
                return PaymentProgress::Busy;
            }
            let Some(step) = row.step() else {
                self.0.slots.record_finished(id, row.revision());
                return PaymentProgress::Done;
            };
            if !(is_responsible || is_woken && row.may_wait_for_provider()) {
                return PaymentProgress::Waits;
            }
            let ledger_name = match self.0.gate.clear(&row).await {
                Ok(Clearance::Granted { ledger_name }) => ledger_name,
                Ok(Clearance::Withheld) => return PaymentProgress::Waits,
                Err(error) => return self.back_off(&row, step, StepError::Unavailable(error.to_string())).await,
            };
            let advancing = Box::pin(advance(&self.0.api, &*self.0.provider, &row, step, just_seen, ledger_name));
            let advanced = traced_call::of_order(row.order_id, advancing).await;
            steps(step, outcome_name(&advanced)).increment(1);
            just_seen = advanced.is_ok();
            let error = match advanced {
                Ok(next) => {
                    if next.late_money_refunded == Some(false) {
                        self.0.lost.has_news.store(true, Ordering::Relaxed);
                        self.0.gate.reconciliation_wanted.notify_one();
                    }
                    row = next;
                    continue;
                }
                Err(error) => error,
            };
            match error {
                StepError::Overtaken(code) => {
                    debug!(payment = %id, ?step, %code, "the ledger is at another step; the payment is read again");
                    match self.read(id).await {
                        Ok(next) => row = next,
                        Err(error) => return PaymentProgress::Unavailable(error.to_string()),
                    }
                }
                error => return self.back_off(&row, step, error).await,
            }
        }
        self.0.backoffs.begin(&row, Cause::Failed);
        PaymentProgress::Unavailable(format!("still open after {STEPS_MAX} steps"))
    }

    /// Starts the backoff of a payment.
    async fn back_off(&self, row: &PaymentRow, step: PaymentStep, error: StepError) -> PaymentProgress {
        let payment = row.id;
        let (cause, taken) = match error {
            StepError::Waits => (Cause::Waits, PaymentProgress::Waits),
            StepError::Fault(why) => {
                report_fault(&self.0.api, row, step, &why).await;
                (Cause::Failed, PaymentProgress::Fault(why))
            }
            StepError::Unavailable(why) | StepError::Overtaken(why) => {
                warn!(%payment, ?step, %why, "payment step failed; retrying with backoff");
                (Cause::Failed, PaymentProgress::Unavailable(why))
            }
        };
        self.0.backoffs.begin(row, cause);
        taken
    }
}

/// Lets the counters of steps begin at 0, so that the first fault is an increase.
fn begin_counters() {
    unknown_tokens().increment(0);
    for step in [PaymentStep::Authorize, PaymentStep::Capture, PaymentStep::Void, PaymentStep::Refund] {
        for outcome in ["recorded", "waits", "overtaken", "away", "fault"] {
            steps(step, outcome).increment(0);
        }
    }
}

/// Returns the counter of steps that ended like this.
fn steps(step: PaymentStep, outcome: &'static str) -> metrics::Counter {
    let step = format!("{step:?}").to_lowercase();
    metrics::counter!("holdfast_payments_steps_total", "step" => step, "outcome" => outcome)
}

fn outcome_name(advanced: &Result<PaymentRow, StepError>) -> &'static str {
    match advanced {
        Ok(_) => "recorded",
        Err(StepError::Waits) => "waits",
        Err(StepError::Overtaken(_)) => "overtaken",
        Err(StepError::Unavailable(_)) => "away",
        Err(StepError::Fault(_)) => "fault",
    }
}
