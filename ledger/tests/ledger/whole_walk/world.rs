//! The ledger, the provider and the clock of a walk, and the ways in which steps choose their targets.

use std::cell::{Cell, RefCell};
use std::ops::Deref;

use bytes::Bytes;
use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{
    ApiKey, Category, KeyHolder, Language, Membership, Order, OrderRefund, OrderStatus, Payment, Session, Show,
    ShowStatus, SignedIn, Ticket, User,
};
use holdfast_ledger::id::{
    ApiKeyId, CategoryId, Id, OrderId, PaymentId, RefundId, SessionId, ShowId, TicketId, UserId,
};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::{self, MemoryStore, Read};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::plan::Sent;
use super::provider::Provider;

pub const HOUR_MS: u64 = 3_600_000;
pub const DAY_MS: u64 = 24 * HOUR_MS;

pub struct Dice(Cell<u64>);

impl Dice {
    pub fn new(seed: u64) -> Dice {
        Dice(Cell::new(seed))
    }

    pub fn roll(&self) -> u64 {
        self.0.set(xxh3_64_with_seed(b"roll", self.0.get()));
        self.0.get()
    }

    pub fn below(&self, bound: usize) -> usize {
        (self.roll() % bound.max(1) as u64) as usize
    }

    pub fn one_in(&self, bound: usize) -> bool {
        self.below(bound) == 0
    }

    pub fn any<T, const N: usize>(&self, items: [T; N]) -> T {
        self.among(items).expect("some items")
    }

    pub fn among<T>(&self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let items: Vec<T> = items.into_iter().collect();
        let at = self.below(items.len());
        items.into_iter().nth(at)
    }

    pub fn all_but_one_in<T>(&self, bound: usize, value: T) -> Option<T> {
        (!self.one_in(bound)).then_some(value)
    }

    pub fn maybe<T>(&self, value: T) -> Option<T> {
        self.one_in(2).then_some(value)
    }
}

/// The key of a row.
pub struct Key(pub Bytes);

impl Key {
    pub fn first(&self) -> Id {
        Id::from_bytes(*self.0.first_chunk().expect("an id"))
    }

    pub fn last(&self) -> Id {
        Id::from_bytes(*self.0.last_chunk().expect("an id"))
    }

    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.0).into()
    }
}

pub struct World {
    pub state: State<MemoryStore>,
    pub provider: RefCell<Provider>,
    /// The leader's clock, in milliseconds since the Unix epoch.
    pub clock_ms: Cell<u64>,
    pub currency: Currency,
    pub dice: Dice,
    /// Whether [`World::pick`] ignores its condition.
    pub is_careless: bool,
    /// An order with its buyer, tickets and payments. Half of all choices prefer them, so that features meet there.
    pub focus: Vec<Id>,
}

impl Deref for World {
    type Target = Dice;

    fn deref(&self) -> &Dice {
        &self.dice
    }
}

impl World {
    pub fn new(state: State<MemoryStore>, now_ms: u64, currency: Currency) -> World {
        World {
            state,
            provider: Default::default(),
            clock_ms: Cell::new(now_ms),
            currency,
            dice: Dice::new(0),
            is_careless: false,
            focus: Vec::new(),
        }
    }

    pub fn has(&self, feature: Feature) -> bool {
        self.state.meta().version >= feature.since()
    }

    pub fn now_ms(&self) -> u64 {
        self.clock_ms.get()
    }

    pub fn raw_rows(&self, table: Table) -> Vec<(Bytes, Bytes)> {
        self.state.store().range(table, &[], None, store::Order::Ascending, usize::MAX).unwrap()
    }

    pub fn rows<T: Versioned>(&self, table: Table) -> Vec<(Key, T)> {
        self.raw_rows(table).into_iter().map(|(key, row)| (Key(key), T::read(&row).unwrap())).collect()
    }

    pub fn count<T: Versioned>(&self, table: Table, fits: impl Fn(&T) -> bool) -> usize {
        self.rows(table).iter().filter(|(_, row)| fits(row)).count()
    }

    /// Returns a random row that fits. It stays the same if other rows are missing, which lets a failure shrink.
    pub fn find<T: Versioned>(&self, table: Table, fits: impl Fn(&Key, &T) -> bool) -> Option<(Key, T)> {
        let salt = self.roll();
        let has = |key: &Key, id: &Id| key.0.starts_with(id.as_bytes()) || key.0.ends_with(id.as_bytes());
        let is_aside = |key: &Key| salt.is_multiple_of(2) && !self.focus.iter().any(|id| has(key, id));
        let fitting = self.rows(table).into_iter().filter(|(key, row)| fits(key, row));
        fitting.min_by_key(|(key, _)| (is_aside(key), xxh3_64_with_seed(&key.0, salt)))
    }

    /// Puts a complete order into the focus. The same `period` chooses the same one.
    pub fn refocus(&mut self, period: u64) {
        let complete =
            self.rows::<Order>(Table::Orders).into_iter().filter(|(_, it)| it.status == OrderStatus::Complete);
        let Some((key, order)) = complete.min_by_key(|(key, _)| xxh3_64_with_seed(&key.0, period)) else { return };
        self.focus = vec![key.last(), order.user.0];
        self.focus.extend(order.lines.iter().map(|line| line.ticket.0));
        self.focus.extend(order.payments.iter().map(|payment| payment.0));
    }

    /// Like [`World::find`], but a careless caller takes any row.
    pub fn pick<T: Versioned>(&self, table: Table, fits: impl Fn(&T) -> bool) -> Option<(Key, T)> {
        self.find(table, |_, row| self.is_careless || fits(row))
    }

    pub fn key(&self, table: Table) -> Option<Key> {
        let salt = self.roll();
        self.raw_rows(table).into_iter().map(|(key, _)| Key(key)).min_by_key(|key| xxh3_64_with_seed(&key.0, salt))
    }

    pub fn user(&self, fits: impl Fn(&User) -> bool) -> Option<(UserId, User)> {
        self.pick(Table::Users, |it: &User| !it.erased && fits(it)).map(|(key, row)| (UserId(key.last()), row))
    }

    pub fn ticket(&self, fits: impl Fn(&Ticket) -> bool) -> Option<(TicketId, Ticket)> {
        self.pick(Table::Tickets, fits).map(|(key, row)| (TicketId(key.last()), row))
    }

    pub fn order(&self, fits: impl Fn(&Order) -> bool) -> Option<(OrderId, Order)> {
        self.pick(Table::Orders, fits).map(|(key, row)| (OrderId(key.last()), row))
    }

    /// Returns a payment that fits, also to a careless caller, because the provider's money is real.
    pub fn payment(&self, fits: impl Fn(&Payment) -> bool) -> Option<(PaymentId, Payment)> {
        self.find(Table::Payments, |_, row| fits(row)).map(|(key, row)| (PaymentId(key.last()), row))
    }

    pub fn refund(&self, fits: impl Fn(&OrderRefund) -> bool) -> Option<(OrderId, RefundId)> {
        self.pick(Table::Refunds, fits).map(|(key, _)| (OrderId(key.first()), RefundId(key.last())))
    }

    /// Returns a show that is neither cancelled nor deleted.
    pub fn show(&self, fits: impl Fn(&Show) -> bool) -> Option<(ShowId, Show)> {
        self.pick(Table::Shows, |it| is_alive(it) && fits(it)).map(|(key, row)| (ShowId(key.last()), row))
    }

    /// Returns whether a show is published, and has not begun.
    pub fn sells(&self, show: &Show) -> bool {
        show.status == ShowStatus::Published && show.details.starts_ms > self.now_ms()
    }

    /// Returns an organised show, with somebody who works for it.
    pub fn own_show(&self, fits: impl Fn(&Show) -> bool) -> Option<(Actor, ShowId, Show)> {
        let (id, show) = self.show(|it| it.organiser.is_some() && fits(it))?;
        Some((self.staff(show.organiser?)?, id, show))
    }

    pub fn category(&self, show: &Show, fits: impl Fn(&Category) -> bool) -> Option<(CategoryId, Category)> {
        let is_of_show = |key: &Key, row: &Category| show.categories.contains(&CategoryId(key.last())) && fits(row);
        self.find(Table::Categories, is_of_show).map(|(key, row)| (CategoryId(key.last()), row))
    }

    pub fn ticket_of(&self, id: TicketId) -> Ticket {
        // Queries hide the tickets of a deleted category.
        Ticket::read(&self.state.store().get(Table::Tickets, id.as_bytes()).unwrap().expect("a ticket")).unwrap()
    }

    pub fn order_of(&self, id: OrderId) -> Order {
        query::order(&self.state, id).unwrap().expect("an order")
    }

    pub fn show_of(&self, id: ShowId) -> Option<Show> {
        query::show(&self.state, id).unwrap()
    }

    pub fn refunds_of(&self, id: OrderId) -> Vec<(RefundId, OrderRefund)> {
        query::refunds_of_order(&self.state, id, &self.order_of(id)).unwrap()
    }

    pub fn email_of(&self, user: UserId) -> Option<String> {
        query::personal(&self.state, user).unwrap().map(|it| it.email).filter(|email| !email.is_empty())
    }

    /// Returns the user's newest session.
    pub fn session(&self, user: UserId) -> Option<SignedIn> {
        let is_live = |(_, session): &(SessionId, Session)| session.expires_ms > self.now_ms();
        let sessions = query::sessions_of_user(&self.state, user).unwrap();
        let session = sessions.into_iter().filter(is_live).map(|(id, _)| id).max()?;
        Some(SignedIn { user, session, epoch: query::user(&self.state, user).unwrap()?.epoch })
    }

    /// Returns the user as a caller: mostly in a session, and sometimes with a language or an API key.
    pub fn actor(&self, user: UserId) -> Option<Actor> {
        let key = self.find(Table::ApiKeys, |key, _: &ApiKey| key.first() == user.0);
        match (self.below(8), key) {
            (0, Some((key, _))) => Some(Actor::ApiKey(KeyHolder { user, key: ApiKeyId(key.last()) })),
            (1, _) if self.has(Feature::Languages) => {
                Some(Actor::User(self.session(user)?).in_language(Language::parse("de")))
            }
            _ => self.session(user).map(Actor::User),
        }
    }

    /// Returns a signed-in user who fits.
    pub fn person(&self, fits: impl Fn(UserId, &User) -> bool) -> Option<(Actor, UserId)> {
        let may_call = |id: UserId, user: &User| self.session(id).is_some() && fits(id, user);
        let (key, _) = self.find(Table::Users, |key, user| may_call(UserId(key.last()), user))?;
        Some((self.actor(UserId(key.last()))?, UserId(key.last())))
    }

    pub fn account(&self) -> Option<Actor> {
        self.person(|_, user| user.guest.is_none()).map(|(actor, _)| actor)
    }

    /// Returns a seller, or a member of their staff.
    pub fn staff(&self, organiser: UserId) -> Option<Actor> {
        let member = self.find(Table::Memberships, |key, _: &Membership| key.last() == organiser.0);
        match (self.one_in(2), member.and_then(|(key, _)| self.session(UserId(key.first())))) {
            (true, Some(signed_in)) if self.has(Feature::NamedOrganisers) => {
                Some(Actor::ForOrganiser { signed_in, organiser })
            }
            (true, Some(signed_in)) => Some(Actor::User(signed_in)),
            _ => self.actor(organiser),
        }
    }

    /// Returns an administrator, or the cluster if there is none.
    pub fn operator(&self) -> Actor {
        let administrator = self.person(|_, user| user.administers()).and_then(|(_, user)| self.session(user));
        administrator.map_or(Actor::System, Actor::User)
    }

    /// Sends one of those commands that the cluster's version has.
    pub fn one_of<const N: usize>(&self, actor: Actor, commands: [Command; N]) -> Sent {
        let is_known = |command: &Command| command.properties().needs <= self.state.meta().version;
        Some((actor, self.among(commands.into_iter().filter(is_known))?))
    }

    /// Returns one of a few addresses, so that accounts, guests and invitations share them.
    pub fn email(&self) -> String {
        format!("{}@post.example", self.any(["ann", "bob", "cyd", "dee", "eve", "fay", "gus", "hal"]))
    }

    /// Returns a name that nobody else has.
    pub fn name(&self) -> String {
        format!("lee{:06}", self.below(1_000_000))
    }
}

pub fn is_alive(show: &Show) -> bool {
    !show.is_cancelled() && !show.past.is_deleted
}
