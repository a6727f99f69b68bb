//! An outbox that a test fills, and brokers for its relay.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_events::broker::SharedBroker;
use holdfast_events::memory::Memory;
use holdfast_ledger::entities::Holding;
use holdfast_ledger::event::{Event, EventBody, EventType};
use holdfast_ledger::id::{Id, UserId};
use holdfast_measure::wait::until;
use holdfast_raft::node::Unavailable;
use holdfast_relay::check::{OutboxRows, Report, check};
use holdfast_relay::outbox::{Outbox, OutboxStats, Rows};
use holdfast_relay::publisher::{Phase, Relay, Settings};
use tokio::sync::Notify;
use tokio::task::JoinHandle;

pub fn memory(seed: u64) -> (Memory, SharedBroker) {
    let memory = Memory::new(seed, 1_000_000);
    (memory.clone(), Arc::new(memory))
}

/// The outbox of a ledger that a test fills. Clones are the same one.
#[derive(Clone)]
pub struct Ledger(Arc<Shared>);

struct Shared {
    cluster: u128,
    inner: Mutex<Inner>,
    news: Notify,
}

#[derive(Clone)]
struct Inner {
    events: Vec<Event>,
    first: u64,
    lineage: u16,
    acked: u64,
    losses: u32,
    leads: bool,
    now_ms: u64,
    /// The numbers of acknowledgements and of reads of rows that are still to fail.
    failures: (u32, u32),
}

impl Ledger {
    pub fn new(cluster: u128) -> Ledger {
        let inner = Inner {
            events: Vec::new(),
            first: 1,
            lineage: 0,
            acked: 0,
            losses: 0,
            leads: true,
            now_ms: 1_700_000_000_000,
            failures: (0, 0),
        };
        Ledger(Arc::new(Shared { cluster, inner: Mutex::new(inner), news: Notify::new() }))
    }

    /// Returns a ledger that was restored from a copy of this one, and begins another lineage.
    pub fn restored(&self, lineage: u16) -> Ledger {
        let inner = Inner { lineage, ..self.with(|inner| inner.clone()) };
        Ledger(Arc::new(Shared { cluster: self.0.cluster, inner: Mutex::new(inner), news: Notify::new() }))
    }

    fn with<T>(&self, work: impl FnOnce(&mut Inner) -> T) -> T {
        let done = work(&mut self.0.inner.lock().unwrap());
        self.0.news.notify_waiters();
        done
    }

    /// Emits one event of `entity`.
    pub fn emit(&self, event_type: EventType, entity: Id, version: u64, body: EventBody) {
        self.with(|inner| {
            let seq = inner.events.len() as u64 + 1;
            let event = Event {
                seq,
                lineage: inner.lineage,
                index: seq,
                time_ms: inner.now_ms,
                event_type,
                entity,
                version,
                body,
                more: Default::default(),
            };
            inner.events.push(event);
        });
    }

    /// Emits a ticket's version: version 0 creates it, and later ones update it.
    pub fn emit_ticket(&self, ticket: Id, version: u64, title: &str) {
        let event_type = if version == 0 { EventType::TicketCreated } else { EventType::TicketUpdated };
        self.emit(event_type, ticket, version, ticket_body(title));
    }

    /// Emits `count` new tickets.
    pub fn emit_tickets(&self, count: u64) {
        for _ in 0..count {
            let ordinal = self.last() as u32;
            self.emit_ticket(Id::mint(0, 7, ordinal), 0, "Row A, seat 1");
        }
    }

    pub fn last(&self) -> u64 {
        self.with(|inner| inner.events.len() as u64)
    }

    pub fn acked(&self) -> u64 {
        self.with(|inner| inner.acked)
    }

    pub fn advance(&self, time: Duration) {
        self.with(|inner| inner.now_ms += time.as_millis() as u64);
    }

    pub fn set_leads(&self, leads: bool) {
        self.with(|inner| inner.leads = leads);
    }

    /// Begins another lineage while its relay runs.
    pub fn set_lineage(&self, lineage: u16) {
        self.with(|inner| inner.lineage = lineage);
    }

    /// Sets how many of the next acknowledgements fail, and reads of the first page. Returns the earlier numbers.
    pub fn fail(&self, acknowledgements: u32, reads: u32) -> (u32, u32) {
        self.with(|inner| std::mem::replace(&mut inner.failures, (acknowledgements, reads)))
    }

    /// Removes acknowledged events before `first`, as if their retention had passed, and returns the first event that
    /// is left.
    pub fn trim(&self, first: u64) -> u64 {
        self.with(|inner| {
            inner.first = inner.first.max(first.min(inner.acked + 1));
            inner.first
        })
    }

    /// Drops rows that no stream has, which no ledger may do.
    pub fn drop_before(&self, first: u64) {
        self.with(|inner| (inner.first, inner.acked) = (first, inner.acked.max(first - 1)));
    }

    pub fn losses(&self) -> u32 {
        self.with(|inner| inner.losses)
    }

    /// Forgets the last events, which no ledger may do.
    pub fn forget(&self, count: usize) {
        self.with(|inner| inner.events.truncate(inner.events.len() - count));
    }
}

fn count_down(failures: &mut u32) -> Result<(), Unavailable> {
    let Some(left) = failures.checked_sub(1) else { return Ok(()) };
    *failures = left;
    Err(Unavailable::Stopping)
}

fn ticket_body(title: &str) -> EventBody {
    EventBody::Ticket {
        title: title.into(),
        price_minor: 2_000,
        price_version: 0,
        currency: "USD".parse().unwrap(),
        user: UserId(Id::mint(0, 1, 0)),
        holding: Holding::Free,
        withdrawn: false,
    }
}

impl Outbox for Ledger {
    fn leads(&self) -> bool {
        self.with(|inner| inner.leads)
    }

    fn cluster(&self) -> String {
        format!("{:032x}", self.0.cluster)
    }

    async fn stats(&self) -> Result<OutboxStats, Unavailable> {
        Ok(self.rows(0, 0).await?.stats)
    }

    async fn rows(&self, after: u64, limit: usize) -> Result<Rows, Unavailable> {
        if limit > 1 && after == 0 {
            self.with(|inner| count_down(&mut inner.failures.1))?;
        }
        Ok(self.with(|inner| Rows {
            events: inner
                .events
                .iter()
                .skip(after.max(inner.first - 1).min(inner.events.len() as u64) as usize)
                .take(limit)
                .cloned()
                .collect(),
            stats: OutboxStats {
                lineage: inner.lineage,
                first: inner.first,
                last: inner.events.len() as u64,
                acked: inner.acked,
                losses: inner.losses,
                waiting_soft_max: 1_000_000,
                now_ms: inner.now_ms,
            },
            index: inner.events.len() as u64,
        }))
    }

    async fn applied_beyond(&self, index: u64) {
        loop {
            let mut news = std::pin::pin!(self.0.news.notified());
            news.as_mut().enable();
            if self.0.inner.lock().unwrap().events.len() as u64 > index {
                return;
            }
            news.await;
        }
    }

    async fn acknowledge(&self, upto: u64, losses: u32) -> Result<(), Unavailable> {
        self.with(|inner| count_down(&mut inner.failures.0))?;
        self.with(|inner| {
            if losses == inner.losses {
                inner.acked = inner.acked.max(upto);
            } else if losses == inner.losses + 1 {
                (inner.acked, inner.losses) = (upto.max(inner.first - 1), losses);
            }
        });
        Ok(())
    }
}

/// Returns settings that are fast enough for a test in which everything fails.
pub fn quick() -> Settings {
    Settings {
        window_max: 64,
        ack_timeout: Duration::from_millis(200),
        mirror_events: 100,
        mirror_interval: Duration::from_millis(50),
        backoff_min: Duration::from_millis(2),
        backoff_max: Duration::from_millis(50),
        stopped_backoff: Duration::from_millis(50),
        leader_poll_interval: Duration::from_millis(20),
        stream_poll_interval: Duration::from_millis(50),
        spread_interval: Duration::from_millis(500),
        ..Settings::default()
    }
}

/// A running relay, which ends with the test.
pub struct Running {
    pub relay: Relay<Ledger>,
    task: JoinHandle<()>,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.task.abort();
    }
}

pub fn relay(ledger: &Ledger, broker: &SharedBroker, settings: Settings) -> Running {
    let relay = Relay::new(ledger.clone(), broker.clone(), settings);
    let running = relay.clone();
    Running { relay, task: tokio::spawn(async move { running.run().await }) }
}

impl Running {
    pub async fn has_published(&self, seq: u64) {
        until(&format!("event {seq} is published"), async || {
            let status = self.relay.status();
            status.phase == Phase::Relaying && status.published >= seq
        })
        .await;
    }

    pub async fn is_stopped(&self) -> String {
        until("the relay stops", async || self.relay.status().phase == Phase::Stopped).await;
        self.relay.status().trouble.expect("a stop has a reason")
    }
}

/// Compares stream and outbox, on a broker that may be briefly unavailable.
pub async fn compared(ledger: &Ledger, broker: &SharedBroker) -> Report {
    let mut last = String::new();
    for _ in 0..20 {
        match broker.connect().await {
            Ok(connection) => match check(&OutboxRows(ledger), &*connection).await {
                Ok(report) => return report,
                Err(error) => last = error.to_string(),
            },
            Err(error) => last = error.to_string(),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("stream and outbox cannot be compared: {last}");
}

/// Checks that the stream has all events of the ledger, each once and under its number.
pub async fn is_complete(ledger: &Ledger, broker: &SharedBroker) {
    let report = compared(ledger, broker).await;
    assert!(report.is_clean(), "{report:#?}");
    assert_eq!((report.waiting, report.upto), (0, ledger.last()), "{report:#?}");
}
