//! The outbox, the relay, the stream and its consumers.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of the outbox.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Outbox)]
#[serde(rename_all = "camelCase")]
pub struct OutboxView {
    /// The number of the last event.
    pub last_event: u64,
    /// The stream has every event up to this one.
    pub acknowledged: u64,
    /// The number of events that are not published yet.
    pub waiting: u64,
    /// The oldest retained event.
    pub first_kept: u64,
    /// The number of waiting events that raises an alert.
    pub soft_max: u64,
    /// The number of waiting events at which new locks are rejected.
    pub hard_max: u64,
}

/// The delivery of events, from the outbox to the consumers.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = EventsOverview)]
#[serde(rename_all = "camelCase")]
pub struct EventsView {
    /// `none`: this cluster relays to no broker. `away`: the broker is unreachable. `here`: it has responded with the
    /// values below.
    pub broker: Cow<'static, str>,
    /// Why the broker is unreachable.
    pub trouble: Option<String>,
    /// Absent without a broker.
    pub relay: Option<RelayView>,
    /// Absent until the stream exists.
    pub stream: Option<StreamView>,
    pub consumers: Vec<ConsumerView>,
    /// Messages that consumers could neither read nor handle, in total.
    pub dead_letters: u64,
}

/// This node's relay. Only the leader relays.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Relay)]
#[serde(rename_all = "camelCase")]
pub struct RelayView {
    /// `following`, `opening`, `relaying`, `retrying` or `stopped`.
    pub phase: Cow<'static, str>,
    /// The last event that the stream has acknowledged.
    pub published: u64,
    /// Events that are not published yet.
    pub waiting: u64,
    /// The reason why it is not relaying.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// The number of times that the relay has restarted since this node started.
    pub errors: u64,
}

/// The stream of the newest lineage.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = EventStream)]
#[serde(rename_all = "camelCase")]
pub struct StreamView {
    pub name: String,
    /// The numbers of the first and the last event that it holds.
    pub first: u64,
    pub last: u64,
}

/// One durable consumer of the stream.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Consumer)]
#[serde(rename_all = "camelCase")]
pub struct ConsumerView {
    pub name: String,
    /// The number of events not yet delivered to it.
    pub pending: u64,
    /// The number of events delivered but not acknowledged.
    pub ack_pending: u64,
    /// The number of unacknowledged events that were delivered more than once.
    pub redelivered: u64,
    /// The number of the last event that was delivered to it.
    pub last_delivered: u64,
    pub dead_letters: u64,
}
