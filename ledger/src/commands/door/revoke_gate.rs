//! `RevokeGate`: ends a gate's link for good. By the gate's seller. Since version 6 of the cluster.
//!
//! The gate's admissions and its count stay. A replaced link stops uploading, and its successor is not affected.
//!
//! Story: "a gate admits the tickets of its door".

use crate::entities::{Door, Gate, Permission};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{GateId, ShowId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, show: ShowId, id: GateId) -> Decided {
    let mut gate = own_gate(entry, caller, show, id)?;
    if gate.tagged.successor.take().is_none() && gate.revoked_ms.is_some() {
        return unchanged();
    }
    gate.revoked_ms.get_or_insert(entry.now_ms());
    entry.state.put(Table::Gates, id.as_bytes(), &gate)?;
    Ok(Reply::Done)
}

/// Returns a gate of a show, if the caller may change it.
pub(super) fn own_gate<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show: ShowId,
    id: GateId,
) -> Result<Gate, Stop> {
    let door = Door { show, seller: entry.seller_in(caller, show)? };
    entry.permit(caller, door.seller, Permission::Shows)?;
    let gate: Option<Gate> = entry.state.row(Table::Gates, id.as_bytes())?;
    Ok(gate.filter(|gate| gate.door == door).ok_or(Refusal::GateNotFound)?)
}
