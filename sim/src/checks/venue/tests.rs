//! Each check of a venue fails on evidence that breaks its guarantee.

use holdfast_ledger::entities::RefundChannel;

use super::{box_office, discounts, holds, payouts, prices, receipts, staff};
use crate::checks::evidence::{Cause, Evidence, OrderEnd, Receipt, Refund, Row, ShowTicket, Stage, Subject};
use crate::clients::history::CallResult;
use crate::clients::office::{Issued, Office, RuledPrice};
use crate::clients::request::Request;
use crate::clients::tests::{answer, call};

/// The only client, who is the owner, the clerk and the patron.
const USER: &str = "user";
const EARLY_MINOR: u64 = 1_500;
const FANS_MINOR: u64 = 1_000;

/// Returns the id of an entity that was created at a log index.
fn id(index: u64) -> String {
    format!("0000{index:012x}00000000")
}

/// A run with one category. Its early-bird price has the limit 1 and ends at 100 ms, and another price has a code.
struct Run(Evidence);

impl Run {
    fn new() -> Run {
        let price = |price_minor| RuledPrice { price_minor, ..RuledPrice::default() };
        let prices = vec![
            RuledPrice { limit: Some(1), until_ms: Some(100), ..price(EARLY_MINOR) },
            RuledPrice { code: Some("Owl"), ..price(FANS_MINOR) },
        ];
        let mut run = Run(Evidence::default());
        run.0.calls.push(call(1, Request::SignUp { email: String::new() }, (0, 0), answer(201, 1, USER)));
        run.respond(
            Office::CreatePricedCategory { show: "show".into(), capacity: Some(9), prices, days: None },
            answer(201, 2, "floor"),
        )
    }

    /// Adds a call that begins after all others have ended.
    fn respond(mut self, office: Office, answer: CallResult) -> Run {
        let at_ns = 10 * self.0.calls.len() as u64;
        self.0.calls.push(call(1, Request::Office(office), (at_ns, at_ns + 1), answer));
        self
    }

    fn event(mut self, entity: String, time_ms: u64, subject: Subject) -> Run {
        let (rows, [id, kind, detail]) = (&mut self.0.events.rows, Default::default());
        let (seq, version) = (rows.len() as u64 + 1, rows.iter().filter(|row| row.entity == entity).count() as u64);
        rows.push(Row { seq, index: seq, time_ms, id, kind, entity, version, user: USER.into(), detail, subject });
        self
    }

    /// Adds a change of the order with this index, which has one ticket.
    fn order(mut self, index: u64, price_minor: u64, stage: Stage, time_ms: u64) -> Run {
        let tickets = vec![format!("t{index}")];
        let ticket = ShowTicket { show: "show".into(), category: "floor".into(), seat: None };
        self.0.shows.tickets.insert(tickets[0].clone(), ticket);
        let end = OrderEnd {
            user: USER.into(),
            complete: stage == Stage::Sold,
            refunded: false,
            live: false,
            tickets: tickets.clone(),
            total_minor: price_minor,
            refund_request: None,
        };
        self.0.orders.insert(id(index), end);
        self.event(
            id(index),
            time_ms,
            Subject::Order { tickets, prices_minor: vec![price_minor], stage, refunded_minor: 0 },
        )
    }

    fn issue(mut self, index: u64) -> Run {
        self.0.venue.issued.insert(id(index), USER.into());
        let issue = Office::Issue { show: "show".into(), tickets: Issued::Seat(String::new()), method: "cash" };
        self.order(index, 2_500, Stage::Sold, 0).respond(issue, answer(201, index, &id(index)))
    }

    /// Adds an event of the hold with the index 5.
    fn step(self, kind: &str, detail: &str, stage: Stage) -> Run {
        let mut run = self.order(5, 2_500, stage, 0);
        let row = run.0.events.rows.last_mut().expect("an event");
        (row.kind, row.detail) = (kind.into(), detail.into());
        run
    }

    fn hold(mut self) -> Run {
        self.0.venue.holds.insert(id(5));
        let hold = Office::Hold { show: "show".into(), tickets: Issued::Seat(String::new()), email: String::new() };
        self.step("order:created", "", Stage::Locked).respond(hold, answer(201, 5, &id(5)))
    }

    fn confirm_late(mut self, status: u16) -> Run {
        self.0.venue.issued.insert(id(5), USER.into());
        let confirm = Office::ConfirmHold { show: "show".into(), order: id(5) };
        self.step("order:reinstated", "", Stage::Sold).respond(confirm, answer(status, 9, &id(5)))
    }

    fn refund(self, order: u64, channel: RefundChannel, is_done: bool) -> Run {
        let (order, lines, channel) = (id(order), vec![("t".into(), 2_500)], Some(channel));
        let refund = Refund { order, cause: Cause::Cancellation, lines, is_done, has_failed: false, channel };
        self.event("refund".into(), 0, Subject::Refund(refund))
    }

    fn repaid(self, order: u64) -> Run {
        self.respond(Office::RecordRepaid { show: "show".into(), order: id(order) }, answer(200, 99, ""))
    }

    fn receipt(mut self, order: u64, number: u64) -> Run {
        let receipt = Receipt { seller: USER.into(), order: id(order), series: "A".into(), number, is_sale: true };
        self.0.venue.receipts.push(receipt);
        self
    }

    fn join(self, invitation: u64) -> Run {
        let accept = Office::AcceptInvitation { invitation: id(invitation), token: String::new() };
        self.respond(accept, answer(200, invitation + 1, ""))
    }
}

#[test]
fn a_price_beyond_its_limit_period_or_code_is_seen() {
    let expired = || Run::new().order(5, EARLY_MINOR, Stage::Locked, 10).order(5, EARLY_MINOR, Stage::Released, 20);
    let taken_over = || expired().order(6, EARLY_MINOR, Stage::Locked, 30);
    assert_eq!(prices(&taken_over().0), [""; 0]);
    assert_eq!(
        prices(&expired().order(5, EARLY_MINOR, Stage::Sold, 200).0),
        [""; 0],
        "a late payment within the limit"
    );
    assert_eq!(prices(&taken_over().order(5, EARLY_MINOR, Stage::Sold, 40).0).len(), 1);
    assert_eq!(prices(&Run::new().order(5, EARLY_MINOR, Stage::Locked, 100).0).len(), 1);
    for (code, findings) in [(Some(" oWL"), 0), (Some("Lark"), 1), (None, 1)] {
        let order = Office::PlaceParts { show: "show".into(), parts: Vec::new(), code };
        let run = Run::new().order(5, FANS_MINOR, Stage::Locked, 10).respond(order, answer(201, 5, &id(5)));
        assert_eq!(prices(&run.0).len(), findings, "{code:?}");
    }
}

#[test]
fn a_discount_beyond_its_limit_is_seen() {
    let offered = || Run::new().respond(Office::CreateDiscount { limit: 1 }, answer(201, 3, "discount"));
    let used = || offered().order(5, 1_399, Stage::Locked, 10);
    let taken_over = || used().order(5, 1_399, Stage::Released, 20).order(6, 2_399, Stage::Locked, 30);
    assert_eq!(discounts(&taken_over().order(7, 2_500, Stage::Locked, 40).0), [""; 0]);
    assert_eq!(discounts(&used().order(6, 2_399, Stage::Locked, 30).0).len(), 1);
    assert_eq!(discounts(&taken_over().order(5, 1_399, Stage::Sold, 40).0).len(), 1, "a late payment");
    assert_eq!(prices(&used().order(6, EARLY_MINOR, Stage::Locked, 30).0).len(), 1, "it is still an early bird");
}

#[test]
fn a_lost_or_doubled_sale_at_the_box_office_is_seen() {
    assert_eq!(box_office(&Run::new().issue(5).0), [""; 0]);
    let (mut lost, mut doubled) = (Run::new().issue(5), Run::new().issue(5));
    lost.0.orders.clear();
    doubled.0.venue.issued.insert(id(6), USER.into());
    assert_eq!((box_office(&lost.0).len(), box_office(&doubled.0).len()), (1, 1));
}

#[test]
fn a_hold_that_is_lost_doubled_or_wrongly_confirmed_is_seen() {
    let expired = || Run::new().hold().step("order:cancelled", "expired", Stage::Released);
    let release = |run: Run| run.respond(Office::ReleaseHold { order: id(5) }, answer(204, 8, ""));
    let released = || expired().step("order:updated", "", Stage::Released);
    assert_eq!(holds(&expired().confirm_late(200).0), [""; 0]);
    assert_eq!(holds(&release(released()).0), [""; 0]);
    let mut lost = expired();
    lost.0.venue.holds.clear();
    let mut doubled = expired();
    doubled.0.venue.holds.insert(id(6));
    let wrongly_confirmed =
        [released().confirm_late(200), release(expired()).confirm_late(200), expired().confirm_late(409)];
    for run in [lost, doubled].into_iter().chain(wrongly_confirmed) {
        assert_eq!(holds(&run.0).len(), 1, "{:?}", run.0.calls);
    }
}

#[test]
fn cash_that_goes_back_through_the_provider_is_seen() {
    let cash = || Run::new().issue(5);
    assert_eq!(payouts(&cash().refund(5, RefundChannel::BoxOffice, false).0), [""; 0]);
    assert_eq!(payouts(&cash().refund(5, RefundChannel::BoxOffice, true).repaid(5).0), [""; 0]);
    assert_eq!(payouts(&cash().refund(5, RefundChannel::BoxOffice, true).0).len(), 1);
    assert_eq!(payouts(&cash().refund(5, RefundChannel::Ledger, true).0).len(), 1);
    assert_eq!(payouts(&cash().refund(6, RefundChannel::BoxOffice, false).0).len(), 1);
}

#[test]
fn a_gap_a_repeat_and_a_changed_receipt_number_are_seen() {
    let sold = || Run::new().issue(5).issue(6).receipt(5, 1);
    assert_eq!(receipts(&sold().receipt(6, 2).0), [""; 0]);
    let read = CallResult { receipts: vec![("A".into(), 1)], ..answer(200, 9, "") };
    let changed = sold().receipt(6, 2).respond(Office::ReadReceipts { order: id(6) }, read);
    let mut uncredited = sold().receipt(6, 2);
    uncredited.0.venue.unnumbered.insert((USER.into(), id(6)));
    for run in
        [uncredited, sold(), sold().receipt(6, 1), sold().receipt(6, 3), sold().receipt(6, 2).receipt(6, 3), changed]
    {
        assert_eq!(receipts(&run.0).len(), 1, "{:?}", run.0.venue.receipts);
    }
}

#[test]
fn a_change_by_a_removed_clerk_is_seen() {
    let removed = || Run::new().join(3).issue(5).respond(Office::RemoveStaff { invitation: id(3) }, answer(204, 6, ""));
    assert_eq!(staff(&removed().0), [""; 0]);
    assert_eq!((staff(&removed().issue(7).0).len(), staff(&removed().repaid(5).0).len()), (1, 1));
    assert_eq!(staff(&removed().join(8).issue(10).repaid(5).0), [""; 0]);
}
