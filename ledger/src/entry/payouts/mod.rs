//! Sellers' balances, their payouts, and the tickets that they send. Since version 8 of the cluster.
//!
//! Whatever changes a sold order only touches it, and after the command `earnings.rs` derives the sellers' money from
//! the order's bookings and claims. The only rule about refunds that reads a balance is in `cover.rs`.

pub(crate) mod accounts;
pub(crate) mod balances;
mod cover;
pub(crate) mod deliveries;
pub(crate) mod earnings;
mod migration;
mod schedule;
pub(crate) mod transfers;

use std::collections::BTreeSet;

use crate::entry::{Entry, Stop};
use crate::event::{EventType, More, News};
use crate::id::UserId;
use crate::outcome::{PayoutRefusal, Refusal};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

const DAY_MS: u64 = 86_400_000;

/// The index rows that a row calls for.
pub(crate) type IndexRows = BTreeSet<(Table, Vec<u8>)>;

impl From<PayoutRefusal> for Stop {
    fn from(refusal: PayoutRefusal) -> Stop {
        Stop::Refused(Refusal::Payout(refusal))
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn reindex_payouts(&mut self, before: &IndexRows, after: &IndexRows) -> Result<(), StoreError> {
        for (table, key) in before.symmetric_difference(after) {
            let is_new = after.contains(&(*table, key.clone()));
            self.state.set_mark(*table, key, is_new)?;
            if is_new && matches!(table, Table::EarningsByTime | Table::DeliveriesByTime) {
                let front = &mut self.state.fronts.payout_ms;
                *front = keys::time_ms(key).into_iter().chain(*front).min();
            }
        }
        Ok(())
    }

    pub fn notify(&mut self, user: UserId, news: News) -> Result<(), StoreError> {
        self.tell_user(user, EventType::UserNotified, More::News(news))
    }
}
