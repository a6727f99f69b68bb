//! The stream of availability changes of all tickets. It tails the outbox, which has the changes in order.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::types::TicketStatus;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::event::{Event, EventBody, More};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::lineage::is_before_restore;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;
use serde_json::json;

use super::frame::Frame;
use super::{Reader, ResumeQuery, Watched, respond};
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;
use crate::wire::shapes::Problem;

/// A client that lags by more than this many events must reload the list.
const BACKLOG_EVENTS_MAX: u64 = 2_000;

/// A ticket in the stream.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AvailabilityView {
    id: TicketId,
    status: TicketStatus,
    title: String,
    price: Price,
    currency: Currency,
    user_id: UserId,
    version: u64,
}

/// `GET /api/tickets/events`: streams every change of any ticket outside drafts, as server-sent events. `ready` comes first.
/// `availability` events carry the ticket's id, status, title, price and version. `reset` means that the client missed
/// too much and must reload the list.
#[utoipa::path(
    get, path = "/api/tickets/events", tag = "tickets", params(ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
        (status = 503, description = "Too many streams, or the node is unavailable", body = Problem),
    )
)]
pub async fn availability(State(app): State<App>, reader: Reader) -> Result<Response, ApiError> {
    let resumes_at = reader.resumes_at;
    let find = |state: &Ledger| resumes_at.map_or(Ok(Some(state.meta().event_seq)), |index| last_until(state, index));
    let seen = reader.read(&app, find).await?;
    let watched = Availability { last_sent: seen.value, began: false };
    Ok(respond(app, reader, watched))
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
    /// The number of the last event that was sent; `None` if the reader missed too much.
    last_sent: Option<u64>,
    began: bool,
}

impl Watched for Availability {
    fn poll(&mut self, _app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let meta = state.meta();
        let is_missed =
            |last_sent: u64| last_sent + 1 < meta.outbox_first || meta.event_seq > last_sent + BACKLOG_EVENTS_MAX;
        let last_sent = match self.last_sent {
            Some(last_sent) if !is_missed(last_sent) => last_sent,
            _ => {
                self.last_sent = Some(meta.event_seq);
                self.began = true;
                return Ok(vec![Frame::new("reset", Some(meta.index), &json!({"logIndex": meta.index}))]);
            }
        };
        let mut frames = Vec::new();
        if !self.began {
            self.began = true;
            let index = (last_sent == meta.event_seq).then_some(meta.index);
            frames.push(Frame::new("ready", index, &json!({"logIndex": meta.index})));
        }
        let mut last_sent = last_sent;
        // Pages without tickets are skipped.
        while frames.is_empty() && last_sent < meta.event_seq {
            last_sent = self.add_page(state, last_sent, &mut frames)?;
        }
        Ok(frames)
    }
}

impl Availability {
    /// Adds one page of the events after `told`, and returns the number of the last.
    fn add_page(&mut self, state: &Ledger, last_sent: u64, frames: &mut Vec<Frame>) -> Result<u64, StoreError> {
        let events = query::events(state, last_sent, PAGE_ROWS_MAX)?.events;
        let mut public = BTreeMap::new();
        for (at, event) in events.iter().enumerate() {
            if let More::ShowTicket { show, category: Some(_), .. } = event.more {
                let is_public = match public.entry(show) {
                    Entry::Occupied(known) => *known.get(),
                    Entry::Vacant(new) => *new.insert(crate::routes::shows::visible(state, show, None)?.is_some()),
                };
                if !is_public {
                    continue;
                }
            }
            // A reader that disconnects within an entry must not miss the rest of it.
            let ends_entry = match events.get(at + 1) {
                Some(next) => next.index != event.index,
                None => event.seq == state.meta().event_seq,
            };
            frames.extend(
                view(state, event)?.map(|view| Frame::new("availability", ends_entry.then_some(event.index), &view)),
            );
        }
        let last_sent = events.last().map_or(state.meta().event_seq, |event| event.seq);
        self.last_sent = Some(last_sent);
        Ok(last_sent)
    }
}

/// Returns the ticket that an event describes, or `None` if the event is about something else.
fn view(state: &Ledger, event: &Event) -> Result<Option<AvailabilityView>, StoreError> {
    let EventBody::Ticket { title, price_minor, currency, user, holding, withdrawn, .. } = &event.body else {
        return Ok(None);
    };
    let category = if let More::ShowTicket { category, .. } = event.more { category } else { None };
    let public = query::public_terms(state, TicketId(event.entity), *holding, category)?;
    let (title, price_minor) = public.unwrap_or_else(|| (title.clone(), *price_minor));
    Ok(Some(AvailabilityView {
        id: TicketId(event.entity),
        status: convert::ticket_status(*holding, *withdrawn).0,
        title,
        price: Price::new(price_minor, *currency),
        currency: *currency,
        user_id: *user,
        version: event.version,
    }))
}
