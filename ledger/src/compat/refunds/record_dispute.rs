//! `RecordDispute`: records a buyer's complaint at their bank, or the bank's decision. Since version 2 of the cluster.
//!
//! If the message about the opening arrives after the decision, it changes nothing.
//!
//! Before version 4 the order does not change. Since then, a lost dispute ends it like a full refund. If the seller
//! wins the dispute after all, the order stays refunded, because the seat may belong to another buyer. The payment then
//! counts as one with a failed refund, so that an operator returns the money.
//!
//! Since version 7, the money of a lost dispute is a refund like any other.
//!
//! Stories: "a dispute is opened and lost", "a lost dispute ends the order".

use crate::entities::{Dispute, OrderStatus, Payment, PaymentStatus, Refund, WON_AFTER_ALL};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, status: Dispute) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    if !matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded) {
        return Err(Refusal::PaymentConflict.into());
    }
    if payment.dispute == Some(status) || (payment.dispute.is_some() && status == Dispute::Opened) {
        return unchanged();
    }
    if let Some(mut refunding) = entry.itemised_refunds(&payment)? {
        let was_lost = refunding.is_charged_back();
        refunding.payment.iter_mut().for_each(|(_, payment)| payment.dispute = Some(status));
        if was_lost && refunding.has_records {
            refunding.book.reverse_chargeback(WON_AFTER_ALL);
        } else if was_lost {
            entry.reserve_returned(&mut refunding, u64::MAX, WON_AFTER_ALL);
        }
        entry.save_refunds(refunding)?;
        entry.announce_dispute(id, &payment)?;
        if status != Dispute::Won {
            entry.end_resales_of(payment.order)?;
        }
        return Ok(Reply::Payment { payment: id, order: payment.order });
    }
    let has_moved = status == Dispute::Lost || payment.dispute == Some(Dispute::Lost);
    let counts = has_moved && Feature::LostDisputeEndsOrder.enabled(entry.state.meta.version);
    let refund = match counts {
        true => refund_after(&payment, status, entry.order_required(payment.order)?.status),
        false => payment.refund.clone(),
    };
    let before = payment.clone();
    entry.update_payment(id, &mut payment, EventType::PaymentUpdated, |payment| {
        payment.dispute = Some(status);
        payment.refund = refund;
    })?;
    entry.announce_dispute(id, &before)?;
    if status != Dispute::Won {
        entry.end_resales_of(payment.order)?;
    }
    if counts {
        entry.settle_refund(&payment)?;
    }
    Ok(Reply::Payment { payment: id, order: payment.order })
}

/// Returns the status of the payment's refund after the bank has moved the money.
fn refund_after(payment: &Payment, status: Dispute, order: OrderStatus) -> Option<Refund> {
    let refund = payment.refund.clone();
    if payment.status == PaymentStatus::Refunded || payment.next.is_some() {
        return refund;
    }
    match (status, order) {
        // The buyer has the money, so a failed refund is not requested again.
        (Dispute::Lost, _) => None,
        (_, OrderStatus::Refunded) => refund.or_else(|| Some(Refund::Failed { reason: WON_AFTER_ALL.into() })),
        _ => refund,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::entities::{Holding, Order, Ticket};
    use crate::invariants::check_invariants;
    use crate::market::Market;
    use crate::storage::tables::Table;
    use crate::version::Version;

    /// Returns a market at `version` whose paid order has lost a dispute, after a refund of 5.00 of its 20.00.
    fn after_a_loss(version: Version) -> Market {
        let mut market = Market::open();
        let payment = market.charge;
        market.ask(&Actor::System, Command::RaiseVersion { to: version, certificate: None });
        market.ask(&Actor::System, Command::RecordExternalRefund { payment, amount_refunded_minor: 500 });
        dispute(&mut market, Dispute::Lost);
        market
    }

    fn dispute(market: &mut Market, status: Dispute) {
        market.ask(&Actor::System, Command::RecordDispute { payment: market.charge, status });
        assert_eq!(check_invariants(&market.state), Ok(()));
    }

    fn order(market: &Market) -> (OrderStatus, u64) {
        let order: Order = market.row(Table::Orders, market.paid.as_bytes());
        (order.status, order.refunded_minor)
    }

    fn refund(market: &Market) -> Option<Refund> {
        market.row::<Payment>(Table::Payments, market.charge.as_bytes()).refund
    }

    #[test]
    fn a_lost_dispute_ends_the_order_since_version_4() {
        let market = after_a_loss(3);
        assert_eq!(order(&market), (OrderStatus::Complete, 500));
        let market = after_a_loss(Feature::LostDisputeEndsOrder.since());
        assert_eq!(order(&market), (OrderStatus::Refunded, 2_000));
        let ticket: Ticket = market.row(Table::Tickets, market.sold.as_bytes());
        assert_eq!((ticket.holding, ticket.refunded), (Holding::Free, Some(market.paid)));
        assert!(ticket.withdrawn, "the seller decides whether the seat is sold again");
    }

    #[test]
    fn a_dispute_that_is_won_after_all_leaves_the_refund_to_an_operator() {
        let mut market = after_a_loss(Feature::LostDisputeEndsOrder.since());
        assert_eq!(refund(&market), None);
        dispute(&mut market, Dispute::Won);
        assert_eq!((order(&market), market.state.meta().payments_troubled), ((OrderStatus::Refunded, 500), 1));
        assert_eq!(refund(&market), Some(Refund::Failed { reason: WON_AFTER_ALL.into() }));
        dispute(&mut market, Dispute::Lost);
        assert_eq!((order(&market), market.state.meta().payments_troubled), ((OrderStatus::Refunded, 2_000), 0));
    }

    #[test]
    fn a_refund_that_fails_after_a_loss_is_no_trouble() {
        let mut market = after_a_loss(Feature::LostDisputeEndsOrder.since());
        let payment = market.charge;
        market.ask(&Actor::System, Command::RecordRefundFailed { payment, failure: "lost_card".into() });
        assert_eq!((refund(&market), market.state.meta().payments_troubled), (None, 0));
        assert_eq!(order(&market), (OrderStatus::Refunded, 2_000));
    }

    /// The loss was recorded at version 3, so the order is still complete.
    #[test]
    fn an_older_loss_ends_the_order_when_an_operator_requests_the_refund() {
        let mut market = after_a_loss(3);
        market.ask(
            &Actor::System,
            Command::RaiseVersion { to: Feature::LostDisputeEndsOrder.since(), certificate: None },
        );
        assert_eq!(order(&market), (OrderStatus::Complete, 500));
        let order_id = market.paid;
        market.ask(&Actor::System, Command::RequestRefund { order: order_id });
        assert_eq!(order(&market), (OrderStatus::Refunded, 2_000));
        let payment: Payment = market.row(Table::Payments, market.charge.as_bytes());
        assert_eq!(payment.next, None, "the bank returns the money once");
        assert_eq!(check_invariants(&market.state), Ok(()));
    }
}
