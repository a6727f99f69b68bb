//! Receivers that have answered 410, as all copies of this service know them.
//!
//! The ledger disables their webhooks, and each copy reads the list of webhooks every few seconds. In between, a copy
//! would still post to a receiver that has answered 410 to another copy. So a copy stores its last answers at once
//! after a 410, and all copies follow these answers. A copy then holds back the events of the webhook until it has read
//! the list.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::broker::{BrokerError, PullSettings, SharedBroker, StartAt};
use tokio::time::{Instant, sleep};

use super::answers;

/// How long a webhook is held back while the ledger is asked to disable it. The list decides if that takes longer.
const RECORD_MAX: Duration = Duration::from_secs(30);
/// How long a webhook is held back at least after it was disabled. By then, it is disabled in every node's list.
const HOLD_MIN: Duration = Duration::from_secs(2);
/// How long a fetch waits for the next answers.
const FETCH_WAIT: Duration = Duration::from_secs(20);
/// Messages of one fetch. Each copy stores one every few seconds.
const FETCH_MAX: usize = 100;
const ACK_WAIT: Duration = Duration::from_secs(30);
/// The pause before the answers are followed again, after the broker was away.
const FOLLOW_AGAIN: Duration = Duration::from_secs(5);

/// The webhooks that are held back. Clones are handles to the same ones.
#[derive(Clone, Default)]
pub(super) struct GoneReceivers(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    /// The webhooks that are held back, and the times from which the list decides about them.
    held: BTreeMap<String, Instant>,
    /// The time of the last known 410 of each webhook, in milliseconds since the Unix epoch.
    last_ms: BTreeMap<String, u64>,
}

impl GoneReceivers {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no panic while webhooks are held back")
    }

    /// Returns whether nothing is posted to the webhook for now.
    pub(super) fn holds(&self, webhook: &str) -> bool {
        self.lock().held.contains_key(webhook)
    }

    /// Holds a webhook back while the ledger is asked to disable it. Returns `false` if it is held back already.
    pub(super) fn begin(&self, webhook: &str) -> bool {
        let until = Instant::now() + RECORD_MAX;
        let mut state = self.lock();
        let is_new = !state.held.contains_key(webhook);
        state.held.entry(webhook.to_string()).or_insert(until);
        is_new
    }

    /// Notes whether the ledger has disabled the webhook, whose receiver answered 410 at `at_ms`. If it has not, events
    /// are posted again.
    pub(super) fn end(&self, webhook: &str, at_ms: u64, is_disabled: bool) {
        let mut state = self.lock();
        if is_disabled {
            state.held.insert(webhook.to_string(), Instant::now() + HOLD_MIN);
            state.last_ms.insert(webhook.to_string(), at_ms);
        } else {
            state.held.remove(webhook);
        }
    }

    /// Holds a webhook back whose receiver answered another copy with 410 at `at_ms`. Copies repeat their last answers,
    /// so a known one changes nothing.
    fn hear(&self, webhook: &str, at_ms: u64) {
        let mut state = self.lock();
        if state.last_ms.get(webhook).is_some_and(|last_ms| at_ms <= *last_ms) {
            return;
        }
        state.last_ms.insert(webhook.to_string(), at_ms);
        state.held.entry(webhook.to_string()).or_insert(Instant::now() + HOLD_MIN);
    }

    /// Releases the webhooks about which a list has decided that was requested at `asked_at`.
    pub(super) fn release(&self, asked_at: Instant) {
        self.lock().held.retain(|_, until| *until > asked_at);
    }

    /// Forgets webhooks that do not exist any more.
    pub(super) fn keep(&self, exists: impl Fn(&str) -> bool) {
        let mut state = self.lock();
        state.held.retain(|webhook, _| exists(webhook));
        state.last_ms.retain(|webhook, _| exists(webhook));
    }

    /// Follows the answers that all copies get, until the returned future is dropped.
    pub(super) async fn follow(&self, broker: &SharedBroker) {
        loop {
            if let Err(error) = self.read_answers(broker).await {
                tracing::debug!("cannot read the receivers' responses to other instances: {error}");
            }
            sleep(FOLLOW_AGAIN).await;
        }
    }

    /// Reads new answers until the broker fails.
    async fn read_answers(&self, broker: &SharedBroker) -> Result<(), BrokerError> {
        let connection = broker.connect().await?;
        let stream = answers::stream();
        connection.ensure(&stream).await?;
        let settings = PullSettings {
            durable: None,
            filter: None,
            start: StartAt::New,
            ack_wait: ACK_WAIT,
            ack_pending_max: FETCH_MAX,
        };
        let pull = connection.pull(&stream.name, settings).await?;
        loop {
            for delivery in pull.fetch(FETCH_MAX, FETCH_WAIT).await? {
                for (webhook, at_ms) in answers::gone(&delivery.message.body) {
                    self.hear(&webhook, at_ms);
                }
                delivery.ack().await?;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_events::memory::Memory;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_webhook_is_held_back_until_a_later_list_decides() {
        let gone = GoneReceivers::default();
        assert!(gone.begin("w1") && !gone.begin("w1"), "only the first 410 is recorded");
        gone.release(Instant::now());
        assert!(gone.holds("w1"), "the list is older than the record");
        gone.end("w1", 1_000, true);
        gone.release(Instant::now());
        assert!(gone.holds("w1"), "a node may be behind");
        tokio::time::advance(HOLD_MIN).await;
        gone.release(Instant::now());
        assert!(!gone.holds("w1"));
        gone.hear("w1", 1_000);
        assert!(!gone.holds("w1"), "the same answer again");
        gone.hear("w1", 1_001);
        assert!(gone.holds("w1"));
        gone.keep(|webhook| webhook != "w1");
        assert!(!gone.holds("w1"));
    }

    #[test]
    fn a_410_that_cannot_be_recorded_holds_nothing_back() {
        let gone = GoneReceivers::default();
        assert!(gone.begin("w1"));
        gone.end("w1", 1_000, false);
        assert!(!gone.holds("w1"));
    }

    #[tokio::test]
    async fn a_copy_learns_from_another_which_receivers_are_gone() {
        let broker: SharedBroker = Arc::new(Memory::new(1, 100));
        let (other, gone) = (answers::Answers::default(), GoneReceivers::default());
        let tell = async {
            // Only answers after the beginning of the reader are read, so they are stored until it has begun.
            for at_ms in 1_000.. {
                other.note("w1", at_ms, Ok(410));
                other.note("w2", at_ms, Ok(503));
                other.store(&broker).await.expect("stored");
                sleep(Duration::from_millis(5)).await;
                if gone.holds("w1") {
                    break;
                }
            }
        };
        let told = async {
            tokio::select! {
                () = gone.follow(&broker) => {}
                () = tell => {}
            }
        };
        tokio::time::timeout(Duration::from_secs(30), told).await.expect("it is heard");
        assert!(!gone.holds("w2"), "its receiver is only away");
    }
}
