//! `AdvanceRoom`: moves a room's frontier, and sets its pace. By the cluster. Since version 6 of the cluster.
//!
//! - It must start at the current frontier, so the late command of a former leader has no effect.
//! - The frontier never goes back, never passes the current time, and stays at 0 until the room opens.
//! - Old passes stop counting as unused, a bounded number of them: expired ones, and since version 7 those of three
//!   minutes ago or of an earlier draw.
//!
//! Stories: "a waiting room calls by lot and then by time", "a turn lasts ten minutes",
//! "an outage costs no turn".

use crate::entities::{Advance, Rank, RoomPace};
use crate::entry::rooms::draws::DrawRows;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::limits::ROOM_EXPIRIES_PER_ADVANCE_MAX;
use crate::outcome::{Field, Refusal, Reply, RoomRefusal};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, StoreError, Write};
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    (from, to): (Rank, Rank),
    pace: RoomPace,
) -> Decided {
    caller.system()?;
    let (now_ms, version) = (entry.now_ms(), entry.state.meta.version);
    let room = entry.active_room(id)?;
    if from != room.queue.frontier && !at_work(Bug::StaleAdvance) {
        return Err(RoomRefusal::StaleAdvance.into());
    }
    if to < from || pace.passes_per_s == 0 {
        return Err(Refusal::Invalid { field: Field::Upto }.into());
    }
    let to = if room.opened_ms(now_ms).is_some() { to.min(Rank::at(now_ms)) } else { room.queue.frontier };
    let (rows, upto_ms) = (DrawRows::current(id, room), room.uncounted_upto_ms(version, now_ms));
    if to != room.queue.frontier {
        let advance = Advance { at_ms: now_ms, full_ms: room.full_for_ms(now_ms) };
        entry.state.put(rows.frontiers(), &rows.key(to), &advance)?;
    }
    uncount_passes(entry, id, upto_ms)?;
    entry.change_room(id, |room| {
        room.counts.called = room.counts.called.saturating_add(room.queue.ahead_of(to));
        room.queue.advance(to);
        room.pace = pace;
    })?;
    Ok(Reply::Done)
}

fn uncount_passes<S: Write>(entry: &mut Entry<S>, id: ShowId, upto_ms: u64) -> Result<(), StoreError> {
    let (table, to) = (Table::PassesUnused, keys::unused_pass(id, upto_ms + 1, UserId::default()));
    let max = ROOM_EXPIRIES_PER_ADVANCE_MAX;
    for (key, _) in entry.state.store.range(table, id.as_bytes(), Some(&to), Direction::Ascending, max)? {
        let user = keys::id_at(&key, ID_BYTES + 8).ok_or_else(|| corrupt(table, &key, "short key"))?;
        entry.uncount_pass(id, UserId(user))?;
    }
    Ok(())
}
