//! Webhook deliveries, as the broker records them: each receiver's last response, the pending events, and those that
//! were not accepted in time.
//!
//! Each instance of the notifications service keeps one message with the responses that it received, in a separate
//! stream. So every node can show them, whichever instance delivered.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join;
use holdfast_events::broker::{BrokerError, PullSettings, StartAt};
use holdfast_events::dead;
use holdfast_ledger::id::WebhookId;
use holdfast_model::operator::webhooks::LastAnswer;
use holdfast_relay::overview::{Following, Overview};
use tokio::time::timeout;

use crate::app::App;

/// The stream with the responses. Its messages are objects with a response for each webhook's id.
const RESPONSES_STREAM: &str = "WEBHOOK_ANSWERS";
/// The maximum number of messages that are read. Each instance of the service keeps one, even after it has exited.
const COPIES_MAX: usize = 200;
/// The timeout for reading the messages of that stream.
const RESPONSES_TIMEOUT: Duration = Duration::from_millis(200);
/// The timeout for connecting to the broker and reading all responses.
const QUERY_TIMEOUT: Duration = Duration::from_secs(4);
/// Number of dead letters that are read at a time.
const LETTERS_READ: usize = 500;
/// Maximum number of events that one request sends again.
pub const RESENT_MAX: u64 = 1_000;

/// The deliveries to one webhook.
#[derive(Debug, Clone, Default)]
pub struct Delivery {
    pub last_answer: Option<LastAnswer>,
    /// The number of events that the receiver has not accepted yet.
    pub waiting: Option<u64>,
    /// The number of events that were not accepted in time, and can be redelivered.
    pub missed: Option<u64>,
}

/// The deliveries to all webhooks. It is empty without a broker, and while the broker is unreachable.
#[derive(Default)]
pub struct Deliveries {
    following: Following,
    responses: BTreeMap<String, LastAnswer>,
}

impl Deliveries {
    pub async fn read(app: &App) -> Deliveries {
        let Some(events) = &app.settings.events else { return Deliveries::default() };
        let (following, responses) = join(events.snapshot(), timeout(QUERY_TIMEOUT, responses(events))).await;
        let responses = responses.map(Result::unwrap_or_default);
        Deliveries { following: following.unwrap_or_default(), responses: responses.unwrap_or_default() }
    }

    pub fn of(&self, webhook: WebhookId) -> Delivery {
        let consumer = consumer(webhook);
        let state = self.following.consumers.iter().find(|state| state.name == consumer);
        let missed = self.following.dead_letters.get(&consumer).copied().unwrap_or_default();
        Delivery {
            last_answer: self.responses.get(&webhook.to_string()).cloned(),
            waiting: state.map(|state| state.pending + state.ack_pending),
            missed: state.map(|_| missed),
        }
    }
}

/// Returns the name of the consumer through which the notifications service reads a webhook's events.
fn consumer(webhook: WebhookId) -> String {
    format!("webhook-{webhook}")
}

/// Reads the latest response of each receiver.
async fn responses(events: &Overview) -> Result<BTreeMap<String, LastAnswer>, BrokerError> {
    let connection = events.connect().await?;
    let settings = PullSettings {
        durable: None,
        filter: None,
        start: StartAt::First,
        ack_wait: Duration::from_secs(30),
        ack_pending_max: COPIES_MAX,
    };
    let pull = connection.pull(RESPONSES_STREAM, settings).await?;
    let mut newest: BTreeMap<String, LastAnswer> = BTreeMap::new();
    for delivery in pull.fetch(COPIES_MAX, RESPONSES_TIMEOUT).await? {
        let of_copy: BTreeMap<String, LastAnswer> = serde_json::from_slice(&delivery.message.body).unwrap_or_default();
        for (webhook, response) in of_copy {
            if newest.get(&webhook).is_none_or(|known| known.at <= response.at) {
                newest.insert(webhook, response);
            }
        }
    }
    Ok(newest)
}

/// Redelivers the events that a webhook's receiver did not accept in time. Returns their number, at most
/// [`RESENT_MAX`].
pub async fn resend(events: &Overview, webhook: WebhookId) -> Result<u64, BrokerError> {
    let connection = events.connect().await?;
    let (consumer, mut after, mut sent) = (consumer(webhook), 0, 0);
    loop {
        let letters = dead::list(&*connection, after, LETTERS_READ).await?;
        for letter in letters.iter().filter(|letter| letter.consumer == consumer) {
            sent += u64::from(dead::replay(&*connection, letter.seq).await?);
            if sent >= RESENT_MAX {
                return Ok(sent);
            }
        }
        match letters.last() {
            Some(last) if letters.len() >= LETTERS_READ => after = last.seq,
            _ => return Ok(sent),
        }
    }
}
