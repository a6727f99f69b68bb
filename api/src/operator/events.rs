//! The delivery of events: this node's relay, the stream at the broker, and its consumers.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::broker::ConsumerState;
use holdfast_relay::overview::Following;
use holdfast_relay::publisher::{Phase, Status};
use http::StatusCode;

use crate::app::App;
use crate::cluster_views::events::{ConsumerView, EventsView, RelayView, StreamView};
use crate::extract::roles::OperatorReader;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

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
        RelayView { phase: phase.into(), published, waiting, trouble, errors }
    }
}

impl ConsumerView {
    fn new(state: ConsumerState, following: &Following) -> ConsumerView {
        let dead_letters = following.dead_letters.get(&state.name).copied().unwrap_or_default();
        let ConsumerState { name, pending, ack_pending, redelivered, delivered, .. } = state;
        ConsumerView { name, pending, ack_pending, redelivered, last_delivered: delivered, dead_letters }
    }
}

impl EventsView {
    fn of(mut following: Following) -> EventsView {
        let consumers = std::mem::take(&mut following.consumers);
        EventsView {
            broker: "here".into(),
            trouble: None,
            relay: None,
            consumers: consumers.into_iter().map(|consumer| ConsumerView::new(consumer, &following)).collect(),
            dead_letters: following.dead_letters.values().sum(),
            stream: following.stream.map(|(name, state)| StreamView { name, first: state.first, last: state.last }),
        }
    }

    /// Returns the view of an unreachable broker.
    fn silent(broker: &'static str, trouble: Option<String>) -> EventsView {
        EventsView { broker: broker.into(), trouble, relay: None, stream: None, consumers: Vec::new(), dead_letters: 0 }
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
