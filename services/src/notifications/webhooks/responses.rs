//! The last response of each webhook receiver, stored where every node can read it.
//!
//! Each instance of this service keeps one message in a separate stream of the broker: an object with the last response
//! for each webhook id. The operators' page shows the newest, and the other instances learn from them which receivers
//! are [gone](super::gone). If the broker loses the stream, the page shows less, and the instances learn of gone
//! receivers from the list of webhooks.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::broker::{BrokerError, Message, SharedBroker, StreamSettings};
use holdfast_events::wire::Time;
use holdfast_model::operator::webhooks::LastAnswer;
use tokio::time::timeout;

/// The status of a URL that is permanently gone (RFC 9110, section 15.5.11).
pub(super) const GONE: u16 = 410;
const STREAM: &str = "WEBHOOK_ANSWERS";
const SUBJECT: &str = "webhooks.v1.answers";
/// How long the message of a stopped instance is retained.
const KEPT_FOR: Duration = Duration::from_secs(30 * 24 * 3_600);
/// The timeout for storing a message.
const STORE_WAIT: Duration = Duration::from_secs(5);

/// The last responses that this instance received. Clones share them.
#[derive(Clone, Default)]
pub(super) struct LastResponses(Arc<Shared>);

#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    /// Held while the responses are stored, because each message replaces the previous one.
    storing: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// By the webhook's id.
    last: BTreeMap<String, LastAnswer>,
    /// The broker does not have the current responses yet.
    is_new: bool,
    /// The sequence number of this instance's message in the stream.
    stored: Option<u64>,
}

impl LastResponses {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.state.lock().expect("no panic while responses are recorded")
    }

    /// Records a status, or the reason why there was none. Logs when a receiver starts to reject events, and when it
    /// recovers.
    pub(super) fn note(&self, webhook: &str, at_ms: u64, response: Result<u16, &str>) {
        let (status, error) = (response.ok(), response.err().map(str::to_string));
        let response = LastAnswer { at: Time { ms: at_ms }, status, error };
        let is_good = response.is_good();
        let words =
            status.map(|status| format!("status {status}")).or_else(|| response.error.clone()).unwrap_or_default();
        let before = {
            let mut state = self.lock();
            state.is_new = true;
            state.last.insert(webhook.to_string(), response)
        };
        match (before.is_none_or(|before| before.is_good()), is_good) {
            (true, false) => tracing::warn!("webhook {webhook}: its receiver does not accept events: {words}"),
            (false, true) => tracing::info!("webhook {webhook}: its receiver accepts events again"),
            _ => {}
        }
    }

    /// Forgets the responses of deleted webhooks.
    pub(super) fn keep(&self, exists: impl Fn(&str) -> bool) {
        self.lock().last.retain(|webhook, _| exists(webhook));
    }

    /// Stores the responses at the broker, if there are new ones.
    pub(super) async fn store(&self, broker: &SharedBroker) -> Result<(), BrokerError> {
        let _turn = self.0.storing.lock().await;
        let (body, former) = {
            let mut state = self.lock();
            if !std::mem::take(&mut state.is_new) {
                return Ok(());
            }
            (serde_json::to_vec(&state.last).expect("our own types are JSON"), state.stored)
        };
        let stored = replace(broker, body, former).await;
        let mut state = self.lock();
        match stored {
            Ok(stored) => state.stored = Some(stored),
            Err(_) => state.is_new = true,
        }
        stored.map(drop)
    }
}

/// Returns the settings of the stream with the responses of all instances.
pub(super) fn stream() -> StreamSettings {
    StreamSettings {
        name: STREAM.into(),
        subjects: vec![SUBJECT.into()],
        max_age: KEPT_FOR,
        duplicate_window: Duration::from_secs(120),
        first_seq: 1,
        append_only: false,
    }
}

/// Returns the webhooks whose receivers have returned 410 according to an instance's message, with the times of these
/// responses in milliseconds since the Unix epoch.
pub(super) fn gone(body: &[u8]) -> Vec<(String, u64)> {
    let of_copy: BTreeMap<String, LastAnswer> = serde_json::from_slice(body).unwrap_or_default();
    let gone = of_copy.into_iter().filter(|(_, response)| response.status == Some(GONE));
    gone.map(|(webhook, response)| (webhook, response.at.ms)).collect()
}

/// Stores a message and deletes the previous one. Returns the number of the new one.
async fn replace(broker: &SharedBroker, body: Vec<u8>, former: Option<u64>) -> Result<u64, BrokerError> {
    let connection = broker.connect().await?;
    connection.ensure(&stream()).await?;
    let message = Message { subject: SUBJECT.into(), headers: Vec::new(), body: body.into() };
    let stored = connection.publish(STREAM, message, None).await?;
    let late = |_| Err(BrokerError::Unavailable("the broker did not acknowledge the receivers' responses".into()));
    let stored = timeout(STORE_WAIT, stored).await.unwrap_or_else(late)?;
    if let Some(former) = former {
        connection.delete(STREAM, former).await?;
    }
    Ok(stored)
}

#[cfg(test)]
mod tests {
    use holdfast_events::broker::Broker;
    use holdfast_events::memory::Memory;
    use serde_json::{Value, json};

    use super::*;

    #[tokio::test]
    async fn a_copy_keeps_one_message_with_its_last_answers() {
        let (memory, responses) = (Memory::new(1, 100), LastResponses::default());
        let broker: SharedBroker = Arc::new(memory.clone());
        for status in [503, 200] {
            responses.note("w1", 1_700_000_000_000, Ok(status));
            responses.note("w2", 1_700_000_000_000, Err("connection refused"));
            responses.store(&broker).await.expect("stored");
            responses.store(&broker).await.expect("nothing to do");
        }
        let stored = memory.messages(STREAM);
        assert_eq!((stored.len(), stored[0].seq), (1, 2), "the former message is deleted");
        let body: Value = serde_json::from_slice(&stored[0].message.body).expect("JSON");
        assert_eq!(body["w1"], json!({"at": "2023-11-14T22:13:20.000Z", "status": 200}));
        assert_eq!(body["w2"]["error"], "connection refused");

        memory.stop();
        responses.keep(|webhook| webhook == "w1");
        responses.note("w1", 1_700_000_000_001, Ok(410));
        assert!(responses.store(&broker).await.is_err());
        memory.start();
        responses.store(&broker).await.expect("it is tried again");
        assert!(memory.connect().await.is_ok() && memory.messages(STREAM).len() == 1);
    }
}
