//! Books money that goes back to a payer, and money that returns to the seller after that.

use std::collections::BTreeMap;

use super::booked_order::BookedOrder;
use crate::entities::{
    Booking, BookingKind, BookingLine, BookingMethod, MovementKind, Order, OrderRefund, RefundCause, RefundChannel,
    RefundReason, RefundStatus, TaxRate,
};
use crate::entry::Entry;
use crate::id::{OrderId, RefundId, TicketId};
use crate::journal::DividedMovement;
use crate::refund_book::RefundBook;
use crate::storage::store::{StoreError, Write};

/// Money that changes the sales of an order, for one cause.
#[derive(Debug, Clone)]
pub(crate) struct Posting {
    cause: RefundCause,
    /// Whether it did not pass through the provider.
    is_manual: bool,
    refund: Option<RefundId>,
    reference: Option<String>,
    /// What each ticket's payer has got. A negative amount is with the seller again.
    amounts: BTreeMap<TicketId, i64>,
}

impl OrderRefund {
    pub(crate) fn cause(&self) -> RefundCause {
        match (self.channel, self.reason) {
            _ if self.tagged.unpaid.is_some() => RefundCause::NotCaptured,
            (RefundChannel::Dispute, _) => RefundCause::Chargeback,
            (_, RefundReason::Resale) => RefundCause::Resale,
            _ => RefundCause::Refund,
        }
    }
}

impl Posting {
    /// Returns a posting that belongs to no refund.
    pub fn new(cause: RefundCause, amounts: impl IntoIterator<Item = (TicketId, i64)>) -> Posting {
        Posting { cause, is_manual: false, refund: None, reference: None, amounts: amounts.into_iter().collect() }
    }

    /// Returns the money of a refund that is done, multiplied by `sign`.
    fn of_refund((id, refund): &(RefundId, OrderRefund), sign: i64) -> Option<Posting> {
        let amounts = refund.lines.iter().map(|line| (line.ticket, sign * line.amount_minor as i64));
        (refund.status == RefundStatus::Done).then(|| Posting {
            is_manual: refund.channel == RefundChannel::Manual,
            refund: Some(*id),
            reference: refund.reference.clone().filter(|_| refund.channel.is_providers_own()),
            ..Posting::new(refund.cause(), amounts)
        })
    }

    /// Returns the difference between two states of a book: a posting for each refund. Money that only passes from one
    /// refund to another of the same cause and method is left out.
    pub fn between(was: &RefundBook, is: &RefundBook, outside_cause: RefundCause) -> Vec<Posting> {
        let added = is.refunds.iter().filter_map(|refund| Posting::of_refund(refund, 1));
        let undone = was.refunds.iter().filter_map(|refund| Posting::of_refund(refund, -1));
        let mut postings = merged(added.chain(undone), |one, other| one.refund == other.refund);
        let lines = is.lines.iter().zip(&was.lines);
        let outside = lines.map(|(is, was)| (is.ticket, is.outside_minor as i64 - was.outside_minor as i64));
        postings.push(Posting::new(outside_cause, outside));
        postings.retain(Posting::has_money);
        let has_reversal = postings.iter().any(|it| it.amounts.values().any(|amount_minor| *amount_minor < 0));
        merged(postings.into_iter(), |_, _| has_reversal)
    }

    fn has_money(&self) -> bool {
        self.amounts.values().any(|amount_minor| *amount_minor != 0)
    }
}

/// Adds up the postings of one cause and method that `belong_together`, and drops those without money.
fn merged(
    postings: impl Iterator<Item = Posting>,
    belong_together: impl Fn(&Posting, &Posting) -> bool,
) -> Vec<Posting> {
    let mut sums: Vec<Posting> = Vec::new();
    for posting in postings {
        let is_alike = |sum: &Posting| (sum.cause, sum.is_manual) == (posting.cause, posting.is_manual);
        let Some(sum) = sums.iter_mut().find(|sum| is_alike(sum) && belong_together(sum, &posting)) else {
            sums.push(posting);
            continue;
        };
        if sum.refund != posting.refund {
            (sum.refund, sum.reference) = (None, None);
        }
        for (ticket, amount_minor) in posting.amounts {
            *sum.amounts.entry(ticket).or_default() += amount_minor;
        }
    }
    sums.retain(Posting::has_money);
    sums
}

impl<S: Write> Entry<'_, S> {
    /// Books money of an order that has moved, before its sales count it. Each booking gets a number if its sale
    /// has one.
    pub fn book_refunds(
        &mut self,
        id: OrderId,
        order: &Order,
        postings: &[Posting],
        booked_ms: u64,
    ) -> Result<(), StoreError> {
        if !self.has_bookings() || !postings.iter().any(Posting::has_money) {
            return Ok(());
        }
        let mut booked = self.open_bookings(id, order)?;
        self.book_postings(&mut booked, postings, booked_ms)
    }

    /// Books a movement of a journal. What is beyond the price corrects no sale, so it has no tax and no credit note.
    /// It is filed under the order's first ticket with a price.
    pub fn book_movement(&mut self, id: OrderId, order: &Order, moved: &DividedMovement) -> Result<(), StoreError> {
        let (reference, now_ms) = (moved.movement.reference.clone(), self.now_ms());
        let posting = Posting {
            is_manual: moved.movement.kind == MovementKind::BankTransfer,
            refund: moved.claim,
            reference: reference.clone(),
            ..Posting::new(moved.cause, moved.amounts.iter().copied())
        };
        let mut booked = self.open_bookings(id, order)?;
        self.book_postings(&mut booked, &[posting], now_ms)?;
        if moved.overpaid_minor == 0 {
            return Ok(());
        }
        let first = booked.lines.iter().find(|line| line.price_minor > 0).expect("a charge has a price");
        let (ticket, gross_minor) = (first.ticket, moved.overpaid_minor.unsigned_abs());
        let kind = if moved.overpaid_minor > 0 { BookingKind::Refund } else { BookingKind::Reversal };
        let booking = Booking {
            seller: first.seller,
            kind: kind(RefundCause::Overpayment),
            method: booked.method,
            currency: booked.currency,
            booked_ms: now_ms,
            lines: vec![BookingLine {
                ticket,
                tax_rate: TaxRate::default(),
                gross_minor,
                tax_minor: 0,
                is_resale: false,
            }],
            refund: None,
            reference,
            receipt: None,
            issuer: 0,
        };
        self.write_booking(&mut booked, booking)
    }

    pub(super) fn book_postings(
        &mut self,
        booked: &mut BookedOrder,
        postings: &[Posting],
        booked_ms: u64,
    ) -> Result<(), StoreError> {
        // Reversals come first, so that a sale never has more refunds than its price.
        for sign in [-1, 1] {
            for posting in postings {
                for seller in booked.sellers() {
                    let cause = posting.cause;
                    let kind = if sign < 0 { BookingKind::Reversal(cause) } else { BookingKind::Refund(cause) };
                    let booking = booked.booking((seller, kind), booked_ms, |line| {
                        u64::try_from(sign * posting.amounts.get(&line.ticket)?).ok().filter(|minor| *minor > 0)
                    });
                    let Some(booking) = booking else { continue };
                    let is_manual = posting.is_manual && booking.method == BookingMethod::Card;
                    let method = if is_manual { BookingMethod::Manual } else { booking.method };
                    let mut booking =
                        Booking { method, refund: posting.refund, reference: posting.reference.clone(), ..booking };
                    if booked.bookings.iter().any(|sale| sale.seller == seller && sale.receipt.is_some()) {
                        self.issue_correction(&mut booking)?;
                    }
                    self.write_booking(booked, booking)?;
                }
            }
        }
        Ok(())
    }
}
