//! Random refunds of one order, and the pace of many. The full scan checks every entry.

use holdfast_ledger::command::{
    Actor, Batch, Command, NewTicket, RefundPart, RefundResult, ReportedRefund, ReportedState, Seen, Submitted, Wanted,
};
use holdfast_ledger::entities::{Dispute, OrderRefund, RefundReason, RefundStatus, SignedIn, TicketDetails};
use holdfast_ledger::id::{Id, OrderId, PaymentId, RefundId, TicketId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::REFUNDS_REQUESTED_MAX;
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Reply, Settled};
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::{Feature, Version};
use proptest::collection::vec;
use proptest::prelude::*;

use crate::walk::NOON_MS;

pub struct Ledger {
    pub state: State<MemoryStore>,
    pub sellers: Vec<SignedIn>,
    buyer: Actor,
}

pub struct Purchase {
    pub order: OrderId,
    pub payment: PaymentId,
    pub tickets: Vec<TicketId>,
}

impl Ledger {
    pub fn at(version: Version) -> Ledger {
        let state = State::open(MemoryStore::default()).unwrap();
        let mut ledger = Ledger { state, sellers: Vec::new(), buyer: Actor::Anonymous };
        ledger.system(Command::RaiseVersion { to: version, certificate: None }).unwrap();
        ledger.sellers = vec![ledger.sign_up("ann"), ledger.sign_up("carol")];
        ledger.buyer = Actor::User(ledger.sign_up("bob"));
        ledger
    }

    pub fn apply(&mut self, actor: Actor, command: Command) -> Settled {
        let batch = Batch { time_ms: NOON_MS, commands: vec![Submitted { actor, idempotency: None, command }] };
        self.state.apply(self.state.meta().index + 1, &batch).unwrap().outcomes.remove(0).settled
    }

    pub fn system(&mut self, command: Command) -> Settled {
        self.apply(Actor::System, command)
    }

    fn sign_up(&mut self, name: &str) -> SignedIn {
        let (email, password_hash) = (format!("{name}@example.com"), "$argon2id$x".into());
        match self.apply(Actor::Anonymous, Command::SignUp { email, password_hash, agent: String::new() }) {
            Ok(Reply::SignedIn { user, session, epoch }) => SignedIn { user, session, epoch },
            other => panic!("{other:?}"),
        }
    }

    /// Buys tickets at these prices, of both sellers in turn. The payment is captured.
    pub fn buy(&mut self, prices: &[u64]) -> Purchase {
        let mut tickets = Vec::new();
        for (at, digits) in prices.iter().copied().enumerate() {
            let new = NewTicket {
                title: "Seat".into(),
                price: Decimal { digits, decimals: 0 },
                currency: Currency::USD,
                external_id: None,
                details: TicketDetails::default(),
            };
            let created = self.apply(Actor::User(self.sellers[at % 2]), Command::CreateTicket(new));
            let Ok(Reply::Ticket { ticket, .. }) = created else { panic!("{created:?}") };
            tickets.push(ticket);
        }
        let wanted = tickets.iter().map(|ticket| Wanted { ticket: *ticket, seen: Seen::Nothing }).collect();
        let placed = self.apply(self.buyer.clone(), Command::PlaceOrder { tickets: wanted });
        let Ok(Reply::Order { order, .. }) = placed else { panic!("{placed:?}") };
        let begun = self.apply(self.buyer.clone(), Command::BeginPayment { order, token: "tok_visa".into() });
        let Ok(Reply::Payment { payment, .. }) = begun else { panic!("{begun:?}") };
        let fence = query::payment(&self.state, payment).unwrap().unwrap().fence;
        self.system(Command::RecordAuthorized { payment, fence }).unwrap();
        self.system(Command::RecordCaptured { payment }).unwrap();
        Purchase { order, payment, tickets }
    }

    pub fn refunds(&self, id: OrderId) -> Vec<(RefundId, OrderRefund)> {
        query::refunds_of_order(&self.state, id, &query::order(&self.state, id).unwrap().unwrap()).unwrap()
    }

    /// Returns what the order and its payment say about the money.
    fn sums(&self, bought: &Purchase) -> impl PartialEq + std::fmt::Debug + use<> {
        let order = query::order(&self.state, bought.order).unwrap().unwrap();
        let payment = query::payment(&self.state, bought.payment).unwrap().unwrap();
        let account = query::charge_account(&self.state, &payment, &order).unwrap();
        (order.status, order.refunded_minor, payment.status, payment.refunded_minor, payment.troubled, account)
    }

    /// Returns the command of a random step. `pick` chooses among tickets, refunds and results.
    fn step(&self, bought: &Purchase, (kind, pick, minor): (u8, usize, u64)) -> (Actor, Command) {
        let Purchase { order, payment, .. } = *bought;
        let (ticket, refunds) = (bought.tickets[pick % 3], self.refunds(order));
        let (refund, attempt) =
            refunds.get(pick % refunds.len().max(1)).map_or_else(Default::default, |(id, it)| (*id, it.attempt));
        let version = query::payment(&self.state, payment).unwrap().unwrap().version;
        let result =
            |result| Command::RecordRefundResult { payment, refund, attempt: attempt + (minor % 2) as u32, result };
        let reason = String::new();
        let command = match kind {
            0 => Command::RefundLines { order, part: RefundPart::Tickets(vec![ticket]) },
            1 => Command::RefundLines { order, part: RefundPart::Amount(Decimal { digits: minor / 3, decimals: 2 }) },
            2 if pick < 3 => Command::RefundLines { order, part: RefundPart::All },
            2 => Command::RetryRefund { order, refund },
            3 | 4 => result(RefundResult::Done),
            5 => result([RefundResult::Pending, RefundResult::KeyUsed][pick % 2].clone()),
            6 => result(RefundResult::Failed("lost_card".into())),
            7 => {
                let failure = (pick % 2 == 0).then(|| "lost_card".into());
                Command::RecordOutsideRefunds { payment, version, outside_minor: minor, failure }
            }
            8 => {
                let amounts = (0..3).map(|at| (at == pick % 3).then_some(minor / 2)).collect();
                let (refund, reason) = (RefundId(Id::mint(0, 1_000, pick as u32)), REASONS[pick % REASONS.len()]);
                Command::RecordLostRefund { payment, refund, reason, amounts }
            }
            9 if pick < 6 => Command::RecordDispute { payment, status: [Dispute::Lost, Dispute::Won][pick % 2] },
            9 => Command::RecordExternalRefund { payment, amount_refunded_minor: minor },
            10 if pick < 6 => Command::RecordRefunded { payment },
            10 => Command::RecordRefundFailed { payment, failure: "lost_card".into() },
            11 => return (self.buyer.clone(), Command::AskTicketRefund { order, tickets: Some(vec![ticket]), reason }),
            13 | 14 => {
                let state = [ReportedState::Pending, ReportedState::Done, ReportedState::Failed("lost_card".into())];
                let refund = ReportedRefund {
                    id: format!("re_{}", pick / 3),
                    amount_minor: minor / 2,
                    state: state[pick % 3].clone(),
                };
                let disputed_minor = (minor % 4 == 0).then_some(minor / 4);
                Command::RecordProviderRefunds { payment, version, refunds: vec![refund], disputed_minor }
            }
            15 => Command::RecordManualRefund { order, refund },
            16 => Command::RequestRefund { order },
            _ => {
                let answer = Command::AnswerRefundRequest { order, grant: minor % 2 == 0, reason };
                return (Actor::User(self.sellers[pick % 2]), answer);
            }
        };
        (Actor::System, command)
    }
}

const REASONS: [RefundReason; 4] =
    [RefundReason::Operator, RefundReason::Amount, RefundReason::Resale, RefundReason::Cancellation];

proptest! {
    /// The cluster begins at version 5 or 6, and reaches version 7 at any step, or never.
    #[test]
    fn statements_add_up_to_what_is_left_of_the_charge(
        steps in vec((0..17u8, 0..12usize, 0..=8_000u64), 1..24),
        is_older in any::<bool>(),
        raised_at in 0..16usize,
    ) {
        let mut ledger = Ledger::at(Feature::LineRefunds.since() - u8::from(is_older));
        let bought = ledger.buy(&[50, 25, 3]);
        ledger.system(Command::RaiseLineage { lineage: 1 }).unwrap();
        for (number, step) in steps.into_iter().enumerate() {
            if number == raised_at {
                let before = ledger.sums(&bought);
                ledger.system(Command::RaiseVersion { to: Feature::RefundRecords.since(), certificate: None }).unwrap();
                while ledger.state.has_due() {
                    prop_assert_eq!(check_invariants(&ledger.state), Ok(()));
                    ledger.system(Command::Tick).unwrap();
                }
                prop_assert_eq!(ledger.sums(&bought), before, "the upgrade changes no sum");
            }
            let (actor, command) = ledger.step(&bought, step);
            let settled = ledger.apply(actor, command.clone());
            prop_assert_eq!(check_invariants(&ledger.state), Ok(()), "{:?} was {:?}", command, settled);
            if query::sales_are_recorded(&ledger.state) {
                let takings = ledger.sellers.iter().flat_map(|it| query::takings_of_seller(&ledger.state, it.user).unwrap());
                let earned: i128 = takings.map(|row| row.takings.earned_minor()).sum();
                let refunded = query::order(&ledger.state, bought.order).unwrap().unwrap().refunded_minor;
                prop_assert_eq!(earned, 7_800 - i128::from(refunded));
            }
        }
    }
}

#[test]
fn twenty_refunds_wait_for_the_service_and_pending_or_failed_ones_make_room() {
    let mut ledger = Ledger::at(Feature::RefundRecords.since());
    let orders: Vec<Purchase> = (0..REFUNDS_REQUESTED_MAX + 3).map(|_| ledger.buy(&[10])).collect();
    for bought in &orders {
        ledger.system(Command::RefundLines { order: bought.order, part: RefundPart::All }).unwrap();
    }
    let owed =
        |ledger: &Ledger| orders.iter().filter(|it| ledger.refunds(it.order)[0].1.status == RefundStatus::Owed).count();
    let results = [RefundResult::Pending, RefundResult::Failed("lost_card".into()), RefundResult::Done];
    for (at, result) in results.into_iter().enumerate() {
        assert_eq!((owed(&ledger), ledger.state.meta().shows.refunds.requested), (3 - at, REFUNDS_REQUESTED_MAX));
        let (payment, refund) = (orders[at].payment, ledger.refunds(orders[at].order)[0].0);
        ledger.system(Command::RecordRefundResult { payment, refund, attempt: 0, result }).unwrap();
    }
    assert_eq!((owed(&ledger), check_invariants(&ledger.state)), (0, Ok(())));
}
