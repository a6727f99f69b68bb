//! Checks the box office: the indexes of orders and names, and that money which never reached the provider never goes
//! back through it.
//!
//! For every issued order, what was taken equals what is kept, plus what was repaid, plus what is still owed. The tills
//! of a show add up to its issued orders.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::{
    Answers, CancelReason, ImportFile, ImportKey, IssueMethod, Order, OrderStatus, RefundChannel, RefundStatus, Ticket,
    Till, User,
};
use crate::entry::box_office::buyer_names::name_keys;
use crate::entry::box_office::external_ids::external_id_key;
use crate::entry::box_office::tills::till_parts;
use crate::entry::questions::answer_rows::answer_keys;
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
            && (1..=1 + order.exchanged().len()).contains(&order.shows.len());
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
        self.each(Table::Tills, Scan::count_till)?;
        self.each(Table::ImportedTickets, Scan::check_imported_ticket)?;
        self.each(Table::ImportsByFile, Scan::check_ticket_of_file)?;
        let TillRecount { of_orders, stored } = std::mem::take(&mut self.tills);
        self.holds(of_orders == stored, || format!("the tills have {stored:?}, their orders {of_orders:?}"));
        Ok(())
    }

    fn check_buyer_name(&mut self, key: &[u8], name: &str) -> Result<(), StoreError> {
        let buyer = UserId(self.id(Table::BuyerNames, key, 0)?);
        let id = OrderId(self.id(Table::BuyerNames, key, ID_BYTES)?);
        let order: Order = self.state.row_required(Table::Orders, id.as_bytes())?;
        // An erased buyer can have a name that staff have set below version 10. No query returns it.
        self.holds(order.user == buyer, || format!("user {buyer} has a name in order {id}, and is not its buyer"));
        name_keys(id, &order, name).iter().try_for_each(|key| self.index(Table::OrdersByName, key, &()))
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
        Ok(())
    }

    fn check_answers(&mut self, key: &[u8], answers: &Answers) -> Result<(), StoreError> {
        let giver = UserId(self.id(Table::Answers, key, 0)?);
        let id = OrderId(self.id(Table::Answers, key, ID_BYTES)?);
        let user: User = self.state.row_required(Table::Users, giver.as_bytes())?;
        let has_values = !answers.given.is_empty() && answers.given.iter().all(|answer| !answer.value.is_empty());
        self.holds(has_values && !user.erased, || {
            format!("user {giver} is erased, or has empty answers in order {id}")
        });
        answer_keys(giver, id, answers).iter().try_for_each(|key| self.index(Table::OrdersByName, key, &()))
    }

    fn count_till(&mut self, key: &[u8], till: &Till) -> Result<(), StoreError> {
        let (_, method) = till_parts(key).ok_or_else(|| corrupt(Table::Tills, key, "malformed key"))?;
        let show = ShowId(self.id(Table::Tills, key, 0)?);
        self.tills.stored.entry((show, method)).or_default().add(till);
        Ok(())
    }
}
