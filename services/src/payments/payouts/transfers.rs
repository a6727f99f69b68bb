//! Makes each requested transfer once, and finds those that a restore has lost.
//!
//! - A request has one idempotency key, so attempts that overlap make one transfer.
//! - Keys expire, so every attempt first looks for the transfer. No instance knows whether it is the first to try.
//! - A request from before a restore is never sent. The lost history may have closed it, and paid under another id.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_events::backoff::Backoff;
use holdfast_events::wire::payments::payouts::{OpenRequest, Work};
use holdfast_ledger::command::PayoutReport;
use holdfast_ledger::id::PayoutId;
use holdfast_ledger::planted::{Bug, at_work};
use tokio::time::Instant;
use tracing::warn;

use super::work::{Round, reason};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, TransferFilter};
use crate::payments::provider::ProviderError;
use crate::payments::step_error::StepError;

/// A comparison begins this long before the restored entry, for clocks that differ.
const COMPARE_MARGIN_S: u64 = 86_400;
/// The wait before the first retry. It doubles with each further one.
const BACKOFF_MIN: Duration = Duration::from_secs(2);

/// The requests that are still open after an attempt, each with its backoff and the end of that.
pub(super) type Retries = BTreeMap<PayoutId, (Duration, Instant)>;

/// Attempts every open request that does not back off.
pub(super) async fn run(round: &Round<'_>, retries: &mut Retries, backoff_max: Duration) -> Result<(), StepError> {
    let (mut after, mut open) = (None::<String>, BTreeSet::new());
    loop {
        let work = round.read(after.as_deref()).await?;
        // A live key must not pay out what was earned in test mode.
        if work.provider != round.kind {
            return Ok(());
        }
        if let Some(since_s) = work.compare_since {
            return compare(round, &work, since_s).await;
        }
        open.extend(work.transfers.iter().map(|request| request.payout));
        let is_due = |it: &&OpenRequest| retries.get(&it.payout).is_none_or(|(_, end)| Instant::now() >= *end);
        let may_end = |it: &&OpenRequest| work.may_transfer || is_restored(&work, it.payout);
        let due: Vec<&OpenRequest> = work.transfers.iter().filter(is_due).filter(may_end).collect();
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
            return Ok(());
        }
    }
}

fn is_restored(work: &Work, payout: PayoutId) -> bool {
    payout.0.lineage() != work.lineage
}

async fn attempt(round: &Round<'_>, work: &Work, request: &OpenRequest) -> Result<(), StepError> {
    let new = NewTransfer::from(request);
    match settle(round, work, &new).await {
        Ok(report) => Ok(round.report(work, report).await?),
        Err(error) => {
            if request.failure != Some(reason(&error)) {
                round.report(work, no_transfer(&new, Some(&error), false)).await?;
            }
            Err(error.into())
        }
    }
}

/// Returns the report that closes a request. After an error, nobody knows whether it has a transfer.
async fn settle(round: &Round<'_>, work: &Work, new: &NewTransfer) -> Result<PayoutReport, ProviderError> {
    let is_its = |listed: &ListedTransfer| listed.origin.as_ref().is_some_and(|(_, request)| request == new);
    let found = round.provider.transfers(TransferFilter::Payout(new.payout), None).await?.into_iter().find(is_its);
    if let Some(found) = found.filter(|_| !at_work(Bug::PayoutRetryPaysAgain)) {
        return Ok(PayoutReport::Transfer(new.made(found.id)));
    }
    if is_restored(work, new.payout) {
        return Ok(no_transfer(new, None, true));
    }
    match round.provider.transfer(&format!("payout:{}:{}", new.account, new.payout), round.ledger_name(), new).await {
        Ok(id) => Ok(PayoutReport::Transfer(new.made(id))),
        Err(error @ ProviderError::Refused(_)) => Ok(no_transfer(new, Some(&error), true)),
        Err(error) => Err(error),
    }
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

/// Reports all of this ledger's transfers since the restored entry. The ledger ignores those that it has.
async fn compare(round: &Round<'_>, work: &Work, since_s: u64) -> Result<(), StepError> {
    let filter = TransferFilter::Since(since_s.min(round.api.now_s()).saturating_sub(COMPARE_MARGIN_S));
    let mut after: Option<String> = None;
    loop {
        let page = round.provider.transfers(filter, after.as_deref()).await?;
        let Some(last) = page.last() else {
            return Ok(round
                .report(work, PayoutReport::Compared { lineage: work.lineage, paused: work.paused })
                .await?);
        };
        after = Some(last.id.clone());
        for ListedTransfer { id, origin } in page {
            if let Some((_, request)) = origin.filter(|(ledger, _)| round.ledger_names.contains(ledger)) {
                round.report(work, PayoutReport::Transfer(request.made(id))).await?;
            }
        }
    }
}
