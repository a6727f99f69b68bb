//! Histories: the changes of each entity, as long as they are kept.
//!
//! Most tickets, orders and payments change a few times only. So since version 5 of the cluster, their last changes are
//! a part of their row, and only the older ones have rows in [`Table::History`]. All changes of users and places have
//! such rows, and so have the changes from before version 5.

use crate::entities::{Change, Order, Payment, Ticket};
use crate::entry::Entry;
use crate::entry::emit::Emitted;
use crate::id::{Id, OrderId};
use crate::lineage::changes;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The maximum number of changes in an entity's row. A ticket that was put on sale, locked and sold has three.
const CHANGES_IN_ROW_MAX: usize = 4;

/// The maximum number of old rows that are dropped with each change. It is above 1, so that a history shrinks after its
/// bound was lowered.
const DROPS_MAX: usize = 8;

impl<S: Read> State<S> {
    /// Returns the changes in the row of an entity, the oldest first, each with the version that it gave.
    pub(crate) fn changes_in_row(&self, entity: Id) -> Result<Vec<(u64, Change)>, StoreError> {
        let key = entity.as_bytes();
        if let Some(ticket) = self.row::<Ticket>(Table::Tickets, key)? {
            return Ok(numbered(ticket.version, ticket.last_changes));
        }
        if let Some(order) = self.row::<Order>(Table::Orders, key)? {
            return Ok(numbered(order.version, order.last_changes));
        }
        let payment: Option<Payment> = self.row(Table::Payments, key)?;
        Ok(payment.map(|payment| numbered(payment.version, payment.last_changes)).unwrap_or_default())
    }
}

/// Adds the versions to the last changes of an entity at `version`.
pub(crate) fn numbered(version: u64, last_changes: Vec<Change>) -> Vec<(u64, Change)> {
    let first = version + 1 - last_changes.len() as u64;
    (first..).zip(last_changes).collect()
}

impl<S: Write> Entry<'_, S> {
    /// Returns the version that an entity at `version` gets with its next change.
    pub fn next_version(&self, entity: Id, version: u64) -> u64 {
        self.state.meta.next_version(entity, version)
    }

    /// Moves the changes in an entity's row to rows of their own, if its version is about to skip from `version`. Those
    /// in the row are numbered back from the entity's version.
    pub(crate) fn keep_changes_dense(
        &mut self,
        entity: Id,
        version: u64,
        last_changes: &mut Vec<Change>,
    ) -> Result<(), StoreError> {
        if self.next_version(entity, version) == version + 1 {
            return Ok(());
        }
        let mut changes = numbered(version, std::mem::take(last_changes)).into_iter();
        changes.try_for_each(|(version, change)| {
            self.state.insert(Table::History, &keys::change(entity, version), &change)
        })
    }

    /// Adds the change behind an event to the history of its entity. `about` is the order that a change of a ticket or
    /// payment concerns. `last_changes` are those in the entity's row, which the caller then writes.
    pub(crate) fn add_change(
        &mut self,
        emitted: &Emitted,
        about: Option<OrderId>,
        last_changes: Option<&mut Vec<Change>>,
    ) -> Result<(), StoreError> {
        let (entity, version) = (emitted.entity, emitted.version);
        let (index, time_ms) = (self.state.meta.index, self.now_ms());
        let change = Change { index, time_ms, event_type: emitted.event_type, order: about };
        let Some(last_changes) = last_changes.filter(|_| Feature::InlineIndexes.enabled(self.state.meta.version))
        else {
            self.state.insert(Table::History, &keys::change(entity, version), &change)?;
            return self.trim_history(entity, version, &mut Vec::new());
        };
        last_changes.push(change);
        if last_changes.len() > CHANGES_IN_ROW_MAX {
            let oldest = last_changes.remove(0);
            let oldest_version = version - CHANGES_IN_ROW_MAX as u64;
            self.state.insert(Table::History, &keys::change(entity, oldest_version), &oldest)?;
        }
        self.trim_history(entity, version, last_changes)
    }

    /// Drops changes beyond the last `history_per_entity_max`, the oldest first, so that the history has no gap.
    fn trim_history(&mut self, entity: Id, version: u64, last_changes: &mut Vec<Change>) -> Result<(), StoreError> {
        let kept_max = self.state.meta.policy.history_per_entity_max;
        let Some(oldest) = (changes(version) + 1).checked_sub(kept_max) else { return Ok(()) };
        let (from, to) = (keys::change(entity, 0), keys::change(entity, version + 1 - kept_max));
        let mut old = self.state.store.range(Table::History, &from, Some(&to), Direction::Ascending, DROPS_MAX)?;
        // All versions from before a restore are in that range.
        old.retain(|(key, _)| key.last_chunk().is_none_or(|version| changes(u64::from_be_bytes(*version)) < oldest));
        old.iter().try_for_each(|(key, _)| self.state.remove(Table::History, key))?;
        let surplus = last_changes.len().saturating_sub(kept_max as usize);
        if old.len() < DROPS_MAX {
            last_changes.drain(..surplus);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::id::TicketId;
    use crate::invariants::check_invariants;
    use crate::market::Market;
    use crate::query;

    /// Changes the price of a ticket, once for each amount.
    fn reprice(market: &mut Market, ticket: TicketId, amounts: std::ops::Range<u64>) {
        let seller = market.seller.clone();
        for amount in amounts {
            let price = Some(crate::money::Decimal { digits: amount, decimals: 0 });
            market.ask(&seller, Command::SchedulePrice { ticket, price });
        }
    }

    /// Opens a market whose cluster reached the fifth version after these prices of a ticket.
    fn raised_after(amounts: std::ops::Range<u64>) -> (Market, TicketId) {
        let mut market = Market::open();
        let ticket = market.free;
        reprice(&mut market, ticket, amounts);
        market.ask(&Actor::System, Command::RaiseVersion { to: Feature::InlineIndexes.since(), certificate: None });
        (market, ticket)
    }

    fn versions(market: &Market, ticket: TicketId) -> Vec<u64> {
        let mut versions = Vec::new();
        let mut after = None;
        loop {
            let page = query::history(&market.state, ticket.0, after.as_ref(), 3).expect("a store in memory");
            versions.extend(page.rows.iter().map(|(version, _)| *version));
            for (version, change) in &page.rows {
                assert_eq!(query::change(&market.state, ticket.0, *version), Ok(Some(change.clone())));
            }
            after = page.next;
            if after.is_none() {
                return versions;
            }
        }
    }

    #[test]
    fn a_history_goes_on_in_the_row_and_is_read_as_one() {
        let (mut market, ticket) = raised_after(21..24);
        for changes in 4..12 {
            reprice(&mut market, ticket, 20 + changes..21 + changes);
            assert_eq!(versions(&market, ticket), (0..=changes).collect::<Vec<u64>>());
            assert_eq!(check_invariants(&market.state), Ok(()));
        }
    }

    #[test]
    fn a_history_goes_on_across_a_restore() {
        let (mut market, ticket) = raised_after(21..22);
        let to = Feature::NumbersAfterRestores.since();
        market.ask(&Actor::System, Command::RaiseVersion { to, certificate: None });
        let policy = crate::entities::Policy { history_per_entity_max: 6, ..market.state.meta().policy.clone() };
        market.ask(&Actor::System, Command::SetPolicy(policy));
        reprice(&mut market, ticket, 22..24);
        market.ask(&Actor::System, Command::RaiseLineage { lineage: 2 });
        let mut all = vec![0, 1, 2, 3];
        for changes in 4..14 {
            reprice(&mut market, ticket, 20 + changes..21 + changes);
            all.push((2 << 32) + changes);
            assert_eq!(versions(&market, ticket), all[all.len().saturating_sub(6)..]);
            assert_eq!(check_invariants(&market.state), Ok(()));
        }
    }

    #[test]
    fn a_history_shrinks_without_a_gap() {
        let (mut market, ticket) = raised_after(21..41);
        reprice(&mut market, ticket, 41..45);
        let policy = crate::entities::Policy { history_per_entity_max: 2, ..market.state.meta().policy.clone() };
        market.ask(&Actor::System, Command::SetPolicy(policy));
        for amount in 45..49 {
            reprice(&mut market, ticket, amount..amount + 1);
            assert_eq!(check_invariants(&market.state), Ok(()));
        }
        assert_eq!(versions(&market, ticket), [27, 28]);
    }
}
