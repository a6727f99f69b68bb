//! The dry run of a cancellation or a move: the orders, the people and the sums that its job would find.
//!
//! It reads one page of tickets at a time, so that applying entries is not delayed. Each ticket is counted as it was
//! when its page was read.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::JobKind;
use holdfast_ledger::id::{OrderId, ShowId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query::{self, Stake};
use holdfast_raft::node::Consistency;
use serde::Serialize;
use utoipa::ToSchema;

use super::visibility::found;
use crate::app::{App, Ledger};
use crate::extract::Limited;
use crate::extract::session::Caller;
use crate::wire::error::{ApiError, refused};
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Time};

/// Reading this many sold tickets counts as one added seat against the account's rate limit.
const TICKETS_PER_ROW: usize = 100;

/// A sum of money.
#[derive(Serialize, ToSchema)]
#[schema(as = DryRunSum)]
#[serde(rename_all = "camelCase")]
pub struct Sum {
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    #[schema(value_type = Amount)]
    amount: Price,
    amount_minor: u64,
}

/// What a cancellation or a move would affect.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DryRun {
    /// The number of paid orders.
    pub orders: usize,
    /// The ids of all those orders.
    #[schema(value_type = Vec<EntityId>)]
    pub order_ids: Vec<OrderId>,
    /// The number of sold tickets that somebody holds.
    pub tickets: usize,
    /// The number of payers and holders. Each gets one email.
    pub people: usize,
    /// The number of tickets in unpaid orders. A cancellation ends these, and after a move their buyers see the change.
    pub locked_tickets: u32,
    /// What a cancellation refunds, or what payers may reclaim after a move.
    pub amounts: Vec<Sum>,
    /// For a move, the deadline for those refund requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    pub refunds_end_at: Option<Rfc3339>,
}

#[derive(Default)]
struct Tally {
    orders: BTreeSet<OrderId>,
    people: BTreeSet<UserId>,
    tickets: usize,
    amounts: BTreeMap<Currency, u64>,
}

impl Tally {
    /// A move does not affect a reseller, and refunds only tickets that their payer still holds.
    fn add(&mut self, stake: &Stake, kind: JobKind) {
        let is_cancellation = kind == JobKind::Cancellation;
        if !is_cancellation && stake.holder.is_none() {
            return;
        }
        self.orders.insert(stake.order);
        self.people.extend(stake.holder.into_iter().chain([stake.payer]));
        self.tickets += usize::from(stake.holder.is_some());
        if stake.refundable_minor > 0 && (is_cancellation || stake.holder == Some(stake.payer)) {
            *self.amounts.entry(stake.currency).or_default() += stake.refundable_minor;
        }
    }
}

impl DryRun {
    /// Reads all sold tickets of a show, and returns the result with the last index that it saw. The caller has just
    /// made a linearizable read.
    pub async fn read(
        app: &App,
        (caller, limited): (&Caller, Limited),
        id: ShowId,
        kind: JobKind,
    ) -> Result<(DryRun, u64), ApiError> {
        let stock = |state: &Ledger| {
            let Some(show) = query::show(state, id)? else { return Ok(None) };
            let is_ready = show.organiser.is_some() || query::shows_are_ready(state);
            Ok(Some((query::availability(state, id, &show, state.meta().now_ms)?.stock, is_ready)))
        };
        let (stock, is_ready) = found(app.read(Consistency::Stale, stock).await?)?.value;
        if !is_ready {
            return Err(refused(&Refusal::ShowsNotReady, 0));
        }
        limited.bulk_rows(app, caller, stock.sold as usize / TICKETS_PER_ROW)?;
        let (mut tally, mut after) = (Tally::default(), None);
        let index = loop {
            let page = app.read(Consistency::Stale, |state| query::stakes(state, id, after.as_ref(), PAGE_ROWS_MAX));
            let page = page.await?;
            page.value.rows.iter().for_each(|stake| tally.add(stake, kind));
            match page.value.next {
                Some(next) => after = Some(next),
                None => break page.index,
            }
            tokio::task::yield_now().await;
        };
        let sum = |(currency, minor)| Sum { currency, amount: Price::new(minor, currency), amount_minor: minor };
        let dry_run = DryRun {
            orders: tally.orders.len(),
            order_ids: tally.orders.into_iter().collect(),
            tickets: tally.tickets,
            people: tally.people.len(),
            locked_tickets: stock.locked,
            amounts: tally.amounts.into_iter().map(sum).collect(),
            refunds_end_at: None,
        };
        Ok((dry_run, index))
    }
}
