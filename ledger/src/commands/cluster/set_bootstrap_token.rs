//! `SetBootstrapToken`: sets the hash of the token that appoints the first operator. By the cluster.
//!
//! A new token replaces an unused one. After one was used, there is another only while no administrator is left.
//!
//! Story: "the first operator is appointed once".

use crate::entities::Bootstrap;
use crate::entry::{Caller, Decided, Entry};
use crate::limits::TOKEN_HASH_BYTES;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, token_hash: &[u8]) -> Decided {
    caller.system()?;
    if token_hash.len() != TOKEN_HASH_BYTES {
        return Err(Refusal::Invalid { field: Field::TokenHash }.into());
    }
    let before: Option<Bootstrap> = entry.state.row(Table::Bootstrap, &[])?;
    if let Some(before) = &before
        && !entry.may_be_claimed_again(before)?
    {
        return Err(Refusal::BootstrapClaimed.into());
    }
    let bootstrap = Bootstrap { token_hash: token_hash.to_vec(), set_ms: entry.now_ms(), claimed_by: None };
    entry.state.put(Table::Bootstrap, &[], &bootstrap)?;
    Ok(Reply::Done)
}
