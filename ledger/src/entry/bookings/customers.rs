//! The customer on an order's receipts. Since version 10 of the cluster.
//!
//! It consists of the answers to the seller's questions for the receipt, or else is the name of an order on invoice or of a
//! bank transfer. It is stored at the sale, or when it is first given afterwards. From then on, only an erasure changes it. Since version
//! 11, staff can add a correction.
//!
//! Stories: "a receipt keeps its customer", "staff correct a receipt".

use crate::entities::{Booking, BookingKind, Customer, CustomerCorrection, CustomerFields, CustomerLine, Order};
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
            let lines = self.present_customer(id, order, sale)?;
            if lines.is_empty() {
                continue;
            }
            let text = Vec::from_iter(lines.iter().map(|line| line.value.as_str())).join(", ");
            let keeps_labels = self.has(Feature::ReceiptCorrections) && lines[0].label.is_some();
            let tagged = CustomerFields { answers: keeps_labels.then_some(lines), correction: None };
            self.add_customer((order.user, id, sale.seller), Some(Customer { text, tagged }))?;
        }
        Ok(())
    }

    /// Returns the customer that a sale's receipt would get now.
    pub fn present_customer(
        &mut self,
        id: OrderId,
        order: &Order,
        sale: &Booking,
    ) -> Result<Vec<CustomerLine>, StoreError> {
        order.shows.iter().try_for_each(|show| self.show_required(*show).map(drop))?;
        let shows = order.shows.iter().filter_map(|show| self.cached.shows.peek(*show.as_bytes()));
        let uses_name = query::names_its_buyer(order, sale);
        query::customer_lines(
            self.state,
            (id, order),
            shows.filter(|show| show.organiser == Some(sale.seller)),
            uses_name,
        )
    }

    /// Makes these lines the correction of a sale's receipt, and returns `false` if it shows them already.
    pub fn correct_customer(
        &mut self,
        id: OrderId,
        order: &Order,
        sale: &Booking,
        lines: Vec<CustomerLine>,
    ) -> Result<bool, StoreError> {
        let mut customer = query::receipt_customer(self.state, id, order, sale)?.unwrap_or_default();
        if customer.shows(&lines) {
            return Ok(false);
        }
        customer.tagged.correction = Some(CustomerCorrection { time_ms: self.now_ms(), lines });
        self.state.put(Table::ReceiptCustomers, &keys::customer(order.user, id, sale.seller), &customer)?;
        Ok(true)
    }

    fn add_customer(
        &mut self,
        (user, order, seller): (UserId, OrderId, UserId),
        customer: Option<Customer>,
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
            let customer: Customer = self.state.row_required(Table::ReceiptCustomers, &key)?;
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
