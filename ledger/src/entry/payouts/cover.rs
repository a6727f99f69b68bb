//! Keeps sellers from refunding with the operator's money. Since version 9 of the cluster.
//!
//! A refund that a seller has caused is owed like any other. But if it would take more than their balance has, it is
//! not requested until the balance covers it, or an operator approves it. A balance's refunds go on oldest first.
//!
//! Story: "a sellers refund waits for cover".

use std::collections::BTreeMap;

use crate::entities::{BalanceKey, Earnings, Order, OrderRefund, RefundHold, RefundReason, RefundStatus, SaleClaims};
use crate::entry::Entry;
use crate::id::{ID_BYTES, OrderId, RefundId, ShowId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns a refund's amount for the lines of a sale, or `None` if it concerns none of them.
fn share_minor(claim: &OrderRefund, order: &Order, lines: &[usize]) -> Option<i64> {
    let amounts = lines.iter().filter_map(|at| claim.amount_of(order.lines[*at].ticket));
    amounts.map(|minor| minor as i64).reduce(|sum, minor| sum + minor)
}

impl<S: Read> State<S> {
    /// Returns the open refunds of each sale of an order, or `None` if there are none.
    pub(crate) fn claims_of_sales(
        &self,
        (id, order): (OrderId, &Order),
        earnings: &Earnings,
    ) -> Result<Option<Vec<SaleClaims>>, StoreError> {
        if !Feature::GuardedBalances.enabled(self.meta.version) {
            return Ok(None);
        }
        let mut all = vec![SaleClaims::default(); earnings.sales.len()];
        for (refund, claim) in self.refunds_of(id, order)?.iter().filter(|(_, it)| it.status != RefundStatus::Done) {
            for (claims, sale) in all.iter_mut().zip(&earnings.sales) {
                match share_minor(claim, order, &sale.lines) {
                    Some(minor) if claim.is_uncovered() => {
                        claims.uncovered_minor += minor;
                        claims.uncovered.push(*refund);
                    }
                    minor => claims.claimed_minor += minor.unwrap_or(0),
                }
            }
        }
        Ok(Some(all).filter(|all| all.iter().any(|claims| *claims != SaleClaims::default())))
    }

    /// Returns whether the balances of a refund's sellers can bear it, besides the refunds that are in progress.
    fn is_covered(&self, (id, order): (OrderId, &Order), claim: &OrderRefund) -> Result<bool, StoreError> {
        let Some(earnings) = self.row::<Earnings>(Table::Earnings, id.as_bytes())? else { return Ok(true) };
        // The capture brings the money for an earlier refund.
        let Some((provider, _)) = earnings.captured else { return Ok(true) };
        let (currency, mut costs) = (earnings.currency, BTreeMap::<BalanceKey, i64>::new());
        for (at, sale) in earnings.sales.iter().enumerate() {
            let before_minor = earnings.claims(at).claimed_minor;
            let after_minor = before_minor + share_minor(claim, order, &sale.lines).unwrap_or(0);
            *costs.entry(BalanceKey { provider, seller: sale.seller, currency }).or_default() +=
                sale.cost_minor(after_minor, currency) - sale.cost_minor(before_minor, currency);
        }
        for (key, cost_minor) in costs {
            if cost_minor > self.balance(key)?.cover_minor().max(0) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the balance whose waiting refunds the sweep has to look at next.
    pub(super) fn balance_to_cover(&self, trusts_sellers: bool) -> Result<Option<BalanceKey>, StoreError> {
        let mut first = self.keys(Table::BalancesToCover, &[], 1)?.pop();
        if first.is_none() && trusts_sellers {
            first = self.keys(Table::BalancesUncovered, &[], 1)?.pop();
        }
        Ok(first.and_then(|key| BalanceKey::parse(&key)))
    }
}

impl<S: Write> Entry<'_, S> {
    fn guards_refunds(&self) -> bool {
        self.state.fronts.has_payouts && self.has(Feature::GuardedBalances)
    }

    /// Remembers that the current command's cancellation is a seller's, for the refunds that its job will owe.
    pub fn note_cancellation(&mut self, show: ShowId) -> Result<(), StoreError> {
        if self.guards_refunds() && self.is_by_user {
            self.state.set_mark(Table::SellersCancellations, show.as_bytes(), true)?;
        }
        Ok(())
    }

    /// Returns whether a seller has caused a new refund. After a move, the buyer's request only follows their change.
    fn is_caused_by_seller(&self, claim: &OrderRefund) -> Result<bool, StoreError> {
        Ok(match (claim.reason, claim.lines.first().and_then(|line| line.show)) {
            (RefundReason::Cancellation, Some(show)) => {
                self.state.store.get(Table::SellersCancellations, show.as_bytes())?.is_some()
            }
            // The new sale pays for the refund of a resale.
            (RefundReason::Cancellation | RefundReason::Resale | RefundReason::Provider, _) => false,
            (RefundReason::Operator | RefundReason::Request | RefundReason::Move | RefundReason::Amount, _) => {
                self.is_by_user
            }
        })
    }

    /// Lets a new refund wait, if it needs cover and has none.
    pub fn hold_if_uncovered(&mut self, order: (OrderId, &Order), claim: &mut OrderRefund) -> Result<(), StoreError> {
        if !self.guards_refunds()
            || !self.is_caused_by_seller(claim)?
            || self.state.payout_control()?.tagged.trusts_sellers.is_some()
        {
            return Ok(());
        }
        // A cancellation owes many refunds in one step, and each takes from the same balance. A review can
        // change an order, so it leaves out the one that the caller is about to write.
        self.touched.remove(&order.0);
        self.review_touched()?;
        self.touch(order.0);
        if !self.state.is_covered(order, claim)? {
            claim.tagged.hold = Some(RefundHold::Cover);
        }
        Ok(())
    }

    /// Looks at no more than `max` waiting refunds, and lets those go on that need not wait any longer.
    pub(super) fn sweep_cover(&mut self, trusts_sellers: bool, max: usize) -> Result<(), StoreError> {
        for _ in 0..max {
            let Some(key) = self.state.balance_to_cover(trusts_sellers)? else { break };
            if !self.release_oldest(key, trusts_sellers)? {
                self.state.set_mark(Table::BalancesToCover, &key.bytes(), false)?;
            }
        }
        Ok(())
    }

    /// Returns false if no refund waits for a balance, or if the oldest one has to stay.
    fn release_oldest(&mut self, key: BalanceKey, trusts_sellers: bool) -> Result<bool, StoreError> {
        let (table, prefix) = (Table::RefundsUncovered, key.bytes());
        let Some(row) = self.state.keys(table, &prefix, 1)?.pop() else { return Ok(false) };
        let ids = keys::id_at(&row, prefix.len()).zip(keys::id_at(&row, prefix.len() + ID_BYTES));
        let (refund, order) = ids.ok_or_else(|| corrupt(table, &row, "short key"))?;
        let (refund, order) = (RefundId(refund), OrderId(order));
        let is_approved = trusts_sellers || Some(refund) < self.state.balance(key)?.tagged.approved_before;
        let mut refunding = self.open_refunds(order, self.order_required(order)?)?;
        let claim = refunding.book.get_mut(refund).ok_or_else(|| corrupt(table, &row, "no such refund"))?;
        if !is_approved && !self.state.is_covered((order, &refunding.order), claim)? {
            return Ok(false);
        }
        claim.tagged.hold = None;
        self.save_refunds(refunding)?;
        self.review_touched()?;
        Ok(true)
    }
}
