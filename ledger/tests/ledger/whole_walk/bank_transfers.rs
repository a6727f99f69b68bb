//! Checks bank transfers from their orders, without the counters of their categories.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{BankAccess, CancelReason, Category, Order, OrderStatus};
use holdfast_ledger::id::{CategoryId, OrderId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::tally::Tally;
use super::world::World;

/// The orders with a bank transfer, and the share of each category, as they were after the last entry.
#[derive(Clone, Default)]
pub struct BankTransfers {
    orders: BTreeMap<OrderId, Order>,
    shares: BTreeMap<CategoryId, u32>,
}

impl BankTransfers {
    pub fn check(&mut self, world: &World, tally: &mut Tally) -> Checked {
        let accounts = world.rows::<BankAccess>(Table::BankAccounts);
        let is_erased = |user: UserId| query::user(&world.state, user).unwrap().is_some_and(|it| it.erased);
        ensure!(!accounts.iter().any(|(key, _)| is_erased(UserId(key.last()))), "an erased user has a bank account");
        if accounts.is_empty() && self.orders.is_empty() {
            return Ok(());
        }
        let all = world.rows::<Order>(Table::Orders).into_iter().map(|(key, order)| (OrderId(key.last()), order));
        let orders: BTreeMap<_, _> = all.filter(|(_, order)| order.bank_transfer().is_some()).collect();
        let shares = shares(world);
        for (id, order) in &orders {
            let transfer = order.bank_transfer().expect("a bank transfer");
            if transfer.due_minor > 0 {
                let listed = query::repayments_due(&world.state, order.shows[0], None, 100).unwrap().rows;
                let is_listed = listed.iter().any(|(other, _)| other == id);
                ensure!(is_listed && !is_erased(transfer.organiser), "recorded money is on no list: {order:?}");
                tally.meet("transferred money is to be repaid");
            }
            match self.orders.get(id) {
                Some(before) => cases(world, (*id, before), order).for_each(|case| tally.meet(case)),
                None if order.is_hold() => tally.meet("staff ask for a bank transfer"),
                None => self.check_share(world, (order, &orders), &shares)?,
            }
        }
        ensure!(self.orders.keys().all(|id| orders.contains_key(id)), "an order has lost its bank transfer");
        (self.orders, self.shares) = (orders, shares);
        Ok(())
    }

    /// Checks that a buyer's new transfer has left the buyers' transfers within the share of each of its categories.
    fn check_share(
        &self,
        world: &World,
        (new, orders): (&Order, &BTreeMap<OrderId, Order>),
        shares: &BTreeMap<CategoryId, u32>,
    ) -> Checked {
        let of_buyers = orders.values().filter(|order| order.awaits_bank_transfer() && !order.is_hold());
        let awaited: Vec<_> = of_buyers.flat_map(|order| categories(world, order)).collect();
        for category in categories(world, new).into_iter().filter(|_| new.awaits_bank_transfer()) {
            let count = awaited.iter().filter(|it| **it == category).count() as u32;
            // Another command of the entry may have changed the share.
            let share = self.shares.get(&category).max(shares.get(&category)).copied().unwrap_or(0);
            ensure!(count <= share, "bank transfers exceed their share: {count} of {share} in {category}");
        }
        Ok(())
    }
}

fn categories(world: &World, order: &Order) -> Vec<CategoryId> {
    order.lines.iter().filter_map(|line| Some(world.ticket_of(line.ticket).allocation?.category)).collect()
}

fn shares(world: &World) -> BTreeMap<CategoryId, u32> {
    let share = |category: &Category| {
        let terms = world.show_of(category.show)?.bank_terms()?;
        Some((category.capacity().unwrap_or(category.stock.live()) * terms.percent_max).div_ceil(100))
    };
    let categories = world.rows::<Category>(Table::Categories);
    categories.iter().filter_map(|(key, category)| Some((CategoryId(key.last()), share(category)?))).collect()
}

/// Returns the features that the change of an order has met.
fn cases(world: &World, (id, before): (OrderId, &Order), order: &Order) -> impl Iterator<Item = &'static str> {
    let is_confirmed = order.is_sold() && !before.is_sold();
    let has_days = order.lines.iter().any(|line| world.ticket_of(line.ticket).tagged.days.is_some());
    let cases = [
        (before.status == OrderStatus::Cancelled(CancelReason::Expired), "a late bank transfer buys its tickets"),
        (order.tagged.discounts.is_some(), "a bank transfer pays a discounted order"),
        (has_days, "a bank transfer pays for day tickets"),
        (id.0.lineage() < world.state.meta().lineage, "a bank transfer is confirmed after a restore"),
    ];
    cases.into_iter().filter(move |(holds, _)| is_confirmed && *holds).map(|(_, case)| case)
}
