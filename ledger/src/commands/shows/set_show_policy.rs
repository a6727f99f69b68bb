//! `SetShowPolicy`: sets who may create shows, and how many. By an operator or the cluster. Since version 6 of the
//! cluster. Existing shows stay on sale.
//!
//! Story: "operators decide who organises".

use crate::entities::ShowPolicy;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, policy: ShowPolicy) -> Decided {
    caller.operator()?;
    if std::mem::replace(&mut entry.meta().shows.policy, policy) == policy { unchanged() } else { Ok(Reply::Done) }
}
