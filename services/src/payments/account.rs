//! Money that goes back without the ledger: refunds in the provider's dashboard, disputes, and refunds that fail days
//! later. Authorisations that end after a failed capture belong to it too.
//!
//! Webhooks name the charge, and the account's events are read regularly, because a webhook may be missed. In both
//! cases the service reads the charge, and the ledger records the refunded amount. A charge that could not be read is
//! retried.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::types::{DisputeStatus, PaymentStatus, PaymentStep};
use holdfast_ledger::id::OrderId;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use tracing::{error, info, warn};

use super::deployment::read_deployment;
use super::journal::Reporter;
use super::lost_charges;
use super::payout_provider::TransferFilter;
use super::payouts::comparison::{CompareError, Purpose, compare};
use super::payouts::work::Round;
use super::provider::{ChargeStatus, Intent, PaymentProvider, ProviderError};
use super::reconcile::ReconcileError;
use super::row::{PaymentRow, lacks_failed_amount, payments_of, read_payment, report_step};
use super::saga::Saga;
use super::step_error::StepError;
use crate::client::{RequestError, Signed};

/// Types of events after which a charge is checked.
pub const MONEY_BACK_EVENTS: &[&str] = &[
    "charge.refunded",
    "charge.refund.updated",
    "refund.created",
    "refund.updated",
    "refund.failed",
    "charge.dispute.created",
    "charge.dispute.closed",
    "charge.dispute.funds_reinstated",
];
/// Between two reads of the account's events where webhooks bring them. Stripe allows an idle account 10,000 reads
/// a month (<https://docs.stripe.com/rate-limits>), and two instances then make 5,760.
const INTERVAL_WITH_WEBHOOKS: Duration = Duration::from_secs(15 * 60);
/// Between a webhook that names no charge and the read of the events, so that many such webhooks share one read.
const HINT_DELAY: Duration = Duration::from_secs(3);
/// The first poll goes back this far, in seconds, because the service may have been down.
const FIRST_S: u64 = 24 * 3_600;
/// Each poll begins this long before the last one, in seconds, because clocks differ.
const OVERLAP_S: u64 = 60;
/// Charges that wait to be checked.
const QUEUE_MAX: usize = 1_024;
/// Payments that need attention, among which those with an open dispute are sought.
const NEEDING_ATTENTION_MAX: usize = 10_000;

pub fn is_about_money_back(event_type: &str) -> bool {
    MONEY_BACK_EVENTS.contains(&event_type)
}

/// Queues charges to be checked. Clones share one queue.
#[derive(Clone)]
pub struct Account(mpsc::Sender<Hint>);

/// What a webhook has said.
enum Hint {
    /// The money of this charge has changed.
    Charge(String),
    /// That of some charge has changed, and the account's events name it.
    Events,
    /// This transfer was made without the ledger, or reversed.
    Transfer(String),
}

impl Account {
    /// Queues a check of a charge. `false` if too many wait.
    pub fn enqueue(&self, intent_id: String) -> bool {
        self.0.try_send(Hint::Charge(intent_id)).is_ok()
    }

    /// Queues a comparison of a transfer. `false` if too many checks wait.
    pub fn enqueue_transfer(&self, transfer_id: String) -> bool {
        self.0.try_send(Hint::Transfer(transfer_id)).is_ok()
    }

    /// Queues a read of the account's events. `false` if too many checks wait.
    pub fn enqueue_events(&self) -> bool {
        self.0.try_send(Hint::Events).is_ok()
    }
}

/// The last logged reason why the account's events cannot be read.
#[derive(Default)]
struct LastReadError(Option<ProviderError>);

impl LastReadError {
    /// Records the result of a poll. Returns whether it differs from the previous one.
    fn note(&mut self, why: Option<&ProviderError>) -> bool {
        let is_news = self.0.as_ref() != why;
        self.0 = why.cloned();
        is_news
    }
}

/// Checks charges that were refunded or disputed.
pub struct AccountWatch {
    pub api: Signed,
    pub provider: Arc<dyn PaymentProvider>,
    pub saga: Saga,
    /// Whether the provider's webhooks are accepted.
    pub has_webhooks: bool,
}

impl AccountWatch {
    /// Polls until the returned future is dropped.
    pub fn start(self) -> (Account, impl Future<Output = ()>) {
        let (sender, queue) = mpsc::channel(QUEUE_MAX);
        (Account(sender), self.run(queue))
    }

    async fn run(self, mut queue: mpsc::Receiver<Hint>) {
        let (mut waiting, mut unread) = (BTreeSet::new(), LastReadError::default());
        let (mut next, mut since_s) = (Instant::now(), self.api.now_s().saturating_sub(FIRST_S));
        let (mut has_troubled, mut events_due) = (false, next);
        let mut known_events = BTreeSet::new();
        let interval = self.saga.account_interval();
        let events_interval = if self.has_webhooks { INTERVAL_WITH_WEBHOOKS } else { interval };
        let mut reconciled_since = self.saga.reconciled_since();
        loop {
            tokio::select! {
                // The queue comes last, so that a flood of webhooks does not stop the polls.
                biased;
                // A restored ledger has lost the refunds and disputes since its backup, too.
                Ok(()) = reconciled_since.changed() => {
                    since_s = since_s.min(reconciled_since.borrow().saturating_sub(OVERLAP_S));
                    known_events.clear();
                    has_troubled = false;
                    (next, events_due) = (Instant::now(), Instant::now());
                }
                () = sleep_until(next) => {
                    has_troubled = has_troubled || self.add_troubled(&mut waiting).await;
                    if events_due <= Instant::now() {
                        since_s = self.read_events(since_s, &mut known_events, &mut waiting, &mut unread).await;
                        let is_down = matches!(unread.0, Some(ProviderError::Unreachable(_)));
                        events_due = Instant::now() + if is_down { interval } else { events_interval };
                    }
                    for intent_id in std::mem::take(&mut waiting) {
                        if !self.check(&intent_id).await {
                            waiting.insert(intent_id);
                        }
                    }
                    next = Instant::now() + interval;
                }
                Some(hint) = queue.recv() => match hint {
                    Hint::Charge(intent_id) => {
                        if !self.check(&intent_id).await {
                            waiting.insert(intent_id);
                        }
                    }
                    Hint::Transfer(transfer_id) => {
                        if let Err(error) = self.compare_transfer(&transfer_id).await {
                            warn!(transfer_id, %error, "a transfer was not compared; reconcile --record books it");
                        }
                    }
                    Hint::Events => (next, events_due) = (next.min(Instant::now() + HINT_DELAY), Instant::now()),
                },
            }
        }
    }

    /// Books what the ledger lacks of a transfer. Otherwise, the seller's next payout does.
    async fn compare_transfer(&self, transfer_id: &str) -> Result<(), CompareError> {
        let deployment = read_deployment(&self.api).await?;
        let round = Round::new(&self.api, &*self.provider, &deployment);
        match round.filter(|_| deployment.has_payouts) {
            Some(round) => compare(&round, Purpose::Record(TransferFilter::Id(transfer_id))).await.map(drop),
            None => Ok(()),
        }
    }

    /// Adds the charges whose disputes are open in the ledger. The issuer may have decided them while the service was
    /// down, before the period of the first poll. Also adds those whose failed refund has no amount. Returns `false` if
    /// the ledger could not be read.
    async fn add_troubled(&self, waiting: &mut BTreeSet<String>) -> bool {
        let path = "/api/services/payments?state=troubled";
        let Ok(rows) = self.api.pages::<PaymentRow>(path, NEEDING_ATTENTION_MAX).await else { return false };
        let wanted =
            rows.into_iter().filter(|row| row.dispute == Some(DisputeStatus::Opened) || lacks_failed_amount(row));
        waiting.extend(wanted.filter_map(|row| row.intent_id));
        true
    }

    /// Adds the charges of new events, and returns the time from which the next poll reads. Polls overlap, so `known` has
    /// the ids of the last one's events.
    async fn read_events(
        &self,
        since_s: u64,
        known: &mut BTreeSet<String>,
        waiting: &mut BTreeSet<String>,
        unread: &mut LastReadError,
    ) -> u64 {
        let now_s = self.api.now_s();
        match self.provider.given_back(since_s).await {
            Ok(events) => {
                if unread.note(None) {
                    info!("the account's events can be read again");
                }
                waiting.extend(events.iter().filter(|it| !known.contains(&it.id)).map(|it| it.intent_id.clone()));
                *known = events.into_iter().map(|event| event.id).collect();
                now_s.saturating_sub(OVERLAP_S)
            }
            Err(why) => {
                if unread.note(Some(&why)) {
                    warn!(%why, "the account's events cannot be read; refunds and disputes come by webhook only");
                }
                since_s
            }
        }
    }

    /// Checks a charge. Returns `false` if it could not be read.
    async fn check(&self, intent_id: &str) -> bool {
        let intent = match self.provider.inspect(intent_id).await {
            Ok(intent) => intent,
            Err(ProviderError::Unreachable(_)) => return false,
            Err(_) => return true,
        };
        let Some(payment) = intent.payment else { return true };
        match read_payment(&self.api, payment).await {
            Ok(row) if row.intent_id.as_deref() == Some(intent_id) => self.settle(row, &intent).await,
            Ok(_) | Err(RequestError::Refused { status: 404, .. }) => self.settle_restored(&intent).await,
            Err(_) => false,
        }
    }

    /// Handles a charge that its payment does not name. After a restore, another payment of its order may have it, or
    /// it is a lost charge. Returns `false` if that must be retried.
    async fn settle_restored(&self, intent: &Intent) -> bool {
        let Some(order) = intent.order else { return true };
        let rows = match payments_of(&self.api, order).await {
            Ok(rows) => rows.unwrap_or_default(),
            Err(error) => return !matches!(error, RequestError::Unreachable(_)),
        };
        match rows.into_iter().find(|row| row.intent_id.as_ref() == Some(&intent.id)) {
            Some(row) => self.settle(row, intent).await,
            None => match read_deployment(&self.api).await {
                Ok(deployment) => {
                    let is_restored = deployment.lineage > 0 || intent.payment.is_some_and(|id| id.0.lineage() > 0);
                    !is_restored || self.report_lost(intent, None).await
                }
                Err(_) => false,
            },
        }
    }

    /// Reports the refunds of a charge that has paid for no order. Returns `false` if that must be retried.
    async fn report_lost(&self, intent: &Intent, found: Option<OrderId>) -> bool {
        match lost_charges::report(&self.api, &*self.provider, intent, found, None).await {
            Ok(()) => true,
            Err(
                ReconcileError::Provider(ProviderError::Unreachable(_))
                | ReconcileError::Ledger(RequestError::Unreachable(_)),
            ) => false,
            // The ledger still has it in transit.
            Err(ReconcileError::Ledger(error)) if error.code() == Some("payment_conflict") => false,
            Err(why) => {
                error!(intent = intent.id, %why, "refunds and disputes of a lost charge cannot be recorded");
                true
            }
        }
    }

    /// Brings the ledger in line with the charge. Returns `false` if that must be retried.
    async fn settle(&self, row: PaymentRow, intent: &Intent) -> bool {
        if matches!(row.status, PaymentStatus::Captured | PaymentStatus::Refunded) {
            return self.settle_refunds(row, intent).await;
        }
        if let Some(step) = row.next {
            self.saga.wake(row.id);
            return !is_early(&row, step, intent);
        }
        match (row.status, intent.standing) {
            (PaymentStatus::CaptureFailed, ChargeStatus::Voided) => self.end_authorization(&row).await,
            // Its void has found the money taken.
            (PaymentStatus::Voided, ChargeStatus::Captured | ChargeStatus::Refunded) => {
                self.report_lost(intent, Some(row.order_id)).await
            }
            _ => true,
        }
    }

    /// Reports the refunds and disputes of a captured payment. Returns `false` if that must be retried.
    async fn settle_refunds(&self, row: PaymentRow, intent: &Intent) -> bool {
        let (payment, order) = (row.id, row.order_id);
        let reporter = Reporter { api: &self.api, provider: &*self.provider, intent_id: &intent.id };
        match reporter.synchronise(row).await {
            Ok(row) if row.step().is_some() => self.saga.wake(payment),
            Ok(_) => {}
            Err(StepError::Fault(why)) => {
                error!(%payment, %order, %why, "refunds and disputes of a charge cannot be read")
            }
            Err(_) => return false,
        }
        true
    }

    /// Records that the provider no longer holds money whose capture has failed. Returns `false` if that must be
    /// retried.
    async fn end_authorization(&self, row: &PaymentRow) -> bool {
        let (payment, order) = (row.id, row.order_id);
        match report_step(&self.api, payment, &StepReport::AuthorizationCancelled {}).await {
            Ok(_) => {
                warn!(%payment, %order, "the authorisation ended before the capture: the order is cancelled");
                true
            }
            Err(RequestError::Unreachable(_)) => false,
            // The payment has changed meanwhile, or is decided about when its capture is retried.
            Err(_) => true,
        }
    }
}

/// Returns whether the ledger can record the news of a charge only after the payment's next step. A dispute may be
/// faster than the record of its capture, and it may be opened while a refund is pending. Money that a void finds
/// captured may become a lost charge. After a restore, or with a method that takes the money at once, a refund may even
/// come, and fail, before the record of the authorisation.
fn is_early(row: &PaymentRow, step: PaymentStep, intent: &Intent) -> bool {
    let is_orphan = step == PaymentStep::Void && intent.standing == ChargeStatus::Captured;
    let is_taken = matches!(intent.standing, ChargeStatus::Captured | ChargeStatus::Refunded);
    let is_unrecorded = step == PaymentStep::Capture || step == PaymentStep::Authorize && is_taken;
    is_unrecorded || is_orphan || (intent.disputed && row.dispute.is_none())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::row;

    fn intent(refunded_minor: u64, disputed: bool) -> Intent {
        Intent {
            id: "pi_1".into(),
            payment: None,
            order: None,
            ledger: None,
            created_s: None,
            amount_minor: 1999,
            refunded_minor,
            disputed,
            currency: "USD".into(),
            standing: ChargeStatus::Captured,
            failure: None,
            needs_script: false,
            action_url: None,
            guest_email: None,
        }
    }

    #[test]
    fn a_dispute_waits_for_the_end_of_a_refund() {
        let row = PaymentRow { status: PaymentStatus::Captured, ..row::requested(1) };
        assert!(is_early(&row, PaymentStep::Capture, &intent(0, false)));
        assert!(!is_early(&row, PaymentStep::Refund, &intent(1999, false)));
        assert!(is_early(&row, PaymentStep::Refund, &intent(1999, true)));
        let row = PaymentRow { dispute: Some(DisputeStatus::Opened), ..row };
        assert!(!is_early(&row, PaymentStep::Refund, &intent(1999, true)), "it is recorded");
    }

    #[test]
    fn a_refund_waits_for_the_record_of_its_payment() {
        assert!(is_early(&row::requested(1), PaymentStep::Authorize, &intent(500, false)));
        assert!(is_early(&row::requested(1), PaymentStep::Authorize, &intent(0, false)), "its refunds have failed");
        let voided = Intent { standing: ChargeStatus::Voided, ..intent(0, false) };
        assert!(!is_early(&row::requested(1), PaymentStep::Authorize, &voided));
    }

    #[test]
    fn unread_events_are_news_once_for_each_reason() {
        let (right, down) = (ProviderError::Fault("a right".into()), ProviderError::Unreachable("down".into()));
        let mut unread = LastReadError::default();
        let polls = [None, Some(&right), Some(&right), Some(&down), Some(&down), Some(&right), None, None];
        let news = polls.map(|why| unread.note(why));
        assert_eq!(news, [false, true, false, true, false, true, true, false]);
    }
}
