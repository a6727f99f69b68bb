//! `AdmitTicket`: records that the holder of a ticket was let in. By the ticket's seller, an operator or the cluster.
//! Since version 3 of the cluster.
//!
//! A ticket counts once. The refusal of a second admission contains the time and the gate of the first. `order` is the
//! one that the shown ticket names: after a refund, the same ticket may belong to another buyer. Nobody is let in while
//! a refund of the order is on its way. If it fails, the ticket is valid again.
//!
//! Story: "a ticket is admitted once".

use crate::entities::{Admission, Holding, OrderStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, TicketId};
use crate::limits::GATE_LETTERS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::in_one_line;

pub(super) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: TicketId,
    order_id: OrderId,
    gate: &str,
) -> Decided {
    let user = caller.user().ok();
    if user.is_none() {
        caller.operator()?;
    }
    let gate = in_one_line(gate, GATE_LETTERS_MAX)?;
    let ticket = entry.ticket(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    if user != Some(ticket.seller) && caller.operator().is_err() {
        return Err(Refusal::NotOwner.into());
    }
    if ticket.holding != (Holding::Sold { order: order_id }) {
        let buyer = entry.order(order_id)?.ok_or(Refusal::OrderNotFound)?.user;
        entry.reclaim_user(buyer)?;
        return Err(match entry.order_required(order_id)?.status {
            // The order has bought other tickets.
            OrderStatus::Complete => Refusal::TicketNotFound { ticket: id }.into(),
            status => status.refusal(order_id).into(),
        });
    }
    if let Some(paid_by) = entry.order_required(order_id)?.payments.last()
        && entry.payment(*paid_by)?.is_some_and(|payment| payment.is_given_back())
    {
        return Err(Refusal::OrderRefunded { order: order_id }.into());
    }
    if let Some(Admission { gate, admitted_ms, .. }) = entry.state.row(Table::Admissions, id.as_bytes())? {
        if at_work(Bug::AdmitTwice) {
            return Ok(Reply::Done);
        }
        return Err(Refusal::AlreadyAdmitted { ticket: id, admitted_ms, gate }.into());
    }
    let admission = Admission { order: order_id, gate, admitted_ms: entry.now_ms() };
    entry.state.insert(Table::Admissions, id.as_bytes(), &admission)?;
    Ok(Reply::Done)
}

#[cfg(test)]
mod tests {
    use crate::command::{Actor, Command};
    use crate::market::{Market, OPENING_MS};
    use crate::outcome::{Refusal, Reply, Settled};
    use crate::version::Feature;

    #[test]
    fn an_order_with_a_due_lock_has_expired() {
        let mut market = Market::open();
        market.ask(&Actor::System, Command::RaiseVersion { to: Feature::DoorAdmissions.since(), certificate: None });
        let (seller, ticket, order) = (market.seller.clone(), market.locked, market.live);
        let admit = || Command::AdmitTicket { ticket, order, gate: String::new() };
        let deadline_ms = OPENING_MS + market.state.meta().policy.lock_ttl_ms;
        let early = market.ask_at(deadline_ms - 1, &seller, None, admit());
        assert_eq!(early.settled, Err(Refusal::PaymentInProgress { order }));
        let late = market.ask_at(deadline_ms, &seller, None, admit());
        assert_eq!(late.settled, Err(Refusal::OrderExpired { order }));
    }

    #[test]
    fn nobody_is_let_in_while_a_refund_is_on_its_way() {
        let mut market = Market::open();
        market.ask(&Actor::System, Command::RaiseVersion { to: Feature::DoorAdmissions.since(), certificate: None });
        let (seller, ticket, order, payment) = (market.seller.clone(), market.sold, market.paid, market.charge);
        let admit = |market: &mut Market| {
            let command = Command::AdmitTicket { ticket, order, gate: String::new() };
            market.ask_at(OPENING_MS, &seller, None, command).settled
        };
        let refunded: Settled = Err(Refusal::OrderRefunded { order });
        market.ask(&Actor::System, Command::RequestRefund { order });
        assert_eq!(admit(&mut market), refunded);
        market.ask(&Actor::System, Command::RecordRefundPending { payment });
        assert_eq!(admit(&mut market), refunded);

        // The money did not arrive, so the ticket is valid again.
        market.ask(&Actor::System, Command::RecordRefundFailed { payment, failure: "lost_card".into() });
        assert_eq!(admit(&mut market), Ok(Reply::Done));
        assert!(matches!(admit(&mut market), Err(Refusal::AlreadyAdmitted { .. })));
        market.ask(&Actor::System, Command::RequestRefund { order });
        assert_eq!(admit(&mut market), refunded);
    }
}
