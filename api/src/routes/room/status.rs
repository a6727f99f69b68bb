//! The status document of a room: the same bytes for everybody, so that a CDN can serve those who wait.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Category, Permission, Room, RoomMode, Show, ShowStatus, Stock};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::outcome::{Closed, Refusal, RoomRefusal};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::rooms::{CategoryLeft, Lottery, ModeView, RoomStatus, RoomView, SpanView};
use holdfast_raft::node::Consistency;
use http::{HeaderValue, StatusCode, header};

use crate::app::rooms::StatusDocument;
use crate::app::{App, Ledger, Reading};
use crate::extract::PathText;
use crate::extract::acting;
use crate::extract::session::Identity;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::{LOG_INDEX, json};

/// A frontier that has stood for this long with nobody counted is moved when somebody polls, in milliseconds.
const IDLE_FRONTIER_MS: u64 = 30_000;

/// A room and its show, read from one state.
pub struct RoomReading {
    pub id: ShowId,
    pub show: Show,
    pub room: Room,
    /// The time of the last applied entry.
    pub ledger_ms: u64,
    /// The cluster's time now.
    pub now_ms: u64,
    categories: Vec<(CategoryId, Category)>,
    stock: Stock,
    closed: Option<Closed>,
}

impl RoomReading {
    pub fn read(app: &App, state: &Ledger, id: ShowId) -> Result<Option<RoomReading>, StoreError> {
        let Some((room, show)) = query::room(state, id)?.zip(query::show(state, id)?) else { return Ok(None) };
        let ledger_ms = state.meta().now_ms;
        let now_ms = app.time_of(state).now_ms;
        let (categories, closed) = (query::categories(state, &show)?, query::closed(state, &show, now_ms)?);
        let stock = show.stock_of(categories.iter().map(|(_, it)| it), |it| !show.is_after(it, now_ms));
        let stock = Stock { withdrawn: 0, ..stock };
        Ok(Some(RoomReading { id, show, room, ledger_ms, now_ms, categories, stock, closed }))
    }

    /// Reads a room that is `wanted` from this node's state, which needs no leader. Only a miss is confirmed by the leader.
    pub async fn find(app: &App, id: ShowId, wanted: impl Fn(&Show) -> bool) -> Result<Reading<RoomReading>, ApiError> {
        let mut index = 0;
        for consistency in [Consistency::Stale, Consistency::Linearizable] {
            let seen = app.read(consistency, |state| RoomReading::read(app, state, id)).await?;
            let Reading { value, now_ms, time, extensions_max, version, .. } = seen;
            index = seen.index;
            if let Some(value) = value.filter(|found| wanted(&found.show)) {
                return Ok(Reading { value, index, now_ms, time, extensions_max, version });
            }
        }
        Err(refused(&Refusal::Room(RoomRefusal::NotFound), 0).log_index(index))
    }

    /// Reads the active room of a show that is not a draft.
    pub async fn active(app: &App, id: ShowId) -> Result<Reading<RoomReading>, ApiError> {
        RoomReading::find(app, id, |show| show.room_active && show.status != ShowStatus::Draft).await
    }

    pub fn status(&self) -> RoomStatus {
        match self.closed {
            _ if !self.show.room_active => RoomStatus::Closed,
            Some(Closed::Ended | Closed::Cancelled) => RoomStatus::Closed,
            _ if self.room.opened_ms(self.ledger_ms).is_none() => RoomStatus::Scheduled,
            _ if self.stock.sold > 0 && self.stock.live() == self.stock.sold => RoomStatus::SoldOut,
            None if self.stock.free > 0 => RoomStatus::Open,
            _ => RoomStatus::Paused,
        }
    }

    /// Returns why waiting is in vain, if it is.
    pub fn dead_end(&self) -> Option<Refusal> {
        match self.status() {
            RoomStatus::SoldOut => Some(Refusal::SoldOut { largest: 0 }),
            RoomStatus::Closed => self.closed.map(|reason| Refusal::NotOnSale { show: self.id, reason }),
            _ => None,
        }
    }

    pub fn view(&self) -> RoomView<'_> {
        let (room, currency) = (&self.room, self.show.currency);
        let (mode, created_before_ms) = match room.mode {
            RoomMode::Anonymous => (ModeView::Anonymous, None),
            RoomMode::Account { created_before_ms } => (ModeView::Account, created_before_ms),
        };
        let spans = room.queue.spans.iter();
        let categories = self.categories.iter().map(|(id, category)| CategoryLeft {
            id: *id,
            name: category.name.as_str().into(),
            price: Price::new(category.price_minor, currency),
            free: category.stock.free,
        });
        RoomView {
            show_id: self.id,
            name: self.show.details.name.as_str().into(),
            status: self.status(),
            mode,
            accounts_created_before: created_before_ms.map(rfc3339),
            opens_at: room.opens_ms.map(rfc3339),
            time_zone: self.show.details.zone.as_deref().map(Into::into),
            lottery: Lottery::of(&room.draw(), self.ledger_ms),
            pace: room.pace.passes_per_s,
            waiting: room.queue.waiting(),
            queue: spans.map(|it| SpanView { first_ms: it.first_ms, last_ms: it.last_ms, tokens: it.tokens }).collect(),
            tokens: room.counts.tokens,
            called: room.counts.called,
            passes: room.counts.passes,
            passes_unused: room.counts.unused,
            passes_used: room.counts.used,
            free: self.stock.free,
            locked: self.stock.locked,
            sold: self.stock.sold,
            currency,
            categories: categories.collect(),
        }
    }

    /// Encodes the status document, and caches it on this node unless the show is a draft.
    pub fn publish(&self, app: &App, index: u64) -> StatusDocument {
        let body = serde_json::to_vec(&self.view()).expect("our views have a JSON form").into();
        let document = StatusDocument { body, index };
        if self.show.status != ShowStatus::Draft {
            app.rooms.cache_status(self.id, document.clone());
        }
        document
    }
}

/// `GET /api/shows/:id/room`: the status of the show's waiting room. It is the same for all callers, and shared caches may
/// keep it for 2 s. Only the organiser sees the room of a draft.
#[utoipa::path(
    get, path = "/api/shows/{id}/room", tag = "shows",
    responses((status = 200, description = "The room", body = RoomView))
)]
pub async fn show(State(app): State<App>, identity: Identity, PathText(id): PathText) -> Result<Response, ApiError> {
    if let Some(document) = app.rooms.status(&id) {
        return Ok(public(document));
    }
    let reader = match identity.caller() {
        Some(caller) => {
            Some(acting::seller_in(&app, caller, path_id(&id, "id")?, Permission::View, Consistency::Stale).await?)
        }
        None => None,
    };
    let is_visible = |show: &Show| show.status != ShowStatus::Draft || show.organiser == reader;
    let Reading { value: found, index, .. } = RoomReading::find(&app, path_id(&id, "id")?, is_visible).await?;
    if found.show.status == ShowStatus::Draft {
        return Ok(json(StatusCode::OK, &found.view(), index));
    }
    let queue = &found.room.queue;
    let is_idle = queue.spans.is_empty() && queue.frontier.time_ms + IDLE_FRONTIER_MS < found.now_ms;
    if is_idle && found.status() == RoomStatus::Open {
        app.rooms.request_advance(found.id, found.now_ms);
    }
    Ok(public(found.publish(&app, index)))
}

fn public(document: StatusDocument) -> Response {
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/json; charset=utf-8")),
        (header::CACHE_CONTROL, HeaderValue::from_static("public, max-age=2")),
        (LOG_INDEX, document.index.into()),
    ];
    (headers, document.body).into_response()
}
