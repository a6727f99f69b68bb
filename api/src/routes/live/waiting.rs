//! The stream of everything that a user waits for, so that one connection tells a page when it is their turn.

use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::PlaceStatus;
use holdfast_ledger::id::{CategoryId, Id, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde_json::json;

use super::frame::Frame;
use super::{Reader, ResumeQuery, Trigger, Watched, respond, rows_of_ticket, spread_rest};
use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::wire::error::ApiError;
use crate::wire::shapes::Problem;

/// `GET /api/users/me/waiting-list/events`: streams the state of the caller's waiting lists and lines, as server-sent
/// events. A `waiting` event is sent immediately and after each change. Its data is `{"waiting": N}`, the number of
/// lists and lines in which the caller's turn has not come.
#[utoipa::path(
    get, path = "/api/users/me/waiting-list/events", tag = "shows", security(("session" = [])), params(ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
        (status = 503, description = "Too many streams, or the node is unavailable", body = Problem),
    )
)]
pub(super) async fn waiting(State(app): State<App>, caller: Caller, reader: Reader) -> Result<Response, ApiError> {
    // The first event must reflect the caller's earlier writes.
    reader.read(&app, |_| Ok(())).await?;
    Ok(respond(app, reader, WaitsWatched { user: caller.signed_in.user, sent: None, rows: Vec::new() }))
}

struct WaitsWatched {
    user: UserId,
    sent: Option<Waits>,
    rows: Vec<Id>,
}

#[derive(PartialEq, Eq)]
struct Waits {
    categories: Vec<CategoryId>,
    /// Each ticket with the length of its line, and the end of its lock or offer.
    lines: Vec<(TicketId, u32, Option<u64>)>,
}

impl Watched for WaitsWatched {
    fn trigger(&self) -> Trigger {
        Trigger::Rows(self.rows.clone())
    }

    fn rest(&self, app: &App) -> Duration {
        spread_rest(app)
    }

    fn poll(&mut self, _: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let categories = query::waiting_lists_of_user(state, self.user)?.into_iter().map(|(id, _)| id).collect();
        let mut waits = Waits { categories, lines: Vec::new() };
        self.rows = vec![self.user.0];
        for (_, place) in query::places_of_user(state, self.user)? {
            if let Some(ticket) = query::ticket(state, place.ticket)?.filter(|_| place.status == PlaceStatus::Waiting) {
                self.rows.extend(rows_of_ticket(place.ticket, &ticket));
                waits.lines.push((place.ticket, ticket.waiting, query::held_until_ms(state, &ticket)?));
            }
        }
        if self.sent.as_ref() == Some(&waits) {
            return Ok(Vec::new());
        }
        let data = json!({ "waiting": waits.categories.len() + waits.lines.len() });
        self.sent = Some(waits);
        Ok(vec![Frame::new("waiting", Some(state.meta().index), &data)])
    }
}
