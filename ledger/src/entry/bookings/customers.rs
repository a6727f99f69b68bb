//! The customer on an order's receipts. Since version 10 of the cluster.
//!
//! It consists of the answers to the seller's questions for the receipt, or else is the name of an order on invoice. It is
//! stored at the sale, or when it is first given afterwards. From then on, only an erasure changes it.
//!
//! Story: "a receipt keeps its customer".

use crate::entities::{Booking, BookingKind, BookingMethod, Order};
use crate::entry::Entry;
use crate::id::{ID_BYTES, OrderId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::query;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the sales that have a receipt.
fn receipts(bookings: &[Booking]) -> impl Iterator<Item = &Booking> {
    bookings.iter().filter(|booking| booking.kind == BookingKind::Sale && booking.receipt.is_some())
}

impl<S: Write> Entry<'_, S> {
    /// Runs a change of an order's name or answers. Its receipts keep their customer, or get their first one.
    pub fn keeping_customers(
        &mut self,
        id: OrderId,
        order: &Order,
        change: impl FnOnce(&mut Self) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        if !order.is_sold() || !self.has(Feature::ReceiptCustomers) {
            return change(self);
        }
        let bookings = self.state.bookings_of(id)?;
        // A receipt from before version 10 shows the present name of its order.
        for sale in receipts(&bookings) {
            let shown = query::receipt_customer(self.state, id, order, sale)?;
            self.add_customer((order.user, id, sale.seller), shown)?;
        }
        change(self)?;
        self.name_customers(id, order, &bookings)
    }

    /// Gives a customer to those of an order's receipts that lack one.
    pub(super) fn name_customers(
        &mut self,
        id: OrderId,
        order: &Order,
        bookings: &[Booking],
    ) -> Result<(), StoreError> {
        if !self.has(Feature::ReceiptCustomers) {
            return Ok(());
        }
        for sale in receipts(bookings) {
            let customer = match self.answered_customer(id, order, sale.seller)? {
                None if sale.method == BookingMethod::Invoice => self.state.buyer_name(order.user, id)?,
                answered => answered,
            };
            self.add_customer((order.user, id, sale.seller), customer)?;
        }
        Ok(())
    }

    /// Returns the answers to a seller's questions for the receipt, in the order of the questions.
    fn answered_customer(&mut self, id: OrderId, order: &Order, seller: UserId) -> Result<Option<String>, StoreError> {
        let mut asked: Vec<String> = Vec::new();
        for show in &order.shows {
            let show = self.show_required(*show)?;
            for question in show.stored_questions().iter().filter(|_| show.organiser == Some(seller)) {
                if question.tagged.on_receipt.is_some() && !asked.contains(&question.id) {
                    asked.push(question.id.clone());
                }
            }
        }
        if asked.is_empty() {
            return Ok(None);
        }
        let answers = self.state.answers(order.user, id)?;
        let parts: Vec<&str> = asked.iter().filter_map(|question| Some(&*answers.get(question, None)?.value)).collect();
        Ok((!parts.is_empty()).then(|| parts.join(", ")))
    }

    fn add_customer(
        &mut self,
        (user, order, seller): (UserId, OrderId, UserId),
        customer: Option<String>,
    ) -> Result<(), StoreError> {
        let Some(customer) = customer else { return Ok(()) };
        let key = keys::customer(user, order, seller);
        if self.state.store.get(Table::ReceiptCustomers, &key)?.is_some() || self.user_required(user)?.erased {
            return Ok(());
        }
        self.state.insert(Table::ReceiptCustomers, &key, &customer)
    }

    /// Lets the customers of an order follow it to another user.
    pub fn move_customers(&mut self, id: OrderId, from: UserId, to: UserId) -> Result<(), StoreError> {
        for key in self.state.keys(Table::ReceiptCustomers, &keys::pair(from.0, id.0), ORDER_TICKETS_MAX)? {
            let customer: String = self.state.row_required(Table::ReceiptCustomers, &key)?;
            self.state.remove(Table::ReceiptCustomers, &key)?;
            self.state.insert(Table::ReceiptCustomers, &[&to.as_bytes()[..], &key[ID_BYTES..]].concat(), &customer)?;
        }
        Ok(())
    }

    /// Deletes the customer on a buyer's receipts. Each row has taken a paid order.
    pub fn erase_customers(&mut self, user: UserId) -> Result<(), StoreError> {
        let keys = self.state.keys(Table::ReceiptCustomers, user.as_bytes(), usize::MAX)?;
        keys.iter().try_for_each(|key| self.state.remove(Table::ReceiptCustomers, key))
    }
}
