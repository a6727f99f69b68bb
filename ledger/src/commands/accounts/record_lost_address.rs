//! `RecordLostAddress`: gives a guest the address that a restore has lost, and that their charge has kept. By the
//! payments service. Since version 8 of the cluster.
//!
//! It applies only to an order from before the restore, and never replaces an address.
//!
//! Story: "a lost address returns with its charge".

use super::set_guest_email;
use crate::entities::Personal;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::OrderId;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, address: &str) -> Decided {
    caller.payments()?;
    let is_restored = id.0.lineage() < entry.state.meta.lineage;
    let Some(order) = entry.order(id)?.filter(|order| is_restored && !order.is_sold()) else { return unchanged() };
    let personal: Option<Personal> = entry.state.row(Table::Personal, order.user.as_bytes())?;
    // Anybody with access to the provider's dashboard can edit the address, and that must not stop a reconciliation.
    if !personal.is_some_and(|personal| personal.email.is_empty()) || !crate::email::is_plausible(address) {
        return unchanged();
    }
    set_guest_email::change(entry, order.user, None, address)
}
