//! `CreateGate` and `CreateTaggedGate`: add a gate to the caller's door of a show. By the organiser, or a seller with
//! tickets in an open show. Since version 6 of the cluster.
//!
//! Names need not differ, so that a lost phone's gate can be revoked and made again.
//! Since version 11, a gate can name some of the show's categories, and then admits only those.
//!
//! Stories: "a gate admits the tickets of its door", "a gate admits its categories".

use crate::entities::{Door, Gate, GateFields, GateSecret, Permission};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{GateId, ShowId};
use crate::limits::{GATE_CHARS_MAX, GATES_PER_DOOR_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::{has_duplicates, is_name};

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    show: ShowId,
    name: &str,
    secret: GateSecret,
    tagged: &GateFields,
) -> Decided {
    let door = entry.own_door(caller, show, Permission::Shows)?;
    if !is_name(name, GATE_CHARS_MAX) {
        return Err(Refusal::Invalid { field: Field::Name }.into());
    }
    if tagged.successor.is_some() {
        return Err(Refusal::GateNotFound.into());
    }
    if let Some(categories) = &tagged.categories {
        let own = &entry.show_required(show)?.categories;
        let are_own = (1..=own.len()).contains(&categories.len()) && categories.iter().all(|id| own.contains(id));
        if !are_own || has_duplicates(categories) {
            return Err(Refusal::Invalid { field: Field::GateCategories }.into());
        }
    }
    Ok(Reply::Gate { gate: insert(entry, door, name, secret, tagged)? })
}

/// Adds a gate, unless the door has too many.
pub(super) fn insert<S: Write>(
    entry: &mut Entry<S>,
    door: Door,
    name: &str,
    secret: GateSecret,
    tagged: &GateFields,
) -> Result<GateId, Stop> {
    if entry.state.door_counts(door)?.gates >= GATES_PER_DOOR_MAX {
        return Err(Refusal::TooMany { what: Bound::Gates, max: GATES_PER_DOOR_MAX }.into());
    }
    let id = GateId(entry.mint());
    let gate = Gate {
        door,
        name: name.into(),
        secret,
        created_ms: entry.now_ms(),
        revoked_ms: None,
        admitted: 0,
        tagged: tagged.clone(),
    };
    entry.state.insert(Table::Gates, id.as_bytes(), &gate)?;
    entry.state.mark(Table::GatesByDoor, &[&door.key()[..], id.as_bytes()].concat())?;
    entry.change_door(door, |counts| counts.gates += 1)?;
    Ok(id)
}
