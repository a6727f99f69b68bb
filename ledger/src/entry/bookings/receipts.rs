//! Numbers receipts and credit notes. The entry that books the money takes the number, so no failover or retry leaves
//! a gap or takes one twice.

use crate::entities::{Booking, Issuer, ReceiptCounter};
use crate::entry::Entry;
use crate::id::{OrderId, UserId};
use crate::planted::{Bug, at_work};
use crate::query;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Gives a sale its receipt, if its seller has a profile.
    pub(super) fn issue_receipt(&mut self, booking: &mut Booking) -> Result<(), StoreError> {
        match self.issuer_now(booking.seller)? {
            Some(issuer) => self.number(booking, Some(issuer)),
            None => Ok(()),
        }
    }

    /// Numbers a refund or a reversal. Its sale has a receipt, so it gets a number even if the profile is erased.
    pub(super) fn issue_correction(&mut self, booking: &mut Booking) -> Result<(), StoreError> {
        let issuer = self.issuer_now(booking.seller)?;
        self.number(booking, issuer)
    }

    fn issuer_now(&self, seller: UserId) -> Result<Option<Issuer>, StoreError> {
        let Some(mut issuer) = query::profile(self.state, seller)?.map(Issuer::from) else { return Ok(None) };
        let tagged = &mut issuer.tagged;
        if tagged.language.is_none() {
            tagged.language = query::branding(self.state)?.languages().first().copied();
        }
        tagged.says_online = self.has(Feature::ReceiptCustomers).then_some(());
        Ok(Some(issuer))
    }

    /// Takes the seller's next number. Receipts share the row of an issuer until the profile changes.
    fn number(&mut self, booking: &mut Booking, issuer: Option<Issuer>) -> Result<(), StoreError> {
        let seller = booking.seller;
        let mut counter: ReceiptCounter =
            self.state.row(Table::ReceiptCounters, seller.as_bytes())?.unwrap_or_default();
        let known: Option<Issuer> = self.state.row(Table::Issuers, &keys::issuer(seller, counter.issuer))?;
        if let Some(issuer) = issuer.filter(|issuer| known.as_ref() != Some(issuer)) {
            counter.issuer += 1;
            self.state.insert(Table::Issuers, &keys::issuer(seller, counter.issuer), &issuer)?;
        }
        counter.last = counter.last.next(self.state.meta.lineage);
        (booking.receipt, booking.issuer) = (Some(counter.last), counter.issuer);
        self.state.put(Table::ReceiptCounters, seller.as_bytes(), &counter)
    }

    /// Deletes the names and addresses on a seller's receipts. Numbers and amounts stay. Each row has taken a change of
    /// the profile and a sale, so there are few.
    pub fn erase_issuers(&mut self, seller: UserId) -> Result<(), StoreError> {
        let keys = self.state.keys(Table::Issuers, seller.as_bytes(), usize::MAX)?;
        keys.iter().try_for_each(|key| self.state.remove(Table::Issuers, key))
    }

    /// Takes further numbers for an order whose command was repeated, for [`Bug::RetryTakesSecondNumber`].
    pub fn number_again(&mut self, order: OrderId) -> Result<(), StoreError> {
        if !at_work(Bug::RetryTakesSecondNumber) {
            return Ok(());
        }
        let mut numbered = self.state.bookings_of(order)?.into_iter().filter(|booking| booking.receipt.is_some());
        numbered.try_for_each(|mut booking| self.number(&mut booking, None))
    }
}
