//! Pays sellers through the provider. Accounts and transfers each have a loop, so that a seller who waits for a link
//! does not wait for the daily run.

mod accounts;
pub(super) mod comparison;
mod transfers;
pub(super) mod work;

use std::convert::Infallible;
use std::time::Duration;

use tokio::time::{Instant, sleep};
use tracing::warn;

use self::work::Round;
use super::deployment::Gate;
use super::partition::Partition;
use super::provider::PaymentProvider;
use crate::client::Signed;
use crate::payments::step_error::StepError;

/// The wait after a failed round.
const BACKOFF: Duration = Duration::from_secs(2);

/// Works on payouts on behalf of a saga.
pub(super) struct Payouts<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PaymentProvider,
    pub gate: &'a Gate,
    pub partition: &'a Partition,
    /// The longest backoff of a transfer.
    pub backoff_max: Duration,
}

impl Payouts<'_> {
    pub async fn run(self) -> Infallible {
        tokio::select! {
            biased;
            never = self.connect_accounts() => never,
            never = self.make_transfers() => never,
        }
    }

    async fn connect_accounts(&self) -> Infallible {
        let mut failure = None;
        loop {
            let round = self.next_round().await;
            back_off(accounts::run(&round).await, &mut failure).await;
        }
    }

    async fn make_transfers(&self) -> Infallible {
        let (mut waits, mut failure) = (transfers::Waits::default(), None);
        loop {
            let (round, begun) = (self.next_round().await, Instant::now());
            back_off(transfers::run(&round, &mut waits, self.backoff_max).await, &mut failure).await;
            // A long list is read less often.
            sleep(begun.elapsed().min(30 * BACKOFF)).await;
        }
    }

    /// Waits until the ledger has work. One instance does all of it, which only saves requests.
    async fn next_round(&self) -> Round<'_> {
        loop {
            self.gate.payouts_wanted.notified().await;
            if self.partition.owns(Default::default())
                && let Ok(Some(deployment)) = self.gate.deployment(None, false).await
                && let Some(round) = Round::new(self.api, self.provider, &deployment)
            {
                return round;
            }
        }
    }
}

/// Waits after a failure, and logs it unless it is the last one again.
async fn back_off(result: Result<(), StepError>, last: &mut Option<StepError>) {
    let before = std::mem::replace(last, result.err());
    let Some(error) = last else { return };
    if before.as_ref() != Some(error) {
        warn!(?error, "the work on payouts has failed; retrying");
    }
    sleep(BACKOFF).await;
}
