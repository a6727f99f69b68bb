//! `ForceClaimToken`: sets the hash of a token that appoints one more administrator. By the cluster. Since version 10
//! of the cluster.
//!
//! It is for a shop whose administrators cannot sign in any more. The token has its own row, so the first operator's
//! role stays claimed, and no restarted node prints a token. A new one replaces an unused one.
//!
//! Story: "the cluster appoints another administrator".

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
    let token = Bootstrap { token_hash: token_hash.to_vec(), set_ms: entry.now_ms(), claimed_by: None };
    entry.state.put(Table::Bootstrap, Bootstrap::FORCED_KEY, &token)?;
    Ok(Reply::Done)
}
