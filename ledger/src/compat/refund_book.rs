//! Turns the sums and flags of versions 1 to 6 into refunds, with the same amounts.

use crate::entities::{
    Dispute, Order, OrderStatus, Payment, PaymentStatus, PaymentStep, Refund, RefundChannel, RefundReason, RefundStatus,
};
use crate::refund_book::sources::Source;
use crate::refund_book::{Mint, RefundBook, shares};

impl RefundBook {
    /// Records what the sales count as refunded beyond the refunds: money that went back at the provider, by a refund
    /// of the whole order, or by a lost dispute. It adds nothing to a book that has them.
    pub fn adopt_sums(&mut self, mint: Mint, payment: &Payment) {
        let outside: Vec<u64> = self.lines.iter_mut().map(|line| std::mem::take(&mut line.outside_minor)).collect();
        let outside_minor: u64 = outside.iter().sum();
        let refunded_minor = match payment.dispute {
            Some(Dispute::Lost) => payment.refunded_minor.saturating_sub(self.done_total()).min(outside_minor),
            _ => outside_minor,
        };
        let refunded = shares(refunded_minor, &outside, self.step);
        let disputed = outside.iter().zip(&refunded).map(|(all, refunded)| all - refunded).collect();
        for (channel, amounts) in [(RefundChannel::Provider, refunded), (RefundChannel::Dispute, disputed)] {
            if amounts.iter().any(|amount_minor| *amount_minor > 0) {
                self.push(mint(), RefundReason::Provider, self.lines_of(&amounts)).go_by(channel, RefundStatus::Done);
            }
        }
    }

    /// Records the refund of a whole order that only its payment's flags describe. One that the provider may not have
    /// yet gets the status `unsent`.
    ///
    /// A failed refund of an order that is still complete is left out, because it may have been any part of the price.
    /// The provider knows its amount.
    pub fn adopt_flags(&mut self, mint: Mint, order: &Order, payment: &Payment, unsent: RefundStatus) {
        if order.refunds.count > 0 || self.left_total() == 0 {
            return;
        }
        match (payment.status, payment.next, &payment.refund) {
            // Version 1 stored no amount.
            (PaymentStatus::Refunded, ..) => {
                self.add_done(mint, u64::MAX, RefundChannel::Provider, &[Source::Left]);
            }
            (_, Some(PaymentStep::Refund), refund) => {
                let whole = self.add_whole(mint);
                whole.status = if *refund == Some(Refund::Pending) { RefundStatus::Pending } else { unsent };
                whole.untagged = true;
            }
            (_, _, Some(Refund::Failed { reason })) if order.status == OrderStatus::Refunded => {
                self.add_whole(mint).fail(reason);
            }
            _ => {}
        }
    }
}

/// Returns whether an order has not followed its payment, because versions below 2 and 4 did not end it with a refund
/// and a lost dispute. The migration leaves such an order as it is; nothing is owed for it.
pub(crate) fn lags_behind(order: &Order, payment: &Payment) -> bool {
    let is_back = payment.status == PaymentStatus::Refunded || payment.dispute == Some(Dispute::Lost);
    is_back && order.refunds.count == 0 && order.refunded_minor < payment.amount_minor
}
