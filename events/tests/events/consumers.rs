//! Consumers on a broker that delivers late, twice, and in the wrong order.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::banned::{self, BannedUsers};
use holdfast_events::broker::{Message, SharedBroker, StreamSettings, ledger_stream};
use holdfast_events::consumer::{
    Consumer, Handler, HandlerError, MemoryInbox, OnGap, Received, Settings, SharedInbox, shared,
};
use holdfast_events::dead;
use holdfast_events::memory::Faults;
use holdfast_events::wire::{self, Body};
use holdfast_ledger::event::{EventBody, EventType};
use holdfast_ledger::id::{Id, UserId};
use holdfast_measure::wait::until;
use tokio::sync::{Semaphore, watch};

use super::servers::{Server, VERSIONS};
use super::support::{Ledger, memory, quick, relay};

/// Workers of consumers; they end with the test.
struct Workers(watch::Sender<bool>);

impl Workers {
    fn new() -> Workers {
        Workers(watch::Sender::new(false))
    }

    fn start(&self, broker: &SharedBroker, settings: Settings, inbox: SharedInbox, handler: impl Handler) {
        let consumer = Consumer::new(broker.clone(), settings, inbox, handler);
        let stop = self.0.subscribe();
        tokio::spawn(async move { consumer.run(stop).await });
    }
}

impl Drop for Workers {
    fn drop(&mut self) {
        self.0.send_replace(true);
    }
}

fn settings(durable: &str) -> Settings {
    Settings {
        ack_wait: Duration::from_millis(400),
        handle_timeout: Duration::from_millis(300),
        retry_min: Duration::from_millis(5),
        retry_max: Duration::from_millis(100),
        failures_max: 3,
        ..Settings::new(durable, wire::filter("ticket"))
    }
}

fn inbox() -> SharedInbox {
    shared(MemoryInbox::new(10_000))
}

/// The bank of the example. Every change of an account is a version of its entity, with the amount as title.
#[derive(Clone)]
struct Bank {
    accounts: Arc<Mutex<BTreeMap<Id, Account>>>,
    pace: Duration,
    /// The first attempt at these versions fails.
    fails_first: Arc<Mutex<BTreeSet<(Id, u64)>>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Account {
    balance: i64,
    versions: Vec<u64>,
    overdrawn: bool,
}

impl Bank {
    fn new(pace: Duration, fails_first: impl IntoIterator<Item = (Id, u64)>) -> Bank {
        let fails_first = Arc::new(Mutex::new(fails_first.into_iter().collect()));
        Bank { accounts: Arc::default(), pace, fails_first }
    }

    fn account(&self, id: Id) -> Account {
        self.accounts.lock().unwrap().get(&id).cloned().unwrap_or_default()
    }
}

impl Handler for Bank {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        async move {
            tokio::time::sleep(self.pace).await;
            let envelope = &received.message.envelope;
            if self.fails_first.lock().unwrap().remove(&(envelope.entity, envelope.version)) {
                return Err(HandlerError::Failed("the first attempt".into()));
            }
            let Body::Ticket(ticket) = &received.message.body else {
                return Err(HandlerError::Hopeless("no ticket".into()));
            };
            let amount: i64 = ticket.title.parse().map_err(|_| HandlerError::Hopeless("no amount".into()))?;
            let mut accounts = self.accounts.lock().unwrap();
            let account = accounts.entry(envelope.entity).or_default();
            account.balance += amount;
            account.versions.push(envelope.version);
            account.overdrawn |= account.balance < 0;
            Ok(())
        }
        .boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn balances_are_right_after_late_repeated_and_reordered_events() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(5));
    let accounts: Vec<Id> = (0..20).map(|ordinal| Id::mint(0, 3, ordinal)).collect();
    for (version, amount) in ["0", "+70", "+40", "-100"].iter().enumerate() {
        accounts.iter().for_each(|account| ledger.emit_ticket(*account, version as u64, amount));
    }
    memory.set_faults(Faults {
        delivery_twice_permille: 300,
        delivery_reordered_permille: 500,
        ack_lost_permille: 200,
        ..Faults::default()
    });
    let _relay = relay(&ledger, &broker, quick());
    let workers = Workers::new();
    let first_fails = || accounts.iter().map(|account| (*account, 1));
    let banks = [Bank::new(Duration::ZERO, first_fails()), Bank::new(Duration::from_millis(15), first_fails())];
    for (provider, durable) in banks.iter().zip(["fast", "slow"]) {
        let inbox = inbox();
        for _ in 0..2 {
            // Batches are small, so that the versions of one account reach different workers.
            let settings = Settings { batch_max: 3, ..settings(durable) };
            workers.start(&broker, settings, inbox.clone(), provider.clone());
        }
    }
    until("every account has had all of its changes", async || {
        banks.iter().all(|provider| accounts.iter().all(|account| provider.account(*account).versions.len() >= 4))
    })
    .await;
    let right = Account { balance: 10, versions: vec![0, 1, 2, 3], overdrawn: false };
    for provider in &banks {
        for account in &accounts {
            assert_eq!(provider.account(*account), right);
        }
    }
    let connection = broker.connect().await.unwrap();
    assert_eq!(dead::list(&*connection, 0, 10).await.unwrap(), [], "nothing was given up");
}

/// Counts events, and fails for certain titles.
#[derive(Clone, Default)]
struct Moody {
    handled: Arc<Mutex<Vec<(String, bool)>>>,
    /// Titles that are rejected from now on.
    refuses: Arc<Mutex<BTreeMap<String, HandlerError>>>,
}

impl Moody {
    fn refusing(title: &str, trouble: HandlerError) -> Moody {
        let moody = Moody::default();
        moody.refuses.lock().unwrap().insert(title.into(), trouble);
        moody
    }

    fn relent(&self) {
        self.refuses.lock().unwrap().clear();
    }

    fn handled(&self) -> Vec<(String, bool)> {
        self.handled.lock().unwrap().clone()
    }
}

impl Handler for Moody {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let Body::Ticket(ticket) = &received.message.body else {
            return std::future::ready(Err(HandlerError::Hopeless("no ticket".into()))).boxed();
        };
        let rejected = self.refuses.lock().unwrap().get(&ticket.title).cloned();
        if rejected.is_none() {
            self.handled.lock().unwrap().push((ticket.title.clone(), received.replayed));
        }
        std::future::ready(rejected.map_or(Ok(()), Err)).boxed()
    }
}

async fn failed_events_become_dead_letters_and_are_replayed(broker: SharedBroker) {
    let ledger = Ledger::new(1);
    let relay = relay(&ledger, &broker, quick());
    let (poison, other) = (Id::mint(0, 3, 1), Id::mint(0, 3, 2));
    ledger.emit_ticket(poison, 0, "poison");
    ledger.emit_ticket(poison, 1, "after the poison");
    ledger.emit_ticket(other, 0, "another");
    relay.has_published(3).await;
    let (workers, moody) =
        (Workers::new(), Moody::refusing("poison", HandlerError::Failed("it tastes bad\nvery".into())));
    workers.start(&broker, settings("tasters"), inbox(), moody.clone());
    until("the others are handled", async || moody.handled().len() == 2).await;

    let connection = broker.connect().await.unwrap();
    let letters = dead::list(&*connection, 0, 10).await.unwrap();
    let [letter] = &letters[..] else { panic!("one dead letter: {letters:?}") };
    assert_eq!((letter.consumer.as_str(), letter.reason.as_str()), ("tasters", "it tastes bad very"));
    assert_eq!((letter.stream.as_str(), letter.stream_seq), (ledger_stream(0).as_str(), 1));
    assert_eq!(letter.message.subject, wire::subject(EventType::TicketCreated, poison));
    assert_eq!(dead::show(&*connection, letter.seq).await.unwrap().as_ref(), Some(letter));

    assert!(dead::replay(&*connection, letter.seq).await.unwrap());
    assert!(!dead::replay(&*connection, letter.seq).await.unwrap(), "it is on its way already");
    until("it fails again and is laid down again", async || {
        dead::list(&*connection, letter.seq, 10).await.unwrap().len() == 1
    })
    .await;
    moody.relent();
    let again = dead::list(&*connection, 0, 10).await.unwrap().pop().expect("the letter").seq;
    assert!(dead::replay(&*connection, again).await.unwrap());
    until("it is handled", async || moody.handled().contains(&("poison".into(), true))).await;
    assert_eq!(dead::list(&*connection, 0, 10).await.unwrap(), []);
}

#[tokio::test(start_paused = true)]
async fn a_bad_event_becomes_a_dead_letter_and_can_be_replayed() {
    failed_events_become_dead_letters_and_are_replayed(memory(1).1).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn dead_letters_work_on_nats() {
    for version in VERSIONS {
        let Some(server) = Server::start(version).await else { continue };
        failed_events_become_dead_letters_and_are_replayed(server.broker()).await;
    }
}

#[tokio::test(start_paused = true)]
async fn unreadable_events_become_dead_letters_at_once() {
    let (_, broker) = memory(1);
    let connection = broker.connect().await.unwrap();
    connection.ensure(&StreamSettings::ledger(0, 1)).await.unwrap();
    let subject = "ledger.v1.ticket.00.created".to_string();
    let nonsense = Message { subject, headers: vec![("ce-type".into(), "ticket:eaten".into())], body: Bytes::new() };
    connection.publish(&ledger_stream(0), nonsense, Some(0)).await.unwrap().await.unwrap();
    let (workers, moody) = (Workers::new(), Moody::default());
    workers.start(&broker, settings("readers"), inbox(), moody.clone());
    until("it is laid down", async || dead::list(&*connection, 0, 10).await.unwrap().len() == 1).await;
    let letter = dead::list(&*connection, 0, 10).await.unwrap().remove(0);
    assert!(letter.reason.contains("ticket:eaten"), "{}", letter.reason);
}

#[tokio::test(start_paused = true)]
async fn consumers_wait_for_an_unreachable_party() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    let _relay = relay(&ledger, &broker, quick());
    ledger.emit_ticket(Id::mint(0, 3, 1), 0, "waits");
    let (workers, moody) =
        (Workers::new(), Moody::refusing("waits", HandlerError::Unavailable("the mail server is away".into())));
    workers.start(&broker, settings("patient"), inbox(), moody.clone());
    // This is longer than the failures that make a dead letter.
    tokio::time::sleep(Duration::from_millis(500)).await;
    let connection = broker.connect().await.unwrap();
    assert_eq!(dead::list(&*connection, 0, 10).await.unwrap(), []);
    moody.relent();
    until("it is handled", async || moody.handled().len() == 1).await;
}

/// Notes each event that it begins, with its delivery count. A title that begins with `slow` waits for a permit.
#[derive(Clone)]
struct Gated {
    begun: Arc<Mutex<Vec<(String, u64)>>>,
    gate: Arc<Semaphore>,
}

impl Gated {
    fn start(workers: &Workers, broker: &SharedBroker) -> Gated {
        let gated = Gated { begun: Arc::default(), gate: Arc::new(Semaphore::new(0)) };
        let handle_timeout = Duration::from_secs(3_600);
        let settings = Settings { batch_max: 8, handlers_max: 3, handle_timeout, ..settings("gated") };
        workers.start(broker, settings, inbox(), gated.clone());
        gated
    }

    /// Returns the titles that have begun once nothing more happens, without `quick`, and the number of all.
    async fn at_rest(&self) -> (String, usize) {
        tokio::time::sleep(Duration::from_secs(10)).await;
        let begun = self.begun.lock().unwrap();
        let titles: Vec<_> = begun.iter().map(|(title, _)| title.as_str()).filter(|title| *title != "quick").collect();
        (titles.join(" "), begun.len())
    }
}

impl Handler for Gated {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        async move {
            let Body::Ticket(ticket) = &received.message.body else { panic!("only tickets are followed") };
            self.begun.lock().unwrap().push((ticket.title.clone(), received.deliveries));
            if ticket.title.starts_with("slow") {
                self.gate.acquire().await.unwrap().forget();
            }
            Ok(())
        }
        .boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_event_delays_only_its_entity_until_all_handlers_are_busy() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    let _relay = relay(&ledger, &broker, quick());
    for slow in 1..=2 {
        ledger.emit_ticket(Id::mint(0, slow, 0), 0, &format!("slow{slow}"));
        (1..=20).for_each(|ordinal| ledger.emit_ticket(Id::mint(0, slow, ordinal), 0, "quick"));
    }
    ledger.emit_ticket(Id::mint(0, 1, 0), 1, "after1");
    (3..=4).for_each(|slow| ledger.emit_ticket(Id::mint(0, slow, 0), 0, &format!("slow{slow}")));
    let workers = Workers::new();
    let gated = Gated::start(&workers, &broker);
    assert_eq!(gated.at_rest().await, ("slow1 slow2 slow3".into(), 43));
    gated.gate.add_permits(4);
    assert_eq!(gated.at_rest().await.1, 45);
    assert!(gated.begun.lock().unwrap().iter().all(|(_, deliveries)| *deliveries == 1));
}

#[tokio::test(start_paused = true)]
async fn a_stopping_worker_finishes_what_it_has_begun_and_hands_back_the_rest() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    let _relay = relay(&ledger, &broker, quick());
    (1..=4).for_each(|slow| ledger.emit_ticket(Id::mint(0, slow, 0), 0, &format!("slow{slow}")));
    let (stopping, staying) = (Workers::new(), Workers::new());
    let first = Gated::start(&stopping, &broker);
    assert_eq!(first.at_rest().await.1, 3);
    let second = Gated::start(&staying, &broker);
    assert_eq!(second.at_rest().await.1, 0, "an event that waits for a handler is not redelivered");
    drop(stopping);
    first.gate.add_permits(4);
    assert_eq!((second.at_rest().await.0.as_str(), first.at_rest().await.1), ("slow4", 3));
}

/// Keeps the last version of every entity, and reads the ledger after a gap.
#[derive(Clone, Default)]
struct Copies {
    versions: Arc<Mutex<BTreeMap<Id, u64>>>,
    read_anew: Arc<Mutex<Vec<Id>>>,
    lineages: Arc<Mutex<Vec<u16>>>,
}

impl Handler for Copies {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let envelope = &received.message.envelope;
        self.versions.lock().unwrap().insert(envelope.entity, envelope.version);
        std::future::ready(Ok(())).boxed()
    }

    fn gap<'a>(&'a self, received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        let envelope = &received.message.envelope;
        self.read_anew.lock().unwrap().push(envelope.entity);
        self.versions.lock().unwrap().insert(envelope.entity, envelope.version);
        std::future::ready(Ok(OnGap::CaughtUp { version: envelope.version })).boxed()
    }

    fn lineage_rose(&self, lineage: u16) -> BoxFuture<'_, Result<(), HandlerError>> {
        self.lineages.lock().unwrap().push(lineage);
        std::future::ready(Ok(())).boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn consumers_follow_the_new_stream_after_a_restore() {
    let (older, (_, broker)) = (Ledger::new(1), memory(1));
    let ticket = Id::mint(0, 3, 1);
    (0..3).for_each(|version| older.emit_ticket(ticket, version, "before"));
    let restored = older.restored(1);
    // These events are lost in the restore. Consumers have seen versions that are used again.
    (3..6).for_each(|version| older.emit_ticket(ticket, version, "lost"));
    let old_relay = relay(&older, &broker, quick());
    let (workers, copies) = (Workers::new(), Copies::default());
    workers.start(&broker, settings("copies"), inbox(), copies.clone());
    let version = |copies: &Copies| copies.versions.lock().unwrap().get(&ticket).copied();
    until("the older lineage is followed", async || version(&copies) == Some(5)).await;
    drop(old_relay);

    restored.emit_ticket(ticket, 3, "after");
    let _new_relay = relay(&restored, &broker, quick());
    until("the newer lineage counts", async || version(&copies) == Some(3)).await;
    assert_eq!(*copies.lineages.lock().unwrap(), [1]);
    assert_eq!(*copies.read_anew.lock().unwrap(), [ticket], "its versions start again");
}

#[tokio::test(start_paused = true)]
async fn bans_are_replayed_before_tokens_are_trusted() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    let (mallory, alice) = (UserId(Id::mint(0, 1, 1)), UserId(Id::mint(0, 1, 2)));
    let banned = EventBody::User { user: mallory, banned: true, erased: false, verified: true, epoch: 1 };
    ledger.emit(EventType::UserBanned, mallory.0, 1, banned);
    relay(&ledger, &broker, quick()).has_published(1).await;
    let users = BannedUsers::new(Duration::from_secs(900));
    let now_ms = 1_700_000_000_000;
    assert!(users.is_banned(alice, now_ms), "nothing is known yet");
    let stop = watch::Sender::new(false);
    tokio::spawn(banned::follow(broker, users.clone(), stop.subscribe()));
    until("they are replayed", async || users.is_replayed()).await;
    assert!(users.is_banned(mallory, now_ms) && !users.is_banned(alice, now_ms));
    stop.send_replace(true);
}
