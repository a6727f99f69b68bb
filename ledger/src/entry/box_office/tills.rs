//! Money that never reached the provider: what staff take, what they owe, and what they repay.
//!
//! The refunds of an issued order are in its book like any others, so they never exceed its price. But none is ever
//! requested from the provider. Each stays owed until staff record that they have repaid it.

use crate::entities::{IssueMethod, Order, OrderRefund, RefundChannel, RefundReason, RefundStatus, Show, Till};
use crate::entry::Entry;
use crate::id::{ID_BYTES, Id, OrderId, RefundId, ShowId, UserId};
use crate::limits::TILL_SPAN_MS;
use crate::planted::{Bug, at_work};
use crate::refund_book::RefundBook;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the beginning of the keys of a show's or an organiser's tills in the span that contains `time_ms`.
pub(crate) fn till_prefix(owner: Id, time_ms: u64) -> Vec<u8> {
    [&owner.as_bytes()[..], &(time_ms - time_ms % TILL_SPAN_MS).to_be_bytes()].concat()
}

fn till_key(show: ShowId, time_ms: u64, staff: UserId, method: IssueMethod) -> Vec<u8> {
    [&till_prefix(show.0, time_ms)[..], staff.as_bytes(), &[method as u8]].concat()
}

/// Returns the key of `OrganiserTills` that includes the till of `show` at `key`.
pub(crate) fn organiser_till_key(show: &Show, key: &[u8]) -> Vec<u8> {
    [&show.organiser.unwrap_or_default().as_bytes()[..], &key[ID_BYTES..], show.currency.code().as_bytes()].concat()
}

/// Returns the member of staff and the method in the key of a show's or an organiser's till.
pub(crate) fn till_parts(key: &[u8]) -> Option<(UserId, IssueMethod)> {
    Some((UserId(keys::id_at(key, ID_BYTES + 8)?), *IssueMethod::ALL.get(usize::from(*key.get(2 * ID_BYTES + 8)?))?))
}

impl<S: Write> Entry<'_, S> {
    /// Adds to the till of a member of staff, under the method of an issued order.
    pub fn count_in_till(&mut self, order: &Order, staff: UserId, more: Till) -> Result<(), StoreError> {
        let (Some(issued), Some(show)) = (order.issued, order.till_show()) else { return Ok(()) };
        let key = till_key(show, self.now_ms(), staff, issued.method);
        let before: Till = self.state.row(Table::Tills, &key)?.unwrap_or_default();
        let mut till = before;
        till.add(&more);
        self.put_till(&key, &before, &till)
    }

    fn put_till(&mut self, key: &[u8], before: &Till, after: &Till) -> Result<(), StoreError> {
        if self.state.is_indexed(Table::Tills, key)? {
            self.change_organiser_till(key, before, after)?;
        }
        self.state.put(Table::Tills, key, after)
    }

    pub(in crate::entry) fn fill_till(&mut self, key: &[u8], till: &Till) -> Result<(), StoreError> {
        self.change_organiser_till(key, &Till::default(), till)
    }

    fn change_organiser_till(&mut self, key: &[u8], before: &Till, after: &Till) -> Result<(), StoreError> {
        let key = organiser_till_key(self.show_required(ShowId(id_in(Table::Tills, key, 0)?))?, key);
        let mut sum: Till = self.state.row(Table::OrganiserTills, &key)?.unwrap_or_default();
        sum.subtract(before);
        sum.add(after);
        self.state.put(Table::OrganiserTills, &key, &sum)
    }

    /// Takes money that never arrived out of the till in which its order was issued.
    pub fn remove_from_till(&mut self, id: OrderId, amount_minor: u64) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        let (Some(issued), Some(show)) = (order.issued, order.till_show()) else { return Ok(()) };
        let key = till_key(show, order.issued_ms(), issued.staff, issued.method);
        let before: Till = self.state.row_required(Table::Tills, &key)?;
        let mut till = before;
        till.taken_minor -= amount_minor;
        if self.has(Feature::UnpaidTills) && order.tagged.left_till.replace(()).is_none() {
            (till.orders, till.tickets) = (till.orders - 1, till.tickets - order.lines.len() as u64);
            self.state.put(Table::Orders, id.as_bytes(), &order)?;
        }
        self.put_till(&key, &before, &till)
    }

    /// Leaves the owed refunds of an issued order to its box office, and lists the order while it has any.
    pub fn route_to_box_office(&mut self, id: OrderId, order: &Order, book: &mut RefundBook) -> Result<(), StoreError> {
        if order.issued.is_none() {
            return Ok(());
        }
        for (_, refund) in book.refunds.iter_mut().filter(|(_, refund)| refund.status == RefundStatus::Owed) {
            match refund.reason == RefundReason::Cancellation && at_work(Bug::CashRefundedByCard) {
                true => refund.status = RefundStatus::Done,
                false => refund.channel = RefundChannel::BoxOffice,
            }
        }
        self.list_repayments(id, order, &book.refunds)
    }

    /// Lists an issued order or a bank transfer under each show for whose tickets it is owed money, and a bank transfer
    /// also under its organiser.
    pub fn list_repayments(
        &mut self,
        id: OrderId,
        order: &Order,
        refunds: &[(RefundId, OrderRefund)],
    ) -> Result<(), StoreError> {
        for show in order.shows.iter().filter(|_| order.issued.is_some() || order.bank_transfer().is_some()) {
            let is_due = order.bank_money_due() > 0
                || refunds.iter().any(|(_, it)| it.status == RefundStatus::Owed && it.concerns(*show));
            self.state.set_mark(Table::RepaymentsDue, &keys::pair(show.0, id.0), is_due)?;
        }
        if let Some(transfer) = order.bank_transfer().filter(|_| !order.awaits_bank_transfer()) {
            let is_due = transfer.due_minor > 0 || refunds.iter().any(|(_, it)| it.status == RefundStatus::Owed);
            self.state.set_mark(Table::BankTransfersOpen, &keys::pair(transfer.organiser.0, id.0), is_due)?;
        }
        Ok(())
    }

    /// Records that a member of staff has repaid those owed refunds of an issued order that `is_repaid` accepts.
    /// Returns whether there was any.
    pub fn repay(
        &mut self,
        id: OrderId,
        is_repaid: impl Fn(RefundId, &OrderRefund) -> bool,
        staff: UserId,
    ) -> Result<bool, StoreError> {
        let order = self.order_required(id)?;
        let mut refunding = self.open_refunds(id, order.clone())?;
        let mut repaid_minor = 0;
        for (refund_id, refund) in &mut refunding.book.refunds {
            if refund.is_owed_by_box_office() && is_repaid(*refund_id, refund) {
                refund.status = RefundStatus::Done;
                repaid_minor += refund.amount_minor();
            }
        }
        if repaid_minor == 0 {
            return Ok(false);
        }
        self.save_refunds(refunding)?;
        self.count_in_till(&order, staff, Till { repaid_minor, ..Till::default() })?;
        Ok(true)
    }
}
