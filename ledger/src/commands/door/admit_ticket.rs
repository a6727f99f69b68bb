//! `AdmitTicket`: records that the holder of a ticket was let in. By the ticket's seller, an operator or the cluster.
//! Since version 3 of the cluster.
//!
//! It is `AdmitIssue` for issue 0, without a show and without the id of a scan. So it rejects a transferred ticket.
//! `order` is the one that the shown ticket names: after a refund, the same ticket may belong to another buyer.
//!
//! Story: "a ticket is admitted once".

use crate::command::Scanner;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, TicketId};
use crate::storage::store::Write;
use crate::validity::Code;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    ticket: TicketId,
    order: OrderId,
    gate: &str,
) -> Decided {
    let scanner = Scanner::Account { show: None, gate: gate.into() };
    super::admit_issue::run(entry, caller, &scanner, Code { ticket, order, issue: 0 }, None)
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
