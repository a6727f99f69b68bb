//! `RetireNodeKey`: ends the trust in sessions that this key has signed. By an operator or the cluster.
//!
//! The key is kept, because the tickets that it has signed stay valid.
//!
//! Story: "a node registers its key once".

use crate::entities::NodeKey;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, key_id: &str) -> Decided {
    caller.operator()?;
    let key: Option<NodeKey> = entry.state.row(Table::NodeKeys, key_id.as_bytes())?;
    let key = key.ok_or(Refusal::KeyNotFound)?;
    if key.retired_ms.is_some() {
        return unchanged();
    }
    let retired_ms = Some(entry.now_ms());
    entry.state.put(Table::NodeKeys, key_id.as_bytes(), &NodeKey { retired_ms, ..key })?;
    Ok(Reply::Done)
}
