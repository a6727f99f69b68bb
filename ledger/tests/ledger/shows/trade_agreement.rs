//! Random refunds, disputes, transfers and resales, decided twice: by the ledger and by the
//! [model](crate::model::trade). After every step both must agree about each ticket, each refund and each charge.

use std::collections::BTreeSet;

use holdfast_ledger::command::{RefundPart, RefundResult, ReportedRefund, ReportedState, Seen, Wanted};
use holdfast_ledger::entities::{Dispute, Offer as OpenOffer, OrderRefund, OrderStatus, RefundStatus};
use holdfast_ledger::id::{PaymentId, RefundId, TicketId};
use holdfast_ledger::validity::Code;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use super::*;
use crate::model::trade::{Charge, Offer, Refund, Stage};

const PEOPLE: usize = 3;

/// The kind of a step, two numbers that choose what it is about, and an amount in minor units.
type Step = (u8, usize, usize, u64);

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let amount = prop_oneof![(1..=8u64).prop_map(|fives| fives * 500), 1..=6_000u64];
    vec((0..24u8, 0..60usize, 0..60usize, amount), 1..40)
}

struct Walk {
    shop: Shop,
    people: Vec<Actor>,
    /// The ledger's ids of each charge in `model`.
    ids: Vec<(OrderId, PaymentId)>,
    model: Vec<Charge>,
    dashboard_refunds: usize,
}

impl Walk {
    fn begin() -> Walk {
        let mut shop = Shop::with_show(100, 10);
        let segments = vec![shop.segment(1, 3, None, None)];
        shop.sell(Command::AddSeats { show: shop.show, segments });
        let people = (0..PEOPLE).map(|number| shop.sign_up(&format!("person{number}"))).collect();
        let mut walk = Walk { shop, people, ids: Vec::new(), model: Vec::new(), dashboard_refunds: 0 };
        walk.buy(0, Command::PlaceBestOrder(walk.shop.party(walk.shop.seated, 2)), &[4_000, 4_000]);
        walk
    }

    fn buy(&mut self, person: usize, lock: Command, prices: &[u64]) {
        let (shop, buyer) = (&mut self.shop, &self.people[person]);
        let Reply::Order { order, .. } = shop.must(buyer, lock) else { panic!("no order") };
        let begun = shop.must(buyer, Command::BeginPayment { order, token: "tok_visa".into() });
        let Reply::Payment { payment, .. } = begun else { panic!("no payment") };
        shop.must(&Actor::System, Command::RecordAuthorized { payment, fence: shop.order(order).fence });
        shop.must(&Actor::System, Command::RecordCaptured { payment });
        self.ids.push((order, payment));
        self.model.push(Charge::new(person, prices));
    }

    fn refunds(&self, order: OrderId) -> Vec<(RefundId, OrderRefund)> {
        query::refunds_of_order(&self.shop.state, order, &self.shop.order(order)).unwrap()
    }

    /// Sends a command, and checks that the ledger accepts it exactly if the model does.
    fn expect(&mut self, person: Option<usize>, command: Command, is_accepted: bool) -> bool {
        let actor = person.map_or(Actor::System, |person| self.people[person].clone());
        let settled = self.shop.ask(&actor, command.clone());
        assert_eq!(settled.is_ok(), is_accepted, "{command:?} was {settled:?}: {:#?}", self.model);
        is_accepted
    }

    /// Takes a step, and returns its name if it had an effect.
    fn take(&mut self, step: Step) -> Option<&'static str> {
        let at = step.1 % self.model.len();
        let taken = match step.0 {
            0..=7 => self.trade(at, step),
            8..=17 => self.refund(at, step),
            _ => self.at_provider(at, step),
        };
        self.model.iter_mut().for_each(Charge::settle);
        taken
    }

    fn trade(&mut self, at: usize, (kind, first, second, amount): Step) -> Option<&'static str> {
        let line = second % self.model[at].tickets.len();
        let ticket: TicketId = self.shop.order(self.ids[at].0).lines[line].ticket;
        let (holder, offer) = (self.model[at].tickets[line].holder, self.model[at].tickets[line].offer);
        let other = (holder + 1 + first % (PEOPLE - 1)) % PEOPLE;
        let asking = if second < 50 { holder } else { other };
        let open = query::ticket(&self.shop.state, ticket).unwrap().unwrap().custody.offer;
        match (kind, offer, open) {
            (0..=5, Some(Offer::Transfer), Some(OpenOffer::Transfer(transfer))) => {
                (self.model[at].tickets[line].holder, self.model[at].tickets[line].offer) = (other, None);
                self.expect(Some(other), Command::AcceptTransfer { transfer }, true).then_some("transferred")
            }
            (0, Some(Offer::Resale(_)), _) => {
                self.model[at].tickets[line].offer = None;
                self.expect(Some(holder), Command::WithdrawResale { ticket }, true).then_some("unlisted")
            }
            (1..=5, Some(Offer::Resale(price)), Some(OpenOffer::Resale(resale))) => {
                let ticket = query::resale(&self.shop.state, resale).unwrap().unwrap().listing;
                self.buy(
                    other,
                    Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] },
                    &[price],
                );
                self.model[at].sell_listing(line, price);
                Some("resold")
            }
            (0 | 1 | 6, ..) => {
                let is_accepted = self.model[at].offer(asking, line, Offer::Transfer);
                let offer = Command::OfferTransfer { tickets: vec![ticket], email: None };
                self.expect(Some(asking), offer, is_accepted).then_some("offered")
            }
            _ => {
                let is_accepted = self.model[at].offer(asking, line, Offer::Resale(amount));
                let list = Command::ListResale { ticket, price: Decimal { digits: amount, decimals: 2 } };
                self.expect(Some(asking), list, is_accepted).then_some("listed")
            }
        }
    }

    fn refund(&mut self, at: usize, (kind, first, second, amount): Step) -> Option<&'static str> {
        let ((order, payment), refunds) = (self.ids[at], self.refunds(self.ids[at].0));
        let charge = &mut self.model[at];
        let line = second % charge.tickets.len();
        let picked = (!refunds.is_empty()).then(|| second % refunds.len());
        let current = refunds.iter().position(|(_, refund)| refund.is_current());
        let failed =
            picked.and_then(|from| (from..refunds.len()).find(|it| charge.refunds[*it].stage == Stage::Failed));
        let result = |at: usize, result| Command::RecordRefundResult {
            payment,
            refund: refunds[at].0,
            attempt: refunds[at].1.attempt,
            result,
        };
        let is_ours = |it: &Refund| it.stage == Stage::Arrived && !it.is_dashboards && it.amount() > 0;
        let (name, command, is_accepted) = match kind {
            8 => {
                let part = RefundPart::Tickets(vec![self.shop.order(order).lines[line].ticket]);
                ("ticket refunded", Command::RefundLines { order, part }, charge.refund_ticket(line))
            }
            9 | 10 => {
                let part = RefundPart::Amount(Decimal { digits: amount, decimals: 2 });
                ("amount refunded", Command::RefundLines { order, part }, charge.refund_amount(amount))
            }
            11 | 12 => {
                charge.refunds[current?].stage = Stage::Arrived;
                ("arrived", result(current?, RefundResult::Done), true)
            }
            13 | 14 => {
                let failing = current.or(picked.filter(|it| is_ours(&charge.refunds[*it])))?;
                charge.fail(failing);
                ("failed", result(failing, RefundResult::Failed("lost_card".into())), true)
            }
            15 => {
                charge.refunds[failed?].stage = Stage::Due;
                ("retried", Command::RetryRefund { order, refund: refunds[failed?].0 }, true)
            }
            17 if first < 10 && !query::show(&self.shop.state, self.shop.show).unwrap()?.is_cancelled() => {
                self.model.iter_mut().for_each(Charge::cancel);
                ("cancelled", Command::CancelShow { show: self.shop.show, message: String::new() }, true)
            }
            _ => {
                let chosen = failed.or(picked)?;
                let stage = &mut charge.refunds[chosen].stage;
                let is_accepted = matches!(stage, Stage::Failed | Stage::PaidByHand);
                *stage = if is_accepted { Stage::PaidByHand } else { *stage };
                ("paid by hand", Command::RecordManualRefund { order, refund: refunds[chosen].0 }, is_accepted)
            }
        };
        self.expect(None, command, is_accepted).then_some(name)
    }

    fn at_provider(&mut self, at: usize, (kind, first, second, amount): Step) -> Option<&'static str> {
        let (payment, charge) = (self.ids[at].1, &mut self.model[at]);
        let report = |number: usize, amount_minor, state| {
            let refunds = vec![ReportedRefund { id: format!("re_{number}"), amount_minor, state }];
            Command::RecordProviderRefunds { payment, version: 0, refunds, disputed_minor: None }
        };
        let (name, command) = match kind {
            18..=20 => {
                let held = charge.captured() - charge.sum(|it| matches!(it.stage, Stage::Arrived | Stage::Pending));
                let failed = charge.refunds.iter().find(|it| it.stage == Stage::Failed && second < 30);
                let amount = Some(failed.map_or(amount, Refund::amount).min(held))
                    .filter(|it| *it > 0 && !charge.is_charged_back)?;
                let name = if failed.is_some() { "repaid in the dashboard" } else { "refunded in the dashboard" };
                let (stage, state) = if kind == 18 {
                    (Stage::Pending, ReportedState::Pending)
                } else {
                    (Stage::Arrived, ReportedState::Done)
                };
                self.dashboard_refunds += 1;
                charge.refund_in_dashboard(self.dashboard_refunds, amount, stage);
                (name, report(self.dashboard_refunds, amount, state))
            }
            21 | 22 => {
                let live = charge.refunds.iter().position(|it| it.is_dashboards && it.amount() > 0)?;
                let (number, amount) = (charge.refunds[live].dashboard?, charge.refunds[live].amount());
                if kind == 21 {
                    charge.refunds[live].stage = Stage::Arrived;
                    ("arrived from the dashboard", report(number, amount, ReportedState::Done))
                } else {
                    charge.fail(live);
                    ("failed in the dashboard", report(number, amount, ReportedState::Failed("lost_card".into())))
                }
            }
            _ if charge.is_charged_back => {
                charge.decide_dispute(false);
                ("dispute won", Command::RecordDispute { payment, status: Dispute::Won })
            }
            _ if first < 30 => {
                charge.decide_dispute(true);
                ("dispute lost", Command::RecordDispute { payment, status: Dispute::Lost })
            }
            _ => return None,
        };
        self.expect(None, command, true).then_some(name)
    }

    fn agree(&self) {
        let state = &self.shop.state;
        for ((id, payment), charge) in self.ids.iter().zip(&self.model) {
            let (order, payment) = (self.shop.order(*id), query::payment(state, *payment).unwrap().unwrap());
            let account = query::charge_account(state, &payment, &order).unwrap().expect("it is captured");
            let refunds = self.refunds(*id);
            assert_eq!(
                (account.kept_minor, account.returned_minor, account.owed_minor),
                (charge.kept(), charge.sum(Refund::is_done), charge.sum(|it| !it.is_done())),
                "{refunds:#?} {charge:#?}"
            );
            let found = refunds
                .iter()
                .map(|(_, it)| (it.amount_minor(), it.status == RefundStatus::Done, it.failure.is_some()));
            let expected = charge.refunds.iter().map(|it| (it.amount(), it.is_done(), it.stage == Stage::Failed));
            assert!(found.eq(expected), "{refunds:#?} {charge:#?}");
            assert_eq!(payment.troubled, charge.refunds.iter().any(|it| it.stage == Stage::Failed));
            assert_eq!(order.status == OrderStatus::Refunded, charge.tickets.iter().all(|it| it.is_returned));
            for (at, line) in order.lines.iter().enumerate() {
                let issue = query::ticket(state, line.ticket).unwrap().unwrap().custody.issue;
                let holder = query::validity(state, Code { ticket: line.ticket, order: *id, issue }).unwrap().ok();
                assert_eq!(holder, charge.admits(at).and_then(|person| self.people[person].user()), "{charge:#?}");
                assert_eq!(query::refundable(state, *id, line.ticket).unwrap(), charge.left(at));
            }
        }
        self.shop.check();
    }
}

/// Returns the names of the steps that had an effect.
fn walk(steps: &[Step]) -> BTreeSet<&'static str> {
    let (mut walk, mut taken) = (Walk::begin(), BTreeSet::new());
    for step in steps {
        taken.extend(walk.take(*step));
        walk.agree();
    }
    taken
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn the_ledger_and_the_model_agree_about_refunds_transfers_and_resale(steps in steps()) {
        walk(&steps);
    }
}

#[test]
fn the_walks_of_trade_take_every_kind_of_step() {
    let mut runner = TestRunner::deterministic();
    let taken: BTreeSet<_> = (0..100).flat_map(|_| walk(&steps().new_tree(&mut runner).unwrap().current())).collect();
    assert_eq!(taken.len(), 18, "{taken:?}");
}
