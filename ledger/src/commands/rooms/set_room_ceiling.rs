//! `SetRoomCeiling`: sets the most passes per second that all waiting rooms issue together; 0 removes the
//! operator's ceiling. By an operator. Since version 6 of the cluster.
//!
//! Stories: "a waiting room guards every lock", "the ceiling of the rooms follows the provider".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::limits::ROOM_CEILING_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, passes_per_s: u32) -> Decided {
    caller.operator()?;
    match passes_per_s {
        0 if entry.state.store.get(Table::RoomCeiling, &[])?.is_none() => return unchanged(),
        0 => entry.state.remove(Table::RoomCeiling, &[])?,
        1..=ROOM_CEILING_MAX => entry.state.put(Table::RoomCeiling, &[], &passes_per_s)?,
        _ => return Err(Refusal::Invalid { field: Field::Policy }.into()),
    }
    Ok(Reply::Done)
}
