//! The task that reads the changes of tickets from the outbox, once for all viewers. It runs while there are any.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::Duration;

use holdfast_events::wire::types::TicketStatus;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::event::{Event, EventBody, More};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;
use tokio::time::{sleep, timeout};

use super::frame::Frame;
use crate::app::stream_slots::POLLS_PER_S_MAX;
use crate::app::ticket_changes::TicketChange;
use crate::app::{App, Ledger};
use crate::routes::shows::visible;

/// A client that resumes from further back than this many events must reload the list.
pub const BACKLOG_EVENTS_MAX: u64 = 2_000;
/// A task that lags by more events than this skips all but the backlog.
const LAG_EVENTS_MAX: u64 = 10_000;
/// Viewers are woken in small groups, so that a buyer's request never waits behind all of them.
const WAKE_INTERVAL_MS: u64 = 2;
const WOKEN_AT_ONCE: usize = POLLS_PER_S_MAX as usize * WAKE_INTERVAL_MS as usize / 1_000;
/// The minimum time between two reads of the outbox's end.
const REST_MS: u64 = 100;
/// The interval at which an idle task checks that it still has viewers.
const IDLE_INTERVAL: Duration = Duration::from_secs(1);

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

/// Some consecutive events.
struct Page {
    /// The number of the event before the first, and of the last.
    after: u64,
    end: u64,
    /// The public changes of tickets among them: the number of the event, the id of its frame, and its data.
    views: Vec<(u64, Option<u64>, AvailabilityView)>,
    /// The log index of the state, if it has no later events.
    complete_at: Option<u64>,
}

/// Fills the ring, and wakes its viewers.
pub async fn follow(app: App) {
    let ring = &app.ticket_changes;
    while let Some(after) = ring.continue_after() {
        let Ok(page) = app.node.read_now(|state| read_page(state, after)) else { return ring.close() };
        let encode = |(seq, index, view): &(u64, Option<u64>, AvailabilityView)| TicketChange {
            seq: *seq,
            ticket: view.id,
            frame: Frame::new("availability", *index, view).0,
        };
        ring.extend(page.after, page.views.iter().map(encode).collect(), page.end);
        let mut has_queue = ring.wake(WOKEN_AT_ONCE);
        let Some(index) = page.complete_at else {
            tokio::task::yield_now().await;
            continue;
        };
        let mut rest_ms = REST_MS;
        while has_queue && rest_ms > 0 {
            sleep(Duration::from_millis(WAKE_INTERVAL_MS)).await;
            rest_ms -= WAKE_INTERVAL_MS;
            has_queue = ring.wake(WOKEN_AT_ONCE);
        }
        if !has_queue {
            sleep(Duration::from_millis(rest_ms)).await;
            let _ = timeout(IDLE_INTERVAL, app.node.applied_beyond(index)).await;
        }
    }
}

/// Reads the events after `after`, or later ones if those were removed or are too many.
fn read_page(state: &Ledger, after: u64) -> Result<Page, StoreError> {
    let meta = state.meta();
    let after = if meta.event_seq > after + LAG_EVENTS_MAX { meta.event_seq - BACKLOG_EVENTS_MAX } else { after };
    let after = after.max(meta.outbox_first.saturating_sub(1));
    let events = query::events(state, after, PAGE_ROWS_MAX)?.events;
    let mut public = BTreeMap::new();
    let mut views = Vec::new();
    for (at, event) in events.iter().enumerate() {
        if let More::ShowTicket { show, category: Some(_), .. } = event.more {
            let is_public = match public.entry(show) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(new) => *new.insert(visible(state, show, None)?.is_some()),
            };
            if !is_public {
                continue;
            }
        }
        // A reader that disconnects within an entry must not miss the rest of it.
        let ends_entry = match events.get(at + 1) {
            Some(next) => next.index != event.index,
            None => event.seq == meta.event_seq,
        };
        views.extend(view(state, event)?.map(|view| (event.seq, ends_entry.then_some(event.index), view)));
    }
    let end = events.last().map_or(meta.event_seq, |event| event.seq);
    Ok(Page { after, end, views, complete_at: (end == meta.event_seq).then_some(meta.index) })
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
