//! `RevokeServiceKey`: ends the validity of a service's key and of its signatures. By an operator or the cluster.
//!
//! Story: "services sign with their own keys".

use crate::entry::{Caller, Decided, Entry};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, key_id: &str) -> Decided {
    caller.operator()?;
    if entry.state.store.get(Table::ServiceKeys, key_id.as_bytes())?.is_none() {
        return Err(Refusal::KeyNotFound.into());
    }
    entry.state.remove(Table::ServiceKeys, key_id.as_bytes())?;
    Ok(Reply::Done)
}
