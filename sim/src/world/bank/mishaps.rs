//! What happens to money at the provider without the ledger: refunds stay pending or fail, staff refund in the
//! dashboard, and buyers dispute their charges.

use std::time::Duration;

use holdfast_events::wire::types::DisputeStatus;
use holdfast_services::payments::provider::Refund;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::{ChargeStatus, Line, SimProvider, SimRefund, Webhook, now_ns};

/// The percentage of refunds that are pending at first, while mishaps go on.
const PENDING_PERCENT: u32 = 40;
/// The provider's reason for a refund that fails.
const CLOSED_CARD: &str = "expired_or_canceled_card";

/// Returns the state in which a new refund begins. `rng` is that of the mishaps, while they go on.
pub(super) fn first_state(rng: Option<&mut SmallRng>) -> Refund {
    if rng.is_some_and(|rng| rng.random_range(0..100) < PENDING_PERCENT) { Refund::Pending } else { Refund::Arrived }
}

impl SimProvider {
    /// Causes a mishap about every `pause_ms` until `is_over`. Then every pending refund arrives.
    pub async fn cause_mishaps(&self, mut rng: SmallRng, pause_ms: u64, is_over: impl Fn() -> bool) {
        self.accounts().mishaps = Some(rng.clone());
        while !is_over() {
            sleep(Duration::from_millis(rng.random_range(1..=2 * pause_ms))).await;
            self.cause_one(&mut rng);
        }
        let accounts = &mut *self.accounts();
        accounts.mishaps = None;
        for (id, line) in &mut accounts.lines {
            while let Some(at) = line.find_refund(&Refund::Pending) {
                line.settle(at, Refund::Arrived);
                accounts.webhooks.push(Webhook::MoneyBack(id.clone()));
            }
        }
    }

    fn cause_one(&self, rng: &mut SmallRng) {
        let accounts = &mut *self.accounts();
        let kind = rng.random_range(0..10);
        let fits = |line: &Line| match kind {
            0..=3 => line.find_refund(&Refund::Pending).is_some(),
            4 => line.find_refund(&Refund::Arrived).is_some(),
            // Half of these repay a refund that has failed.
            5 | 6 => line.standing == ChargeStatus::Captured && line.refunds.iter().any(SimRefund::has_failed),
            7 | 8 => line.standing == ChargeStatus::Captured,
            _ => line.standing == ChargeStatus::Captured && line.dispute != Some(DisputeStatus::Won),
        };
        let mut lines: Vec<_> =
            accounts.lines.iter_mut().filter(|(_, line)| fits(line) && !line.is_strange()).collect();
        if lines.is_empty() {
            return;
        }
        let (id, line) = lines.swap_remove(rng.random_range(0..lines.len()));
        let what = match kind {
            0..=4 => {
                let was = if kind == 4 { Refund::Arrived } else { Refund::Pending };
                let state = if kind < 2 { Refund::Arrived } else { Refund::Failed(CLOSED_CARD.into()) };
                line.settle(line.find_refund(&was).expect("the charge was chosen for it"), state.clone());
                format!("a refund that was {was:?} is {state:?}")
            }
            5..=8 => {
                let left_minor = line.amount_minor - line.refunded_minor();
                let failed = line.refunds.iter().rfind(|refund| refund.has_failed()).filter(|_| kind == 5);
                let amount_minor =
                    failed.map_or(rng.random_range(1..=line.amount_minor), |it| it.amount_minor).min(left_minor);
                let refund = SimRefund { tag: None, amount_minor, at_ns: now_ns(), state: first_state(Some(rng)) };
                format!("the dashboard refunds {amount_minor}: {:?}", line.refund(refund, now_ns()))
            }
            _ => {
                let outcomes = [DisputeStatus::Opened, DisputeStatus::Lost, DisputeStatus::Lost, DisputeStatus::Won];
                let first = if line.dispute.is_some() { 1 } else { 0 };
                line.dispute = Some(outcomes[rng.random_range(first..outcomes.len())]);
                format!("a dispute is {:?}", line.dispute)
            }
        };
        line.mishap_ns = Some(now_ns());
        self.trace.note(format_args!("bank {id} {what}"));
        accounts.has_had_mishap = true;
        accounts.webhooks.push(Webhook::MoneyBack(id.clone()));
    }
}
