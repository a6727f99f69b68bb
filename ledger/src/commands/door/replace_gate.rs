//! `ReplaceGate`: ends a gate's link, and adds a gate with its name and categories. By the gate's seller. Since version
//! 12 of the cluster.
//!
//! - Unlike a revoked link, the old one still uploads its scans and undoes them, until it is revoked as well.
//! - A repetition replies with the same new gate.
//!
//! Story: "a replaced gate uploads its earlier scans".

use super::{create_gate, revoke_gate};
use crate::entities::GateSecret;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{GateId, ShowId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show: ShowId,
    id: GateId,
    secret: GateSecret,
) -> Decided {
    let mut gate = revoke_gate::own_gate(entry, caller, show, id)?;
    if let Some(successor) = gate.tagged.successor {
        return Ok(Reply::Gate { gate: successor });
    }
    if gate.revoked_ms.is_some() {
        return Err(Refusal::GateRevoked.into());
    }
    let successor = create_gate::insert(entry, gate.door, &gate.name, secret, &gate.tagged)?;
    gate.revoked_ms = Some(entry.now_ms());
    gate.tagged.successor = Some(successor);
    entry.state.put(Table::Gates, id.as_bytes(), &gate)?;
    Ok(Reply::Gate { gate: successor })
}
