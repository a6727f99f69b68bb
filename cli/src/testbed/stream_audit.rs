//! Reads the ledger's stream like any consumer: from the broker, from its first message to its last.
//!
//! `demo` counts with it, and the fault tests audit with it. It does not rely on the relay's reports.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::{
    BrokerError, Message, PullSettings, SharedBroker, StartAt, ledger_stream, newest_lineage,
};
use holdfast_events::nats::Nats;
use holdfast_events::wire::{self, Envelope, header};
use holdfast_ledger::event::EventType;
use holdfast_ledger::query;

use crate::data_dir::offline;
use crate::failure::Failure;

/// Number of rows of the outbox that are read at once.
const ROWS_PAGE: usize = 100;
/// Number of messages that are fetched at once.
const BATCH: usize = 500;
/// Timeout for the broker to deliver the next messages.
const FETCH_WAIT: Duration = Duration::from_secs(5);
const ACK_WAIT: Duration = Duration::from_secs(60);

/// Totals of a whole stream.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Scan {
    pub events: u64,
    /// The number of event ids that are in the stream more than once.
    pub doubled: u64,
    /// The number of entity versions that are missing or out of order.
    pub gaps: u64,
    /// The last version of each entity.
    pub versions: BTreeMap<String, u64>,
    /// The names of the emails that must have been sent for these events, and of those that may have been.
    pub mails_must: BTreeSet<String>,
    pub mails_may: BTreeSet<String>,
}

/// Returns the broker at `url`.
pub fn broker(url: &str) -> Result<SharedBroker, Failure> {
    let nats = Nats::new(&[url.to_string()], None).map_err(|error| Failure::usage(format!("--nats {url}: {error}")))?;
    Ok(Arc::new(nats))
}

/// Returns the number of the stream's last message; `None` if there is no stream of the ledger.
///
/// # Errors
/// Fails if the broker does not respond.
pub async fn last(url: &str) -> Result<Option<u64>, Failure> {
    let to_failure = |error: BrokerError| Failure::unreachable(format!("{url}: {error}"));
    let connection = broker(url)?.connect().await.map_err(to_failure)?;
    match newest_lineage(&*connection).await.map_err(to_failure)? {
        Some(lineage) => {
            let state = connection.state(&ledger_stream(lineage)).await.map_err(to_failure)?;
            Ok(state.map(|state| state.last))
        }
        None => Ok(None),
    }
}

/// Reads the whole stream of the newest lineage, and returns every message by its number.
///
/// # Errors
/// Fails if the broker does not respond, has no such stream, or ends it before its own last number.
pub async fn read(url: &str) -> Result<BTreeMap<u64, Message>, Failure> {
    let to_failure = |error: BrokerError| Failure::unreachable(format!("{url}: {error}"));
    let connection = broker(url)?.connect().await.map_err(to_failure)?;
    let missing = || Failure::failed(format!("{url}: no stream of the ledger"));
    let lineage = newest_lineage(&*connection).await.map_err(to_failure)?.ok_or_else(missing)?;
    let stream = ledger_stream(lineage);
    let state = connection.state(&stream).await.map_err(to_failure)?.ok_or_else(missing)?;
    let settings = PullSettings {
        durable: None,
        filter: None,
        start: StartAt::First,
        ack_wait: ACK_WAIT,
        ack_pending_max: BATCH * 2,
    };
    let pull = connection.pull(&stream, settings).await.map_err(to_failure)?;
    let mut messages = BTreeMap::new();
    while (messages.len() as u64) < state.last + 1 - state.first {
        let deliveries = pull.fetch(BATCH, FETCH_WAIT).await.map_err(to_failure)?;
        if deliveries.is_empty() {
            let end = messages.last_key_value().map(|(seq, _)| *seq);
            return Err(Failure::failed(format!("{stream} ends at {end:?} instead of {}", state.last)));
        }
        for delivery in deliveries {
            delivery.ack().await.map_err(to_failure)?;
            messages.insert(delivery.seq, delivery.message);
        }
    }
    Ok(messages)
}

/// Reads the whole stream and returns its totals.
///
/// # Errors
/// Fails like [`read`], and for a message without an event's headers.
pub async fn scan(url: &str) -> Result<Scan, Failure> {
    let (mut scan, mut ids) = (Scan::default(), BTreeSet::new());
    for (seq, message) in read(url).await? {
        let envelope = Envelope::read(|name| message.header(name));
        let envelope = envelope.map_err(|error| Failure::failed(format!("message {seq}: {error}")))?;
        scan.note(&envelope, ids.insert(envelope.id.clone()));
    }
    Ok(scan)
}

/// Compares the stream with the outbox that a stopped node has stored, message by message: number, subject, id and
/// body. Returns the number of compared messages, and one line for each difference.
pub async fn differences(url: &str, data: &Path) -> Result<(u64, Vec<String>), Failure> {
    let mut messages = read(url).await?;
    let (_data_dir, inspection) = offline::open(data).await?;
    let to_failure =
        |error: &dyn std::fmt::Display| Failure::failed(format!("the outbox of {}: {error}", data.display()));
    let state = inspection.state();
    let (mut compared, mut differences) = (0, Vec::new());
    let mut after = state.meta().outbox_first - 1;
    loop {
        let page = query::events(state, after, ROWS_PAGE).map_err(|error| to_failure(&error))?;
        let Some(last) = page.events.last() else { break };
        after = last.seq;
        for event in &page.events {
            compared += 1;
            let Some(message) = messages.remove(&event.seq) else {
                differences.push(format!("event {} is not in the stream", event.seq));
                continue;
            };
            let id = message.header(header::CE_ID).unwrap_or_default();
            let published = Message::from(wire::publish(event, id.split(':').next().unwrap_or_default()));
            let is_same = published.subject == message.subject && published.body == message.body;
            if !is_same || published.header(header::CE_ID) != Some(id) {
                differences.push(format!("event {} differs in the stream: {id}", event.seq));
            }
        }
    }
    // Rows that the outbox has dropped by age are not compared.
    let beyond = messages.keys().filter(|seq| **seq >= state.meta().outbox_first);
    differences.extend(beyond.map(|seq| format!("message {seq} is not an event of the ledger")));
    Ok((compared, differences))
}

impl Scan {
    /// Adds one event. The stream is in order, so every version follows the one before.
    fn note(&mut self, envelope: &Envelope, is_new: bool) {
        self.events += 1;
        if !is_new {
            self.doubled += 1;
            return;
        }
        if !envelope.is_change() {
            return;
        }
        let (entity, version) = (envelope.entity.to_string(), envelope.version);
        match envelope.event_type {
            // Buyers who pay at once get no email about their remaining time.
            EventType::OrderCreated => {
                self.mails_may.extend(["locked", "turn"].map(|template| format!("{template}.{entity}.{version}")));
            }
            EventType::OrderCancelled => {
                let templates = ["expired", "unavailable", "credit-note", "bank-ended"];
                self.mails_may.extend(templates.map(|template| format!("{template}.{entity}.{version}")));
            }
            EventType::UserTicketsRequested => {
                self.mails_may.insert(format!("tickets-resent.{entity}.{version}"));
            }
            EventType::UserResaleOffered => {
                self.mails_may.insert(format!("resale-offered.{entity}.{version}"));
            }
            EventType::UserNotified => {
                let templates = ["payout", "delivery", "listing", "bank-account-changed"];
                self.mails_may.extend(templates.map(|template| format!("{template}.{entity}.{version}")));
            }
            EventType::UserTicketsMoved => {
                self.mails_may.insert(format!("tickets-moved.{entity}.{version}"));
            }
            EventType::UserStaffInvited => {
                self.mails_may.insert(format!("staff-invited.{entity}.{version}"));
            }
            EventType::UserContactRequested => {
                self.mails_may.insert(format!("confirm-contact.{entity}.{version}"));
            }
            EventType::UserApiKeyCreated => {
                self.mails_may.insert(format!("key-created.{entity}.{version}"));
            }
            EventType::RefundRequested | EventType::RefundUpdated => {
                let templates = [
                    "refunded",
                    "partly-refunded",
                    "refund-failed",
                    "refund-waits",
                    "sale-refunded",
                    "credit-note",
                    "bank-voided",
                ];
                self.mails_may.extend(templates.map(|template| format!("{template}.{entity}.{version}")));
            }
            EventType::UserSalesSummarised => drop(self.mails_may.insert(format!("sales-summary.{entity}.{version}"))),
            EventType::TransferOffered
            | EventType::TransferAccepted
            | EventType::TransferCancelled
            | EventType::TransferVoided => {
                let kinds = ["offered", "received", "accepted", "expired", "voided"];
                self.mails_may.extend(kinds.map(|kind| format!("transfer-{kind}.{entity}.{version}")));
            }
            EventType::ResaleListed | EventType::ResaleSold | EventType::ResaleEnded => {
                let kinds = ["listed", "sold", "ended"];
                self.mails_may.extend(kinds.map(|kind| format!("resale-{kind}.{entity}.{version}")));
            }
            // Only the last of a payment's changes may be its refund.
            EventType::PaymentUpdated => {
                let names = ["refunded", "refund-failed"].map(|template| format!("{template}.{entity}.{version}"));
                self.mails_may.extend(names);
            }
            EventType::OrderUpdated => {
                let names = ["refund-asked", "refund-refused"].map(|template| format!("{template}.{entity}.{version}"));
                self.mails_may.extend(names);
                let kinds = ["requested", "rescheduled", "overdue", "sale-overdue", "money-recorded", "repaid"];
                self.mails_may.extend(kinds.map(|kind| format!("bank-{kind}.{entity}.{version}")));
            }
            EventType::OrderRefunded => {
                let names = ["sale-refunded", "partly-refunded", "refunded"]
                    .map(|template| format!("{template}.{entity}.{version}"));
                self.mails_may.extend(names);
            }
            EventType::OrderCompleted | EventType::OrderReinstated => {
                self.mails_must.insert(format!("confirmed.{entity}.{version}"));
                self.mails_may.insert(format!("sale.{entity}.{version}"));
            }
            _ => {}
        }
        let expected = self.versions.get(&entity).map_or(0, |last| last + 1);
        self.gaps += version.abs_diff(expected);
        self.versions.insert(entity, version);
    }
}
