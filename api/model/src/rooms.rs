//! The status document of a waiting room, and the turn of a token.

use std::borrow::Cow;

use data_encoding::HEXLOWER;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::{Price, named};
use holdfast_language::t;
use holdfast_ledger::entities::{Draw, Rank, RoomQueue, RoomToken, TokenSpan};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// `scheduled`: the lottery takes tokens. `paused`: nothing can be locked now, but tickets may come back. `closed`: no
/// pass is needed, or the sale is over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RoomStatus {
    Scheduled,
    Open,
    Paused,
    SoldOut,
    Closed,
}

/// `anonymous`: anybody gets tokens. `account`: only verified accounts, with one lot for each mailbox.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = RoomMode)]
#[serde(rename_all = "snake_case")]
pub enum ModeView {
    Anonymous,
    Account,
}

/// The values from which ranks follow.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RoomLottery)]
#[serde(rename_all = "camelCase")]
pub struct Lottery {
    /// The number of the draw, from 1. A sale that is postponed after its room has opened gets another one.
    pub draw: u32,
    /// The SHA-256 of the secret's 32 bytes, in hex. It changes only with the draw.
    pub commitment: String,
    /// 32 bytes in hex. Missing until the room opens.
    pub secret: Option<String>,
    /// Tokens from before this time take part in the lottery. Milliseconds since the Unix epoch; missing for a draft.
    pub opens_at_ms: Option<u64>,
    /// Ranks that sort before this string have been called.
    pub frontier: String,
}

impl Lottery {
    pub fn of(draw: &Draw, ledger_ms: u64) -> Lottery {
        Lottery {
            draw: draw.number + 1,
            commitment: HEXLOWER.encode(&draw.commitment()),
            secret: draw.secret(ledger_ms).map(|secret| HEXLOWER.encode(&secret)),
            opens_at_ms: draw.opens_ms,
            frontier: draw.frontier.to_string(),
        }
    }
}

/// Tokens whose ranks have times in this range, both ends included. The lottery is the range from 0 to 0.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RoomSpan)]
#[serde(rename_all = "camelCase")]
pub struct SpanView {
    pub first_ms: u64,
    pub last_ms: u64,
    pub tokens: u32,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RoomCategory)]
pub struct CategoryLeft<'a> {
    #[schema(value_type = EntityId)]
    pub id: CategoryId,
    pub name: Cow<'a, str>,
    pub price: Price,
    pub free: u32,
}

/// The status of a waiting room.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Room)]
#[serde(rename_all = "camelCase")]
pub struct RoomView<'a> {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    /// The show's name.
    pub name: Cow<'a, str>,
    pub status: RoomStatus,
    pub mode: ModeView,
    pub accounts_created_before: Option<Rfc3339>,
    pub opens_at: Option<Rfc3339>,
    /// The venue's time zone, such as `Europe/Berlin`.
    pub time_zone: Option<Cow<'a, str>>,
    #[serde(flatten)]
    pub lottery: Lottery,
    /// The most passes per second.
    pub pace: u32,
    /// An estimate of the tokens that have not been called.
    pub waiting: u64,
    /// Their distribution, from which clients estimate a position. Spans may overlap, and begin before the frontier.
    pub queue: Vec<SpanView>,
    /// All tokens that nodes have reported, and an estimate of the called ones.
    pub tokens: u64,
    pub called: u64,
    pub passes: u64,
    /// Passes of the last three minutes that have placed no order yet.
    pub passes_unused: u32,
    /// Passes that have placed an order.
    pub passes_used: u64,
    pub free: u32,
    pub locked: u32,
    pub sold: u32,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub categories: Vec<CategoryLeft<'a>>,
}

/// Where a token stands in a room that has opened.
pub enum Position {
    Called,
    /// An estimate of the tokens ahead of it.
    Behind(u64),
}

impl RoomView<'_> {
    pub fn is(&self, status: &str) -> bool {
        named(status) == Some(self.status)
    }

    pub fn needs_account(&self) -> bool {
        self.mode == ModeView::Account
    }

    pub fn opens_ms(&self) -> Option<u64> {
        self.opens_at.map(crate::times::ms)
    }

    /// Returns the status in words, and the tone of its tag.
    pub fn tag(&self) -> (&'static str, &'static str) {
        match self.status {
            RoomStatus::Scheduled => (t!("room-opens-with-the-sale"), "wait"),
            RoomStatus::Open => (t!("room-letting-people-in"), "good"),
            RoomStatus::Paused => (t!("room-paused-no-ticket-free"), "wait"),
            RoomStatus::SoldOut => (t!("sold-out"), "off"),
            RoomStatus::Closed => (t!("closed"), "off"),
        }
    }

    /// Returns a token's position; `None` until the room opens.
    pub fn position(&self, token: &RoomToken) -> Option<Position> {
        let secret = HEXLOWER.decode(self.lottery.secret.as_ref()?.as_bytes()).ok()?.try_into().ok()?;
        let rank = Rank::of(&secret, self.opens_ms()?, token);
        let spans =
            self.queue.iter().map(|it| TokenSpan { first_ms: it.first_ms, last_ms: it.last_ms, tokens: it.tokens });
        let queue = RoomQueue { frontier: self.lottery.frontier.parse().ok()?, spans: spans.collect() };
        Some(if rank < queue.frontier { Position::Called } else { Position::Behind(queue.ahead_of(rank)) })
    }
}

/// `called`: the token can be exchanged for a pass. `entered`: it was, and the pass is live. `over`: only a new token
/// helps.
#[derive(PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = RoomTurnStatus)]
#[serde(rename_all = "snake_case")]
pub enum TurnStatus {
    Waiting,
    Called,
    Entered,
    Over,
}

/// The turn of a token.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RoomTurn)]
#[serde(rename_all = "camelCase")]
pub struct TurnView {
    pub status: TurnStatus,
    /// The end of the turn or of the pass. Time in which nobody can enter postpones it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Rfc3339>,
}
