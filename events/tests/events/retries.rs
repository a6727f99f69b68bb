//! The relay's timeouts and retries, when the broker or the ledger fails for a while.

use std::time::Duration;

use holdfast_events::broker::ledger_stream;
use holdfast_events::memory::Faults;
use holdfast_measure::wait::until;
use holdfast_relay::publisher::Settings;
use tokio::time::sleep;

use super::support::{Ledger, is_complete, memory, quick, relay};

#[tokio::test(start_paused = true)]
async fn a_silent_broker_is_left_in_time_and_tried_ever_more_rarely() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    let relay = relay(&ledger, &broker, Settings { backoff_max: Duration::from_secs(10), ..quick() });
    relay.has_published(0).await;
    memory.set_faults(Faults { publish_lost_permille: 1_000, ..Faults::default() });
    for _ in 0..5 {
        ledger.emit_tickets(1);
        sleep(quick().ack_timeout / 4).await;
    }
    assert_eq!(relay.relay.status().errors, 1, "further events do not extend the timeout");
    sleep(Duration::from_secs(20)).await;
    assert!(relay.relay.status().errors < 20, "{:?}", relay.relay.status());
}

#[tokio::test(start_paused = true)]
async fn a_failed_checkpoint_is_repeated_at_the_interval() {
    let (ledger, (_, broker)) = (Ledger::new(1), memory(1));
    ledger.fail(100, 0);
    ledger.emit_tickets(2 * quick().mirror_events);
    let _relay = relay(&ledger, &broker, quick());
    sleep(10 * quick().mirror_interval).await;
    let (left, _) = ledger.fail(0, 0);
    assert!((89..95).contains(&left), "{left}");
    until("the ledger gets a report", async || ledger.acked() == ledger.last()).await;
}

#[tokio::test(start_paused = true)]
async fn a_failed_search_for_gaps_is_repeated_after_a_backoff() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(10);
    let relay = relay(&ledger, &broker, Settings { stopped_backoff: Duration::from_secs(10), ..quick() });
    until("the ledger gets a report", async || ledger.acked() == 10).await;
    ledger.fail(0, 100);
    memory.lose(&ledger_stream(0), 5);
    sleep(Duration::from_secs(1)).await;
    assert_eq!(ledger.fail(0, 0), (0, 99));
    until("it is found", async || relay.relay.status().lost_lately().is_some()).await;
}

#[tokio::test(start_paused = true)]
async fn a_lineage_that_begins_during_a_session_gets_its_own_stream() {
    let (ledger, (memory, broker)) = (Ledger::new(1), memory(1));
    ledger.emit_tickets(10);
    let relay = relay(&ledger, &broker, quick());
    relay.has_published(10).await;
    ledger.set_lineage(1);
    ledger.emit_tickets(5);
    relay.has_published(15).await;
    assert_eq!([0, 1].map(|lineage| memory.messages(&ledger_stream(lineage)).len()), [10, 5]);
    is_complete(&ledger, &broker).await;
}
