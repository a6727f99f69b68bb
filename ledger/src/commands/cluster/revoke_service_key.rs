//! `RevokeServiceKey`: ends the validity of a service's key and of its signatures. By an operator or the cluster.
//!
//! Story: "services sign with their own keys".

use crate::entities::{Service, ServiceKey};
use crate::entry::{Caller, Decided, Entry};
use crate::limits::REVOKED_KEYS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, key_id: &str) -> Decided {
    caller.operator()?;
    let key: ServiceKey = entry.state.row(Table::ServiceKeys, key_id.as_bytes())?.ok_or(Refusal::KeyNotFound)?;
    if key.service == Service::Payments && Feature::Deployment.enabled(entry.state.meta.version) {
        let mut deployment = entry.state.deployment()?;
        let revoked = &mut deployment.revoked_payment_keys;
        // The oldest key stays, because it tells since when the cluster has made charges.
        if revoked.len() == REVOKED_KEYS_MAX {
            revoked.remove(1);
        }
        revoked.push((key_id.to_string(), key.registered_ms));
        entry.state.put(Table::Deployment, &[], &deployment)?;
    }
    entry.state.remove(Table::ServiceKeys, key_id.as_bytes())?;
    Ok(Reply::Done)
}
