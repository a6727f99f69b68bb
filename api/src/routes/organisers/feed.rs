//! The events that an organiser's webhook would get, read from the outbox by a cursor.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::{self, WebhookEvent};
use holdfast_ledger::entities::Permission;
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::extract::{QueryOf, acting, paging};
use crate::routes::events::cluster;
use crate::wire::error::{ApiError, FieldError};
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct FeedQuery {
    /// The `cursor` of the last page, or `now` to skip all events so far. Default: before the oldest retained event.
    cursor: Option<String>,
    /// Types of the events of tickets, orders, refunds, shows and categories, separated by commas. Default: all.
    #[serde(rename = "eventTypes")]
    #[param(value_type = Option<Vec<crate::wire::choices::EventTypeName>>, style = Form, explode = false)]
    event_types: Option<String>,
    /// The number of events in a page, 1 to 100. Default: 100.
    limit: Option<String>,
}

/// A page of an organiser's events, in order.
#[derive(Serialize, ToSchema)]
#[schema(as = OrganiserEventPage)]
#[serde(rename_all = "camelCase")]
struct FeedPage {
    /// Each is the body that a webhook gets.
    #[schema(value_type = Vec<Object>)]
    events: Vec<WebhookEvent>,
    /// Continues after this page. It also advances if the page is empty.
    cursor: String,
    /// `false` if the page has reached the newest event.
    has_more: bool,
}

/// The place at which a page begins.
#[derive(Clone, Copy)]
enum Start {
    Oldest,
    Now,
    /// After an event that was read while the ledger had this lineage.
    After {
        lineage: u16,
        seq: u64,
    },
}

impl Start {
    fn read(cursor: &str) -> Option<Start> {
        let Some((lineage, seq)) = cursor.split_once('-') else { return (cursor == "now").then_some(Start::Now) };
        Some(Start::After { lineage: lineage.parse().ok()?, seq: seq.parse().ok()? })
    }

    /// Returns the number of the event before the page, or why the reader cannot continue.
    fn seq(self, state: &Ledger) -> Result<u64, &'static str> {
        let meta = state.meta();
        match self {
            Start::Oldest => Ok(meta.outbox_first - 1),
            Start::Now => Ok(meta.event_seq),
            Start::After { lineage, seq } if lineage != meta.lineage || seq > meta.event_seq => {
                Err("This cursor is from before a restore, or from another shop; reload everything")
            }
            Start::After { seq, .. } if seq < meta.outbox_first - 1 => {
                Err("Some events after this cursor are no longer retained; reload everything")
            }
            Start::After { seq, .. } => Ok(seq),
        }
    }
}

/// The events that a reader wants.
struct Feed {
    cluster: String,
    organiser: UserId,
    event_types: Vec<EventType>,
    limit: usize,
}

impl Feed {
    /// Returns the page after the event `seq`. Events and their tickets count towards the bound of its scan.
    fn page(&self, state: &Ledger, mut seq: u64) -> Result<FeedPage, StoreError> {
        let mut events = Vec::new();
        let mut unread = Vec::new().into_iter();
        let mut scanned = 0;
        while events.len() < self.limit && scanned < PAGE_SCAN_MAX {
            if unread.as_slice().is_empty() {
                unread = query::events(state, seq, PAGE_ROWS_MAX)?.events.into_iter();
            }
            let Some(event) = unread.next() else { break };
            seq = event.seq;
            scanned += 1;
            if !self.event_types.contains(&event.event_type) {
                continue;
            }
            let event = wire::for_webhook(&event, &self.cluster);
            let mut own = Vec::new();
            for id in event.goods() {
                scanned += 1;
                own.extend((query::seller_of(state, id)? == Some(self.organiser)).then_some(id));
            }
            events.extend(event.part_for(self.organiser, &own));
        }
        let meta = state.meta();
        Ok(FeedPage { events, cursor: format!("{}-{seq}", meta.lineage), has_more: seq < meta.event_seq })
    }
}

fn event_types(names: Option<&str>) -> Result<Vec<EventType>, ApiError> {
    let known = EventType::ALL.iter().copied().filter(|event_type| event_type.is_for_organisers());
    let Some(names) = names else { return Ok(known.collect()) };
    let named = |name: &str| known.clone().find(|event_type| event_type.name() == name.trim());
    let message = "eventTypes must be events of tickets, orders, refunds, shows or categories, such as order:completed";
    names
        .split(',')
        .map(|name| named(name).ok_or_else(|| ApiError::bad_field("eventTypes", "invalid", message)))
        .collect()
}

/// `GET /api/organisers/me/events`: returns the events that the organiser's webhook would get, in order. A page may be
/// empty and still have a next one. For the organiser and managers.
#[utoipa::path(
    get, path = "/api/organisers/me/events", tag = "organisers", security(("session" = [])), params(FeedQuery),
    responses(
        (status = 200, description = "A page of events", body = FeedPage),
        (status = 410, description = "The cursor is too old, or from before a restore", body = Problem),
    )
)]
pub async fn own_events(
    State(app): State<App>,
    caller: Caller,
    QueryOf(query): QueryOf<FeedQuery>,
) -> Result<Response, ApiError> {
    let start = query.cursor.as_deref().map_or(Some(Start::Oldest), Start::read);
    let start =
        start.ok_or_else(|| ApiError::bad_field("cursor", "invalid", "cursor must be that of a page, or now"))?;
    let feed = Feed {
        cluster: cluster(&app),
        event_types: event_types(query.event_types.as_deref())?,
        limit: query.limit.as_deref().map_or(Ok(PAGE_ROWS_MAX), |limit| paging::limit(Some(limit)))?,
        organiser: acting::workplace(&app, &caller, Permission::Shows, Consistency::Linearizable).await?,
    };
    let read = |state: &Ledger| match start.seq(state) {
        Ok(seq) => feed.page(state, seq).map(Ok),
        Err(message) => Ok(Err(ApiError::new(StatusCode::GONE, vec![FieldError::new("cursor_expired", message)]))),
    };
    // The check of the permission has brought this node up to date.
    let seen = app.read(Consistency::Stale, read).await?;
    Ok(json(StatusCode::OK, &seen.value.map_err(|error| error.log_index(seen.index))?, seen.index))
}
