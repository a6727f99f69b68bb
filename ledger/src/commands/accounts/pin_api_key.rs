//! `PinApiKey`: sets the version of the API for all requests of a key, or removes it. By its user, in a session. Since
//! version 9 of the cluster.
//!
//! Story: "an api key is pinned to a version".

use crate::entities::{ApiKey, ApiVersion};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::ApiKeyId;
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ApiKeyId,
    version: Option<ApiVersion>,
) -> Decided {
    let (user, _) = caller.session()?;
    let row_key = keys::pair(user.0, id.0);
    let mut key: ApiKey = entry.state.row(Table::ApiKeys, &row_key)?.ok_or(Refusal::KeyNotFound)?;
    if std::mem::replace(&mut key.tagged.api_version, version) == version {
        return unchanged();
    }
    entry.state.put(Table::ApiKeys, &row_key, &key)?;
    Ok(Reply::Done)
}
