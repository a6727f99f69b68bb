//! `SetRoomCeiling`: sets the most passes per second that all waiting rooms issue together. By an operator. Since version
//! 6 of the cluster.
//!
//! Story: "a waiting room guards every lock".

use crate::entry::{Caller, Decided, Entry};
use crate::limits::ROOM_CEILING_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, passes_per_s: u32) -> Decided {
    caller.operator()?;
    if !(1..=ROOM_CEILING_MAX).contains(&passes_per_s) {
        return Err(Refusal::Invalid { field: Field::Policy }.into());
    }
    entry.state.put(Table::RoomCeiling, &[], &passes_per_s)?;
    Ok(Reply::Done)
}
