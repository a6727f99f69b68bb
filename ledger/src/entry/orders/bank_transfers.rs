//! Keeps the orders that are paid by bank transfer: their indexes, their reminders, and the money that goes back. Since
//! version 11 of the cluster.
//!
//! Stories: "bank transfers follow their show", "a restore loses the confirmation of a transfer",
//! "an earlier start shortens bank transfers".

use crate::entities::{BankAccess, BankTerms, BankTransfer, Order, Payment, PaymentStatus};
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{OrderId, UserId};
use crate::limits::{DAYS_TO_PAY_MAX, JOB_ROWS_PER_ENTRY_MAX};
use crate::outcome::{BankField, BankRefusal, Refusal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) type IndexRows = Vec<(Table, Vec<u8>)>;

impl From<BankRefusal> for Stop {
    fn from(refusal: BankRefusal) -> Stop {
        Stop::Refused(Refusal::Bank(refusal))
    }
}

/// Returns the index rows that follow from an order's bank transfer. `list_repayments` keeps that of an order which is owed
/// money.
pub(crate) fn index_rows(id: OrderId, order: &Order) -> IndexRows {
    let Some(transfer) = order.bank_transfer() else { return Vec::new() };
    let key = keys::pair(transfer.organiser.0, id.0).to_vec();
    let mut rows = vec![(Table::BankTransfers, key.clone())];
    if order.awaits_bank_transfer() {
        rows.push((Table::BankTransfersOpen, key));
    }
    if order.awaits_bank_transfer() && !transfer.is_reminded {
        rows.push((Table::BankTransfersByTime, keys::deadline(transfer.pay_by_ms, id.0).to_vec()));
    }
    rows
}

impl<S: Read> State<S> {
    /// Returns an organiser's bank account, and their permission to use it.
    pub fn bank_access(&self, organiser: UserId) -> Result<BankAccess, StoreError> {
        Ok(self.row(Table::BankAccounts, organiser.as_bytes())?.unwrap_or_default())
    }

    pub(crate) fn read_pay_by_front(&mut self) -> Result<(), StoreError> {
        self.fronts.pay_by_ms = self.first_time_ms(Table::BankTransfersByTime)?;
        Ok(())
    }

    pub(crate) fn bank_transfer_is_overdue(&self) -> bool {
        self.fronts.pay_by_ms.is_some_and(|pay_by_ms| pay_by_ms <= self.meta.now_ms)
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn put_bank_access(&mut self, organiser: UserId, access: &BankAccess) -> Result<(), StoreError> {
        self.state.put(Table::BankAccounts, organiser.as_bytes(), access)
    }

    pub fn check_bank_permission(&self, organiser: UserId) -> Result<(), Stop> {
        if self.state.bank_access(organiser)?.is_permitted { Ok(()) } else { Err(BankRefusal::NotPermitted.into()) }
    }

    /// Checks the new terms of one of an organiser's shows.
    pub fn check_bank_terms(&self, organiser: UserId, terms: Option<BankTerms>) -> Result<(), Stop> {
        let Some(terms) = terms else { return Ok(()) };
        self.check_bank_permission(organiser)?;
        if !(1..=DAYS_TO_PAY_MAX).contains(&terms.days_to_pay) {
            return Err(BankRefusal::Invalid(BankField::DaysToPay).into());
        }
        if !(1..=100).contains(&terms.percent_max) {
            return Err(BankRefusal::Invalid(BankField::PercentMax).into());
        }
        Ok(())
    }

    /// Checks that none of an order's payments may still take the buyer's money.
    pub fn check_no_open_payment(&self, id: OrderId, order: &Order) -> Result<(), Stop> {
        for payment in &order.payments {
            let payment: Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
            if !matches!(payment.status, PaymentStatus::Declined | PaymentStatus::Voided) {
                return Err(Refusal::PaymentInProgress { order: id }.into());
            }
        }
        Ok(())
    }

    /// Lets a live order wait for this transfer. Its tickets then count against the share of their categories.
    pub fn await_bank_transfer(
        &mut self,
        id: OrderId,
        order: &mut Order,
        transfer: BankTransfer,
        starts_ms: u64,
    ) -> Result<(), StoreError> {
        let before = order.bank_transfer();
        self.update_order(id, order, EventType::OrderUpdated, |order| {
            order.tagged.bank_transfer = Some(transfer);
            if before.is_none_or(|before| before.pay_by_ms != transfer.pay_by_ms) {
                order.deadline_ms = transfer.deadline_ms(starts_ms);
            }
        })?;
        if self.has(Feature::OrganiserIndexes) {
            self.index_answers(order.user, id, order, &self.state.answers(order.user, id)?)?;
        }
        for line in order.lines.iter().filter(|_| before.is_none()) {
            let mut ticket = self.ticket_required(line.ticket)?;
            self.update_ticket(line.ticket, &mut ticket, Some(id), |ticket| ticket.tagged.awaits_transfer = Some(()))?;
        }
        Ok(())
    }

    /// Ends the lock of a bank transfer at the start of its show at the latest. Money may be on its way, so it ends no sooner.
    pub fn end_bank_transfer_by(&mut self, id: OrderId, order: &mut Order, starts_ms: u64) -> Result<(), StoreError> {
        let Some(transfer) = order.bank_transfer().filter(|_| order.deadline_ms > starts_ms) else { return Ok(()) };
        let transfer = transfer.due_before(starts_ms, self.now_ms());
        self.update_order(id, order, EventType::OrderUpdated, |order| {
            order.tagged.bank_transfer = Some(transfer);
            order.deadline_ms = starts_ms;
        })
    }

    /// Changes the money that goes back for an ended order, and lists the order while it is owed any.
    pub fn update_bank_money(
        &mut self,
        id: OrderId,
        order: &mut Order,
        transfer: BankTransfer,
    ) -> Result<(), StoreError> {
        self.update_order(id, order, EventType::OrderUpdated, |order| order.tagged.bank_transfer = Some(transfer))?;
        self.list_repayments(id, order, &self.state.refunds_of(id, order)?)
    }

    /// Records that staff have returned the transferred money that bought nothing. Returns whether there was any.
    pub fn repay_bank_money(&mut self, id: OrderId) -> Result<bool, StoreError> {
        let mut order = self.order_required(id)?;
        let Some(before) = order.bank_transfer().filter(|it| it.due_minor > 0) else { return Ok(false) };
        let repaid_minor = before.repaid_minor.saturating_add(before.due_minor);
        self.update_bank_money(id, &mut order, BankTransfer { due_minor: 0, repaid_minor, ..before })?;
        Ok(true)
    }

    /// Replaces the index rows of a changed order.
    pub fn reindex_bank_transfer(&mut self, before: &IndexRows, after: &IndexRows) -> Result<(), StoreError> {
        for (table, key) in before.iter().filter(|row| !after.contains(row)) {
            self.state.unmark(*table, key)?;
        }
        for (table, key) in after.iter().filter(|row| !before.contains(row)) {
            self.state.mark(*table, key)?;
            if *table == Table::BankTransfersByTime {
                let front = &mut self.state.fronts.pay_by_ms;
                *front = keys::time_ms(key).into_iter().chain(*front).min();
            }
        }
        Ok(())
    }

    /// Reminds buyer and organiser of at most `max` overdue transfers. An order whose lock is due ends instead.
    pub fn sweep_bank_transfers(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.bank_transfer_is_overdue() {
            return Ok(());
        }
        let table = Table::BankTransfersByTime;
        for key in self.state.keys(table, &[], max.min(JOB_ROWS_PER_ENTRY_MAX))? {
            if keys::time_ms(&key).is_none_or(|pay_by_ms| pay_by_ms > self.now_ms()) {
                break;
            }
            let id = OrderId(keys::id_at(&key, size_of::<u64>()).ok_or_else(|| corrupt(table, &key, "short key"))?);
            self.reclaim_user(self.order_required(id)?.user)?;
            let mut order = self.order_required(id)?;
            if order.awaits_bank_transfer() {
                self.update_order(id, &mut order, EventType::OrderUpdated, |order| {
                    order.tagged.bank_transfer.iter_mut().for_each(|transfer| transfer.is_reminded = true)
                })?;
            }
        }
        self.state.read_pay_by_front()
    }
}
