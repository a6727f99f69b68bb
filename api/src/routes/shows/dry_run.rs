//! The dry run of a cancellation or a move: the orders, the people and the sums that its job would find.
//!
//! It reads one page of tickets at a time, so that applying entries is not delayed. Each ticket is counted as it was
//! when its page was read.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::entities::{JobKind, Show};
use holdfast_ledger::id::{OrderId, ShowId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query::{self, Stake};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::jobs::{DryRun, Sum};
use holdfast_raft::node::Consistency;

use super::visibility::found;
use crate::app::{App, Ledger};
use crate::extract::Limited;
use crate::extract::session::Caller;
use crate::wire::error::{ApiError, refused};

/// Reading this many sold tickets counts as one added seat against the account's rate limit.
const TICKETS_PER_ROW: usize = 100;

#[derive(Default)]
struct Tally {
    orders: BTreeSet<OrderId>,
    people: BTreeSet<UserId>,
    tickets: usize,
    amounts: BTreeMap<Currency, u64>,
}

impl Tally {
    /// A move does not affect a reseller, and refunds only tickets that their payer still holds, outside seasons.
    fn add(&mut self, stake: &Stake, kind: JobKind) {
        let is_cancellation = kind == JobKind::Cancellation;
        if !is_cancellation && stake.holder.is_none() {
            return;
        }
        self.orders.insert(stake.order);
        self.people.extend(stake.holder.into_iter().chain([stake.payer]));
        self.tickets += usize::from(stake.holder.is_some());
        if stake.refundable_minor > 0 && (is_cancellation || (stake.holder == Some(stake.payer) && !stake.is_of_season))
        {
            *self.amounts.entry(stake.currency).or_default() += stake.refundable_minor;
        }
    }
}

/// Returns the number of a show's sold tickets, with add-ons.
pub fn sold_tickets(state: &Ledger, show: &Show) -> Result<u32, StoreError> {
    Ok(query::categories(state, show)?.iter().fold(show.stock.sold, |sum, (_, it)| sum + it.stock.sold))
}

/// Reads all sold tickets of a show, and returns the result with the last index that it saw. The caller has just
/// made a linearizable read.
pub async fn read_dry_run(
    app: &App,
    (caller, limited): (&Caller, Limited),
    id: ShowId,
    kind: JobKind,
) -> Result<(DryRun, u64), ApiError> {
    let stock = |state: &Ledger| {
        let Some(show) = query::show(state, id)? else { return Ok(None) };
        let is_ready = show.organiser.is_some() || query::shows_are_ready(state);
        let sold = sold_tickets(state, &show)?;
        Ok(Some((query::availability(state, id, &show, state.meta().now_ms)?.stock, sold, is_ready)))
    };
    let (stock, sold, is_ready) = found(app.read(Consistency::Stale, stock).await?)?.value;
    if !is_ready {
        return Err(refused(&Refusal::ShowsNotReady, 0));
    }
    limited.bulk_rows(app, caller, stock.sold as usize / TICKETS_PER_ROW).await?;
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
    let dry_run = DryRun {
        orders: tally.orders.len(),
        order_ids: tally.orders.into_iter().collect(),
        tickets: tally.tickets,
        sold_tickets: sold,
        people: tally.people.len(),
        locked_tickets: stock.locked,
        amounts: tally.amounts.into_iter().map(|(currency, minor)| Sum::new(minor, currency)).collect(),
        refunds_end_at: None,
    };
    Ok((dry_run, index))
}
