//! Checks that what a receipt was issued with stays, however it is corrected.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{Booking, Customer};
use holdfast_ledger::id::{ID_BYTES, Id, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::checks::{Checked, ensure};
use super::tally::Tally;
use super::world::World;

/// The rows after the last entry.
#[derive(Clone, Default)]
pub struct Receipts {
    /// Without their tickets, which an exchange changes.
    bookings: BTreeMap<Vec<u8>, Booking>,
    /// The customer of each order and seller, with the user who has the order.
    customers: BTreeMap<Vec<u8>, (Id, Customer)>,
}

impl Receipts {
    pub fn check(&mut self, world: &World, tally: &mut Tally) -> Checked {
        self.check_bookings(world)?;
        self.check_customers(world, tally)
    }

    /// Checks that a booking keeps its number and its amounts.
    fn check_bookings(&mut self, world: &World) -> Checked {
        let earlier = std::mem::take(&mut self.bookings);
        for (key, mut booking) in world.rows::<Booking>(Table::Bookings) {
            booking.lines.iter_mut().for_each(|line| line.ticket = Default::default());
            self.bookings.insert(key.0.to_vec(), booking);
        }
        for (key, was) in earlier {
            let booking = self.bookings.get(&key);
            ensure!(booking == Some(&was), "a booking has changed: {was:?} is now {booking:?}");
        }
        Ok(())
    }

    /// Checks that a customer stays as issued, and is there exactly until the buyer's erasure.
    fn check_customers(&mut self, world: &World, tally: &mut Tally) -> Checked {
        let is_erased = |user: Id| query::user(&world.state, UserId(user)).unwrap().is_some_and(|user| user.erased);
        let earlier = std::mem::take(&mut self.customers);
        for (key, customer) in world.rows::<Customer>(Table::ReceiptCustomers) {
            ensure!(!is_erased(key.first()), "an erased buyer is on a receipt: {customer:?}");
            self.customers.insert(key.0[ID_BYTES..].to_vec(), (key.first(), customer));
        }
        for (key, (user, was)) in earlier {
            let Some((_, customer)) = self.customers.get(&key) else {
                ensure!(is_erased(user), "a receipt has lost its customer: {was:?}");
                was.tagged.correction.iter().for_each(|_| tally.meet("a corrected customer is erased"));
                continue;
            };
            let stays = (&customer.text, &customer.tagged.answers) == (&was.text, &was.tagged.answers);
            ensure!(stays, "a receipt has changed its customer: {was:?} is now {customer:?}");
        }
        Ok(())
    }
}
