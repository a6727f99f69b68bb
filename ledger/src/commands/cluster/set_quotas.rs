//! `SetQuotas`: sets the bounds on what one account may add. By the cluster. What exists already stays.
//!
//! Story: "settings decide for the whole cluster".

use crate::entities::Quotas;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, quotas: &Quotas) -> Decided {
    caller.system()?;
    if entry.state.quotas()? == *quotas {
        return unchanged();
    }
    entry.state.put(Table::Quotas, &[], quotas)?;
    Ok(Reply::Done)
}
