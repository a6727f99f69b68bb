//! The stream of availability changes of many tickets. Its frames come from the ring that all viewers share.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::lineage::is_before_restore;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde::Deserialize;
use serde_json::json;
use utoipa::IntoParams;

use super::frame::Frame;
use super::outbox::{self, BACKLOG_EVENTS_MAX};
use super::{Reader, ResumeQuery, Trigger, Watched, respond};
use crate::app::ticket_changes::{Gap, Subscription};
use crate::app::{App, Ledger};
use crate::extract::QueryOf;
use crate::wire::error::ApiError;
use crate::wire::shapes::Problem;

/// The maximum number of tickets that a viewer names.
const TICKETS_MAX: usize = 100;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct AvailabilityQuery {
    /// Up to 100 ticket ids, separated by commas. The stream then has only the changes of these tickets.
    tickets: Option<String>,
}

impl AvailabilityQuery {
    /// Returns the named tickets; none if the viewer wants all.
    fn tickets(&self) -> Result<BTreeSet<TicketId>, ApiError> {
        let ids = self.tickets.iter().flat_map(|ids| ids.split(','));
        let malformed = |_| ApiError::bad_field("tickets", "malformed_id", "Name ticket ids, separated by commas");
        let tickets = ids.map(str::parse).collect::<Result<BTreeSet<TicketId>, _>>().map_err(malformed)?;
        if tickets.len() > TICKETS_MAX {
            return Err(ApiError::bad_field("tickets", "invalid", format!("Name at most {TICKETS_MAX} tickets")));
        }
        Ok(tickets)
    }
}

/// `GET /api/tickets/events`: streams every change of any ticket outside drafts, or of those in `tickets`, as server-sent
/// events. `ready` comes first. `availability` events carry the ticket's id, status, title, price and version. `reset`
/// means that the client missed too much and must reload the list.
#[utoipa::path(
    get, path = "/api/tickets/events", tag = "tickets", params(AvailabilityQuery, ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
        (status = 503, description = "Too many streams, or the node is unavailable", body = Problem),
    )
)]
pub async fn availability(
    State(app): State<App>,
    QueryOf(query): QueryOf<AvailabilityQuery>,
    reader: Reader,
) -> Result<Response, ApiError> {
    let tickets = query.tickets()?;
    let resumes_at = reader.resumes_at;
    let (first, after) = reader.read(&app, |state| begin(state, resumes_at)).await?.value;
    let start_task = || drop(tokio::spawn(outbox::follow(app.clone())));
    let subscription = app.ticket_changes.subscribe(tickets, after, start_task);
    Ok(respond(app, reader, Availability { first: Some(first), subscription }))
}

/// Returns the first frame of a stream, and the number of the event after which it continues.
fn begin(state: &Ledger, resumes_at: Option<u64>) -> Result<(Frame, u64), StoreError> {
    let meta = state.meta();
    let seen = resumes_at.map_or(Ok(Some(meta.event_seq)), |index| last_until(state, index))?;
    let Some(seen) = seen.filter(|seen| meta.event_seq <= seen + BACKLOG_EVENTS_MAX) else {
        return Ok((reset(state), meta.event_seq));
    };
    let index = (seen == meta.event_seq).then_some(meta.index);
    Ok((Frame::new("ready", index, &json!({"logIndex": meta.index})), seen))
}

fn reset(state: &Ledger) -> Frame {
    let index = state.meta().index;
    Frame::new("reset", Some(index), &json!({ "logIndex": index }))
}

/// Returns the number of the last event of the entries up to `index`; `None` if some later events were removed, or a
/// restore may have undone earlier ones.
fn last_until(state: &Ledger, index: u64) -> Result<Option<u64>, StoreError> {
    let meta = state.meta();
    if is_before_restore(index, meta.index) {
        return Ok(None);
    }
    // All events below `low` belong to such entries, and none from `high` on.
    let (mut low, mut high) = (meta.outbox_first, meta.event_seq + 1);
    while low < high {
        let middle = low + (high - low) / 2;
        let found = query::events(state, middle - 1, 1)?.events;
        match found.first() {
            Some(event) if event.index > index => high = middle,
            _ => low = middle + 1,
        }
    }
    let is_all_kept = low > meta.outbox_first || meta.outbox_first <= 1;
    Ok(is_all_kept.then_some(low - 1))
}

struct Availability {
    /// `ready` or `reset`, until it is sent.
    first: Option<Frame>,
    subscription: Subscription,
}

impl Watched for Availability {
    fn poll(&mut self, _app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        if let Some(first) = self.first.take() {
            return Ok(vec![first]);
        }
        match self.subscription.take(state.meta().event_seq) {
            Ok(frames) => Ok(frames.into_iter().map(Frame).collect()),
            Err(Gap::Missed) => Ok(vec![reset(state)]),
            Err(Gap::Closed) => Err(StoreError("the changes of tickets could not be read".into())),
        }
    }

    fn trigger(&self) -> Trigger {
        Trigger::Signal(self.subscription.signal.clone())
    }

    /// The task that wakes the viewers also paces them.
    fn rest(&self, _app: &App) -> Duration {
        Duration::ZERO
    }
}
