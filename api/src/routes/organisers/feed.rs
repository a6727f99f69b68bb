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
use serde::Serialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::extract::{QueryOf, acting, paging};
use crate::routes::events::cluster;
use crate::wire::error::{ApiError, FieldError};
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

#[derive(Default, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct FeedQuery {
    /// The `cursor` of the last page, or `now` to skip all events so far. Default: before the oldest retained event.
    cursor: Option<String>,
    /// Types of the events of tickets, orders, refunds, shows and categories, separated by commas or as a repeated
    /// parameter. Default: all.
    #[param(rename = "eventTypes", value_type = Option<Vec<holdfast_model::choices::EventTypeName>>, style = Form, explode = false)]
    event_types: Option<String>,
    /// The number of events in a page, 1 to 100. Default: 100.
    limit: Option<String>,
}

impl FeedQuery {
    /// Reads the parameters, of which only `eventTypes` may be repeated.
    fn read(pairs: Vec<(String, String)>) -> Result<FeedQuery, ApiError> {
        let mut query = FeedQuery::default();
        for (name, value) in pairs {
            let earlier = match name.as_str() {
                "cursor" => query.cursor.replace(value),
                "limit" => query.limit.replace(value),
                "eventTypes" => {
                    let all = query.event_types.take().map_or(value.clone(), |earlier| format!("{earlier},{value}"));
                    query.event_types.replace(all)
                }
                _ => None,
            };
            if earlier.is_some() {
                return Err(ApiError::bad_field("query", "malformed_query", format!("{name} is given twice")));
            }
        }
        Ok(query)
    }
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
        /// `false` if the cursor names another cluster. A restore also begins another.
        is_here: bool,
    },
}

impl Start {
    /// Reads `now`, or `LINEAGE-SEQ-CLUSTER`. A cursor from before cluster version 11 lacks its last part.
    fn read(cursor: &str, cluster: &str) -> Option<Start> {
        let Some((lineage, rest)) = cursor.split_once('-') else { return (cursor == "now").then_some(Start::Now) };
        let (seq, named) = rest.split_once('-').unwrap_or((rest, cluster));
        Some(Start::After { lineage: lineage.parse().ok()?, seq: seq.parse().ok()?, is_here: named == cluster })
    }

    /// Returns the number of the event before the page, or why the reader cannot continue.
    fn seq(self, state: &Ledger) -> Result<u64, &'static str> {
        let meta = state.meta();
        match self {
            Start::Oldest => Ok(meta.outbox_first - 1),
            Start::Now => Ok(meta.event_seq),
            Start::After { lineage, seq, is_here } if !is_here || lineage != meta.lineage || seq > meta.event_seq => {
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
        let cursor = format!("{}-{seq}-{}", meta.lineage, self.cluster);
        Ok(FeedPage { events, cursor, has_more: seq < meta.event_seq })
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
        (status = 410, description = "The cursor is too old, from before a restore, or from another shop", body = Problem),
    )
)]
pub async fn own_events(
    State(app): State<App>,
    caller: Caller,
    QueryOf(pairs): QueryOf<Vec<(String, String)>>,
) -> Result<Response, ApiError> {
    let query = FeedQuery::read(pairs)?;
    let cluster = cluster(&app);
    let start = query.cursor.as_deref().map_or(Some(Start::Oldest), |cursor| Start::read(cursor, &cluster));
    let start =
        start.ok_or_else(|| ApiError::bad_field("cursor", "invalid", "cursor must be that of a page, or now"))?;
    let feed = Feed {
        cluster,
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
