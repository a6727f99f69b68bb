//! Lists the charges of another ledger of this shop, after an operator has gone back from it to this one.
//!
//! Nothing in this ledger records that the other one existed. But its charges have the shop's name, and the ids of
//! another lineage. So the service reads the provider's newest charges when it starts, after the cluster was
//! unavailable, and regularly. Payments do not wait for that.
//!
//! The other ledger may yet be the one that goes on. So no charge is voided, refunded or made to complete an order.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_ledger::id::OrderId;
use tokio::time::Instant;
use tracing::warn;

use super::deployment::shop_names;
use super::lost_charges;
use super::provider::{CLOCK_MARGIN_S, ChargeStatus, Intent, PaymentProvider, ProviderKind};
use super::reconcile::ReconcileError;
use super::row::payments_of;
use crate::client::Signed;

/// Between two searches. Stripe allows an idle account 10,000 reads a month (<https://docs.stripe.com/rate-limits>).
const INTERVAL: Duration = Duration::from_secs(3_600);
/// The interval on the day after a restore, when an old server may still have sold.
const INTERVAL_AFTER_RESTORE: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_secs(60);
/// How long a buyer may take to pay a charge that was begun, in seconds.
const OPEN_MAX_S: u64 = 86_400;
/// The age of the oldest charge that is read, in seconds.
const AGE_MAX_S: u64 = 90 * 86_400;

/// The search for such charges.
#[derive(Default)]
pub(super) struct Search {
    lineage: u16,
    /// The time of the next page. `None`: now.
    due: Option<Instant>,
    /// The time back to which the next pass reads, in seconds since the Unix epoch. `None` for the first, which reads
    /// until this ledger has made a charge more than a day ago.
    since_s: Option<u64>,
    pass: Option<Pass>,
}

/// One pass over the provider's charges, from the newest.
struct Pass {
    begun_s: u64,
    /// The last charge of the pages that are done.
    cursor: Option<String>,
    /// A charge of the other ledger may still get money.
    has_open: bool,
}

impl Search {
    /// Lets the next page be read at once.
    pub(super) fn hasten(&mut self) {
        self.due = None;
    }

    /// Reads one page of charges, if that is due.
    pub(super) async fn advance(&mut self, api: &Signed, provider: &dyn PaymentProvider, deployment: &Deployment) {
        if self.lineage != deployment.lineage {
            *self = Search { lineage: deployment.lineage, ..Search::default() };
        }
        // The sandbox's charges end with its process.
        if provider.kind() == ProviderKind::Sandbox || self.due.is_some_and(|due| due > Instant::now()) {
            return;
        }
        if let Err(error) = self.read_page(api, provider, deployment).await {
            warn!(%error, "recent charges cannot be compared with the ledger; retrying in a minute");
            self.due = Some(Instant::now() + RETRY_DELAY);
        }
    }

    async fn read_page(
        &mut self,
        api: &Signed,
        provider: &dyn PaymentProvider,
        deployment: &Deployment,
    ) -> Result<(), ReconcileError> {
        let pass = self.pass.get_or_insert_with(|| Pass { begun_s: api.now_s(), cursor: None, has_open: false });
        let (page, names) = (provider.list(pass.cursor.as_deref()).await?, shop_names(api, deployment));
        let of_shop = page.iter().filter(|intent| intent.ledger.as_deref().is_some_and(|name| names.contains(&name)));
        let (others, own): (Vec<_>, Vec<_>) =
            of_shop.partition(|intent| is_of_other_ledger(intent, deployment, pass.begun_s));
        pass.has_open |= list_unknown(api, provider, &others).await?;

        let is_before = |intent: &Intent, time_s: u64| intent.created_s.unwrap_or(0) + CLOCK_MARGIN_S < time_s;
        let since_s = self.since_s.unwrap_or(pass.begun_s.saturating_sub(AGE_MAX_S));
        let open_since_s = pass.begun_s.saturating_sub(OPEN_MAX_S);
        let is_last = page.last().is_none_or(|last| is_before(last, since_s))
            || own.last().is_some_and(|last| is_before(last, open_since_s));
        pass.cursor = page.last().map(|last| last.id.clone());
        if is_last {
            self.since_s = Some(if pass.has_open { open_since_s } else { pass.begun_s });
            let is_restored = deployment.restored_at.is_some_and(|restored_s| restored_s >= open_since_s);
            let interval = if is_restored { INTERVAL_AFTER_RESTORE } else { INTERVAL };
            (self.pass, self.due) = (None, Some(Instant::now() + interval));
        }
        Ok(())
    }
}

/// Returns whether a charge is of a later lineage, or of an earlier one that may have gone on after this ledger was
/// restored.
fn is_of_other_ledger(intent: &Intent, deployment: &Deployment, now_s: u64) -> bool {
    // The time of the restore is ledger time, which can be ahead.
    let since_s = deployment.restored_at.map(|restored_s| restored_s.min(now_s).saturating_sub(CLOCK_MARGIN_S));
    let is_after_restore = since_s.is_some_and(|since_s| intent.created_s >= Some(since_s));
    let lineage = intent.payment.map_or(deployment.lineage, |payment| payment.0.lineage());
    lineage > deployment.lineage || lineage < deployment.lineage && is_after_restore
}

/// Lists the charges that the ledger does not have, and returns whether one of them may still get money.
async fn list_unknown(
    api: &Signed,
    provider: &dyn PaymentProvider,
    charges: &[&Intent],
) -> Result<bool, ReconcileError> {
    if charges.is_empty() {
        return Ok(false);
    }
    let listed: BTreeSet<_> = lost_charges::all(api).await?.into_iter().map(|row| row.intent_id).collect();
    let mut has_open = false;
    for intent in charges.iter().filter(|intent| !listed.contains(&intent.id)) {
        let Some(order) = intent.order else { continue };
        let payments = payments_of(api, order).await?.unwrap_or_default();
        if payments.iter().all(|row| row.intent_id.as_ref() != Some(&intent.id)) {
            has_open |= matches!(intent.standing, ChargeStatus::Created | ChargeStatus::Waits | ChargeStatus::Held);
            list(api, provider, order, intent).await?;
        }
    }
    Ok(has_open)
}

/// Lists a charge for an operator, if it has taken money or its bank is processing it.
pub(super) async fn list(
    api: &Signed,
    provider: &dyn PaymentProvider,
    order: OrderId,
    intent: &Intent,
) -> Result<(), ReconcileError> {
    match intent.standing {
        ChargeStatus::Processing => lost_charges::record_in_transit(api, intent, Some(order)).await,
        ChargeStatus::Captured | ChargeStatus::Refunded => {
            warn!(intent = intent.id, %order, "another ledger of this shop has taken money: an operator has to decide");
            lost_charges::report(api, provider, intent, Some(order), None).await
        }
        _ => Ok(()),
    }
}
