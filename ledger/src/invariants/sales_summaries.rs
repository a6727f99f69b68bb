//! Checks that every open summary of sales will be closed, and that every closed one belongs to an event.

use super::Scan;
use crate::entities::{SalesSummary, SummaryChoice, User};
use crate::id::{ID_BYTES, UserId};
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_summary_choice(&mut self, key: &[u8], choice: &SummaryChoice) -> Result<(), StoreError> {
        let seller = UserId(self.id(Table::SummaryChoices, key, 0)?);
        self.state.row_required::<User>(Table::Users, key)?;
        let Some(open) = &choice.open else { return Ok(()) };
        *self.indexed.entry(Table::SummariesByEnd).or_default() += 1;
        let end = self.state.store().get(Table::SummariesByEnd, &keys::deadline(open.ends_ms(), seller.0))?;
        self.holds(end.is_some() && !open.lines.is_empty(), || format!("user {seller} has the summary {open:?}"));
        Ok(())
    }

    pub(super) fn check_sales_summary(&mut self, key: &[u8], _: &SalesSummary) -> Result<(), StoreError> {
        let seller = UserId(self.id(Table::SalesSummaries, key, 0)?);
        let user: User = self.state.row_required(Table::Users, seller.as_bytes())?;
        let is_announced = key[ID_BYTES..] <= user.version.to_be_bytes()[..];
        self.holds(is_announced, || format!("user {seller} has a summary beyond version {}", user.version));
        Ok(())
    }
}
