//! Queries about waiting rooms: their state and record, and the refusals that need no log entry.

use std::ops::Range;

use super::accounts::{self, is_remembered};
use super::pages::{Cursor, List, Page, id_at_end, page};
use super::{seating, shows};
use crate::command::Command;
use crate::compat::{OrderItems, OrderRequest};
use crate::entities::{
    Advance, Draw, Pass, Payment, PaymentStep, Rank, RankUse, Room, RoomToken, Ticket, TokenSubject,
};
use crate::entry::rooms::draws::DrawRows;
use crate::entry::rooms::{Entrance, Entrant};
use crate::entry::settle;
use crate::id::{ID_BYTES, Id, ShowId, UserId};
use crate::limits::{ORDER_TICKETS_MAX, PAGE_SCAN_MAX, ROOM_CEILING_DEFAULT};
use crate::outcome::{Refusal, RoomRefusal};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::forms::Versioned;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns the room of a show, also a closed one.
pub fn room<S: Read>(state: &State<S>, show: ShowId) -> Result<Option<Room>, StoreError> {
    state.row(Table::Rooms, show.as_bytes())
}

/// Returns the active rooms, in the order of their shows' creation.
pub fn rooms_active<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Room)>, StoreError> {
    let list = List { table: Table::RoomsActive, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        Ok(Some((ShowId(id_at_end(list.table, key)?), state.row_required(Table::Rooms, key)?)))
    })
}

/// The most passes per second that all rooms may issue together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomCeiling {
    pub passes_per_s: u32,
    pub source: CeilingSource,
}

/// What decides the ceiling of the rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CeilingSource {
    Operator,
    /// The rate limit of the payment provider.
    Provider,
    Default,
}

/// Returns the operator's ceiling, or else the lower one of the provider's rate and the default.
pub fn room_ceiling<S: Read>(state: &State<S>) -> Result<RoomCeiling, StoreError> {
    let (passes_per_s, source) = match (state.row::<u32>(Table::RoomCeiling, &[])?, provider_rate(state)?) {
        (Some(set), _) => (set, CeilingSource::Operator),
        (None, rate @ 1..ROOM_CEILING_DEFAULT) => (rate, CeilingSource::Provider),
        (None, _) => (ROOM_CEILING_DEFAULT, CeilingSource::Default),
    };
    Ok(RoomCeiling { passes_per_s, source })
}

/// Returns the payments per second that the provider's rate limit allows; 0 if it has none.
pub fn provider_rate<S: Read>(state: &State<S>) -> Result<u32, StoreError> {
    Ok(state.row(Table::ProviderRate, &[])?.unwrap_or(0))
}

/// Returns the next range of ranks in which a restore may have lost the counts of tokens, unless the frontier has passed
/// them all: first the lottery, and then the time from the opening to the restore.
pub fn uncounted_ranks<S: Read>(
    state: &State<S>,
    show: ShowId,
    room: &Room,
) -> Result<Option<Range<Rank>>, StoreError> {
    let Some(opens_ms) = room.opens_ms.filter(|_| show.0.lineage() < state.meta.lineage) else { return Ok(None) };
    let lottery = (opens_ms > room.created_ms).then(|| Rank::at(0)..Rank::at(1));
    let arrivals = Rank::at(opens_ms).max(room.queue.frontier)..Rank::at(state.deployment()?.restored_ms);
    Ok(lottery.into_iter().chain([arrivals]).find(|ranks| !ranks.is_empty() && room.queue.frontier < ranks.end))
}

/// Returns a user's pass, unless it has expired at `now_ms`.
pub fn pass<S: Read>(state: &State<S>, show: ShowId, user: UserId, now_ms: u64) -> Result<Option<Pass>, StoreError> {
    room(state, show)?.map_or(Ok(None), |room| state.live_pass((show, &room), user, now_ms))
}

/// What has become of a token. Times are in milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Turn {
    Waiting,
    /// It can be exchanged for a pass.
    Called {
        ends_ms: u64,
    },
    /// Its pass is live.
    Entered {
        ends_ms: u64,
    },
    Over,
}

/// Returns a token's turn at `now_ms`.
pub fn turn<S: Read>(state: &State<S>, show: ShowId, token: &RoomToken, now_ms: u64) -> Result<Turn, StoreError> {
    let Some(room) = room(state, show)? else { return Ok(Turn::Waiting) };
    let Some(rank) = room.rank(token, state.meta.now_ms) else { return Ok(Turn::Waiting) };
    let rows = DrawRows::current(show, &room);
    if let Some(used) = state.row::<RankUse>(rows.ranks_used(), &rows.key(rank))? {
        let pass = state.live_pass((show, &room), used.user, now_ms)?;
        return Ok(pass.map_or(Turn::Over, |pass| Turn::Entered { ends_ms: pass.expires_ms }));
    }
    Ok(match state.advance_past(rows, rank)? {
        None => Turn::Waiting,
        Some(advance) if room.turn_is_over(&advance, now_ms) => Turn::Over,
        Some(advance) => Turn::Called { ends_ms: room.turn_end_ms(&advance, now_ms) },
    })
}

/// Returns whether an advance at `now_ms` would stop counting a pass as unused.
pub fn has_old_passes<S: Read>(state: &State<S>, show: ShowId, room: &Room, now_ms: u64) -> Result<bool, StoreError> {
    let first = state.keys(Table::PassesUnused, show.as_bytes(), 1)?.pop();
    let expires_ms = first.and_then(|key| keys::time_ms(key.get(ID_BYTES..)?));
    Ok(expires_ms.is_some_and(|at_ms| at_ms <= room.uncounted_upto_ms(state.meta.version, now_ms)))
}

/// Returns the draw of a room that has this number.
pub fn room_draw<S: Read>(
    state: &State<S>,
    show: ShowId,
    room: &Room,
    number: u32,
) -> Result<Option<Draw>, StoreError> {
    state.draw(DrawRows { show, number }, room)
}

/// Returns every frontier that a draw has had, the lowest first.
pub fn room_advances<S: Read>(
    state: &State<S>,
    (show, number): (ShowId, u32),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(Rank, Advance)>, StoreError> {
    let rows = DrawRows { show, number };
    by_rank(state, rows.frontiers(), &rows.prefix(), after, limit)
}

/// Returns every rank of a draw that was exchanged for a pass, the lowest first.
pub fn ranks_used<S: Read>(
    state: &State<S>,
    (show, number): (ShowId, u32),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(Rank, RankUse)>, StoreError> {
    let rows = DrawRows { show, number };
    by_rank(state, rows.ranks_used(), &rows.prefix(), after, limit)
}

fn by_rank<S: Read, T: Versioned>(
    state: &State<S>,
    table: Table,
    prefix: &[u8],
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(Rank, T)>, StoreError> {
    page(state, &List { table, prefix, order: Direction::Ascending }, after, limit, |key| {
        let rank = keys::rank_at_end(key).ok_or_else(|| corrupt(table, key, "short key"))?;
        Ok(Some((rank, state.row_required(table, key)?)))
    })
}

/// Returns the subject of this caller's tokens, or why they get none. `None` in an anonymous room, where the node draws
/// a subject.
pub fn token_subject<S: Read>(
    state: &State<S>,
    room: &Room,
    user: Option<UserId>,
) -> Result<Result<Option<TokenSubject>, Refusal>, StoreError> {
    let account = user.map(|id| accounts::user(state, id)).transpose()?.flatten();
    settle(state.required_subject(room, user.zip(account.as_ref())))
}

/// Returns the refusal of `EnterRoom` by an active room at `now_ms`. `None` means that the command has to be proposed to
/// know its outcome.
pub fn refusal_of_entrant<S: Read>(
    state: &State<S>,
    (show, room): (ShowId, &Room),
    user: Option<UserId>,
    (token, retry): (&RoomToken, Option<u128>),
    now_ms: u64,
) -> Result<Option<Refusal>, StoreError> {
    let account = user.map(|id| accounts::user(state, id)).transpose()?.flatten();
    let entrant = Entrant { user: user.zip(account.as_ref()), token, retry };
    Ok(settle(state.entrance(show, room, &entrant, now_ms))?.err())
}

/// Returns whether `EnterRoom` would return a pass that exists at `now_ms`.
pub fn has_entered<S: Read>(
    state: &State<S>,
    (show, room): (ShowId, &Room),
    user: Option<UserId>,
    (token, retry): (&RoomToken, Option<u128>),
    now_ms: u64,
) -> Result<bool, StoreError> {
    let account = user.map(|id| accounts::user(state, id)).transpose()?.flatten();
    let entrant = Entrant { user: user.zip(account.as_ref()), token, retry };
    Ok(matches!(settle(state.entrance(show, room, &entrant, now_ms))?, Ok(Entrance::HasPass | Entrance::SameGuest(_))))
}

/// Returns `PassRequired` if the command would lock tickets of a show that is on sale through a room, and the buyer has
/// no pass at `now_ms`. `key`: the request's idempotency key.
pub fn refusal_without_pass<S: Read>(
    state: &State<S>,
    buyer: UserId,
    key: Option<&str>,
    command: &Command,
    now_ms: u64,
) -> Result<Option<Refusal>, StoreError> {
    for id in shows_locked_by(state, command)? {
        let Some(show) = shows::show(state, id)?.filter(|show| show.room_active) else { continue };
        let is_on_sale = show.organiser != Some(buyer) && shows::closed(state, &show, now_ms)?.is_none();
        if is_on_sale && pass(state, id, buyer, now_ms)?.is_none() {
            let is_repeat = key.map_or(Ok(false), |key| is_remembered(state, buyer, key))?;
            return Ok((!is_repeat).then_some(Refusal::Room(RoomRefusal::PassRequired { show: id })));
        }
    }
    Ok(None)
}

/// Returns the organised shows in which a command would lock tickets, or wait for them.
pub fn shows_locked_by<S: Read>(state: &State<S>, command: &Command) -> Result<Vec<ShowId>, StoreError> {
    if let Command::JoinWaitingList { category, .. } = command {
        return Ok(seating::category(state, *category)?.map(|category| category.show).into_iter().collect());
    }
    let seats = match OrderRequest::of(command).map(|order| order.items) {
        Some(OrderItems::Parties(parties)) => return Ok(parties.first().map(|party| party.show).into_iter().collect()),
        Some(OrderItems::Seats(seats) | OrderItems::Mixed(seats, _)) if !at_work(Bug::OrderByIdSkipsRoom) => seats,
        _ => return Ok(Vec::new()),
    };
    let mut shows = Vec::new();
    for seat in seats.iter().take(ORDER_TICKETS_MAX) {
        let ticket = state.row::<Ticket>(Table::Tickets, seat.wanted.ticket.as_bytes())?;
        shows.extend(ticket.filter(|ticket| ticket.allocation.is_some()).and_then(|ticket| ticket.show));
    }
    shows.dedup();
    Ok(shows)
}

/// Returns when the authorisations that wait for the provider were requested, the oldest first. It reads a bounded number
/// of open payments from log index `since` on, and leaves out those that wait for a 3-D Secure challenge.
pub fn authorizations_waiting<S: Read>(state: &State<S>, since: u64) -> Result<Vec<u64>, StoreError> {
    let from = Id::mint(state.meta.lineage, since, 0);
    let mut requested_ms = Vec::new();
    for (key, _) in
        state.store.range(Table::PaymentsOpen, from.as_bytes(), None, Direction::Ascending, PAGE_SCAN_MAX)?
    {
        let payment: Payment = state.row_required(Table::Payments, &key)?;
        if payment.next == Some(PaymentStep::Authorize) && payment.action_url.is_none() {
            requested_ms.push(payment.created_ms);
        }
    }
    Ok(requested_ms)
}
