//! Checks the box office: the indexes of orders and names, and that money which never reached the provider never goes
//! back through it.
//!
//! For every issued order, what was taken equals what is kept, plus what was repaid, plus what is still owed. The tills
//! of a show add up to its issued orders.

use std::collections::{BTreeMap, BTreeSet};

use super::Scan;
use crate::entities::{
    CancelReason, ImportFile, ImportKey, IssueMethod, Order, OrderStatus, RefundChannel, RefundStatus, Show, Ticket,
    Till,
};
use crate::entry::box_office::buyer_names::{name_keys, whole_shop};
use crate::entry::box_office::external_ids::{external_id_key, external_id_words};
use crate::entry::box_office::imports::import_key;
use crate::entry::box_office::tills::{organiser_till_key, till_parts};
use crate::id::{ID_BYTES, OrderId, ShowId, TicketId, UserId};
use crate::query;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::Code;

/// The sums of each show and method: from the orders, and from the tills.
#[derive(Default)]
pub(super) struct TillRecount {
    of_orders: BTreeMap<(ShowId, IssueMethod), Till>,
    stored: BTreeMap<(ShowId, IssueMethod), Till>,
    /// The rows that `OrganiserTills` should have.
    of_organisers: BTreeMap<Vec<u8>, Till>,
}

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_order_at_box_office(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        // An order whose authorisation lapsed before its capture stays listed.
        if order.is_sold() || order.status == OrderStatus::Cancelled(CancelReason::PaymentFailed) {
            for show in &order.shows {
                let is_due = order.is_sold() && self.has_records(id);
                self.index_once_migrated(is_due, Table::OrdersByShow, &keys::pair(show.0, id.0))?;
            }
        }
        if let Some(external_id) = &order.tagged.external_id {
            let ticket: Ticket = self.state.row_required(Table::Tickets, order.lines[0].ticket.as_bytes())?;
            self.index(Table::OrdersByExternalId, &external_id_key(ticket.seller, external_id, id), &())?;
            if self.state.is_indexed(Table::Orders, id.as_bytes())? {
                external_id_words(external_id, id)
                    .iter()
                    .try_for_each(|key| self.index(Table::OrdersByName, key, &()))?;
            }
        }
        if order.is_imported() && self.state.is_indexed(Table::Orders, id.as_bytes())? {
            let ticket: Ticket = self.state.row_required(Table::Tickets, order.lines[0].ticket.as_bytes())?;
            self.index(Table::ImportedOrders, &keys::pair(ticket.seller.0, id.0), &())?;
        }
        for old in order.exchanged() {
            let code = Code { ticket: old.ticket, order: id, issue: old.issue };
            let has_price = order.lines.get(old.line as usize).is_some_and(|it| it.price_minor == old.sale.price_minor);
            self.holds(has_price && query::validity(self.state, code)?.is_err(), || {
                format!("order {id} has changed the price or kept the code of {old:?}")
            });
        }
        let refunds = self.state.refunds_of(id, order)?;
        let mut with_money = refunds.iter().map(|(_, refund)| refund).filter(|refund| refund.amount_minor() > 0);
        let is_routed = with_money.all(|it| (it.channel == RefundChannel::BoxOffice) == order.issued.is_some());
        self.holds(is_routed, || format!("order {id} was paid by {:?}, and has the refunds {refunds:?}", order.issued));
        for show in &order.shows {
            let is_owed = refunds.iter().any(|(_, it)| it.status != RefundStatus::Done && it.concerns(*show));
            if order.issued.is_some() && is_owed || order.bank_money_due() > 0 {
                self.index(Table::RepaymentsDue, &keys::pair(show.0, id.0), &())?;
            }
        }
        let is_owed = order.bank_money_due() > 0 || refunds.iter().any(|(_, it)| it.status != RefundStatus::Done);
        if let Some(transfer) = order.bank_transfer().filter(|_| is_owed) {
            self.index(Table::BankTransfersOpen, &keys::pair(transfer.organiser.0, id.0), &())?;
        }
        let Some(issued) = order.issued else { return Ok(()) };
        let account = self.state.refund_book(id, order)?.account(order.total_minor());
        let is_outside = order.is_sold()
            && order.payments.is_empty()
            && (1..=order.season().map_or(1, |it| it.dates.len()) + order.exchanged().len())
                .contains(&order.shows.len());
        self.holds(is_outside && account.is_balanced() && account.returned_minor == order.refunded_minor, || {
            format!("issued order {id} has {account:?}: {order:?}")
        });

        let unpaid_minor: u64 = refunds.iter().filter_map(|(_, it)| it.tagged.unpaid.map(|()| it.amount_minor())).sum();
        let orders = u64::from(order.tagged.left_till.is_none());
        let (tickets, taken_minor) = (orders * order.lines.len() as u64, order.total_minor() - unpaid_minor);
        let till =
            Till { orders, tickets, taken_minor, repaid_minor: account.returned_minor.saturating_sub(unpaid_minor) };
        if let Some(show) = order.till_show() {
            self.tills.of_orders.entry((show, issued.method)).or_default().add(&till);
        }
        Ok(())
    }

    /// Checks names and tills, after all orders.
    pub(super) fn check_box_offices(&mut self) -> Result<(), StoreError> {
        self.each::<String>(Table::BuyerNames, |scan, key, name| scan.check_buyer_name(key, name))?;
        self.each(Table::Answers, Scan::check_answers)?;
        self.each(Table::CountedAnswers, Scan::check_counted_answers)?;
        self.each(Table::Tills, Scan::count_till)?;
        self.each(Table::ImportedTickets, Scan::check_imported_ticket)?;
        self.each(Table::ImportsByFile, Scan::check_ticket_of_file)?;
        let TillRecount { of_orders, stored, of_organisers } = std::mem::take(&mut self.tills);
        self.holds(of_orders == stored, || format!("the tills have {stored:?}, their orders {of_orders:?}"));
        of_organisers.iter().try_for_each(|(key, sum)| self.index(Table::OrganiserTills, key, sum))?;
        std::mem::take(&mut self.counted).iter().try_for_each(|((table, key), count)| self.index(*table, key, count))
    }

    /// Returns the organisers under whom a row of names or answers is indexed.
    pub(super) fn indexed_organisers(
        &self,
        source: Table,
        key: &[u8],
        shows: &[ShowId],
    ) -> Result<BTreeSet<UserId>, StoreError> {
        if !self.state.is_indexed(source, key)? {
            return Ok(BTreeSet::new());
        }
        let mut organisers = BTreeSet::from([whole_shop()]);
        for show in shows {
            organisers.extend(self.state.row_required::<Show>(Table::Shows, show.as_bytes())?.organiser);
        }
        Ok(organisers)
    }

    fn check_buyer_name(&mut self, key: &[u8], name: &str) -> Result<(), StoreError> {
        let buyer = UserId(self.id(Table::BuyerNames, key, 0)?);
        let id = OrderId(self.id(Table::BuyerNames, key, ID_BYTES)?);
        let order: Order = self.state.row_required(Table::Orders, id.as_bytes())?;
        // Until the fill, an erased buyer can have a name that staff have set below version 10. No query returns it.
        self.holds(order.user == buyer, || format!("user {buyer} has a name in order {id}, and is not its buyer"));
        let organisers = self.indexed_organisers(Table::BuyerNames, key, &order.shows)?;
        name_keys(id, &order, name, &organisers).iter().try_for_each(|key| self.index(Table::OrdersByName, key, &()))
    }

    fn check_imported_ticket(&mut self, key: &[u8], &(ticket, id): &(TicketId, OrderId)) -> Result<(), StoreError> {
        let order: Order = self.state.row_required(Table::Orders, id.as_bytes())?;
        self.holds(order.is_imported() && order.first_line_of(ticket).is_some(), || {
            format!("order {id} was not imported with ticket {ticket}")
        });
        let digest = *key.last_chunk().ok_or_else(|| corrupt(Table::ImportedTickets, key, "short key"))?;
        if ImportKey::Barcode(digest.into()).bytes(ShowId(self.id(Table::ImportedTickets, key, 0)?)) == key {
            self.index(Table::Barcodes, &keys::pair(ticket.0, id.0), &digest)?;
        }
        Ok(())
    }

    fn check_ticket_of_file(&mut self, key: &[u8], (): &()) -> Result<(), StoreError> {
        let imported = key.get(size_of::<ImportFile>()..).unwrap_or_default();
        let is_known = self.state.store().get(Table::ImportedTickets, imported)?.is_some();
        self.holds(is_known, || format!("a file lists the ticket {imported:?}, which was not imported"));
        if self.state.is_indexed(Table::ImportsByFile, key)? {
            *self.counted.entry((Table::Imports, import_key(key)?)).or_default() += 1;
        }
        Ok(())
    }

    fn count_till(&mut self, key: &[u8], till: &Till) -> Result<(), StoreError> {
        let (_, method) = till_parts(key).ok_or_else(|| corrupt(Table::Tills, key, "malformed key"))?;
        let show = ShowId(self.id(Table::Tills, key, 0)?);
        self.tills.stored.entry((show, method)).or_default().add(till);
        if self.state.is_indexed(Table::Tills, key)? {
            let key = organiser_till_key(&self.state.row_required(Table::Shows, show.as_bytes())?, key);
            self.tills.of_organisers.entry(key).or_default().add(till);
        }
        Ok(())
    }
}
