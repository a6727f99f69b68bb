//! Reconciliation after a restore: the provider remembers charges that the ledger has lost.
//!
//! The provider's charges since the backup's last payment are read, under all names of the shop. Each one
//! that has money or may still get it, and that no payment names, is resolved:
//!
//! | the charge | result |
//! |---|---|
//! | its payment is in the backup, still without a charge | the payment continues with it |
//! | of a later lineage | [only listed](super::abandoned) |
//! | not captured | voided |
//! | being processed by the buyer's bank | resolved once the bank has decided |
//! | captured | the ledger decides: it completes the order, has it refunded, or lists it for an operator |
//! | refunded, perhaps pending | listed, because its refunds can still fail |
//! | captured, after a refund of all of it has failed | listed, because its buyer is owed the money |
//!
//! Every step is idempotent, so several instances may reconcile at once, and any may start over.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::types::PaymentStatus;
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::planted::{Bug, at_work};
use tracing::{info, warn};

use super::abandoned;
use super::deployment::shop_names;
use super::lost_charges::{self, provider_key};
use super::provider::{CLOCK_MARGIN_S, ChargeStatus, Intent, PaymentProvider, ProviderError};
use super::reconcile::{ROWS_MAX, ReconcileError};
use super::row::{PaymentRow, payments_of, report_step};
use super::step::VOID_HELD;
use crate::client::{RequestError, Signed};

/// Charges that are resolved at the same time.
const CONCURRENCY: usize = 16;

/// One comparison of the provider's charges with a restored ledger. After an error it resumes where it was.
pub struct Recovery<'a> {
    api: &'a Signed,
    provider: &'a dyn PaymentProvider,
    pub lineage: u16,
    /// The last charge of the pages that are done.
    cursor: Option<String>,
    /// The charges of the next page that are done.
    resolved: BTreeSet<String>,
    differences: usize,
}

/// What became of a charge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Resolution {
    /// The ledger has it, or it holds no money.
    NoDifference,
    Resolved,
    /// Its bank has yet to decide.
    InTransit,
}

impl<'a> Recovery<'a> {
    pub fn new(api: &'a Signed, provider: &'a dyn PaymentProvider, lineage: u16) -> Recovery<'a> {
        Recovery { api, provider, lineage, cursor: None, resolved: BTreeSet::new(), differences: 0 }
    }

    /// Resolves the lost charges since `since_s`, and returns the earlier time from which it has read them.
    pub async fn run(&mut self, deployment: &Deployment, since_s: u64) -> Result<u64, ReconcileError> {
        let last_charge_s = self.last_charge_s(deployment).await?.unwrap_or(since_s);
        let since_s =
            since_s.min(last_charge_s).min(self.oldest_without_charge().await?).saturating_sub(CLOCK_MARGIN_S);
        let names = shop_names(self.api, deployment);
        loop {
            // The newest come first.
            let mut page = self.provider.list(self.cursor.as_deref()).await?;
            let (cursor, listed) = (page.last().map(|intent| intent.id.clone()), page.len());
            page.retain(|intent| intent.created_s.is_none_or(|created_s| created_s >= since_s));
            let is_last = listed == 0 || page.len() < listed;
            page.retain(|intent| intent.ledger.as_deref().is_none_or(|ledger| names.contains(&ledger)));
            self.resolve_page(page).await?;
            self.cursor = cursor;
            if is_last {
                break;
            }
        }
        info!(
            lineage = self.lineage,
            differences = self.differences,
            "recent charges were compared with the restored ledger"
        );
        Ok(since_s)
    }

    /// Returns the provider's time of the backup's last charge. Ledger time can be ahead of that by any amount.
    async fn last_charge_s(&self, deployment: &Deployment) -> Result<Option<u64>, ProviderError> {
        let Some(intent_id) = &deployment.last_intent_id else { return Ok(None) };
        match self.provider.inspect(intent_id).await {
            Err(error @ ProviderError::Unreachable(_)) => Err(error),
            // An earlier provider of the shop may have made it.
            found => Ok(found.ok().and_then(|intent| intent.created_s)),
        }
    }

    /// Resolves a charge that the ledger has in transit, if its bank has decided.
    pub(super) async fn follow_transit(&self, intent_id: &str) -> Result<(), ReconcileError> {
        let intent = self.provider.inspect(intent_id).await?;
        if intent.standing == ChargeStatus::Processing || self.resolve(intent.clone()).await? == Resolution::InTransit {
            return Ok(());
        }
        lost_charges::record_in_transit(self.api, &intent, None).await
    }

    /// Resolves the charges of a page. A busy node rejects some of the requests every time, so a retry leaves out the
    /// charges that are done.
    async fn resolve_page(&mut self, mut page: Vec<Intent>) -> Result<(), ReconcileError> {
        page.retain(|intent| !self.resolved.contains(&intent.id));
        let mut pending = page.into_iter().peekable();
        while pending.peek().is_some() {
            let (ids, resolving): (Vec<_>, Vec<_>) =
                pending.by_ref().take(CONCURRENCY).map(|it| (it.id.clone(), self.resolve(it))).unzip();
            let results = join_all(resolving).await;
            for (id, resolution) in ids.into_iter().zip(&results).filter_map(|(id, it)| Some((id, it.as_ref().ok()?))) {
                self.differences += usize::from(*resolution != Resolution::NoDifference);
                self.resolved.insert(id);
            }
            results.into_iter().try_for_each(|result| result.map(drop))?;
        }
        self.resolved.clear();
        Ok(())
    }

    /// Returns the start of the oldest open payment without a charge. Its charge may be older than the last payment.
    async fn oldest_without_charge(&self) -> Result<u64, RequestError> {
        let open = self.api.pages::<PaymentRow>("/api/services/payments?state=open", ROWS_MAX).await?;
        let age_ms = open.iter().filter(|row| row.intent_id.is_none()).map(|row| row.age_ms).max();
        Ok(self.api.now_s().saturating_sub(age_ms.unwrap_or(0) / 1_000))
    }

    async fn resolve(&self, intent: Intent) -> Result<Resolution, ReconcileError> {
        let (Some(payment), Some(order)) = (intent.payment, intent.order) else { return Ok(Resolution::NoDifference) };
        // An authorisation of a new charge may still be in flight.
        let may_have_money = matches!(
            intent.standing,
            ChargeStatus::Created
                | ChargeStatus::Waits
                | ChargeStatus::Processing
                | ChargeStatus::Held
                | ChargeStatus::Captured
        );
        let is_refunded = intent.standing == ChargeStatus::Refunded;
        if !(may_have_money || is_refunded) || payment.0.lineage() == self.lineage {
            return Ok(Resolution::NoDifference);
        }
        let rows = payments_of(self.api, order).await?.unwrap_or_default();
        if rows.iter().any(|row| row.intent_id.as_ref() == Some(&intent.id)) {
            return Ok(Resolution::NoDifference);
        }
        if payment.0.lineage() > self.lineage {
            abandoned::list(self.api, self.provider, order, &intent).await?;
            let is_in_transit = intent.standing == ChargeStatus::Processing;
            return Ok(if is_in_transit { Resolution::InTransit } else { Resolution::Resolved });
        }
        let may_be_owed = intent.standing == ChargeStatus::Captured;
        if is_refunded || may_be_owed && lost_charges::was_returned(self.provider, &intent).await? {
            lost_charges::report(self.api, self.provider, &intent, Some(order), None).await?;
            return Ok(Resolution::Resolved);
        }
        warn!(intent = intent.id, %order, standing = ?intent.standing,
            "after the ledger was restored, the provider has a charge that it does not know");
        let awaits_it =
            |row: &PaymentRow| row.id == payment && row.status == PaymentStatus::Requested && row.intent_id.is_none();
        if rows.iter().any(awaits_it) && self.attach(payment, &intent).await? {
            return Ok(Resolution::Resolved);
        }
        let standing = match intent.standing {
            ChargeStatus::Captured | ChargeStatus::Processing => intent.standing,
            _ => self.void(order, &intent).await?,
        };
        match standing {
            ChargeStatus::Processing if at_work(Bug::ForgetMoneyInTransit) => {
                lost_charges::report(self.api, self.provider, &intent, Some(order), None).await?;
            }
            ChargeStatus::Processing => {
                lost_charges::record_in_transit(self.api, &intent, Some(order)).await?;
                return Ok(Resolution::InTransit);
            }
            ChargeStatus::Captured => {
                lost_charges::record(self.api, order, &intent).await?;
                if intent.refunded_minor > 0 || intent.disputed {
                    lost_charges::report(self.api, self.provider, &intent, None, None).await?;
                }
            }
            _ => {}
        }
        Ok(Resolution::Resolved)
    }

    /// Lets a payment continue with its charge. Returns `false` if it has another one by now.
    async fn attach(&self, payment: PaymentId, intent: &Intent) -> Result<bool, RequestError> {
        match report_step(self.api, payment, &StepReport::Intent { intent_id: intent.id.clone() }).await {
            Err(RequestError::Refused { status: 409, .. }) => Ok(false),
            recorded => recorded.map(|_| true),
        }
    }

    /// Voids a charge, and returns its state afterwards. The buyer may have paid meanwhile.
    async fn void(&self, order: OrderId, intent: &Intent) -> Result<ChargeStatus, ProviderError> {
        let Err(error) = self.provider.void(&provider_key(order, "void", &intent.id), &intent.id).await else {
            return Ok(ChargeStatus::Voided);
        };
        match self.provider.inspect(&intent.id).await?.standing {
            ChargeStatus::Held => {
                let voided = self.provider.void(&provider_key(order, VOID_HELD, &intent.id), &intent.id).await;
                voided.map(|()| ChargeStatus::Voided)
            }
            // Its buyer could still pay, and some methods then take the money.
            ChargeStatus::Waits => Err(error),
            // Its confirmation may still be in flight.
            ChargeStatus::Created if matches!(error, ProviderError::Unreachable(_)) => Err(error),
            standing => Ok(standing),
        }
    }
}
