//! A ledger with paid orders for the tests of refunds, and the pace of many refunds.

use holdfast_ledger::command::{Actor, Batch, Command, NewTicket, RefundPart, RefundResult, Seen, Submitted, Wanted};
use holdfast_ledger::entities::{OrderRefund, RefundStatus, SignedIn, TicketDetails};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, TicketId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::REFUNDS_REQUESTED_MAX;
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Reply, Settled};
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::{Feature, Version};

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
