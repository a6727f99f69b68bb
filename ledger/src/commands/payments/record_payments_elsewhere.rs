//! `RecordPaymentsElsewhere`: records that a node leaves payments to a service, whatever its provider is. By the cluster.
//! Since version 7 of the cluster.
//!
//! The sandbox within a node then takes no payments, until an operator sets the provider to the sandbox.
//!
//! Story: "payments are taken elsewhere".

use crate::entities::Deployment;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    caller.system()?;
    let deployment = entry.state.deployment()?;
    if deployment.payments_elsewhere {
        return unchanged();
    }
    entry.state.put(Table::Deployment, &[], &Deployment { payments_elsewhere: true, ..deployment })?;
    Ok(Reply::Done)
}
