//! A small market for unit tests.

use crate::command::{Actor, Batch, Command, IdempotencyKey, NewTicket, Seen, Submitted, Wanted};
use crate::entities::{Payment, SignedIn};
use crate::id::{OrderId, PaymentId, TicketId, UserId};
use crate::limits::PUBLIC_KEY_BYTES;
use crate::money::{Currency, Decimal};
use crate::outcome::{Outcome, Reply, Settled};
use crate::state::State;
use crate::storage::forms::Versioned;
use crate::storage::store::MemoryStore;
use crate::storage::tables::Table;
use crate::version::Versions;

/// Ledger time when the market opens.
pub(crate) const OPENING_MS: u64 = 1_000;

/// A small market with five tickets: one is free, one locked, one sold, one waits for its payment, and one is
/// withdrawn.
pub(crate) struct Market {
    pub state: State<MemoryStore>,
    /// Alice sells, Bob buys.
    pub alice: UserId,
    pub bob: UserId,
    pub seller: Actor,
    pub buyer: Actor,
    pub free: TicketId,
    pub locked: TicketId,
    pub sold: TicketId,
    pub withdrawn: TicketId,
    /// Bob's orders, one live and one paid, and the payment of the latter.
    pub live: OrderId,
    pub paid: OrderId,
    pub charge: PaymentId,
    /// Carol's payment, which waits for the bank.
    pub asked: PaymentId,
}

impl Market {
    /// Applies a command in a separate entry at `time_ms`.
    pub fn ask_at(&mut self, time_ms: u64, actor: &Actor, key: Option<&str>, command: Command) -> Outcome {
        let idempotency = key.map(|key| IdempotencyKey { key: key.into(), request_hash: 1 });
        let submitted = Submitted { actor: actor.clone(), idempotency, command };
        let batch = Batch { time_ms, commands: vec![submitted] };
        let mut applied = self.state.apply(self.state.meta().index + 1, &batch).expect("a store in memory");
        applied.outcomes.remove(0)
    }

    /// Applies a command that must succeed, under a new key, at the opening time.
    pub fn ask(&mut self, actor: &Actor, command: Command) -> Reply {
        let key = self.state.meta().index.to_string();
        self.ask_at(OPENING_MS, actor, Some(&key), command).settled.expect("the market's commands succeed")
    }

    pub fn sign_up(&mut self, name: &str) -> Actor {
        let email = format!("{name}@example.com");
        let command = Command::SignUp { email, password_hash: "$argon2id$".into(), agent: "a browser".into() };
        match self.ask(&Actor::Anonymous, command) {
            Reply::SignedIn { user, session, epoch } => Actor::User(SignedIn { user, session, epoch }),
            other => panic!("{other:?}"),
        }
    }

    pub fn lock(&mut self, buyer: &Actor, ticket: TicketId) -> OrderId {
        match self.ask(buyer, Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] }) {
            Reply::Order { order, .. } => order,
            other => panic!("{other:?}"),
        }
    }

    pub fn begin(&mut self, buyer: &Actor, order: OrderId) -> PaymentId {
        match self.ask(buyer, Command::BeginPayment { order, token: "tok_visa".into() }) {
            Reply::Payment { payment, .. } => payment,
            other => panic!("{other:?}"),
        }
    }

    pub fn open() -> Market {
        let mut market = Market {
            state: State::open(MemoryStore::default()).expect("a store in memory"),
            alice: UserId::default(),
            bob: UserId::default(),
            seller: Actor::Anonymous,
            buyer: Actor::Anonymous,
            free: TicketId::default(),
            locked: TicketId::default(),
            sold: TicketId::default(),
            withdrawn: TicketId::default(),
            live: OrderId::default(),
            paid: OrderId::default(),
            charge: PaymentId::default(),
            asked: PaymentId::default(),
        };
        let [alice, bob, carol] = ["alice", "bob", "carol"].map(|name| market.sign_up(name));
        (market.alice, market.bob) = (alice.user().expect("a user"), bob.user().expect("a user"));
        (market.seller, market.buyer) = (alice.clone(), bob.clone());
        let tickets: Vec<TicketId> = (0..5).map(|seat| market.sell(&alice, &format!("Row {seat}"), seat)).collect();
        (market.free, market.locked, market.sold, market.withdrawn) = (tickets[0], tickets[1], tickets[2], tickets[4]);
        market.paid = market.lock(&bob, market.sold);
        market.charge = market.begin(&bob, market.paid);
        let fence = market.row::<Payment>(Table::Payments, market.charge.as_bytes()).fence;
        market.ask(&Actor::System, Command::RecordAuthorized { payment: market.charge, fence });
        market.ask(&Actor::System, Command::RecordCaptured { payment: market.charge });
        market.live = market.lock(&bob, market.locked);
        let waiting = market.lock(&carol, tickets[3]);
        market.asked = market.begin(&carol, waiting);
        market.ask(&alice, Command::WithdrawTicket { ticket: market.withdrawn });
        let public_key = vec![7; PUBLIC_KEY_BYTES];
        market.ask(&Actor::System, Command::RegisterNodeKey { key_id: "node-1".into(), public_key });
        market
    }

    /// Opens the market, and raises it to the newest version.
    pub fn newest() -> Market {
        let mut market = Market::open();
        market.ask(&Actor::System, Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None });
        market
    }

    /// Applies a command at the current ledger time, without an idempotency key.
    pub fn attempt(&mut self, actor: &Actor, command: Command) -> Settled {
        self.ask_at(OPENING_MS, actor, None, command).settled
    }

    /// Returns a ticket to put on sale.
    pub fn seat(title: &str, seat: u64) -> NewTicket {
        NewTicket {
            title: title.into(),
            price: Decimal { digits: 20, decimals: 0 },
            currency: Currency::USD,
            external_id: Some(format!("seat-{seat}")),
            details: Default::default(),
        }
    }

    pub fn sell(&mut self, seller: &Actor, title: &str, seat: u64) -> TicketId {
        match self.ask(seller, Command::CreateTicket(Market::seat(title, seat))) {
            Reply::Ticket { ticket, .. } => ticket,
            other => panic!("{other:?}"),
        }
    }

    /// Returns a row that must exist.
    pub fn row<T: Versioned>(&self, table: Table, key: &[u8]) -> T {
        self.state.row_required(table, key).expect("the market has this row")
    }
}
