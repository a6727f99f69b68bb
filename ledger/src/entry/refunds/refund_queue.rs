//! The rows of refunds with their events and sums, and the queue in front of the payments service. Since version 6 of
//! the cluster.
//!
//! At most [`REFUNDS_REQUESTED_MAX`] refunds wait for the service at a time, so the refunds of a cancelled show leave
//! most of the provider's rate limit to buyers. They also queue behind all other refunds.

use std::collections::BTreeMap;

use crate::entities::{Order, OrderRefund, RefundHold, RefundReason, RefundStatus, RefundSum, RefundSums};
use crate::entry::Entry;
use crate::entry::emit::Emitted;
use crate::event::{EventBody, EventType, More};
use crate::id::{OrderId, RefundId, ShowId};
use crate::limits::REFUNDS_REQUESTED_MAX;
use crate::money::Currency;
use crate::refund_book::RefundBook;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The lanes of the queue, in the order in which they are served. The numbers are part of stored keys.
const SINGLE: u8 = 0;
const CANCELLATIONS: u8 = 1;

pub(crate) fn queue_key(lane: u8, order: OrderId) -> Vec<u8> {
    [&[lane][..], order.as_bytes()].concat()
}

/// Returns the lane in which an order waits, or `None` if it has no refund that could be requested now.
pub(crate) fn lane(book: &RefundBook, is_captured: bool) -> Option<u8> {
    let lane = |reason| if reason == RefundReason::Cancellation { CANCELLATIONS } else { SINGLE };
    let owed = || book.with_status(RefundStatus::Owed).map(|(_, refund)| refund).filter(|it| !it.is_uncovered());
    let first = owed().map(|refund| lane(refund.reason)).min();
    let is_held = owed().any(|refund| refund.tagged.hold.is_some());
    first.filter(|_| is_captured && !is_held && book.current().is_none())
}

pub(crate) fn sums_key(show: ShowId, currency: Currency) -> Vec<u8> {
    keys::text(show.0, currency.code())
}

/// Returns the keys of the sums in which a refund is counted, each with its amount. What a box office owes is left
/// out, because it does not move by itself. It has its own list.
pub(crate) fn amounts_by_show(refund: &OrderRefund) -> BTreeMap<Vec<u8>, u64> {
    let mut amounts = BTreeMap::new();
    let is_counted = !refund.is_owed_by_box_office() && refund.tagged.undoes_import.is_none();
    for line in refund.lines.iter().filter(|line| line.amount_minor > 0 && is_counted) {
        if let Some(show) = line.show {
            *amounts.entry(sums_key(show, refund.currency)).or_default() += line.amount_minor;
        }
    }
    amounts
}

impl<S: Write> Entry<'_, S> {
    /// Writes a new or changed refund, after its order has followed it.
    pub(in crate::entry) fn write_refund(
        &mut self,
        (order_id, order): (OrderId, &Order),
        id: RefundId,
        stored: Option<&OrderRefund>,
        mut refund: OrderRefund,
    ) -> Result<(), StoreError> {
        self.stamp_refund(id, stored, &mut refund);
        self.scope_refund(stored, &mut refund)?;
        if refund.status == RefundStatus::Done && stored.is_none_or(|stored| stored.status != RefundStatus::Done) {
            refund.order_version = Some(order.version);
        }
        if let Some(stored) = stored {
            self.count_refund(stored, -1)?;
        }
        self.count_refund(&refund, 1)?;
        let body = EventBody::Refund {
            order: order_id,
            payment: order.payments.last().copied(),
            user: order.user,
            reason: refund.reason,
            status: refund.status,
            lines: refund.lines.clone(),
            currency: refund.currency,
            attempt: refund.attempt,
            failure: refund.failure.clone(),
        };
        let has_records = Feature::RefundRecords.enabled(self.state.meta.version);
        let began_outside = refund.reason == RefundReason::Provider && !refund.recovered;
        let began_earlier = refund.untagged || refund.status == RefundStatus::Failed || refund.reference.is_some();
        let event_type = match stored {
            Some(_) => EventType::RefundUpdated,
            None if has_records && (began_outside || began_earlier) => EventType::RefundRecorded,
            None => EventType::RefundRequested,
        };
        let is_unpaid = refund.tagged.unpaid.is_some();
        let undoes_import = refund.tagged.undoes_import.is_some();
        let more = if (is_unpaid || undoes_import) && self.has(Feature::RefundsWithoutMoney) {
            More::RefundWithoutMoney { channel: refund.channel, is_unpaid, undoes_import }
        } else if has_records {
            More::Refund { channel: refund.channel }
        } else {
            More::Nothing
        };
        self.emit(Emitted { event_type, entity: id.0, version: refund.version, body, more })?;
        self.state.put(Table::Refunds, &keys::pair(order_id.0, id.0), &refund)
    }

    /// Adds a refund to the counters, or takes it from them if `sign` is -1.
    pub(in crate::entry) fn count_refund(&mut self, refund: &OrderRefund, sign: i64) -> Result<(), StoreError> {
        let count = self.meta().shows.refunds.of(refund.status);
        *count = count.saturating_add_signed(sign);
        if refund.tagged.hold == Some(RefundHold::Balance) {
            let key = refund.currency.code().as_bytes();
            let mut held: RefundSum = self.state.row(Table::RefundsHeld, key)?.unwrap_or_default();
            held.count(sign, refund.amount_minor());
            match held.refunds {
                0 => self.state.remove(Table::RefundsHeld, key)?,
                _ => self.state.put(Table::RefundsHeld, key, &held)?,
            }
        }
        for (key, amount_minor) in amounts_by_show(refund) {
            let mut sums: RefundSums = self.state.row(Table::RefundSums, &key)?.unwrap_or_default();
            sums.of(refund.status).count(sign, amount_minor);
            match sums == RefundSums::default() {
                true => self.state.remove(Table::RefundSums, &key)?,
                false => self.state.put(Table::RefundSums, &key, &sums)?,
            }
        }
        Ok(())
    }

    /// Puts an order into its lane of the queue, or takes it out.
    pub(in crate::entry) fn queue_refunds(
        &mut self,
        id: OrderId,
        book: &RefundBook,
        is_captured: bool,
    ) -> Result<(), StoreError> {
        let wanted = lane(book, is_captured);
        for lane in [SINGLE, CANCELLATIONS] {
            let is = wanted == Some(lane);
            let was = self.state.set_mark(Table::RefundQueue, &queue_key(lane, id), is)?;
            let queued = &mut self.meta().shows.refunds.orders_queued;
            *queued = *queued + u64::from(is) - u64::from(was);
        }
        Ok(())
    }

    /// Requests the oldest owed refund of the first orders in the queue, as far as there is room. It fills all the
    /// room, so nothing stays due for a later entry.
    pub fn sweep_refunds(&mut self) -> Result<(), StoreError> {
        let counts = self.state.meta.shows.refunds;
        let room = REFUNDS_REQUESTED_MAX.saturating_sub(counts.requested).min(counts.orders_queued);
        if room == 0 {
            return Ok(());
        }
        for id in self.state.ids_under(Table::RefundQueue, &[], room as usize)?.into_iter().map(OrderId) {
            let mut refunding = self.open_refunds(id, self.order_required(id)?)?;
            let mut refunds = refunding.book.refunds.iter_mut().map(|(_, refund)| refund);
            let owed = refunds.find(|refund| refund.status == RefundStatus::Owed && !refund.is_uncovered());
            owed.expect("a queued order has an owed refund").status = RefundStatus::Requested;
            self.save_refunds(refunding)?;
        }
        Ok(())
    }
}
