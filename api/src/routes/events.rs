//! The feed of all events, for operators and services. It has the same events as the broker's stream.
//!
//! Events have consecutive numbers. A reader sends the last number that it has, and gets the following events: as a
//! page of JSON, or as server-sent events. If retention has removed some of them, the response is 410 and contains the
//! first retained number. The reader then has to reload its entities. The same holds if a restore has undone the
//! reader's last event, whose number may belong to another by now. The event's lineage shows that.

use axum::extract::{FromRequestParts, Request, State};
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::{self, Structured};
use holdfast_ledger::event::Event;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Events};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_raft::node::Consistency;
use http::request::Parts;
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, Serialize};
use serde_json::json;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::roles::{OperatorReader, ServiceCaller};
use crate::extract::session::Identity;
use crate::extract::{QueryOf, freshness, paging};
use crate::routes::live::{Frame, Reader, Watched, respond};
use crate::wire::error::{ApiError, FieldError};
use crate::wire::headers::json as json_response;
use crate::wire::shapes::Problem;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default().route(routes!(feed), Need::SignIn, Load::Exempt).errors(&["events_trimmed"])
}

/// A caller who may read all events: an operator, or a service.
struct Follower;

impl FromRequestParts<App> for Follower {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Follower, ApiError> {
        match parts.extensions.get() {
            Some(Identity::Service(_)) => ServiceCaller::from_request_parts(parts, app).await.map(|_| Follower),
            _ => OperatorReader::from_request_parts(parts, app).await.map(|_| Follower),
        }
    }
}

/// The range of events.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct FeedQuery {
    /// The number of the last event that the reader has. The response begins after it, or with the first retained
    /// event.
    after: Option<String>,
    /// The lineage of that event. With it, the response is 410 if a restore has undone the event.
    lineage: Option<u16>,
    /// The number of events in a page, 1 to 100.
    limit: Option<String>,
    /// `linearizable` (default): reflects every write acknowledged before the read. `stale`: reads this node's state,
    /// which may lag.
    #[param(value_type = Option<choices::ReadConsistency>, inline)]
    consistency: Option<String>,
    /// Reads a state that includes this log index, such as the `Log-Index` of a response.
    #[serde(rename = "min-index")]
    min_index: Option<String>,
}

/// A page of events, in order. 64-bit numbers are strings.
#[derive(Serialize, ToSchema)]
#[schema(as = EventPage)]
#[serde(rename_all = "camelCase")]
struct PageView {
    /// The oldest retained event.
    first_kept: String,
    /// The newest event.
    last: String,
    /// The events, each as a CloudEvent in one JSON object.
    #[schema(value_type = Vec<Object>)]
    events: Vec<Structured>,
}

/// `GET /api/events`: returns the events after a number. The response is a page of JSON, or server-sent events if the
/// client accepts `text/event-stream`. A reader resumes from the number of the last event.
#[utoipa::path(
    get, path = "/api/events", tag = "operators", security(("session" = ["operator-read"]), ("service" = [])),
    params(FeedQuery),
    responses(
        (status = 200, description = "Events in order", body = PageView),
        (status = 410, description = "The events are no longer retained: see `firstKept`", body = Problem),
    )
)]
async fn feed(
    State(app): State<App>,
    _: Follower,
    headers: HeaderMap,
    QueryOf(query): QueryOf<FeedQuery>,
    request: Request,
) -> Result<Response, ApiError> {
    let invalid = |_| ApiError::bad_field("after", "invalid", "after must be the number of an event");
    let after = query.after.as_deref().map(|text| text.parse::<u64>().map_err(invalid)).transpose()?;
    let after = after.map(|id| Position::of(id, query.lineage));
    if wants_stream(&headers) {
        let (mut parts, _) = request.into_parts();
        let reader = Reader::from_request_parts(&mut parts, &app).await?;
        // On a reconnect, `Last-Event-ID` is newer than the number in the URL.
        let after = reader.resumes_at().map(|id| Position::of(id, Some(0))).or(after);
        let seen = app.read(Consistency::Linearizable, |state| page(state, after, 1)).await?;
        let last_sent = start(&seen.value, after)?;
        return Ok(respond(app, reader, Feed { last_sent }));
    }
    let limit = paging::limit(query.limit.as_deref())?;
    let freshness = freshness(&headers, query.consistency.as_deref(), query.min_index.as_deref())?;
    let seen = app.read(freshness, |state| page(state, after, limit)).await?;
    start(&seen.value, after).map_err(|error| error.log_index(seen.index))?;
    let (Events { first_kept, last, events }, _) = seen.value;
    let cluster = cluster(&app);
    let events = events.iter().map(|event| wire::structured(event, &cluster)).collect();
    let view = PageView { first_kept: first_kept.to_string(), last: last.to_string(), events };
    Ok(json_response(StatusCode::OK, &view, seen.index).into_response())
}

fn wants_stream(headers: &HeaderMap) -> bool {
    let accepts = headers.get_all(header::ACCEPT);
    accepts.iter().any(|value| value.to_str().is_ok_and(|text| text.contains("text/event-stream")))
}

/// Returns the name of the cluster in the ids of its events.
pub(super) fn cluster(app: &App) -> String {
    format!("{:032x}", app.node.status().cluster_id)
}

/// The last event that a reader has.
#[derive(Clone, Copy)]
struct Position {
    seq: u64,
    /// `None` if the reader has not named it.
    lineage: Option<u16>,
}

impl Position {
    /// The number of bits of a frame's id that hold the event's number. Its lineage is above them.
    const SEQ_BITS: u32 = 48;

    /// Reads a frame's id, or the plain number of an event of `lineage`.
    fn of(id: u64, lineage: Option<u16>) -> Position {
        let in_id = Some((id >> Position::SEQ_BITS) as u16).filter(|lineage| *lineage > 0);
        Position { seq: id & ((1 << Position::SEQ_BITS) - 1), lineage: in_id.or(lineage) }
    }

    /// Returns the id of a frame. It is the event's number until the ledger is restored.
    fn id(lineage: u16, seq: u64) -> u64 {
        u64::from(lineage) << Position::SEQ_BITS | seq
    }

    /// Returns whether a restore may have undone the event.
    fn is_undone(self, state: &Ledger) -> Result<bool, StoreError> {
        let Some(lineage) = self.lineage.filter(|lineage| *lineage < state.meta().lineage && self.seq > 0) else {
            return Ok(false);
        };
        let stored = query::events(state, self.seq - 1, 1)?.events;
        Ok(!stored.iter().any(|event| (event.seq, event.lineage) == (self.seq, lineage)))
    }
}

/// Returns the events after a position, and whether that position is undone.
fn page(state: &Ledger, after: Option<Position>, limit: usize) -> Result<(Events, bool), StoreError> {
    let events = query::events(state, after.map_or(state.meta().outbox_first - 1, |after| after.seq), limit)?;
    Ok((events, after.map_or(Ok(false), |after| after.is_undone(state))?))
}

/// Returns the number after which a reader continues; 410 if some events after it were removed, or it was undone.
fn start((page, is_undone): &(Events, bool), after: Option<Position>) -> Result<u64, ApiError> {
    let first = page.first_kept;
    let message = match after.map(|after| after.seq) {
        None => return Ok(first - 1),
        Some(after) if after < first - 1 => {
            format!("Some events after {after} are no longer retained; the oldest one is {first}")
        }
        Some(after) if *is_undone => format!("A restore has undone event {after}; the oldest retained one is {first}"),
        Some(after) => return Ok(after),
    };
    let error = ApiError::new(StatusCode::GONE, vec![FieldError::new("events_trimmed", message)]);
    Err(error.member("firstKept", &first.to_string()))
}

/// A live feed of events.
struct Feed {
    /// The number of the last event that was sent.
    last_sent: u64,
}

impl Watched for Feed {
    fn poll(&mut self, app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let first_kept = state.meta().outbox_first;
        if self.last_sent < first_kept - 1 {
            // The reader has fallen behind: retention has removed events that it lacks.
            self.last_sent = first_kept - 1;
            let data = json!({ "firstKept": first_kept.to_string() });
            return Ok(vec![Frame::new("gone", Some(Position::id(state.meta().lineage, self.last_sent)), &data)]);
        }
        let events = query::events(state, self.last_sent, PAGE_ROWS_MAX)?.events;
        self.last_sent = events.last().map_or(self.last_sent, |event| event.seq);
        let cluster = cluster(app);
        Ok(events.iter().map(|event| frame(event, &cluster)).collect())
    }
}

/// Returns the frame of an event. A reader resumes from its id.
fn frame(event: &Event, cluster: &str) -> Frame {
    Frame::new("event", Some(Position::id(event.lineage, event.seq)), &wire::structured(event, cluster))
}
