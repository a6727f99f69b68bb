//! The sweep after every entry's commands. It reclaims and drops due rows, a bounded number of each kind.
//!
//! The remaining rows stay due: the leader proposes ticks while [`State::has_due`] returns true.

use crate::entry::Entry;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    /// Reads the earliest times at which something expires.
    pub(crate) fn read_fronts(&mut self) -> Result<(), StoreError> {
        self.read_deadline_front()?;
        self.read_sellers_front()?;
        self.read_request_front()?;
        self.read_idempotency_front()?;
        self.read_guest_front()?;
        self.read_summary_front()?;
        self.read_offer_front()?;
        self.read_resale_front()?;
        self.read_reminder_front()?;
        self.read_payout_front()?;
        self.read_pay_by_front()?;
        self.read_production_migration()?;
        self.read_refund_migration()?;
        self.read_fill_front()?;
        self.read_blocks_front()?;
        self.read_emails_front()?;
        self.read_outbox_front()
    }

    pub(crate) fn read_deadline_front(&mut self) -> Result<(), StoreError> {
        self.fronts.deadline_ms = self.first_time_ms(Table::Deadlines)?;
        Ok(())
    }

    pub(crate) fn read_sellers_front(&mut self) -> Result<(), StoreError> {
        self.fronts.sellers_closing = !self.keys(Table::SellersClosing, &[], 1)?.is_empty();
        Ok(())
    }

    pub(crate) fn read_request_front(&mut self) -> Result<(), StoreError> {
        self.fronts.request_ms = self.first_time_ms(Table::RequestsByEnd)?;
        Ok(())
    }

    pub(crate) fn read_idempotency_front(&mut self) -> Result<(), StoreError> {
        self.fronts.idempotency_ms = self.first_time_ms(Table::IdempotencyByAge)?;
        Ok(())
    }

    pub(crate) fn read_guest_front(&mut self) -> Result<(), StoreError> {
        self.fronts.guest_ms = self.first_time_ms(Table::GuestsByEnd)?;
        Ok(())
    }

    pub(crate) fn read_resale_front(&mut self) -> Result<(), StoreError> {
        self.fronts.resale_ms = self.first_time_ms(Table::ResalesClosing)?;
        Ok(())
    }

    pub(crate) fn read_reminder_front(&mut self) -> Result<(), StoreError> {
        self.fronts.reminder_ms = self.first_time_ms(Table::ShowReminders)?;
        Ok(())
    }

    pub(crate) fn first_time_ms(&self, table: Table) -> Result<Option<u64>, StoreError> {
        Ok(self.keys(table, &[], 1)?.first().and_then(|key| keys::time_ms(key)))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Sweeps at most `sweep_entries_max` rows of each kind.
    pub fn sweep(&mut self) -> Result<(), StoreError> {
        let max = self.state.meta.policy.sweep_entries_max as usize;
        self.sweep_locks(max)?;
        self.sweep_sellers()?;
        self.sweep_lines(max)?;
        self.sweep_requests(max)?;
        self.sweep_idempotency(max)?;
        self.sweep_words(max)?;
        self.sweep_guests(max)?;
        self.sweep_summaries(max)?;
        self.sweep_offers(max)?;
        self.sweep_resales(max)?;
        self.sweep_emails()?;
        self.sweep_guest_addresses()?;
        self.sweep_migration(max)?;
        self.sweep_production_migration(max)?;
        self.sweep_refund_migration(max)?;
        self.sweep_fill(max)?;
        self.sweep_blocks()?;
        self.sweep_reminders(max)?;
        self.sweep_jobs(max)?;
        self.sweep_bank_transfers(max)?;
        self.sweep_waiting_lists(max)?;
        self.sweep_payouts(max)?;
        self.sweep_refunds()?;
        self.review_touched()?;
        self.sweep_outbox(max)
    }
}

#[cfg(test)]
mod tests;
