//! Makes each requested transfer once, and finds those that a restore has lost.
//!
//! - A request has one idempotency key, so attempts that overlap make one transfer.
//! - Keys expire, so every attempt first compares the account's transfers. No instance knows whether it is the first to
//!   try, or what was sent in the provider's dashboard.
//! - A request that is no longer due after that comparison is closed, and not sent.
//! - A request from before a restore is never sent. The lost history may have closed it, and paid under another id.
//! - The provider may carry out a request whose sender has given up or died. So only a comparison after the provider's
//!   longest delay closes a request or ends a restore.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_events::backoff::Backoff;
use holdfast_events::wire::payments::payouts::{OpenRequest, Work};
use holdfast_ledger::command::PayoutReport;
use holdfast_ledger::entities::CURRENCY_NOT_SETTLED;
use holdfast_ledger::id::PayoutId;
use holdfast_ledger::planted::{Bug, at_work};
use tokio::time::Instant;
use tracing::warn;

use super::comparison::{CompareError, Purpose, compare};
use super::work::{Round, reason};
use crate::payments::payout_provider::{NewTransfer, TransferFilter};
use crate::payments::provider::ProviderError;
use crate::payments::step_error::StepError;

/// The provider's code for a transfer beyond the shop's balance in its currency.
const BALANCE_TOO_LOW: &str = "balance_insufficient";
/// The wait before the first retry. It doubles with each further one.
const BACKOFF_MIN: Duration = Duration::from_secs(2);

/// What an instance waits for.
#[derive(Default)]
pub(super) struct Waits {
    /// The requests that are still open after an attempt, each with its backoff and the end of that.
    retries: BTreeMap<PayoutId, (Duration, Instant)>,
    /// The void requests, each with the time by which it has arrived at the provider, if it was ever sent.
    void: BTreeMap<PayoutId, Instant>,
    /// The same for the requests of the history that each lineage has lost.
    restores: BTreeMap<u16, Instant>,
}

/// Attempts every open request that does not wait.
pub(super) async fn run(round: &Round<'_>, waits: &mut Waits, backoff_max: Duration) -> Result<(), StepError> {
    let Waits { retries, void, restores } = waits;
    let (mut after, mut open) = (None::<String>, BTreeSet::new());
    loop {
        let work = round.read(after.as_deref()).await?;
        // A live key must not pay out what was earned in test mode.
        if work.provider != round.kind {
            return Ok(());
        }
        let now = Instant::now();
        let arrival = now + round.provider.delay_max();
        if work.compare_since.is_some() {
            // The ledger asks for a second comparison when the pause ends.
            let has_arrived = now >= *restores.entry(work.lineage).or_insert(arrival);
            return if work.paused || has_arrived { compare_restored(round, &work).await } else { Ok(()) };
        }
        open.extend(work.transfers.iter().map(|request| request.payout));
        let may_end = |it: &&OpenRequest| {
            if is_void(&work, it) {
                return now >= *void.entry(it.payout).or_insert(arrival);
            }
            void.remove(&it.payout);
            work.may_transfer
        };
        let is_due = |it: &&OpenRequest| retries.get(&it.payout).is_none_or(|(_, end)| now >= *end);
        let due: Vec<&OpenRequest> = work.transfers.iter().filter(may_end).filter(is_due).collect();
        let attempts: Vec<_> = due.iter().map(|request| attempt(round, &work, request)).collect();
        for (result, request) in join_all(attempts).await.into_iter().zip(due) {
            let (payout, Err(error)) = (request.payout, result) else { continue };
            warn!(%payout, ?error, "a transfer to a seller is still open; retrying with backoff");
            let backoff = Backoff::new(BACKOFF_MIN, backoff_max).after(retries.get(&payout).map(|(last, _)| *last));
            retries.insert(payout, (backoff, Instant::now() + backoff));
        }
        after = work.next;
        if after.is_none() {
            retries.retain(|payout, _| open.contains(payout));
            void.retain(|payout, _| open.contains(payout));
            return Ok(());
        }
    }
}

/// Returns whether a request must never be sent.
fn is_void(work: &Work, request: &OpenRequest) -> bool {
    request.is_stale || request.payout.0.lineage() != work.lineage
}

async fn attempt(round: &Round<'_>, work: &Work, request: &OpenRequest) -> Result<(), StepError> {
    let new = NewTransfer::from(request);
    match settle(round, request, is_void(work, request)).await {
        Ok(Some(report)) => Ok(round.report(work, report).await?),
        Ok(None) => Ok(()),
        Err(CompareError::Provider(error)) if request.failure != Some(reason(&error)) => {
            round.report(work, no_transfer(&new, Some(&error), false)).await?;
            Err(error.into())
        }
        Err(error) => Err(error.into()),
    }
}

/// Returns the report that closes a request, or `None` if it is closed or has to wait. After an error, nobody knows
/// whether it has a transfer.
async fn settle(
    round: &Round<'_>,
    request: &OpenRequest,
    was_void: bool,
) -> Result<Option<PayoutReport>, CompareError> {
    let new = NewTransfer::from(request);
    if !at_work(Bug::PayoutRetryPaysAgain) && compare(round, Purpose::Attempt(&new)).await?.has_request {
        return Ok(None);
    }
    // The comparison takes time, and may have changed what is due.
    let work = &round.read_of(new.seller).await?;
    let Some(request) = work.transfers.iter().find(|open| open.payout == new.payout) else { return Ok(None) };
    match (was_void, is_void(work, request)) {
        (true, true) => return Ok(Some(no_transfer(&new, None, true))),
        (false, false) if work.may_transfer => {}
        // The next round begins or ends the wait of a void request.
        _ => return Ok(None),
    }
    let key = format!("payout:{}:{}", new.account, new.payout);
    match round.provider.transfer(&key, round.ledger_name(), &new).await {
        Ok(id) => Ok(Some(PayoutReport::Transfer(new.made(id)))),
        Err(ProviderError::Refused(code)) => {
            let rejection = ProviderError::Refused(explained(round, &new, code).await);
            Ok(Some(no_transfer(&new, Some(&rejection), true)))
        }
        Err(error) => Err(error.into()),
    }
}

/// Tells a balance that is too low from a currency in which the shop has none. A key need not have the right for that.
async fn explained(round: &Round<'_>, new: &NewTransfer, code: String) -> String {
    if code.starts_with(BALANCE_TOO_LOW) && round.provider.settles_in(new.currency).await == Ok(false) {
        return CURRENCY_NOT_SETTLED.into();
    }
    code
}

fn no_transfer(new: &NewTransfer, error: Option<&ProviderError>, is_final: bool) -> PayoutReport {
    PayoutReport::NoTransfer {
        seller: new.seller,
        currency: new.currency,
        payout: new.payout,
        failure: error.map(reason),
        is_final,
    }
}

/// Books what a restore has lost. That can be the reversal of a transfer of any age.
async fn compare_restored(round: &Round<'_>, work: &Work) -> Result<(), StepError> {
    compare(round, Purpose::Record(TransferFilter::Since(0))).await?;
    Ok(round.report(work, PayoutReport::Compared { lineage: work.lineage, paused: work.paused }).await?)
}
