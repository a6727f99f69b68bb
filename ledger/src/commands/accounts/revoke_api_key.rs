//! `RevokeApiKey`: ends the validity of an API key. By its user. Since version 2 of the cluster.
//!
//! A ban or an erasure of the user ends all their keys.
//!
//! Story: "programs use api keys until they are revoked".

use crate::entry::{Caller, Decided, Entry};
use crate::id::ApiKeyId;
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, key: ApiKeyId) -> Decided {
    let key = keys::pair(caller.user()?.0, key.0);
    if entry.state.store.get(Table::ApiKeys, &key)?.is_none() {
        return Err(Refusal::KeyNotFound.into());
    }
    entry.state.remove(Table::ApiKeys, &key)?;
    Ok(Reply::Done)
}
