//! An example of valid evidence, and its parts.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::id::{Id, PaymentId};

use crate::checks::evidence::{End, Evidence, OrderEnd, TicketEnd};
use crate::checks::judge;
use crate::clients::history::CallResult;
use crate::clients::request::Request;
pub use crate::clients::tests::{answer, call};
use crate::world::bank::{ChargeStatus, Line};

pub fn create(seat: u64) -> Request {
    Request::CreateTicket { price_minor: 500, seat }
}

pub fn free(seat: u64) -> TicketEnd {
    TicketEnd { sold_to: None, locked_by: None, seat: Some(seat), admitted_for: None }
}

pub fn place(ticket: &str) -> Request {
    Request::PlaceOrder { ticket: ticket.into(), price_minor: 500 }
}

fn pay(order: &str) -> Request {
    Request::Pay { order: order.into(), declined: false }
}

pub fn order(user: &str, complete: bool, ticket: &str) -> OrderEnd {
    OrderEnd {
        user: user.into(),
        complete,
        refunded: false,
        live: false,
        tickets: vec![ticket.into()],
        total_minor: 500,
        refund_request: None,
    }
}

/// Returns the payment of an order.
fn payment_of(order: &str) -> PaymentId {
    PaymentId(Id::mint(1, 1, u32::from(order.as_bytes()[1])))
}

pub fn line(order: &str, standing: ChargeStatus) -> Line {
    Line {
        order: order.into(),
        ledger: "key".into(),
        guest_email: None,
        payment: payment_of(order),
        amount_minor: 500,
        currency: "USD".into(),
        standing,
        takes_at_once: false,
        is_redirected: false,
        has_expired: false,
        captures: u32::from(standing == ChargeStatus::Captured),
        created_ns: 42,
        asked_ns: 45,
        captured_ns: None,
        refunds: Vec::new(),
        excess_refunds: 0,
        dispute: None,
        mishap_ns: None,
    }
}

/// Returns valid evidence: two buyers and two tickets, of which one was bought, and one was locked and abandoned.
pub fn good() -> Evidence {
    let sign_up = |email: &str| Request::SignUp { email: email.into() };
    let rejected = CallResult { code: Some("ticket_sold".into()), ..answer(400, 14, "") };
    Evidence {
        calls: vec![
            call(1, sign_up("a"), (0, 10), answer(201, 5, "ua")),
            call(2, sign_up("b"), (0, 12), answer(201, 6, "ub")),
            call(1, place("t1"), (20, 30), answer(201, 10, "o1")),
            call(2, place("t2"), (20, 35), answer(201, 11, "o2")),
            call(1, pay("o1"), (40, 50), answer(201, 13, "p1")),
            call(2, place("t1"), (60, 70), rejected),
            call(0, create(1), (0, 3), answer(201, 3, "t1")),
            call(0, create(2), (3, 5), answer(201, 4, "t2")),
        ],
        ends: (1..=3).map(|number| End { number, index: 20, hash: 7, violations: vec![] }).collect(),
        tickets: BTreeMap::from([
            ("t1".into(), TicketEnd { sold_to: Some("o1".into()), ..free(1) }),
            ("t2".into(), free(2)),
        ]),
        orders: BTreeMap::from([("o1".into(), order("ua", true, "t1")), ("o2".into(), order("ub", false, "t2"))]),
        charges: BTreeMap::from([("pi_1".into(), line("o1", ChargeStatus::Captured))]),
        ..Evidence::default()
    }
}

/// Returns the names of the checks that fail after a change of the evidence.
pub fn objections(change: impl FnOnce(&mut Evidence)) -> BTreeSet<String> {
    let mut evidence = good();
    change(&mut evidence);
    judge(&evidence).iter().map(|finding| finding.source().to_string()).collect()
}

pub fn only(name: &str) -> BTreeSet<String> {
    BTreeSet::from([name.to_string()])
}

pub fn both(one: &str, other: &str) -> BTreeSet<String> {
    BTreeSet::from([one.to_string(), other.to_string()])
}
