//! `PreferLeaders`: names the nodes that should lead. By the cluster. Since version 9 of the cluster.
//!
//! The ledger only stores the ids, and does not know the members. A restore forgets them, because its nodes are new.
//!
//! Story: "preferred leaders last until a restore".

use crate::entities::PreferredLeaders;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::limits::PREFERRED_LEADERS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::has_duplicates;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, nodes: &[u64]) -> Decided {
    caller.system()?;
    if nodes.len() > PREFERRED_LEADERS_MAX || has_duplicates(nodes) {
        return Err(Refusal::Invalid { field: Field::Policy }.into());
    }
    if entry.state.preferred_leaders()? == nodes {
        return unchanged();
    }
    forget(entry)?;
    if !nodes.is_empty() {
        let preferred = PreferredLeaders { nodes: nodes.to_vec(), ..PreferredLeaders::default() };
        entry.state.insert(Table::PreferredLeaders, &[], &preferred)?;
    }
    Ok(Reply::Done)
}

/// Removes the preference, if there is one.
pub(super) fn forget<S: Write>(entry: &mut Entry<S>) -> Result<(), StoreError> {
    if !entry.state.preferred_leaders()?.is_empty() {
        entry.state.remove(Table::PreferredLeaders, &[])?;
    }
    Ok(())
}
