//! A room's status document as pages read it, and a visitor's position in it.

use data_encoding::HEXLOWER;
use holdfast_language::t;
use holdfast_ledger::entities::{Rank, RoomQueue, RoomToken, TokenSpan};
use serde::Deserialize;

use super::admission::Opening;
use crate::client::api::{Api, encoded};
use crate::client::error::PageError;
use crate::ui::money::Count;
use crate::ui::when::{Moment, MomentExt};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Span {
    first_ms: u64,
    last_ms: u64,
    tokens: u32,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Room {
    pub show_id: String,
    pub name: String,
    pub status: String,
    pub mode: String,
    pub accounts_created_before: Option<Moment>,
    pub opens_at: Option<Moment>,
    time_zone: Option<String>,
    pub draw: u32,
    pub commitment: String,
    secret: Option<String>,
    frontier: String,
    queue: Vec<Span>,
    pub pace: Count,
    pub waiting: Count,
    pub tokens: Count,
    pub passes: Count,
    pub passes_unused: Count,
    pub passes_used: Count,
    pub free: Count,
}

/// Where a token stands in a room that has opened.
pub enum Position {
    Called,
    /// An estimate of the tokens ahead of it.
    Behind(u64),
}

/// Returns the address of a show's room in the API.
pub fn route(show: &str) -> String {
    format!("/api/shows/{}/room", encoded(show))
}

impl Room {
    /// Reads a show's room; `None` if it never had one.
    pub async fn read(api: &Api, show: &str) -> Result<Option<Room>, PageError> {
        match api.get(route(show)).uncounted().json().await {
            Err(error) if error.code() == "room_not_found" => Ok(None),
            room => room.map(Some),
        }
    }

    pub fn is(&self, status: &str) -> bool {
        self.status == status
    }

    pub fn needs_account(&self) -> bool {
        self.mode == "account"
    }

    pub fn opens_ms(&self) -> Option<u64> {
        self.opens_at.as_ref()?.ms()
    }

    /// Returns the start of the sale, until the room has opened.
    pub fn opening(&self, now_ms: u64) -> Option<Opening> {
        let opens = self.opens_at.as_ref().filter(|_| self.is("scheduled"))?;
        Some(Opening::new(&opens.at_venue(self.time_zone.as_deref()), opens.ms()?, now_ms))
    }

    /// Returns the status in words, and the tone of its tag.
    pub fn tag(&self) -> (&'static str, &'static str) {
        match self.status.as_str() {
            "scheduled" => (t!("room-opens-with-the-sale"), "wait"),
            "open" => (t!("room-letting-people-in"), "good"),
            "paused" => (t!("room-paused-no-ticket-free"), "wait"),
            "sold_out" => (t!("sold-out"), "off"),
            _ => (t!("closed"), "off"),
        }
    }

    /// Returns a token's position; `None` until the room opens.
    pub fn position(&self, token: &RoomToken) -> Option<Position> {
        let secret = HEXLOWER.decode(self.secret.as_ref()?.as_bytes()).ok()?.try_into().ok()?;
        let rank = Rank::of(&secret, self.opens_ms()?, token);
        let spans =
            self.queue.iter().map(|it| TokenSpan { first_ms: it.first_ms, last_ms: it.last_ms, tokens: it.tokens });
        let queue = RoomQueue { frontier: self.frontier.parse().ok()?, spans: spans.collect() };
        Some(if rank < queue.frontier { Position::Called } else { Position::Behind(queue.ahead_of(rank)) })
    }
}
