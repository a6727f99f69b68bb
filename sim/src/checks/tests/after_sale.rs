use std::collections::BTreeSet;

use super::example::{answer, call, good, objections, only};
use crate::checks::after_sale::refund_requests;
use crate::checks::evidence::{Cause, Evidence, Refund, RequestEnd, Resale, ResaleStage, Row, Stage, Subject};
use crate::clients::history::{Call, CallResult};
use crate::clients::request::Request;
use crate::world::bank::ChargeStatus;

/// Returns a completed attempt to admit the sold ticket.
fn admit(span_ns: (u64, u64), answer: CallResult) -> Call {
    call(9, Request::AdmitTicket { ticket: "t1".into(), order: "o1".into() }, span_ns, answer)
}

/// Admits the sold ticket, after the event of its sale.
fn admitted(run: &mut Evidence) {
    let subject =
        Subject::Order { tickets: vec!["t1".into()], prices_minor: vec![500], stage: Stage::Sold, refunded_minor: 0 };
    let (id, kind, detail, time_ms, version) = Default::default();
    let (entity, user) = ("o1".into(), "ua".into());
    run.events.rows.push(Row { seq: 1, index: 13, time_ms, id, kind, entity, version, user, detail, subject });
    run.calls.push(admit((80, 90), answer(201, 15, "")));
    run.tickets.get_mut("t1").unwrap().admitted_for = Some("o1".into());
}

fn refused_as_used() -> Call {
    admit((100, 110), CallResult { code: Some("already_admitted".into()), ..answer(409, 16, "") })
}

#[test]
fn a_second_admission_is_seen() {
    let again = |second: Call| {
        objections(move |run| {
            admitted(run);
            run.calls.push(second);
        })
    };
    assert_eq!(again(refused_as_used()), BTreeSet::new());
    assert_eq!(again(admit((100, 110), answer(201, 16, ""))), only("admissions"));
}

#[test]
fn a_lost_admission_is_seen() {
    let lost = |run: &mut Evidence| {
        admitted(run);
        run.tickets.get_mut("t1").unwrap().admitted_for = None;
    };
    assert_eq!(objections(lost), only("admissions"));
}

#[test]
fn a_ticket_that_is_falsely_rejected_as_used_is_seen() {
    assert_eq!(objections(|run| run.calls.push(refused_as_used())), only("admissions"));
    let after_a_lost_answer = |run: &mut Evidence| {
        run.calls.push(Call { answer: None, returned_ns: None, ..admit((80, 90), answer(201, 15, "")) });
        run.calls.push(refused_as_used());
    };
    assert_eq!(objections(after_a_lost_answer), BTreeSet::new());
}

/// Lets the buyer ask for their money, and ends with this request.
fn asked_back(run: &mut Evidence, end: Option<RequestEnd>) {
    run.calls.push(call(1, Request::AskRefund { order: "o1".into() }, (80, 90), answer(201, 15, "o1")));
    run.orders.get_mut("o1").unwrap().refund_request = end;
}

#[test]
fn a_refund_request_that_disappears_is_seen() {
    assert_eq!(objections(|run| asked_back(run, Some(RequestEnd::Open))), BTreeSet::new());
    assert_eq!(objections(|run| asked_back(run, None)), only("refund requests"));
    let objects_at = |stage| {
        let mut run = good();
        asked_back(&mut run, None);
        let (id, kind, entity, user, detail, time_ms, version) = Default::default();
        let resale = Resale { order: "o1".into(), ticket: "t1".into(), listing: "t9".into(), price_minor: 500, stage };
        let subject = Subject::Resale(resale);
        run.events.rows.push(Row { seq: 1, index: 17, time_ms, id, kind, entity, version, user, detail, subject });
        !refund_requests(&run).is_empty()
    };
    assert_eq!([ResaleStage::Listed, ResaleStage::Sold].map(objects_at), [true, false]);
}

#[test]
fn a_refused_refund_that_does_not_stay_refused_is_seen() {
    let refused = |run: &mut Evidence, end| {
        asked_back(run, Some(end));
        run.calls.push(call(9, Request::RefuseRefund { order: "o1".into() }, (100, 110), answer(200, 16, "o1")));
    };
    assert_eq!(objections(|run| refused(run, RequestEnd::Refused)), BTreeSet::new());
    assert_eq!(objections(|run| refused(run, RequestEnd::Open)), only("refund requests"));
    assert_eq!(objections(|run| refused(run, RequestEnd::Granted)), only("refund requests"));
    let refunded_after_all = |run: &mut Evidence| {
        refused(run, RequestEnd::Granted);
        run.calls.push(call(9, Request::Refund { order: "o1".into() }, (120, 130), answer(202, 17, "o1")));
        run.charges.get_mut("pi_1").unwrap().standing = ChargeStatus::Refunded;
    };
    assert_eq!(objections(refunded_after_all), BTreeSet::new());
    let objects_to = |cause| {
        let mut run = good();
        refused(&mut run, RequestEnd::Granted);
        let lines = vec![("t1".into(), 500)];
        let refund = Refund { order: "o1".into(), cause, lines, is_done: true, has_failed: false, channel: None };
        let (id, kind, entity, user, detail, time_ms, version) = Default::default();
        let subject = Subject::Refund(refund);
        run.events.rows.push(Row { seq: 1, index: 17, time_ms, id, kind, entity, version, user, detail, subject });
        !refund_requests(&run).is_empty()
    };
    assert_eq!([Cause::Cancellation, Cause::Resale, Cause::Amount].map(objects_to), [false, false, true]);
}
