//! Each check of sold tickets fails on evidence that breaks its guarantee.

use holdfast_events::wire::refunds::RefundReason;
use holdfast_ledger::id::{Id, RefundId};
use holdfast_services::payments::provider::RefundTag;

use crate::checks::CHECKS;
use crate::checks::evidence::{
    Cause, Evidence, Probe, Refund, Resale, ResaleStage, Row, ShowTicket, Stage, Subject, TicketEnd,
};
use crate::checks::lineages::EndedLineage;
use crate::checks::tests::example::{answer, call, free, line, order};
use crate::clients::history::CallResult;
use crate::clients::request::Request;
use crate::clients::trade::{Code, Gate, Trade};
use crate::world::bank::{ChargeStatus, Line, SimRefund};

const OF_TRADING: [&str; 5] = ["admissions", "codes", "refunds", "resales", "cancellations"];
const NONE: [&str; 0] = [];
const PRICE: u64 = 500;

/// A run in which each event and each call has an entry of its own. Tickets whose id begins with `s` are of the show.
#[derive(Clone)]
struct Run {
    evidence: Evidence,
    index: u64,
}

fn code(ticket: &str, order: &str, issue: u32) -> Code {
    Code { ticket: ticket.into(), order: order.into(), issue }
}

impl Run {
    /// Returns a run in which Ann has bought `s1` and the loose ticket `t1` with the order `o1`.
    fn new() -> Run {
        let mut run = Run { evidence: Evidence::default(), index: 0 };
        run.evidence.events.at_rest = true;
        let run = run.respond(Request::BeginGuest, |answer| (answer.status, answer.id) = (201, Some("ann".into())));
        run.buy("o1", &["s1", "t1"]).capture("o1")
    }

    fn event(mut self, entity: &str, subject: Subject) -> Run {
        self.index += 1;
        let (seq, index, entity, user) = (self.index, self.index, entity.into(), "ann".into());
        let (id, kind, detail, time_ms, version) = Default::default();
        self.evidence.events.rows.push(Row { seq, index, time_ms, id, kind, entity, version, user, detail, subject });
        self
    }

    /// Adds a call that begins after another has seen all events so far.
    fn respond(mut self, request: Request, change: impl FnOnce(&mut CallResult)) -> Run {
        let (seen, at_ns) = (self.index + 1, 10 * self.index);
        self.index += 2;
        let mut response = answer(200, self.index, "");
        change(&mut response);
        self.evidence.calls.push(call(2, Request::ListTickets, (at_ns, at_ns + 1), answer(200, seen, "")));
        self.evidence.calls.push(call(1, request, (at_ns + 2, at_ns + 3), response));
        self
    }

    fn request(self, trade: Trade, status: u16) -> Run {
        self.respond(Request::Trade(trade), |answer| answer.status = status)
    }

    fn buy(mut self, id: &str, tickets: &[&str]) -> Run {
        for ticket in tickets.iter().filter(|ticket| ticket.starts_with('s')) {
            let of_show = ShowTicket { show: "show".into(), category: String::new(), seat: None };
            self.evidence.shows.tickets.insert(ticket.to_string(), of_show);
        }
        self.evidence.orders.insert(id.into(), order("ann", true, ""));
        let amount_minor = PRICE * tickets.len() as u64;
        self.evidence.charges.insert(id.into(), Line { amount_minor, ..line(id, ChargeStatus::Captured) });
        let (tickets, prices_minor) = tickets.iter().map(|ticket| (ticket.to_string(), PRICE)).unzip();
        self.event(id, Subject::Order { tickets, prices_minor, stage: Stage::Sold, refunded_minor: 0 })
    }

    fn charge(&mut self, order: &str) -> &mut Line {
        self.evidence.charges.get_mut(order).expect("the order was bought")
    }

    fn capture(mut self, order: &str) -> Run {
        self.charge(order).captured_ns = Some(self.index);
        self.event("", Subject::Payment { order: order.into(), is_refunding: false })
    }

    /// Refunds a ticket of `o1`, in the ledger and at the provider.
    fn refund(mut self, cause: Cause, ticket: &str, amount_minor: u64) -> Run {
        let (id, at_ns) = (RefundId(Id::mint(0, self.index, 0)), self.index);
        let tag = Some(RefundTag { id, attempt: 0, reason: RefundReason::Resale, amounts: Vec::new(), show: None });
        self.charge("o1").refunds.push(SimRefund {
            tag,
            amount_minor,
            at_ns,
            state: holdfast_services::payments::provider::Refund::Arrived,
        });
        let refund = Refund {
            order: "o1".into(),
            cause,
            lines: vec![(ticket.into(), amount_minor)],
            is_done: true,
            has_failed: false,
            channel: None,
        };
        self.event(&id.to_string(), Subject::Refund(refund))
    }

    fn transfer(self) -> Run {
        self.event("", Subject::Transfer { tickets: vec!["s1".into()], issues: vec![1], recipient: "bob".into() })
    }

    /// Changes the resale of `s1` as `s2`.
    fn resale(mut self, price_minor: u64, stage: ResaleStage) -> Run {
        self.evidence.shows.resale_of.insert("s2".into(), "s1".into());
        let (order, ticket, listing) = ("o1".into(), "s1".into(), "s2".into());
        self.event("", Subject::Resale(Resale { order, ticket, listing, price_minor, stage }))
    }

    fn listing_bought(self, price_minor: u64) -> Run {
        self.resale(price_minor, ResaleStage::Listed).buy("o2", &["s2"])
    }

    fn resold(self) -> Run {
        self.listing_bought(PRICE).capture("o2").resale(PRICE, ResaleStage::Sold).refund(Cause::Resale, "s1", PRICE)
    }

    fn cancel(self) -> Run {
        self.event("show", Subject::Cancellation)
    }

    /// Scans a code, which is admitted unless there is a reason.
    fn scan(mut self, code: Code, reason: Option<&str>) -> Run {
        if reason.is_none() {
            let end = TicketEnd { admitted_for: Some(code.order.clone()), ..free(0) };
            self.evidence.tickets.insert(code.ticket.clone(), end);
        }
        let gate = Gate { show: "show".into(), token: String::new() };
        let scan = Trade::Scan { gate, number: self.index, code, text: String::new() };
        self.respond(Request::Trade(scan), |answer| answer.code = reason.map(String::from))
    }

    fn probe(mut self, ticket: &str, valid: &[Code]) -> Run {
        self.evidence.probes.push(Probe { index: self.index, ticket: ticket.into(), valid: valid.to_vec() });
        self
    }

    /// Returns the checks of sold tickets that fail.
    fn failing(&self) -> Vec<&'static str> {
        let checks = CHECKS.iter().filter(|check| OF_TRADING.contains(&check.name));
        assert_eq!(checks.clone().count(), OF_TRADING.len());
        checks.filter(|check| !(check.judge)(&self.evidence).is_empty()).map(|check| check.name).collect()
    }
}

#[test]
fn an_old_code_that_stays_valid_is_seen() {
    let (old, new) = (|| code("s1", "o1", 0), || code("s1", "o1", 1));
    let given = || Run::new().transfer();
    assert_eq!(given().probe("s1", &[new()]).scan(old(), Some("transferred")).scan(new(), None).failing(), NONE);
    assert_eq!(given().probe("s1", &[old(), new()]).failing(), ["codes"]);
    assert_eq!(given().probe("s1", &[]).failing(), ["codes"], "the new one is not valid");
    assert_eq!(given().scan(old(), None).failing(), ["codes"]);
    assert_eq!(given().scan(new(), Some("transferred")).failing(), ["codes"]);
    assert_eq!(Run::new().resale(PRICE, ResaleStage::Listed).scan(old(), None).failing(), ["codes"], "it is suspended");
    let withdrawn = Run::new().resale(PRICE, ResaleStage::Listed).resale(PRICE, ResaleStage::Ended);
    assert_eq!(withdrawn.scan(old(), None).failing(), NONE);
}

#[test]
fn a_code_in_the_wrong_hands_is_seen() {
    let read = |run: Run, issue| {
        run.respond(Request::Trade(Trade::ListHeld), |answer| answer.codes = vec![code("s1", "o1", issue)]).failing()
    };
    assert_eq!(read(Run::new(), 0), NONE);
    assert_eq!(read(Run::new().transfer(), 1), ["codes"]);
}

#[test]
fn two_valid_codes_for_one_seat_are_seen() {
    let relist = || Trade::Relist { ticket: "s1".into() };
    assert_eq!(Run::new().resold().request(relist(), 409).scan(code("s2", "o2", 0), None).failing(), NONE);
    assert_eq!(Run::new().resold().buy("o3", &["s1"]).failing(), ["codes"]);
    assert_eq!(Run::new().resold().request(relist(), 200).failing(), ["codes"]);
}

#[test]
fn a_seat_that_is_admitted_for_two_holders_is_seen() {
    let used = || Run::new().scan(code("s1", "o1", 0), None);
    assert_eq!(used().scan(code("s1", "o1", 0), Some("admitted")).failing(), NONE);
    assert_eq!(used().scan(code("s1", "o1", 0), None).failing(), ["admissions"]);
    assert_eq!(used().transfer().failing(), ["admissions"]);
    assert_eq!(used().resold().scan(code("s2", "o2", 0), None).failing(), ["admissions"]);
    assert_eq!(Run::new().scan(code("s1", "o1", 0), Some("admitted")).failing(), ["admissions"]);
}

#[test]
fn only_a_move_to_a_later_day_clears_an_admission() {
    let moved = |run: Run, starts_ms| run.event("show", Subject::Move { starts_ms });
    let admit = |run: Run| run.scan(code("s1", "o1", 0), None);
    let used = || admit(moved(Run::new(), 5));
    assert_eq!(admit(moved(used(), 6)).failing(), NONE);
    assert_eq!(moved(used(), 6).transfer().failing(), NONE);
    assert_eq!(admit(moved(used(), 4)).failing(), ["admissions"]);
    assert_eq!(admit(admit(moved(used(), 6))).failing(), ["admissions"]);
    assert_eq!(moved(used().transfer(), 6).failing(), ["admissions"]);
}

fn amount(amount_minor: u64) -> Trade {
    Trade::RefundAmount { order: "o1".into(), amount_minor }
}

#[test]
fn a_doubled_or_excessive_refund_is_seen() {
    let refunded = || Run::new().request(amount(100), 202).refund(Cause::Amount, "s1", 100);
    let at_bank = |change: fn(&mut Line)| {
        let mut run = refunded();
        change(run.charge("o1"));
        run.failing()
    };
    assert_eq!(refunded().probe("s1", &[code("s1", "o1", 0)]).failing(), NONE, "the ticket stays valid");
    assert_eq!(at_bank(|line| line.refunds.push(line.refunds[0].clone())), ["refunds"]);
    assert_eq!(at_bank(|line| line.refunds[0].amount_minor += 1), ["refunds"]);
    assert_eq!(at_bank(|line| line.refunds.clear()), ["refunds"]);
    assert_eq!(at_bank(|line| line.excess_refunds = 1), ["refunds"]);
    assert_eq!(refunded().refund(Cause::Amount, "s1", 100).failing(), ["refunds"], "one request, two refunds");
    let beyond = refunded().request(amount(450), 202).refund(Cause::Amount, "s1", 450);
    assert_eq!(beyond.failing(), ["refunds"], "more than the ticket's price");
}

#[test]
fn a_refund_and_its_request_need_each_other() {
    let asked = |status| Run::new().request(Trade::RefundTicket { order: "o1".into(), ticket: "s1".into() }, status);
    assert_eq!(asked(202).refund(Cause::Tickets, "s1", PRICE).probe("s1", &[]).failing(), NONE);
    assert_eq!(asked(202).failing(), ["refunds"]);
    assert_eq!(asked(409).refund(Cause::Tickets, "s1", PRICE).failing(), ["refunds"]);
    assert_eq!(Run::new().request(amount(100), 202).failing(), ["refunds"]);
}

#[test]
fn a_reseller_who_is_refunded_early_twice_or_never_is_seen() {
    let bought = || Run::new().listing_bought(200);
    let sold = || bought().capture("o2").resale(200, ResaleStage::Sold);
    let refund = |run: Run| run.refund(Cause::Resale, "s1", 200);
    assert_eq!(refund(sold()).failing(), NONE);
    assert_eq!(sold().failing(), ["resales"]);
    assert_eq!(refund(refund(sold())).failing(), ["resales"]);
    assert_eq!(refund(bought()).failing(), ["resales"], "the resale is not complete");
    assert_eq!(refund(bought().resale(200, ResaleStage::Sold)).capture("o2").failing(), ["resales"]);
    let mut early_at_bank = refund(sold());
    early_at_bank.charge("o2").captured_ns = Some(1_000);
    assert_eq!(early_at_bank.failing(), ["resales"]);
    assert_eq!(Run::new().resale(PRICE + 1, ResaleStage::Listed).failing(), ["resales"]);
}

#[test]
fn a_refund_that_is_recovered_before_its_resale_is_complete_pays_the_reseller() {
    let is_seen_after_a_restore = |run: Run| {
        let mut run = run.capture("o2").resale(200, ResaleStage::Sold);
        run.evidence.ended_lineages = vec![EndedLineage { lineage: 0, index: 0, event_seq: 0, until_ns: 1 }];
        run.failing().contains(&"resales")
    };
    assert!(!is_seen_after_a_restore(Run::new().listing_bought(200).refund(Cause::Resale, "s1", 200)));
    assert!(is_seen_after_a_restore(Run::new().listing_bought(200)));
}

fn cancelled() -> Run {
    Run::new().cancel().refund(Cause::Cancellation, "s1", PRICE)
}

#[test]
fn trade_after_a_cancellation_is_seen() {
    assert_eq!(cancelled().scan(code("s1", "o1", 0), Some("cancelled")).failing(), NONE);
    assert_eq!(cancelled().scan(code("s1", "o1", 0), None).failing(), ["codes", "cancellations"]);
    assert_eq!(cancelled().transfer().failing(), ["cancellations"]);
    let mut sold = cancelled().buy("o2", &["s3"]);
    sold.evidence.events.at_rest = false;
    assert_eq!(sold.failing(), ["cancellations"]);
    assert_eq!(Run::new().request(Trade::CancelShow { show: "show".into() }, 202).failing(), ["cancellations"]);
}

#[test]
fn a_cancellation_that_refunds_too_little_or_too_much_is_seen() {
    assert_eq!(cancelled().probe("t1", &[code("t1", "o1", 0)]).failing(), NONE);
    assert_eq!(cancelled().probe("t1", &[]).failing(), ["codes"], "the other show's ticket stays valid");
    assert_eq!(cancelled().refund(Cause::Cancellation, "t1", PRICE).failing(), ["cancellations"]);
    assert_eq!(Run::new().cancel().failing(), ["cancellations"]);
    assert_eq!(Run::new().cancel().refund(Cause::Cancellation, "s1", PRICE - 1).failing(), ["cancellations"]);
}
