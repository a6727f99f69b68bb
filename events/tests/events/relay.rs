//! The relay against a broker with every kind of fault.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::{
    Acknowledged, Broker, BrokerError, Connection, ConsumerState, DEAD_STREAM, EVENT_AGE_MAX, Message, Pull,
    PullSettings, SharedBroker, StartAt, Stored, StreamSettings, StreamState, ledger_stream,
};
use holdfast_events::memory::{Faults, Memory};
use holdfast_events::wire::publish;
use holdfast_measure::wait::until;
use holdfast_relay::outbox::Outbox;
use holdfast_relay::publisher::Phase;

use tokio::sync::Barrier;

use super::support::{Ledger, compared, is_complete, memory, quick, relay};

/// Returns faults of every kind on the way to the stream.
fn rough() -> Faults {
    Faults {
        publish_lost_permille: 3,
        publish_ack_lost_permille: 3,
        publish_late_permille: 5,
        late_max: Duration::from_millis(400),
        ..Faults::default()
    }
}

#[tokio::test(start_paused = true)]
async fn two_relays_publish_each_event_once() {
    for seed in 1..=3 {
        let (ledger, (memory, broker)) = (Ledger::new(1), memory(seed));
        memory.set_faults(rough());
        ledger.emit_tickets(500);
        let relays = [relay(&ledger, &broker, quick()), relay(&ledger, &broker, quick())];
        for _ in 0..10 {
            ledger.emit_tickets(100);
            tokio::task::yield_now().await;
        }
        for relay in &relays {
            relay.has_published(1_500).await;
        }
        memory.set_faults(Faults::default());
        is_complete(&ledger, &broker).await;
    }
}

#[tokio::test(start_paused = true)]
async fn lost_events_are_published_again_under_the_same_numbers() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    let relay = relay(&ledger, &broker, quick());
    ledger.emit_tickets(300);
    relay.has_published(300).await;
    let copy = memory.image();
    ledger.emit_tickets(300);
    relay.has_published(600).await;

    memory.lose_newest(50);
    ledger.emit_tickets(10);
    relay.has_published(610).await;
    is_complete(&ledger, &broker).await;

    memory.restore(copy);
    ledger.emit_tickets(10);
    relay.has_published(620).await;
    is_complete(&ledger, &broker).await;

    memory.wipe();
    ledger.emit_tickets(10);
    relay.has_published(630).await;
    is_complete(&ledger, &broker).await;

    until("the ledger gets a report", async || ledger.acked() == 630).await;
    assert_eq!(ledger.trim(400), 400);
    memory.wipe();
    ledger.emit_tickets(10);
    relay.has_published(640).await;
    is_complete(&ledger, &broker).await;
    assert_eq!(memory.messages(&ledger_stream(0)).first().map(|stored| stored.seq), Some(400), "numbers stay");
}

#[tokio::test(start_paused = true)]
async fn a_stream_that_has_lost_its_beginning_before_its_age_is_filled_again() {
    let day = Duration::from_secs(86_400);
    for (age, is_lost) in [(EVENT_AGE_MAX - day, true), (EVENT_AGE_MAX, false)] {
        let (older, (memory, broker), stream) = (Ledger::new(1), memory(1), ledger_stream(1));
        older.emit_tickets(20);
        let ledger = older.restored(1);
        ledger.emit_tickets(10);
        relay(&ledger, &broker, quick()).has_published(30).await;
        ledger.advance(age);
        memory.lose_beginning(&stream);
        assert_eq!(compared(&ledger, &broker).await.is_clean(), !is_lost);
        ledger.emit_tickets(1);
        relay(&ledger, &broker, quick()).has_published(31).await;
        assert_eq!(memory.messages(&stream)[0].seq, if is_lost { 21 } else { 31 });
        is_complete(&ledger, &broker).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_stream_that_is_full_has_lost_nothing() {
    let (ledger, memory) = (Ledger::new(1), Memory::new(1, 10));
    ledger.emit_tickets(30);
    let relay = relay(&ledger, &(Arc::new(memory) as SharedBroker), quick());
    relay.has_published(30).await;
    tokio::time::sleep(10 * quick().stream_poll_interval).await;
    assert_eq!(relay.relay.status().errors, 0);
}

#[tokio::test(start_paused = true)]
async fn the_outbox_keeps_events_that_the_broker_lost() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(100);
    let relay = relay(&ledger, &broker, quick());
    until("the ledger gets a report", async || ledger.acked() == 100).await;
    assert_eq!((ledger.trim(11), ledger.losses()), (11, 0));
    // Every publish is lost, so the stream stays empty. The rows that it needs could be dropped meanwhile.
    memory.set_faults(Faults { publish_lost_permille: 1_000, ..Faults::default() });
    memory.wipe();
    until("the loss is known", async || ledger.losses() == 1 && memory.last(&ledger_stream(0)) == 10).await;
    assert_eq!((ledger.trim(60), ledger.acked()), (11, 10));
    // The report of an older session comes too late.
    holdfast_relay::outbox::Outbox::acknowledge(&ledger, 100, 0).await.unwrap();
    assert_eq!(ledger.trim(60), 11);
    memory.set_faults(Faults::default());
    relay.has_published(100).await;
    until("the ledger gets another report", async || ledger.acked() == 100).await;
    assert_eq!((ledger.trim(60), ledger.losses()), (60, 1));
    is_complete(&ledger, &broker).await;
}

#[tokio::test(start_paused = true)]
async fn a_relay_reports_its_progress_again_after_another_has_found_a_loss() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(10);
    let _relay = relay(&ledger, &broker, quick());
    until("the ledger gets a report", async || ledger.acked() == 10).await;
    ledger.acknowledge(5, 1).await.unwrap();
    ledger.emit_tickets(10);
    until("the ledger gets another report", async || ledger.acked() == 20).await;
}

#[tokio::test(start_paused = true)]
async fn a_running_relay_skips_no_event_that_was_dropped_too_early() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(10);
    let relay = relay(&ledger, &broker, quick());
    relay.has_published(10).await;
    ledger.emit_tickets(10);
    ledger.drop_before(15);
    relay.is_stopped().await;
    assert_eq!(memory.messages(&ledger_stream(0)).len(), 10);
}

#[tokio::test(start_paused = true)]
async fn an_empty_stream_from_before_the_first_stored_event_is_replaced() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(20);
    ledger.drop_before(8);
    let connection = broker.connect().await.unwrap();
    connection.ensure(&StreamSettings::ledger(0, 5)).await.unwrap();
    relay(&ledger, &broker, quick()).has_published(20).await;
    assert_eq!(memory.messages(&ledger_stream(0)).first().map(|stored| stored.seq), Some(8));
}

#[tokio::test(start_paused = true)]
async fn the_relay_waits_for_an_unreachable_broker() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    memory.stop();
    let relay = relay(&ledger, &broker, quick());
    ledger.emit_tickets(1_000);
    until("the relay reports its reason", async || {
        let status = relay.relay.status();
        status.phase == Phase::Retrying && status.trouble.is_some_and(|trouble| trouble.contains("unavailable"))
    })
    .await;
    assert_eq!(ledger.acked(), 0);
    memory.start();
    relay.has_published(1_000).await;
    until("the ledger gets a report", async || ledger.acked() == 1_000).await;
    is_complete(&ledger, &broker).await;
}

#[tokio::test(start_paused = true)]
async fn a_node_that_does_not_lead_publishes_nothing() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.set_leads(false);
    let relay = relay(&ledger, &broker, quick());
    ledger.emit_tickets(10);
    tokio::time::sleep(Duration::from_millis(100)).await;
    assert_eq!((relay.relay.status().phase, memory.messages(&ledger_stream(0)).len()), (Phase::Following, 0));
    ledger.set_leads(true);
    relay.has_published(10).await;
    ledger.set_leads(false);
    until("it follows", async || relay.relay.status().phase == Phase::Following).await;
}

#[tokio::test(start_paused = true)]
async fn a_stream_that_is_ahead_of_the_ledger_stops_the_relay() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(20);
    let first = relay(&ledger, &broker, quick());
    first.has_published(20).await;
    drop(first);
    ledger.forget(5);
    let second = relay(&ledger, &broker, quick());
    let reason = second.is_stopped().await;
    assert!(reason.contains("ends with event 20 and the ledger has emitted 15"), "{reason}");
    assert_eq!(memory.messages(&ledger_stream(0)).len(), 20);
}

#[tokio::test(start_paused = true)]
async fn the_stream_of_another_ledger_is_not_published_to() {
    let ((ours, theirs), (memory, broker)) = ((Ledger::new(1), Ledger::new(2)), memory(1));
    theirs.emit_tickets(20);
    relay(&theirs, &broker, quick()).has_published(20).await;
    ours.emit_tickets(30);
    let reason = relay(&ours, &broker, quick()).is_stopped().await;
    assert!(reason.contains("message 1 of LEDGER_V1_0000 is not event 1 of this ledger"), "{reason}");
    assert_eq!(memory.messages(&ledger_stream(0)).len(), 20);
}

#[tokio::test(start_paused = true)]
async fn the_relay_continues_the_stream_of_another_build() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(1);
    let event = ledger.rows(0, 1).await.expect("rows").events.remove(0);
    let mut message = Message::from(publish(&event, &ledger.cluster()));
    // The other build writes a field that is unknown here.
    let body = String::from_utf8(message.body.to_vec()).expect("JSON");
    message.body = body.replacen('{', r#"{"colour":"red","#, 1).into();
    let (stream, connection) = (ledger_stream(0), broker.connect().await.expect("a connection"));
    connection.ensure(&StreamSettings::ledger(0, 1)).await.expect("a stream");
    assert_eq!(connection.publish(&stream, message, Some(0)).await.expect("sent").await, Ok(1));
    ledger.emit_tickets(10);
    relay(&ledger, &broker, quick()).has_published(11).await;
    is_complete(&ledger, &broker).await;
    assert_eq!(memory.messages(&stream).len(), 11);
}

#[tokio::test(start_paused = true)]
async fn the_relay_stops_if_lost_events_were_dropped() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(20);
    let relay = relay(&ledger, &broker, quick());
    relay.has_published(20).await;
    memory.lose_newest(10);
    ledger.drop_before(15);
    ledger.emit_tickets(5);
    let reason = relay.is_stopped().await;
    assert!(reason.contains("ends with event 10 and events before 15 are no longer stored"), "{reason}");
}

#[tokio::test(start_paused = true)]
async fn a_gap_is_named_for_an_hour_and_delays_no_event() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(2_000);
    let relay = relay(&ledger, &broker, quick());
    relay.has_published(2_000).await;
    let lost = || relay.relay.status().lost_lately();
    memory.lose(&ledger_stream(0), 1_990);
    ledger.emit_tickets(1);
    relay.has_published(2_001).await;
    assert_eq!(lost(), None, "the comparison is still running");
    until("it is found", async || lost().is_some()).await;
    let entity = ledger.rows(1_989, 1).await.expect("rows").events[0].entity;
    assert_eq!(lost(), Some(format!("event 1990 (ticket:created of {entity})")));
    assert_eq!(compared(&ledger, &broker).await.missing, 1);
    for is_reported in [true, false] {
        tokio::time::advance(Duration::from_secs(1_900)).await;
        memory.lose_newest(0);
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(lost().is_some(), is_reported, "a new session renews nothing");
    }
}

#[tokio::test(start_paused = true)]
async fn gaps_are_sought_from_the_slowest_consumer_on_but_within_bounds() {
    let settings = holdfast_relay::publisher::Settings { audited_min: 10, audited_max: 50, ..quick() };
    for (consumer_at, found) in [(None, 1), (Some(100), 1), (Some(70), 2), (Some(1), 3)] {
        let (ledger, (memory, broker), stream) = (Ledger::new(1), memory(1), ledger_stream(0));
        ledger.emit_tickets(100);
        let relay = relay(&ledger, &broker, settings);
        relay.has_published(100).await;
        let pull = PullSettings {
            durable: consumer_at.map(|_| "emails".into()),
            filter: None,
            start: StartAt::Seq(consumer_at.unwrap_or(1)),
            ack_wait: Duration::from_secs(1),
            ack_pending_max: 1,
        };
        broker.connect().await.expect("a connection").pull(&stream, pull).await.expect("a consumer");
        [50, 51, 70, 91].into_iter().for_each(|seq| memory.lose(&stream, seq));
        until("they are found", async || relay.relay.status().lost_lately().is_some()).await;
        let names = relay.relay.status().lost_lately().expect("names");
        assert_eq!(names.matches("event ").count(), found, "{consumer_at:?}: {names}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_ledger_publishes_to_its_own_stream() {
    let (older, (memory, broker)) = (Ledger::new(1), memory(1));
    older.emit_tickets(20);
    let newer = older.restored(1);
    older.emit_tickets(10);
    let old_relay = relay(&older, &broker, quick());
    old_relay.has_published(30).await;

    newer.emit_tickets(5);
    let new_relay = relay(&newer, &broker, quick());
    new_relay.has_published(25).await;
    let numbers: Vec<_> = memory.messages(&ledger_stream(1)).iter().map(|stored| stored.seq).collect();
    assert_eq!(numbers, [21, 22, 23, 24, 25], "the older lineage's events are in its own stream");
    is_complete(&newer, &broker).await;

    memory.lose_newest(0);
    older.emit_tickets(1);
    let reason = old_relay.is_stopped().await;
    assert!(reason.contains("an older ledger must not publish to the same broker"), "{reason}");
}

/// A broker without the conditions that fence publishes. Two relays read the stream's last sequence number at the same
/// time, which is the race that the fence prevents.
struct Unfenced(SharedBroker, Arc<Barrier>);

impl Broker for Unfenced {
    fn connect(&self) -> BoxFuture<'_, Result<Arc<dyn Connection>, BrokerError>> {
        async {
            let connection = UnfencedConnection(self.0.connect().await?, self.1.clone());
            Ok(Arc::new(connection) as Arc<dyn Connection>)
        }
        .boxed()
    }
}

struct UnfencedConnection(Arc<dyn Connection>, Arc<Barrier>);

impl Connection for UnfencedConnection {
    fn streams(&self) -> BoxFuture<'_, Result<Vec<String>, BrokerError>> {
        self.0.streams()
    }

    fn state<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Option<StreamState>, BrokerError>> {
        self.0.state(stream)
    }

    fn ensure<'a>(&'a self, settings: &'a StreamSettings) -> BoxFuture<'a, Result<StreamState, BrokerError>> {
        async {
            let state = self.0.ensure(settings).await;
            self.1.wait().await;
            state
        }
        .boxed()
    }

    fn remove<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>> {
        self.0.remove(stream)
    }

    fn message<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<Option<Stored>, BrokerError>> {
        self.0.message(stream, seq)
    }

    /// Publishes without the expected number, and reports success to the relay.
    fn publish<'a>(
        &'a self,
        stream: &'a str,
        message: Message,
        expected_last: Option<u64>,
    ) -> BoxFuture<'a, Result<Acknowledged, BrokerError>> {
        async move {
            let stored = self.0.publish(stream, message, None).await?;
            Ok(async move { stored.await.map(|seq| expected_last.map_or(seq, |last| last + 1)) }.boxed())
        }
        .boxed()
    }

    fn pull<'a>(
        &'a self,
        stream: &'a str,
        settings: PullSettings,
    ) -> BoxFuture<'a, Result<Box<dyn Pull>, BrokerError>> {
        self.0.pull(stream, settings)
    }

    fn delete<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<bool, BrokerError>> {
        self.0.delete(stream, seq)
    }

    fn forget<'a>(&'a self, stream: &'a str, durable: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>> {
        self.0.forget(stream, durable)
    }

    fn consumers<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Vec<ConsumerState>, BrokerError>> {
        self.0.consumers(stream)
    }

    fn held<'a>(
        &'a self,
        stream: &'a str,
        filter: &'a str,
    ) -> BoxFuture<'a, Result<BTreeMap<String, u64>, BrokerError>> {
        self.0.held(stream, filter)
    }
}

#[tokio::test(start_paused = true)]
async fn without_the_fence_the_check_reports_duplicates() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    let unfenced: SharedBroker = Arc::new(Unfenced(broker.clone(), Arc::new(Barrier::new(2))));
    ledger.emit_tickets(200);
    // A relay that timed out would wait at the barrier alone.
    let settings = holdfast_relay::publisher::Settings { ack_timeout: std::time::Duration::from_secs(60), ..quick() };
    let relays = [relay(&ledger, &unfenced, settings), relay(&ledger, &unfenced, settings)];
    for relay in &relays {
        relay.has_published(200).await;
    }
    drop(relays);
    let report = compared(&ledger, &broker).await;
    assert!(!report.is_clean(), "{report:#?}");
    assert!(report.duplicates > 0, "{report:#?}");
    assert!(report.differences.iter().any(|line| line.contains("a second time")), "{report:#?}");
}

#[tokio::test(start_paused = true)]
async fn the_check_names_missing_changed_and_foreign_events() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(10);
    relay(&ledger, &broker, quick()).has_published(10).await;
    let connection = broker.connect().await.unwrap();
    assert!(connection.message(DEAD_STREAM, 1).await.is_err(), "nothing was laid down");
    let other = Ledger::new(1);
    other.emit_tickets(8);
    other.emit_ticket(holdfast_ledger::id::Id::mint(0, 9, 9), 0, "Another ticket");
    let report = compared(&other, &broker).await;
    assert_eq!((report.equal, report.different, report.missing, report.duplicates), (8, 2, 0, 0), "{report:#?}");
    other.emit_tickets(5);
    let report = compared(&other, &broker).await;
    assert_eq!((report.waiting, report.upto), (4, 10), "missing events are waiting: {report:#?}");
}
