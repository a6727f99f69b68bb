//! Refunds of single tickets or of an amount: reads and owes them. Since version 6 of the cluster.
//!
//! A command opens the order's [`Refunding`], changes its [book](crate::refund_book), and has `save.rs` write it.
//!
//! Since version 7, the book of every captured payment is complete once it is open: see `compat/refund_book.rs`.

use crate::entities::{
    Dispute, Order, OrderStatus, Payment, PaymentStatus, Refund, RefundChannel, RefundReason, RefundStatus,
};
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, PaymentId, RefundId, TicketId};
use crate::journal::DividedMovement;
use crate::limits::REFUNDS_REQUESTED_MAX;
use crate::outcome::{Refusal, Reply};
use crate::refund_book::{Mint, RefundBook};
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// A paid order while its refunds are changed.
pub(crate) struct Refunding {
    pub id: OrderId,
    pub order: Order,
    /// `None` for an order that cost nothing, or that staff have issued.
    pub payment: Option<(PaymentId, Payment)>,
    pub book: RefundBook,
    /// The sum of the refunds that were made at the provider, without the ledger.
    pub outside_minor: u64,
    /// Whether the cluster is at version 7, so that such refunds are in the book too.
    pub has_records: bool,
    /// The provider's code for a refund that failed before version 7, while its amount is not known.
    pub failure_without_amount: Option<String>,
    /// Tickets that go back whatever becomes of their money.
    pub retired: Vec<TicketId>,
    /// The movements that the payment's journal has got.
    pub moved: Vec<DividedMovement>,
    pub(super) stored: RefundBook,
    /// The book as the sales count it.
    pub(super) counted: RefundBook,
}

impl Refunding {
    pub fn is_captured(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.is_captured())
    }

    pub(super) fn has_journal(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.journal().is_some())
    }

    /// Drops a refund of version 1 that only its payment's status describes, so that the provider's report books it.
    pub fn forget_unbooked(&mut self) {
        self.book.refunds.retain(|(id, it)| it.status != RefundStatus::Done || self.counted.get(*id).is_some());
    }

    pub fn is_charged_back(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.dispute == Some(Dispute::Lost))
    }

    /// Returns whether the whole order is refunded, or being refunded, by the rules of version 5.
    pub fn is_refunded_whole(&self) -> bool {
        self.book.refunds.is_empty() && self.payment.as_ref().is_some_and(|(_, payment)| payment.is_given_back())
    }

    /// Returns the reply that names the payment. The caller has checked that there is one.
    pub fn reply(&self) -> Reply {
        Reply::Payment { payment: self.payment.as_ref().expect("the refunds of a payment").0, order: self.id }
    }

    pub fn has_changed(&self) -> bool {
        self.book != self.stored
    }

    /// Returns the amount that our own requests have returned.
    pub fn own_minor(&self) -> u64 {
        self.book.done_by(RefundChannel::Ledger)
    }

    /// Returns the amount that the payment counts as refunded: all that the provider has returned, apart from a
    /// dispute about the whole charge.
    pub(super) fn refunded_minor(&self) -> u64 {
        let disputed_minor = if self.is_charged_back() { 0 } else { self.book.done_by(RefundChannel::Dispute) };
        let recorded_minor = self.book.done_by(RefundChannel::Provider) + disputed_minor;
        self.own_minor() + if self.has_records { recorded_minor } else { self.outside_minor }
    }

    pub(super) fn is_unpaid(&self) -> bool {
        self.payment.as_ref().is_some_and(|(_, payment)| payment.status == PaymentStatus::Voided)
    }

    /// Brings the book in line with the money that went back outside the ledger.
    pub(super) fn balance(&mut self, mint: Mint) {
        if self.has_records && !self.is_unpaid() {
            if self.is_charged_back() && !self.has_journal() {
                self.book.charge_back(mint);
            }
            return;
        }
        let is_gone = self.is_charged_back() || self.is_unpaid();
        self.book.set_outside(if is_gone { u64::MAX } else { self.outside_minor });
    }

    /// Returns the failed refunds that a refund of these tickets retries. Rejects tickets that are only a part of one.
    pub fn failed_within(&self, tickets: &[TicketId]) -> Result<Vec<RefundId>, Refusal> {
        let mut within = Vec::new();
        for (id, refund) in self.book.with_status(RefundStatus::Failed) {
            let named = refund.lines.iter().filter(|line| tickets.contains(&line.ticket)).count();
            if named == refund.lines.len() {
                within.push(id);
            } else if named > 0 && refund.reason.takes_tickets_back() {
                return Err(Refusal::RefundFailed { refund: id });
            }
        }
        Ok(within)
    }
}

impl<S: Read> State<S> {
    /// Returns the part of a ticket's price that an order has neither refunded nor reserved for a refund.
    pub(crate) fn refundable(&self, id: OrderId, ticket: TicketId) -> Result<u64, StoreError> {
        let order: Order = self.row_required(Table::Orders, id.as_bytes())?;
        let mut lines = order.lines.iter().zip(self.refundable_lines(id, &order)?);
        Ok(lines.find(|(line, _)| line.ticket == ticket).map_or(0, |(_, left_minor)| left_minor))
    }

    pub(crate) fn refundable_lines(&self, id: OrderId, order: &Order) -> Result<Vec<u64>, StoreError> {
        let is_paid = matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded);
        if !is_paid || order.is_refunded_whole(self.last_payment(order)?.as_ref()) {
            return Ok(vec![0; order.lines.len()]);
        }
        let book = self.refund_book(id, order)?;
        Ok(book.lines.iter().map(|line| book.left(line)).collect())
    }

    /// Returns whether a refund in progress will take a ticket of a complete order back.
    pub(crate) fn is_being_refunded(&self, order: &Order, ticket: TicketId) -> Result<bool, StoreError> {
        Ok(order.is_being_refunded(self.last_payment(order)?.as_ref(), ticket))
    }

    pub(crate) fn last_payment(&self, order: &Order) -> Result<Option<Payment>, StoreError> {
        order.payments.last().map(|id| self.row_required(Table::Payments, id.as_bytes())).transpose()
    }
}

impl Order {
    /// Like [`State::is_being_refunded`], for a caller who has the last payment.
    pub(crate) fn is_being_refunded(&self, payment: Option<&Payment>, ticket: TicketId) -> bool {
        self.refunds.refunding.contains(&ticket) || self.is_refunded_whole(payment)
    }

    fn is_refunded_whole(&self, payment: Option<&Payment>) -> bool {
        self.refunds.count == 0 && payment.is_some_and(Payment::is_given_back)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Owes the payer of an order these amounts, each capped at what is left of its ticket's price. Returns `None` if
    /// there is neither money to refund nor a ticket to take back. It changes the order, its payment and its tickets.
    ///
    /// The refund waits for the capture. One without money is done at once. A ticket's resale is refunded only once.
    pub fn owe_refund(
        &mut self,
        order: OrderId,
        amounts: &[(TicketId, u64)],
        reason: RefundReason,
    ) -> Result<Option<RefundId>, StoreError> {
        let row = self.order_required(order)?;
        if !matches!(row.status, OrderStatus::Complete | OrderStatus::Refunded) {
            return Ok(None);
        }
        let mut refunding = self.open_refunds(order, row)?;
        let Some(id) = self.add_refund(&mut refunding, amounts, reason)? else { return Ok(None) };
        self.save_refunds(refunding)?;
        Ok(Some(id))
    }

    /// Refunds what is left of these tickets, and retries their failed refunds. Returns the last refund, or `None` if
    /// there is nothing to do.
    pub fn refund_tickets(
        &mut self,
        mut refunding: Refunding,
        tickets: &[TicketId],
        reason: RefundReason,
    ) -> Result<Option<RefundId>, Stop> {
        let failed = refunding.failed_within(tickets)?;
        for (_, refund) in refunding.book.refunds.iter_mut().filter(|(id, _)| failed.contains(id)) {
            refund.retry();
        }
        let amounts: Vec<_> = tickets.iter().map(|ticket| (*ticket, u64::MAX)).collect();
        let last = self.add_refund(&mut refunding, &amounts, reason)?.or(failed.last().copied());
        if last.is_some() {
            self.save_refunds(refunding)?;
        }
        Ok(last)
    }

    fn add_refund(
        &mut self,
        to: &mut Refunding,
        amounts: &[(TicketId, u64)],
        reason: RefundReason,
    ) -> Result<Option<RefundId>, StoreError> {
        if to.is_refunded_whole() || to.is_charged_back() {
            return Ok(None);
        }
        let book = &to.book;
        let is_resold =
            |ticket| book.refunds.iter().any(|(_, it)| it.reason == reason && it.amount_of(ticket).is_some());
        let capped = |(ticket, amount_minor): &(TicketId, u64)| {
            let line = book.lines.iter().find(|line| line.ticket == *ticket)?;
            let amount_minor = book.left(line).min(*amount_minor);
            let takes = reason.takes_tickets_back() && !to.order.has_returned(*ticket) && !book.is_refunding(*ticket);
            let repeats = reason == RefundReason::Resale && is_resold(*ticket);
            ((amount_minor > 0 || takes) && !repeats).then_some((*ticket, amount_minor))
        };
        let amounts: Vec<_> = amounts.iter().filter_map(capped).collect();
        if amounts.is_empty() {
            return Ok(None);
        }
        let id = RefundId(self.mint());
        let claim = to.book.add(id, reason, &amounts);
        self.hold_if_uncovered((to.id, &to.order), claim)?;
        Ok(Some(id))
    }

    /// Reserves money that came back to the seller for the payer, as a failed refund that an operator can retry.
    /// Below version 7 only.
    pub fn reserve_returned(&mut self, refunding: &mut Refunding, amount_minor: u64, failure: &str) {
        refunding.balance(&mut || RefundId(self.mint()));
        let amounts = refunding.book.divide(amount_minor);
        if !amounts.is_empty() {
            refunding.book.add(RefundId(self.mint()), RefundReason::Provider, &amounts).fail(failure);
        }
    }

    /// Sets the sum of the refunds that were made at the provider. With a `failure`, a decrease stays owed.
    pub fn set_outside_sum(&mut self, refunding: &mut Refunding, outside_minor: u64, failure: Option<&str>) {
        let was_minor = std::mem::replace(&mut refunding.outside_minor, outside_minor);
        if refunding.has_records {
            refunding.book.change_sum(&mut || RefundId(self.mint()), (was_minor, outside_minor), failure);
        } else if let Some(failure) = failure {
            self.reserve_returned(refunding, was_minor.saturating_sub(outside_minor), failure);
        }
    }

    /// Reads the refunds of a paid order. It writes nothing.
    pub fn open_refunds(&mut self, id: OrderId, order: Order) -> Result<Refunding, StoreError> {
        let payment = |id: &PaymentId| Ok((*id, self.state.row_required(Table::Payments, id.as_bytes())?));
        let payment: Option<(PaymentId, Payment)> = order.payments.last().map(payment).transpose()?;
        let book = self.state.refund_book(id, &order)?;
        let mut refunding = Refunding {
            id,
            order,
            outside_minor: payment.as_ref().map_or(0, |(_, it)| it.refunded_minor.saturating_sub(book.done_total())),
            payment,
            has_records: Feature::RefundRecords.enabled(self.state.meta.version),
            failure_without_amount: None,
            retired: Vec::new(),
            moved: Vec::new(),
            stored: book.clone(),
            counted: book.clone(),
            book,
        };
        if refunding.has_records && refunding.is_captured() && !refunding.has_journal() {
            self.adopt_earlier(&mut refunding);
        }
        Ok(refunding)
    }

    /// Adds the refunds that earlier versions have stored as sums and flags.
    fn adopt_earlier(&mut self, refunding: &mut Refunding) {
        let Refunding { order, payment: Some((_, payment)), book, .. } = refunding else { return };
        let has_room = self.state.meta.shows.refunds.requested < REFUNDS_REQUESTED_MAX;
        let mint = &mut || RefundId(self.mint());
        book.adopt_sums(mint, payment);
        refunding.counted = book.clone();
        book.adopt_flags(mint, order, payment, if has_room { RefundStatus::Requested } else { RefundStatus::Owed });
        if let (Some(Refund::Failed { reason }), None) =
            (&payment.refund, book.with_status(RefundStatus::Failed).next())
        {
            refunding.failure_without_amount = Some(reason.clone());
        }
        refunding.outside_minor = refunding.refunded_minor() - refunding.own_minor();
    }

    /// Reads the refunds of a captured payment's order, for a record of a payments service before version 8. Returns
    /// `None` for any other payment, and below version 7 for one whose order has none.
    ///
    /// Such a record lacks the provider's id or amount, so a payment with a journal rejects it.
    pub fn itemised_refunds(&mut self, payment: &Payment) -> Result<Option<Refunding>, Stop> {
        if payment.journal().is_some() {
            return Err(Refusal::PaymentConflict.into());
        }
        let version = self.state.meta.version;
        if !payment.is_captured() || !Feature::LineRefunds.enabled(version) {
            return Ok(None);
        }
        let order = self.order_required(payment.order)?;
        let is_itemised = order.refunds.count > 0 || Feature::RefundRecords.enabled(version);
        Ok(is_itemised.then(|| self.open_refunds(payment.order, order)).transpose()?)
    }
}
