//! `RecordLostCharge`: records money at the provider that a restored ledger does not know. By the payments service.
//!
//! - If the order's buyer is paying again, their attempt takes over the charge, so that the card is not charged twice.
//! - Otherwise the charge becomes a payment of its order, if that is open, or has expired and can be reinstated. An
//!   attempt that already has its own charge is then voided.
//! - Otherwise it is kept as a lost charge. It is refunded if the ledger has its order. If not, an operator decides,
//!   because the buyer may hold a ticket that the ledger has lost.
//! - Since version 11, a charge that is refunded also gets a lost payment, so its buyer is notified as of late money.
//! - It never pays for an order with a bank transfer, because that money may be on its way too.
//!
//! A repeated command changes nothing.
//!
//! Stories: "a restored ledger is reconciled", "a lost charge overtakes a second attempt", "a lost payment is no
//! attempt".

use super::{record_authorized, record_intent};
use crate::entities::{LostCharge, LostChargeStatus, Order, OrderStatus, Payment, PaymentStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{OrderId, PaymentId, RefundId};
use crate::limits::ORDER_PAYMENTS_MAX;
use crate::money::Currency;
use crate::outcome::{Field, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_provider_text;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    id: OrderId,
    amount_minor: u64,
    currency: Currency,
) -> Decided {
    caller.payments()?;
    check_provider_text(intent_id, Field::IntentId)?;
    entry.end_transit(intent_id)?;
    if entry.state.store.get(Table::LostCharges, intent_id.as_bytes())?.is_some() {
        return unchanged();
    }
    let mut charge = LostCharge::found(id, amount_minor, currency, entry.now_ms());
    if let Some(order) = entry.order(id)? {
        entry.reclaim_user(order.user)?;
        let order = entry.order_required(id)?;
        let mut last = None;
        for payment in order.attempts() {
            let row: Payment = entry.state.row_required(Table::Payments, payment.as_bytes())?;
            if row.intent_id.as_deref() == Some(intent_id) {
                return Ok(Reply::Payment { payment: *payment, order: id });
            }
            last = (row.status == PaymentStatus::Requested && row.intent_id.is_none()).then_some(*payment);
        }
        if (amount_minor, currency) == (order.total_minor(), order.currency) && order.bank_transfer().is_none() {
            if let Some(payment) = last {
                record_intent::run(entry, caller, payment, intent_id)?;
                return Ok(Reply::Payment { payment, order: id });
            }
            let has_room = order.payments.len() < ORDER_PAYMENTS_MAX;
            if has_room
                && entry.is_as_seen(id, &order)?
                && (order.status.holds_tickets() || record_authorized::is_reinstatable(entry, &order)?)
            {
                return adopt(entry, caller, intent_id, id, order);
            }
        }
        charge.status = LostChargeStatus::Refunding;
        entry.add_lost_payment(intent_id, &mut charge)?;
    }
    if Feature::RefundRecords.enabled(entry.state.meta.version) {
        let book = charge.book(&mut || RefundId(entry.mint()));
        entry.save_lost_charge(intent_id, charge, book, false)?;
        return Ok(Reply::Done);
    }
    entry.state.insert(Table::LostCharges, intent_id.as_bytes(), &charge)?;
    entry.state.mark(Table::LostChargesUnsettled, intent_id.as_bytes())?;
    Ok(Reply::Done)
}

/// Makes the charge the order's newest payment, and decides about it as about any authorisation.
fn adopt<S: Write>(entry: &mut Entry<S>, caller: &Caller, intent_id: &str, id: OrderId, mut order: Order) -> Decided {
    let payment = PaymentId(entry.mint());
    entry.update_order(id, &mut order, EventType::OrderUpdated, |order| {
        order.payments.push(payment);
        if order.status == OrderStatus::Created {
            order.status = OrderStatus::AwaitingPayment;
        }
    })?;
    // In the history that was lost, the payment began while the lock was live.
    let created_ms = entry.now_ms().min(order.deadline_ms.saturating_sub(1));
    let row = Payment { intent_id: Some(intent_id.to_string()), ..Payment::requested(id, &order, created_ms) };
    entry.create_payment(payment, row)?;
    record_authorized::run(entry, caller, payment, order.fence)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::invariants::check_invariants;
    use crate::market::Market;
    use crate::query;

    fn found(market: &mut Market, time_ms: u64, order: OrderId) -> Reply {
        let command = Command::RecordLostCharge {
            intent_id: "pi_lost".into(),
            order,
            amount_minor: 2_000,
            currency: Currency::USD,
        };
        let reply = market.ask_at(time_ms, &Actor::System, None, command).settled.expect("it is recorded");
        assert_eq!(check_invariants(&market.state), Ok(()));
        reply
    }

    #[test]
    fn a_lost_charge_completes_an_open_or_expired_order_once() {
        for time_ms in [2_000, 10_000_000] {
            let mut market = Market::newest();
            let id = market.live;
            assert_eq!(found(&mut market, time_ms, id), found(&mut market, time_ms, id));
            let order: Order = market.row(Table::Orders, id.as_bytes());
            assert_eq!((order.status, order.payments.len()), (OrderStatus::Complete, 1));
        }
    }

    #[test]
    fn a_buyer_who_pays_again_takes_over_the_lost_charge() {
        let mut market = Market::newest();
        let (order, buyer) = (market.live, market.buyer.clone());
        let payment = market.begin(&buyer, order);
        assert_eq!(found(&mut market, 2_000, order), Reply::Payment { payment, order });
        assert_eq!(market.row::<Payment>(Table::Payments, payment.as_bytes()).intent_id.as_deref(), Some("pi_lost"));
    }

    #[test]
    fn a_charge_that_buys_nothing_is_refunded_or_left_to_an_operator() {
        for (is_known, status) in [(true, LostChargeStatus::Refunding), (false, LostChargeStatus::Open)] {
            let mut market = Market::newest();
            let order = if is_known { market.paid } else { OrderId::default() };
            found(&mut market, 2_000, order);
            let unsettled = |market: &Market| query::lost_charges_unsettled(&market.state, None, 10).unwrap().rows;
            assert_eq!(unsettled(&market)[0].1.status, status);
            market.ask(
                &Actor::System,
                Command::SettleLostCharge { intent_id: "pi_lost".into(), status: LostChargeStatus::Refunded },
            );
            assert_eq!(unsettled(&market), []);
            assert_eq!(found(&mut market, 2_000, order), Reply::Unchanged);
        }
    }
}
