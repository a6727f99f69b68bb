//! `RecordReconciled`: records that a restored ledger was compared with the provider. By the payments service.
//!
//! A comparison that was made under an earlier lineage does not count.
//!
//! Story: "a restored ledger is reconciled".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, lineage: u16) -> Decided {
    caller.payments()?;
    if lineage != entry.state.meta.lineage {
        return Err(Refusal::PaymentConflict.into());
    }
    let mut deployment = entry.state.deployment()?;
    if deployment.unreconciled_from.take().is_none() {
        return unchanged();
    }
    entry.state.put(Table::Deployment, &[], &deployment)?;
    Ok(Reply::Done)
}
