//! The bounds on what the provider reports, and the rows of lost charges. Since version 7 of the cluster.

use crate::command::{ReportedRefund, ReportedState};
use crate::entities::{Journal, LostCharge, OrderRefund, PaymentStatus};
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, RefundId};
use crate::limits::REFUNDS_PER_CHARGE_MAX;
use crate::money::Currency;
use crate::outcome::{Bound, Field, Refusal};
use crate::query;
use crate::refund_book::RefundBook;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::check_provider_text;
use crate::version::Feature;

const TOO_MANY: Refusal = Refusal::TooMany { what: Bound::Refunds, max: REFUNDS_PER_CHARGE_MAX as u32 };

pub(crate) fn check_reported(refunds: &[ReportedRefund]) -> Result<(), Refusal> {
    if refunds.len() > REFUNDS_PER_CHARGE_MAX {
        return Err(TOO_MANY);
    }
    refunds.iter().try_for_each(|refund| match &refund.state {
        ReportedState::Failed(failure) => {
            check_provider_text(&refund.id, Field::IntentId).and(check_provider_text(failure, Field::Failure))
        }
        ReportedState::Pending | ReportedState::Done => check_provider_text(&refund.id, Field::IntentId),
    })
}

/// Rejects a book to which the provider has added more refunds than a charge may have.
pub(crate) fn check_room(book: &RefundBook) -> Result<(), Refusal> {
    if book.refunds.len() > REFUNDS_PER_CHARGE_MAX { Err(TOO_MANY) } else { Ok(()) }
}

pub(crate) fn check_journal_room(journal: &Journal) -> Result<(), Refusal> {
    if journal.repayments.len() > REFUNDS_PER_CHARGE_MAX { Err(TOO_MANY) } else { Ok(()) }
}

/// Returns the lost charge that a report is about, or `None` if it has paid for its order.
pub(crate) fn reported_charge<S: Write>(
    entry: &Entry<S>,
    intent_id: &str,
    found: Option<(OrderId, u64, Currency)>,
) -> Result<Option<LostCharge>, Stop> {
    if let Some(mut stored) = query::lost_charge(entry.state, intent_id)? {
        // It may yet complete its order, whose payment then needs this report.
        if stored.tagged.in_transit.take().is_some() && found.is_none() {
            return Err(Refusal::PaymentConflict.into());
        }
        return Ok(Some(stored));
    }
    let (order, amount_minor, currency) = found.ok_or(Refusal::PaymentNotFound)?;
    Ok((!is_paid_by(entry, order, intent_id)?)
        .then(|| LostCharge::found(order, amount_minor, currency, entry.now_ms())))
}

/// Returns whether a payment of the order accounts for the charge's money.
fn is_paid_by<S: Write>(entry: &Entry<S>, order: OrderId, intent_id: &str) -> Result<bool, StoreError> {
    for id in entry.order(order)?.map(|order| order.payments).unwrap_or_default() {
        let named = entry.payment(id)?.filter(|payment| payment.intent_id.as_deref() == Some(intent_id));
        if named.is_some_and(|payment| !matches!(payment.status, PaymentStatus::Voided | PaymentStatus::Declined)) {
            return Ok(true);
        }
    }
    Ok(false)
}

impl<S: Write> Entry<'_, S> {
    /// Writes a lost charge with the refunds of `book`, and the status that follows from them. Returns whether that has
    /// changed anything. `is_kept`: an operator has decided to keep what is left.
    pub fn save_lost_charge(
        &mut self,
        intent_id: &str,
        mut charge: LostCharge,
        mut book: RefundBook,
        is_kept: bool,
    ) -> Result<bool, StoreError> {
        let key = intent_id.as_bytes();
        // One without money matters only for the provider's id, which must not count again.
        book.refunds.retain(|(_, refund)| refund.amount_minor() > 0 || refund.reference.is_some());
        book.complete_empty();
        if let Some(journal) = &mut charge.tagged.journal {
            journal.update_holds(&mut book);
            // The row stores no tagged fields of its refunds, so only the journal says what they wait for.
            book.refunds.iter_mut().for_each(|(_, refund)| refund.tagged.hold = None);
        }
        assert!(book.account(charge.amount_minor).is_balanced(), "the refunds of {intent_id} fit its charge");
        for (id, refund) in &mut book.refunds {
            let stored = charge.refunds.iter().find(|(other, _)| other == id).map(|(_, stored)| stored);
            if stored != Some(refund) {
                self.stamp_refund(*id, stored, refund);
            }
        }
        let charge = LostCharge { status: charge.status_with(&book, is_kept), refunds: book.refunds, ..charge };
        if self.state.row(Table::LostCharges, key)?.as_ref() == Some(&charge) {
            return Ok(false);
        }
        self.state.set_mark(Table::LostChargesUnsettled, key, !charge.status.is_settled())?;
        if self.has(Feature::LateRefunds) {
            self.follow_late_money(intent_id, &charge)?;
        }
        self.state.put(Table::LostCharges, key, &charge).map(|()| true)
    }

    /// Forgets a lost charge if it is in transit, and returns whether it was.
    pub fn end_transit(&mut self, intent_id: &str) -> Result<bool, StoreError> {
        let key = intent_id.as_bytes();
        if !self.state.row::<LostCharge>(Table::LostCharges, key)?.is_some_and(|charge| charge.is_in_transit()) {
            return Ok(false);
        }
        self.state.set_mark(Table::LostChargesUnsettled, key, false)?;
        self.state.remove(Table::LostCharges, key).map(|()| true)
    }

    /// Gives a new or changed refund its version and its times.
    pub(super) fn stamp_refund(&self, id: RefundId, stored: Option<&OrderRefund>, refund: &mut OrderRefund) {
        refund.changed_ms = self.now_ms();
        refund.created_ms = stored.map_or(self.now_ms(), |stored| stored.created_ms);
        refund.version = stored.map_or(0, |stored| self.next_version(id.0, stored.version));
    }
}
