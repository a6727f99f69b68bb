//! Writes balances, statements and payouts.

use super::IndexRows;
use crate::card_amounts;
use crate::entities::{
    ACCOUNT_RESTRICTED, Balance, BalanceKey, BalanceTotals, CURRENCY_NOT_SETTLED, PayoutRequest, Personal,
    StatementKind, StatementRow, StatementSource, User,
};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::News;
use crate::id::{PayoutId, UserId};
use crate::limits::PAYOUT_MINOR_MAX;
use crate::money::Currency;
use crate::outcome::{Field, PayoutRefusal, Refusal, Reply};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn index_rows(key: BalanceKey, balance: &Balance) -> IndexRows {
    let failure = balance.failure.as_deref();
    let needs_operator = failure.is_some_and(|failure| ![ACCOUNT_RESTRICTED, CURRENCY_NOT_SETTLED].contains(&failure));
    let tables = [
        (balance.due_minor > 0).then_some(Table::BalancesDue),
        balance.request.is_some().then_some(Table::PayoutsOpen),
        needs_operator.then_some(Table::PayoutsFailed),
        balance.tagged.uncovered_minor.map(|_| Table::BalancesUncovered),
    ];
    tables.into_iter().flatten().map(|table| (table, key.bytes().to_vec())).collect()
}

pub(crate) fn reference_key(key: BalanceKey, reference: &str) -> Vec<u8> {
    [&keys::payee(key.provider, key.seller), reference.as_bytes()].concat()
}

impl Balance {
    /// Returns the balance as it counts for its seller. While they are banned, nothing is due to them.
    pub(crate) fn of_seller(self, seller: &User) -> Balance {
        let held_minor = if seller.banned { self.due_minor.max(0) } else { 0 };
        Balance { pending_minor: self.pending_minor + held_minor, due_minor: self.due_minor - held_minor, ..self }
    }
}

impl<S: Read> State<S> {
    pub(crate) fn balance(&self, key: BalanceKey) -> Result<Balance, StoreError> {
        Ok(self.row(Table::Balances, &key.bytes())?.unwrap_or_default())
    }

    pub(crate) fn has_payout(&self, key: BalanceKey, reference: &str) -> Result<bool, StoreError> {
        Ok(self.store.get(Table::PayoutReferences, &reference_key(key, reference))?.is_some())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the key of a balance that an operator names.
    pub fn named_balance(&mut self, caller: &Caller, seller: UserId, currency: Currency) -> Result<BalanceKey, Stop> {
        caller.operator()?;
        self.user(seller)?.ok_or(Refusal::UserNotFound)?;
        if !self.state.fronts.has_payouts {
            return Err(PayoutRefusal::Off.into());
        }
        Ok(BalanceKey { provider: self.state.deployment()?.provider, seller, currency })
    }

    pub fn change_balance(&mut self, key: BalanceKey, change: impl FnOnce(&mut Balance)) -> Result<(), StoreError> {
        let was = self.state.balance(key)?;
        let mut balance = was.clone();
        change(&mut balance);
        balance.failure.take_if(|_| balance.due_minor <= 0 && balance.request.is_none());
        let mut totals: BalanceTotals = self.state.row(Table::BalanceTotals, &key.of_totals())?.unwrap_or_default();
        totals.count(&was, -1);
        totals.count(&balance, 1);
        self.state.put(Table::BalanceTotals, &key.of_totals(), &totals)?;
        self.reindex_payouts(&index_rows(key, &was), &index_rows(key, &balance))?;
        if was != balance && was.tagged.uncovered_minor.or(balance.tagged.uncovered_minor).is_some() {
            self.state.set_mark(Table::BalancesToCover, &key.bytes(), true)?;
            self.state.fronts.payout_ms = Some(0);
        }
        self.state.put(Table::Balances, &key.bytes(), &balance)
    }

    /// Adds a row, unless its amount is 0. The caller changes the balance.
    pub fn add_statement_row(
        &mut self,
        key: BalanceKey,
        kind: StatementKind,
        amount_minor: i64,
        source: StatementSource,
    ) -> Result<(), StoreError> {
        if amount_minor == 0 {
            return Ok(());
        }
        let row = StatementRow { kind, amount_minor, currency: key.currency, at_ms: self.now_ms(), source };
        let row_key = [&keys::payee(key.provider, key.seller)[..], self.mint().as_bytes()].concat();
        if kind == StatementKind::Fee && self.state.counts_fee(&row_key)? {
            self.count_fee(key, amount_minor)?;
        }
        self.state.insert(Table::Statements, &row_key, &row)
    }

    /// Adds a fee to the operator's sum. `amount_minor` has the sign of the seller's statement.
    pub(super) fn count_fee(&mut self, key: BalanceKey, amount_minor: i64) -> Result<(), StoreError> {
        let sum_minor: i64 = self.state.row(Table::FeeTotals, &key.of_totals())?.unwrap_or(0);
        self.state.put(Table::FeeTotals, &key.of_totals(), &(sum_minor - amount_minor))
    }

    /// Returns the seller's address for the books. After an erasure, it is that of their last payout.
    fn payee(&self, key: BalanceKey) -> Result<Option<String>, StoreError> {
        if !self.has(Feature::GuardedBalances) {
            return Ok(None);
        }
        match self.state.row::<Personal>(Table::Personal, key.seller.as_bytes())? {
            Some(personal) => Ok(Some(personal.email)),
            None => Ok(self.state.balance(key)?.tagged.payee),
        }
    }

    /// Returns the source of the row for a payout, or without one for a reversal.
    pub(super) fn movement(
        &self,
        key: BalanceKey,
        payout: Option<PayoutId>,
        reference: &str,
    ) -> Result<StatementSource, StoreError> {
        Ok(match payout {
            Some(payout) if !self.has(Feature::GuardedBalances) => StatementSource::Payout(payout, reference.into()),
            _ => StatementSource::Movement { payout, reference: reference.into(), payee: self.payee(key)? },
        })
    }

    /// Returns what may be paid out of a balance now.
    pub fn payable_minor(&mut self, key: BalanceKey) -> Result<u64, Stop> {
        let balance = self.state.balance(key)?.of_seller(&self.user_required(key.seller)?);
        if balance.request.is_some() {
            return Err(PayoutRefusal::InProgress.into());
        }
        if self.state.balances_lag()? {
            return Err(PayoutRefusal::Updating.into());
        }
        Ok(balance.due_minor.max(0).unsigned_abs())
    }

    /// Requests the transfer of what is due, as far as the provider can move it.
    pub fn request_payout(&mut self, key: BalanceKey) -> Decided {
        if !self.state.payout_control()?.may_transfer() {
            return Err(PayoutRefusal::Paused.into());
        }
        let due_minor = self.payable_minor(key)?;
        self.check_expected_amount(due_minor, key.currency)?;
        let due_minor = due_minor.min(PAYOUT_MINOR_MAX);
        let account = self.state.payout_account(key.provider, key.seller)?.connected.filter(|it| it.is_ready);
        let account = account.ok_or(PayoutRefusal::AccountNotReady)?.id;
        let amount_minor = due_minor - due_minor % card_amounts::step(key.currency);
        if amount_minor == 0 {
            return Err(PayoutRefusal::ExceedsDue.into());
        }
        let payout = PayoutId(self.mint());
        let request = PayoutRequest { id: payout, amount_minor, account, requested_ms: self.now_ms() };
        self.change_balance(key, |balance| (balance.request, balance.failure) = (Some(request), None))?;
        self.notify(key.seller, News::PayoutRequested { payout, amount_minor, currency: key.currency })?;
        Ok(Reply::Payout { payout, amount_minor })
    }

    /// Records money that goes to a seller under a new reference, and closes its request.
    pub fn record_payout(&mut self, key: BalanceKey, payout: PayoutId, amount_minor: u64, reference: &str) -> Decided {
        if !(1..=PAYOUT_MINOR_MAX).contains(&amount_minor) {
            return Err(Refusal::Invalid { field: Field::Amount }.into());
        }
        let paid_minor = amount_minor as i64;
        self.state.mark(Table::PayoutReferences, &reference_key(key, reference))?;
        let (source, payee) = (self.movement(key, Some(payout), reference)?, self.payee(key)?);
        self.add_statement_row(key, StatementKind::Payout, -paid_minor, source)?;
        self.change_balance(key, |balance| {
            balance.tagged.payee = payee;
            balance.due_minor -= paid_minor;
            balance.paid_out_minor += paid_minor;
            balance.request.take_if(|request| request.id == payout);
            balance.failure = None;
        })?;
        self.notify(key.seller, News::PaidOut { payout, amount_minor, currency: key.currency })?;
        Ok(Reply::Payout { payout, amount_minor })
    }

    /// Rejects the erasure of a seller who has a balance, or a ticket to send.
    pub fn check_balances_settled(&self, seller: UserId) -> Result<(), Stop> {
        let payee = keys::payee(self.state.deployment()?.provider, seller);
        let mut is_open = !self.state.keys(Table::DeliveriesBySeller, seller.as_bytes(), 1)?.is_empty();
        for key in self.state.keys(Table::Balances, &payee, usize::MAX)? {
            let balance: Balance = self.state.row_required(Table::Balances, &key)?;
            is_open |= balance.pending_minor != 0 || balance.due_minor != 0 || balance.request.is_some();
        }
        if is_open { Err(PayoutRefusal::BalanceOpen.into()) } else { Ok(()) }
    }
}
