//! The cool-down: a user who keeps tickets off sale without paying gets no new lock for a while.
//!
//! Expired locks count by number, and all other unpaid holds by duration. Both only add to sums and maxima, so the
//! order in which due leases are reclaimed does not matter.

use crate::entities::{CancelReason, Order};
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, UserId};
use crate::outcome::Refusal;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Rejects a user who is cooling down.
    pub fn check_cooldown(&mut self, user: UserId) -> Result<(), Stop> {
        let until_ms = self.user_required(user)?.cools_down_until_ms(&self.state.meta.policy);
        if self.now_ms() < until_ms { Err(Refusal::CoolingDown { until_ms }.into()) } else { Ok(()) }
    }

    /// Counts a lock that has ended without a sale, unless somebody other than its buyer ended it.
    pub fn count_unpaid_lock(&mut self, id: OrderId, order: &Order, reason: CancelReason) -> Result<(), StoreError> {
        let now_ms = self.now_ms();
        match reason {
            CancelReason::Expired => self.count_expiry(order),
            CancelReason::Buyer | CancelReason::PaymentFailed => {
                // A party that declines a long offer has not chosen to hold its tickets for hours.
                let is_offer = Feature::LongOffers.enabled(self.state.meta.version)
                    && self.state.store.get(Table::WaitingListOrders, id.as_bytes())?.is_some();
                let policy = &self.state.meta.policy;
                let counted_ms = match order.bank_transfer() {
                    _ if is_offer => policy.offer_ttl_ms,
                    // The share of its categories limits a bank transfer instead.
                    Some(_) => policy.lock_ttl_ms,
                    None => u64::MAX,
                };
                self.count_unpaid(order.user, counted_ms.min(now_ms - order.created_ms), now_ms)
            }
            CancelReason::Banned | CancelReason::Withdrawn | CancelReason::Operator => Ok(()),
        }
    }

    /// Counts an offer with this deadline that its user has passed or left.
    pub fn count_unpaid_offer(&mut self, user: UserId, deadline_ms: u64) -> Result<(), StoreError> {
        let ended_ms = self.now_ms().min(deadline_ms);
        let held_ms = self.state.meta.policy.offer_ttl_ms.saturating_sub(deadline_ms - ended_ms);
        self.count_unpaid(user, held_ms, ended_ms)
    }

    /// Forgives the buyer's unpaid holds. A free order forgives nothing, because it costs a hoarder nothing.
    pub fn count_purchase(&mut self, order: &Order) -> Result<(), StoreError> {
        if order.total_minor() > 0 {
            let mut user = self.user_required(order.user)?;
            (user.expiries_in_row, user.unpaid) = (0, Default::default());
            self.put_user(order.user, &user);
        }
        Ok(())
    }

    /// Counts an expired lock. The cool-down begins at the deadline, not when the lock is reclaimed.
    fn count_expiry(&mut self, order: &Order) -> Result<(), StoreError> {
        let mut user = self.user_required(order.user)?;
        let policy = &self.state.meta.policy;
        user.expiries_in_row = user.expiries_in_row.saturating_add(1);
        if policy.cooldown_after_expiries > 0 && user.expiries_in_row >= policy.cooldown_after_expiries {
            user.cooldown_until_ms = user.cooldown_until_ms.max(order.deadline_ms + policy.cooldown_ms);
        }
        self.put_user(order.user, &user);
        self.count_unpaid(order.user, 0, order.deadline_ms)
    }

    fn count_unpaid(&mut self, id: UserId, held_ms: u64, ended_ms: u64) -> Result<(), StoreError> {
        if Feature::UnpaidTimeCoolsDown.enabled(self.state.meta.version) {
            let mut user = self.user_required(id)?;
            user.unpaid.held_ms = user.unpaid.held_ms.saturating_add(held_ms);
            user.unpaid.ended_ms = user.unpaid.ended_ms.max(ended_ms);
            self.put_user(id, &user);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::command::{Seen, Wanted};
    use crate::market::Market;
    use crate::market::OPENING_MS;
    use crate::outcome::Reply;

    /// Locks a ticket and releases it a second before the lock expires, again and again. Returns the number of locks that
    /// were granted, up to `turns`.
    fn hoard(mut market: Market, turns: u32) -> u32 {
        let (hoarder, ticket, ttl_ms) = (market.sign_up("dave"), market.free, market.state.meta().policy.lock_ttl_ms);
        let mut now_ms = OPENING_MS;
        for turn in 0..turns {
            let place = Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] };
            let order = match market.ask_at(now_ms, &hoarder, None, place).settled {
                Ok(Reply::Order { order, .. }) => order,
                Err(Refusal::CoolingDown { .. }) => return turn,
                other => panic!("{other:?}"),
            };
            now_ms += ttl_ms - 1_000;
            let released = market.ask_at(now_ms, &hoarder, None, Command::CancelOrder { order, version: None });
            assert!(released.settled.is_ok(), "{released:?}");
        }
        turns
    }

    #[test]
    fn locks_released_just_before_they_expire_lead_to_the_cooldown() {
        assert_eq!(hoard(Market::newest(), 20), 6);
        assert_eq!(hoard(Market::open(), 20), 20, "older versions decide as their builds did");
    }

    #[test]
    fn an_offer_that_passes_counts_for_its_duration() {
        let mut market = Market::newest();
        let (waiter, buyer) = (market.sign_up("dave"), market.buyer.clone());
        market.ask(&waiter, Command::JoinLine { ticket: market.locked });
        market.ask(&buyer, Command::CancelOrder { order: market.live, version: None });
        let offer_ms = market.state.meta().policy.offer_ttl_ms;
        market.ask_at(OPENING_MS + 2 * offer_ms, &Actor::System, None, Command::Tick);
        let user = crate::query::user(&market.state, waiter.user().unwrap()).unwrap().unwrap();
        assert_eq!((user.unpaid.held_ms, user.unpaid.ended_ms), (offer_ms, OPENING_MS + offer_ms));
    }
}
