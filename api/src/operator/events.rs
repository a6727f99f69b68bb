//! The delivery of events: this node's relay, the stream at the broker, and its consumers.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::broker::ConsumerState;
use holdfast_relay::overview::Following;
use holdfast_relay::publisher::{Phase, Status};
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::extract::roles::OperatorReader;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// The delivery of events, from the outbox to the consumers.
#[derive(Serialize, ToSchema)]
#[schema(as = EventsOverview)]
#[serde(rename_all = "camelCase")]
struct EventsView {
    /// `none`: this cluster relays to no broker. `away`: the broker is unreachable. `here`: it has responded with the
    /// values below.
    broker: &'static str,
    /// Why the broker is unreachable.
    #[serde(skip_serializing_if = "Option::is_none")]
    trouble: Option<String>,
    /// Absent without a broker.
    #[serde(skip_serializing_if = "Option::is_none")]
    relay: Option<RelayView>,
    /// Absent until the stream exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    stream: Option<StreamView>,
    consumers: Vec<ConsumerView>,
    /// Messages that consumers could neither read nor handle, in total.
    dead_letters: u64,
}

/// This node's relay. Only the leader relays.
#[derive(Serialize, ToSchema)]
#[schema(as = Relay)]
#[serde(rename_all = "camelCase")]
struct RelayView {
    /// `following`, `opening`, `relaying`, `retrying` or `stopped`.
    phase: &'static str,
    /// The last event that the stream has acknowledged.
    published: u64,
    /// Events that are not published yet.
    waiting: u64,
    /// The reason why it is not relaying.
    #[serde(skip_serializing_if = "Option::is_none")]
    trouble: Option<String>,
    /// The number of times that the relay has restarted since this node started.
    errors: u64,
}

impl RelayView {
    fn new(status: Status) -> RelayView {
        let phase = match status.phase {
            Phase::Following => "following",
            Phase::Opening => "opening",
            Phase::Relaying => "relaying",
            Phase::Retrying => "retrying",
            Phase::Stopped => "stopped",
        };
        let Status { published, waiting, trouble, errors, .. } = status;
        RelayView { phase, published, waiting, trouble, errors }
    }
}

/// The stream of the newest lineage.
#[derive(Serialize, ToSchema)]
#[schema(as = EventStream)]
#[serde(rename_all = "camelCase")]
struct StreamView {
    name: String,
    /// The numbers of the first and the last event that it holds.
    first: u64,
    last: u64,
}

/// One durable consumer of the stream.
#[derive(Serialize, ToSchema)]
#[schema(as = Consumer)]
#[serde(rename_all = "camelCase")]
struct ConsumerView {
    name: String,
    /// The number of events not yet delivered to it.
    pending: u64,
    /// The number of events delivered but not acknowledged.
    ack_pending: u64,
    /// The number of unacknowledged events that were delivered more than once.
    redelivered: u64,
    /// The number of the last event that was delivered to it.
    last_delivered: u64,
    dead_letters: u64,
}

impl ConsumerView {
    fn new(state: ConsumerState, following: &Following) -> ConsumerView {
        let dead_letters = following.dead_letters.get(&state.name).copied().unwrap_or_default();
        let ConsumerState { name, pending, ack_pending, redelivered, delivered } = state;
        ConsumerView { name, pending, ack_pending, redelivered, last_delivered: delivered, dead_letters }
    }
}

impl EventsView {
    fn of(mut following: Following) -> EventsView {
        let consumers = std::mem::take(&mut following.consumers);
        EventsView {
            broker: "here",
            trouble: None,
            relay: None,
            consumers: consumers.into_iter().map(|consumer| ConsumerView::new(consumer, &following)).collect(),
            dead_letters: following.dead_letters.values().sum(),
            stream: following.stream.map(|(name, state)| StreamView { name, first: state.first, last: state.last }),
        }
    }

    /// Returns the view of an unreachable broker.
    fn silent(broker: &'static str, trouble: Option<String>) -> EventsView {
        EventsView { broker, trouble, relay: None, stream: None, consumers: Vec::new(), dead_letters: 0 }
    }
}

/// `GET /api/operator/events`: returns this node's relay, and the durable consumers of the stream that it relays to.
#[utoipa::path(
    get, path = "/api/operator/events", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The broker's state, at most a second old", body = EventsView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    let view = match &app.settings.events {
        None => EventsView::silent("none", None),
        Some(events) => {
            let found = events.snapshot().await;
            let view = found.map_or_else(|error| EventsView::silent("away", Some(error.to_string())), EventsView::of);
            EventsView { relay: Some(RelayView::new(events.relay())), ..view }
        }
    };
    Ok(json(StatusCode::OK, &view, app.node.status().applied_index))
}
