//! `RaiseLineage`: continues a restored or recovered ledger under a higher lineage. So no lost id or event number is
//! issued again. By the cluster.
//!
//! Story: "restored ledger issues no id twice".

use crate::entry::{Caller, Decided, Entry};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, lineage: u16) -> Decided {
    caller.system()?;
    let meta = entry.meta();
    if lineage <= meta.lineage {
        return Err(Refusal::Invalid { field: Field::Lineage }.into());
    }
    meta.lineage = lineage;
    Ok(Reply::Done)
}
