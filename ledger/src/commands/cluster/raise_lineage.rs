//! `RaiseLineage`: continues a restored or recovered ledger under a higher lineage. So no lost id or event number is
//! issued again. By the cluster. The ledger then counts as not reconciled with the payment provider.
//! Payouts are paused, because transfers, cancellations and deliveries may have been lost.
//!
//! Story: "restored ledger issues no id twice".

use crate::entry::{Caller, Decided, Entry};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, lineage: u16) -> Decided {
    caller.system()?;
    let meta = entry.meta();
    if lineage <= meta.lineage {
        return Err(Refusal::Invalid { field: Field::Lineage }.into());
    }
    let before = std::mem::replace(&mut meta.lineage, lineage);
    if Feature::Deployment.enabled(meta.version) {
        let mut deployment = entry.state.deployment()?;
        deployment.unreconciled_from.get_or_insert(before);
        deployment.restored_ms = entry.now_ms();
        entry.state.put(Table::Deployment, &[], &deployment)?;
        entry.state.read_outbox_front()?;
    }
    super::prefer_leaders::forget(entry)?;
    if entry.state.fronts.has_payouts {
        let restored_ms = entry.previous_ms;
        entry.change_payout_control(|control| {
            control.lost_since_ms.get_or_insert(restored_ms);
            (control.policy.paused, control.is_compared) = (true, false);
        })?;
    }
    Ok(Reply::Done)
}
