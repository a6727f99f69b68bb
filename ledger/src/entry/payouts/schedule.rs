//! The sweep's work on payouts: sales that become due, shows that have changed, deliveries, and the daily run.

use bytes::Bytes;

use super::DAY_MS;
use crate::entities::{BalanceKey, CURRENCY_NOT_SETTLED, PayoutControl};
use crate::entry::{Entry, settle};
use crate::id::{ID_BYTES, OrderId, ShowId};
use crate::outcome::{PayoutRefusal, Refusal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The time of day of the run, in UTC.
const RUN_AT_MS: u64 = 6 * 3_600_000;
/// The most orders or balances of each kind in one entry. Each costs about as much as a purchase.
const ROWS_PER_ENTRY_MAX: usize = 32;
/// The most balances of the daily run in one entry, since version 9 of the cluster. Each of a purchase's writes waits
/// for such an entry.
const RUN_ROWS_PER_ENTRY_MAX: usize = 8;

fn run_after(now_ms: u64) -> u64 {
    (now_ms + DAY_MS - RUN_AT_MS) / DAY_MS * DAY_MS + RUN_AT_MS
}

impl<S: Read> State<S> {
    pub fn payout_control(&self) -> Result<PayoutControl, StoreError> {
        Ok(self.row(Table::PayoutControl, &[])?.unwrap_or_default())
    }

    pub(crate) fn payouts_are_due(&self) -> bool {
        self.fronts.payout_ms.is_some_and(|due_ms| self.meta.now_ms >= due_ms)
    }

    /// Returns whether a sale may still count as due, although its show was postponed or cancelled.
    pub(crate) fn balances_lag(&self) -> Result<bool, StoreError> {
        Ok(!self.keys(Table::ShowsToReview, &[], 1)?.is_empty())
    }

    pub(crate) fn read_payout_front(&mut self) -> Result<(), StoreError> {
        let control: Option<PayoutControl> = self.row(Table::PayoutControl, &[])?;
        (self.fronts.has_payouts, self.fronts.payout_ms) = (control.is_some(), None);
        let Some(control) = control else { return Ok(()) };
        let times = [
            self.balances_lag()?.then_some(0),
            control.tagged.migrated_upto.as_ref().map(|_| 0),
            self.balance_to_cover(control.tagged.trusts_sellers.is_some())?.map(|_| 0),
            self.first_time_ms(Table::EarningsByTime)?,
            self.first_time_ms(Table::DeliveriesByTime)?.filter(|_| !self.deadlines_are_paused(&control)),
            control.may_transfer().then_some(control.run_ms),
        ];
        self.fronts.payout_ms = times.into_iter().flatten().min();
        Ok(())
    }

    /// Returns at most `limit` keys with `prefix` that follow `last`.
    fn keys_after(&self, table: Table, prefix: &[u8], last: &[u8], limit: usize) -> Result<Vec<Bytes>, StoreError> {
        let from = if last.starts_with(prefix) { [last, &[0]].concat() } else { prefix.to_vec() };
        let rows = self.store.range(table, &from, prefix_end(prefix).as_deref(), Direction::Ascending, limit)?;
        Ok(rows.into_iter().map(|(key, _)| key).collect())
    }

    /// Returns the first orders of a table whose time has come.
    fn orders_due(&self, table: Table, limit: usize) -> Result<Vec<OrderId>, StoreError> {
        let due = self.keys(table, &[], limit)?.into_iter().filter(|key| keys::time_ms(key) <= Some(self.meta.now_ms));
        Ok(due.filter_map(|key| keys::id_at(&key, 8)).map(OrderId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn change_payout_control(&mut self, change: impl FnOnce(&mut PayoutControl)) -> Result<(), StoreError> {
        let stored = self.state.row(Table::PayoutControl, &[])?;
        let mut control = stored.unwrap_or(PayoutControl { run_ms: run_after(self.now_ms()), ..Default::default() });
        change(&mut control);
        self.state.put(Table::PayoutControl, &[], &control)?;
        self.state.read_payout_front()
    }

    /// Has the sweep review all sales of a show, from the first on.
    pub fn review_show(&mut self, show: ShowId) -> Result<(), StoreError> {
        if !self.state.fronts.has_payouts || self.state.keys(Table::EarningsByShow, show.as_bytes(), 1)?.is_empty() {
            return Ok(());
        }
        self.state.fronts.payout_ms = Some(0);
        self.state.put(Table::ShowsToReview, show.as_bytes(), &OrderId::default())
    }

    pub fn sweep_payouts(&mut self, max: usize) -> Result<(), StoreError> {
        // This comes before the front is read, because nodes may differ in a front that is too early.
        self.review_touched()?;
        if !self.state.payouts_are_due() {
            return Ok(());
        }
        let (control, max) = (self.state.payout_control()?, max.min(ROWS_PER_ENTRY_MAX));
        if !self.state.deadlines_are_paused(&control) {
            let orders = self.state.orders_due(Table::DeliveriesByTime, max)?;
            orders.into_iter().try_for_each(|order| self.remind_or_refund(order))?;
        }
        self.touched.extend(self.state.orders_due(Table::EarningsByTime, max)?);
        self.touch_orders_of_show(max)?;
        self.review_touched()?;
        self.sweep_cover(control.tagged.trusts_sellers.is_some(), max)?;
        if let Some(upto) = &control.tagged.migrated_upto {
            self.migrate_payouts(upto, max)?;
        }
        let is_current = !self.state.balances_lag()? && self.state.orders_due(Table::EarningsByTime, 1)?.is_empty();
        if is_current && control.may_transfer() && self.now_ms() >= control.run_ms {
            let max = if self.has(Feature::GuardedBalances) { max.min(RUN_ROWS_PER_ENTRY_MAX) } else { max };
            self.continue_run(&control.run_cursor, max)?;
        }
        self.state.read_payout_front()
    }

    fn touch_orders_of_show(&mut self, max: usize) -> Result<(), StoreError> {
        let Some(show) = self.state.ids_under(Table::ShowsToReview, &[], 1)?.pop() else { return Ok(()) };
        let last: OrderId = self.state.row_required(Table::ShowsToReview, show.as_bytes())?;
        let rows = self.state.keys_after(Table::EarningsByShow, show.as_bytes(), &keys::pair(show, last.0), max)?;
        let orders: Vec<_> = rows.iter().filter_map(|key| keys::id_at(key, ID_BYTES)).map(OrderId).collect();
        self.touched.extend(&orders);
        match orders.last().filter(|_| orders.len() == max) {
            Some(last) => self.state.put(Table::ShowsToReview, show.as_bytes(), last),
            None => self.state.remove(Table::ShowsToReview, show.as_bytes()),
        }
    }

    /// Requests the payouts of the next balances. An account that is not ready is read again. A currency that the
    /// provider cannot transfer waits for a payout by hand.
    fn continue_run(&mut self, cursor: &[u8], max: usize) -> Result<(), StoreError> {
        let provider = self.state.deployment()?.provider;
        let due = self.state.keys_after(Table::BalancesDue, &[provider as u8], cursor, max)?;
        for key in &due {
            let key = BalanceKey::parse(key).ok_or_else(|| corrupt(Table::BalancesDue, key, "short key"))?;
            if self.state.balance(key)?.failure.as_deref() == Some(CURRENCY_NOT_SETTLED) {
                continue;
            }
            if settle(self.request_payout(key))? == Err(Refusal::Payout(PayoutRefusal::AccountNotReady)) {
                self.request_account_read(key.seller, true)?;
            }
        }
        let next_ms = run_after(self.now_ms());
        self.change_payout_control(|control| match due.last().filter(|_| due.len() == max) {
            Some(last) => control.run_cursor = last.to_vec(),
            None => (control.run_ms, control.run_cursor) = (next_ms, Vec::new()),
        })
    }
}
