//! `RecordProviderRate`: records how many payments per second the provider's rate limit allows; 0 means no limit. By the
//! payments service. Since version 6 of the cluster.
//!
//! Waiting rooms let no more people in, unless an operator has set another ceiling.
//!
//! Story: "the ceiling of the rooms follows the provider".

use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::query;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, payments_per_s: u32) -> Decided {
    caller.payments()?;
    if query::provider_rate(entry.state)? == payments_per_s {
        return unchanged();
    }
    entry.state.put(Table::ProviderRate, &[], &payments_per_s)?;
    Ok(Reply::Done)
}
