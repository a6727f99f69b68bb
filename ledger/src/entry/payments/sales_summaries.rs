//! Collects the daily summaries of sellers, and closes each with an event. Since version 6 of the cluster.
//!
//! The ledger decides when a summary ends, so any number of notification services send it once.

use crate::entities::{Order, SalesSummary, SummaryChoice, SummaryShow, Ticket};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::UserId;
use crate::limits::LEASES_PER_SWEEP_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the key of the summary that a seller's event of this version has announced.
pub(crate) fn summary_key(seller: UserId, version: u64) -> Vec<u8> {
    [&seller.as_bytes()[..], &version.to_be_bytes()].concat()
}

impl<S: Read> State<S> {
    /// Returns whether a sweep may find a summary to close.
    pub(crate) fn summary_is_due(&self) -> bool {
        self.fronts.summary_ms.is_some_and(|end_ms| end_ms <= self.meta.now_ms)
    }

    pub(crate) fn read_summary_front(&mut self) -> Result<(), StoreError> {
        self.fronts.summary_ms = self.keys(Table::SummariesByEnd, &[], 1)?.first().and_then(|key| keys::time_ms(key));
        Ok(())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Adds the tickets of an order that has just been completed to their sellers' summaries.
    pub fn summarise_sales(&mut self, order: &Order, tickets: &[Ticket]) -> Result<(), StoreError> {
        if !Feature::SalesSummaries.enabled(self.state.meta.version) {
            return Ok(());
        }
        let mut without = None;
        for (line, ticket) in order.lines.iter().zip(tickets) {
            let seller = ticket.seller;
            // Most orders have one seller, who has no summary.
            if without == Some(seller) {
                continue;
            }
            let Some(mut choice) = self.state.row::<SummaryChoice>(Table::SummaryChoices, seller.as_bytes())? else {
                without = Some(seller);
                continue;
            };
            if choice.open.as_ref().is_some_and(|open| open.ends_ms() <= self.now_ms()) {
                self.close_summary(seller, &mut choice)?;
            }
            let mut open = match choice.open.take() {
                Some(open) => open,
                None => self.open_summary(seller)?,
            };
            let name = ticket.details.event_name.as_ref().unwrap_or(&ticket.title).clone();
            let show = SummaryShow { name, starts_ms: ticket.details.starts_ms, zone: ticket.timing.zone.clone() };
            open.add(show, order.currency, line.price_minor);
            self.state.put(Table::SummaryChoices, seller.as_bytes(), &SummaryChoice { open: Some(open), ..choice })?;
        }
        Ok(())
    }

    fn open_summary(&mut self, seller: UserId) -> Result<SalesSummary, StoreError> {
        let summary = SalesSummary { from_ms: self.now_ms(), lines: Vec::new() };
        // Ledger time never goes back, so an earlier summary ends earlier.
        self.state.fronts.summary_ms.get_or_insert(summary.ends_ms());
        self.state.mark(Table::SummariesByEnd, &keys::deadline(summary.ends_ms(), seller.0))?;
        Ok(summary)
    }

    /// Stores and announces the open summary of `choice`, which the caller writes.
    pub fn close_summary(&mut self, seller: UserId, choice: &mut SummaryChoice) -> Result<(), StoreError> {
        let Some(summary) = choice.open.take() else { return Ok(()) };
        self.state.unmark(Table::SummariesByEnd, &keys::deadline(summary.ends_ms(), seller.0))?;
        let mut user = self.user_required(seller)?;
        if user.erased {
            return Ok(());
        }
        self.update_user(seller, &mut user, EventType::UserSalesSummarised, |_| {})?;
        self.state.insert(Table::SalesSummaries, &summary_key(seller, user.version), &summary)
    }

    /// Closes the summaries whose day is over, at most `max`.
    pub fn sweep_summaries(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.summary_is_due() {
            return Ok(());
        }
        let (to, max) = ((self.now_ms() + 1).to_be_bytes(), max.min(LEASES_PER_SWEEP_MAX));
        for (key, _) in self.state.store.range(Table::SummariesByEnd, &[], Some(&to), Direction::Ascending, max)? {
            let seller = UserId(keys::id_at(&key, 8).ok_or_else(|| corrupt(Table::SummariesByEnd, &key, "short key"))?);
            let mut choice: SummaryChoice = self.state.row_required(Table::SummaryChoices, seller.as_bytes())?;
            self.close_summary(seller, &mut choice)?;
            self.state.put(Table::SummaryChoices, seller.as_bytes(), &choice)?;
        }
        self.state.read_summary_front()
    }
}
