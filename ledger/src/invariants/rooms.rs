//! Checks waiting rooms: every pass has a rank of its own, which follows from the secret and which the frontier had
//! passed. The counters are recounted.

use super::Scan;
use crate::entities::{Advance, Draw, FormerMailbox, Pass, Personal, Rank, RankUse, Room, RoomToken, Show};
use crate::entry::rooms::draws::DrawRows;
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::limits::{ROOM_PASS_TTL_MS, ROOM_SPANS_MAX};
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_rooms(&mut self) -> Result<(), StoreError> {
        self.each(Table::Shows, Scan::check_room_of_show)?;
        self.each(Table::Rooms, Scan::check_room)?;
        for table in [Table::Frontiers, Table::LaterFrontiers] {
            self.each(table, Scan::check_advance)?;
        }
        for table in [Table::RanksUsed, Table::LaterRanksUsed] {
            self.each(table, Scan::check_rank_use)?;
        }
        self.each::<Vec<FormerMailbox>>(Table::FormerMailboxes, |scan, key, _| {
            // They are erased with the current address.
            scan.state.row_required::<Personal>(Table::Personal, key).map(drop)
        })?;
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
        let (frontier, rows) = (room.queue.frontier, DrawRows::current(id, room));
        let is_recorded = self.state.row::<Advance>(rows.frontiers(), &rows.key(frontier))?.is_some();
        let fits = frontier == Rank::default() || is_recorded && room.opened_ms(now_ms).is_some();
        self.holds(fits && show.organiser.is_some() && room.queue.spans.len() <= ROOM_SPANS_MAX, || {
            format!("the room of show {id} is {room:?}")
        });
        let ended = self.count(Table::DrawsEnded, key)?;
        self.holds(ended == u64::from(rows.number), || format!("{ended} draws of show {id} have ended: {room:?}"));
        let passes = self.count(Table::RanksUsed, key)? + self.count(Table::LaterRanksUsed, key)?;
        let counted = (passes, self.count(Table::PassesUnused, key)?);
        self.holds(counted == (room.counts.passes, u64::from(room.counts.unused)), || {
            format!("the room of show {id} has {:?}, a scan counts {counted:?} passes and unused ones", room.counts)
        });
        Ok(())
    }

    /// Returns the draw and the rank in a key. The keys of a room's first draw have no number.
    fn ranked(&self, table: Table, key: &[u8]) -> Result<(DrawRows, Draw, Rank), StoreError> {
        let show = ShowId(self.id(table, key, 0)?);
        let rank = keys::rank_at_end(key).ok_or_else(|| corrupt(table, key, "short key"))?;
        let number = key.get(ID_BYTES..key.len() - rank.to_bytes().len()).and_then(|bytes| bytes.first_chunk());
        let rows = DrawRows { show, number: number.map_or(0, |bytes| u32::from_be_bytes(*bytes)) };
        let room: Room = self.state.row_required(Table::Rooms, show.as_bytes())?;
        Ok((rows, self.state.draw(rows, &room)?.ok_or_else(|| corrupt(table, key, "no such draw"))?, rank))
    }

    fn check_advance(&mut self, key: &[u8], advance: &Advance) -> Result<(), StoreError> {
        let (rows, draw, to) = self.ranked(Table::Frontiers, key)?;
        let is_in_order = self.state.advance_past(rows, to)?.is_none_or(|next| next.at_ms >= advance.at_ms);
        self.holds(is_in_order && to <= draw.frontier && to <= Rank::at(advance.at_ms), || {
            format!("the room of show {} advanced to {to} at {}, and has {draw:?}", rows.show, advance.at_ms)
        });
        Ok(())
    }

    fn check_rank_use(&mut self, key: &[u8], used: &RankUse) -> Result<(), StoreError> {
        let (rows, draw, rank) = self.ranked(Table::RanksUsed, key)?;
        let token = RoomToken { subject: used.subject, issued_ms: rank.time_ms };
        let was_called = self.state.advance_past(rows, rank)?.is_some_and(|advance| advance.at_ms <= used.entered_ms);
        let opening = draw.secret(used.entered_ms).zip(draw.opens_ms);
        let drawn = opening.map(|(secret, opens_ms)| Rank::of(&secret, opens_ms, &token));
        self.holds(was_called && drawn == Some(rank), || {
            format!("rank {rank} of show {} was not called, or is not that of {used:?}", rows.show)
        });
        Ok(())
    }

    fn check_pass(&mut self, key: &[u8], pass: &Pass) -> Result<(), StoreError> {
        let (id, user) = (ShowId(self.id(Table::Passes, key, 0)?), UserId(self.id(Table::Passes, key, ID_BYTES)?));
        let room: Room = self.state.row_required(Table::Rooms, id.as_bytes())?;
        if room.is_of_this_draw(pass) {
            let rows = DrawRows::current(id, &room);
            let used: RankUse = self.state.row_required(rows.ranks_used(), &rows.key(pass.rank))?;
            self.holds(used.user == user && pass.expires_ms == used.entered_ms + ROOM_PASS_TTL_MS, || {
                format!("user {user} has {pass:?} for show {id}, whose rank went to {used:?}")
            });
        }
        match pass.is_counted {
            true => self.index(Table::PassesUnused, &keys::unused_pass(id, pass.expires_ms, user), &()),
            false => Ok(()),
        }
    }
}
