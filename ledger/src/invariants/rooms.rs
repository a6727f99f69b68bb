//! Checks waiting rooms: every pass has a rank of its own, which follows from the secret and which the frontier had
//! passed. The counters are recounted.

use super::Scan;
use crate::entities::{Advance, Pass, Rank, RankUse, Room, RoomToken, Show};
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::limits::{ROOM_PASS_TTL_MS, ROOM_SPANS_MAX};
use crate::storage::keys;
use crate::storage::rows::damaged;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_rooms(&mut self) -> Result<(), StoreError> {
        self.each(Table::Shows, Scan::check_room_of_show)?;
        self.each(Table::Rooms, Scan::check_room)?;
        self.each(Table::Frontiers, Scan::check_advance)?;
        self.each(Table::RanksUsed, Scan::check_rank_use)?;
        self.each(Table::Passes, Scan::check_pass)
    }

    fn check_room_of_show(&mut self, key: &[u8], show: &Show) -> Result<(), StoreError> {
        if !show.room_active {
            return Ok(());
        }
        self.state.row_required::<Room>(Table::Rooms, key)?;
        self.index(Table::RoomsActive, key, &())
    }

    fn check_room(&mut self, key: &[u8], room: &Room) -> Result<(), StoreError> {
        let (id, now_ms) = (ShowId(self.id(Table::Rooms, key, 0)?), self.state.meta().now_ms);
        let show: Show = self.state.row_required(Table::Shows, key)?;
        let frontier = room.queue.frontier;
        let is_recorded = self.state.row::<Advance>(Table::Frontiers, &keys::rank(id, frontier))?.is_some();
        let fits = frontier == Rank::default() || is_recorded && room.opened_ms(now_ms).is_some();
        self.holds(fits && show.organiser.is_some() && room.queue.spans.len() <= ROOM_SPANS_MAX, || {
            format!("the room of show {id} is {room:?}")
        });
        let counted = (self.count(Table::RanksUsed, key)?, self.count(Table::PassesUnused, key)?);
        self.holds(counted == (room.counts.passes, u64::from(room.counts.unused)), || {
            format!("the room of show {id} has {:?}, a scan counts {counted:?} passes and unused ones", room.counts)
        });
        Ok(())
    }

    /// Returns the show, its room and the rank in a key.
    fn ranked(&self, table: Table, key: &[u8]) -> Result<(ShowId, Room, Rank), StoreError> {
        let id = ShowId(self.id(table, key, 0)?);
        let rank = keys::rank_at_end(key).ok_or_else(|| damaged(table, key, "short key"))?;
        Ok((id, self.state.row_required(Table::Rooms, id.as_bytes())?, rank))
    }

    fn check_advance(&mut self, key: &[u8], advance: &Advance) -> Result<(), StoreError> {
        let (id, room, to) = self.ranked(Table::Frontiers, key)?;
        let is_in_order = self.state.advance_past(id, to)?.is_none_or(|next| next.at_ms >= advance.at_ms);
        self.holds(is_in_order && to <= room.queue.frontier && to <= Rank::at(advance.at_ms), || {
            format!("the room of show {id} advanced to {to} at {}, and is at {}", advance.at_ms, room.queue.frontier)
        });
        Ok(())
    }

    fn check_rank_use(&mut self, key: &[u8], used: &RankUse) -> Result<(), StoreError> {
        let (id, room, rank) = self.ranked(Table::RanksUsed, key)?;
        let token = RoomToken { subject: used.subject, issued_ms: rank.time_ms };
        let was_called = self.state.advance_past(id, rank)?.is_some_and(|advance| advance.at_ms <= used.entered_ms);
        self.holds(was_called && room.rank(&token, used.entered_ms) == Some(rank), || {
            format!("rank {rank} of show {id} was not called, or is not that of {used:?}")
        });
        Ok(())
    }

    fn check_pass(&mut self, key: &[u8], pass: &Pass) -> Result<(), StoreError> {
        let (id, user) = (ShowId(self.id(Table::Passes, key, 0)?), UserId(self.id(Table::Passes, key, ID_BYTES)?));
        let used: RankUse = self.state.row_required(Table::RanksUsed, &keys::rank(id, pass.rank))?;
        self.holds(used.user == user && pass.expires_ms == used.entered_ms + ROOM_PASS_TTL_MS, || {
            format!("user {user} has {pass:?} for show {id}, whose rank went to {used:?}")
        });
        match pass.is_counted {
            true => self.index(Table::PassesUnused, &keys::unused_pass(id, pass.expires_ms, user), &()),
            false => Ok(()),
        }
    }
}
