//! `SetShowPolicy`: sets who may create shows, and how many. By an operator or the cluster. Since version 6 of the
//! cluster. Existing shows stay on sale.
//!
//! `SetSellerPolicy` also sets who may put any ticket on sale. Since version 7.
//!
//! A shop that is created at version 12 or later begins with an open choice of sellers, and anybody sells meanwhile.
//! `SetSellerPolicy` makes that choice. If it is still open when the shop is live, a node sends `RequireApprovedSellers`.
//!
//! Stories: "operators decide who organises", "only approved accounts sell", "a new live shop requires approved sellers",
//! "chosen sellers stay in a live shop", "an older live shop keeps its sellers".

use crate::entities::{Sellers, ShowPolicy};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, policy: ShowPolicy) -> Decided {
    caller.operator()?;
    if std::mem::replace(&mut entry.meta().shows.policy, policy) == policy { unchanged() } else { Ok(Reply::Done) }
}

pub(crate) fn with_sellers<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    policy: ShowPolicy,
    sellers: Sellers,
) -> Decided {
    let reply = run(entry, caller, policy)?;
    let was_open = entry.state.set_mark(Table::Sellers, Sellers::OPEN_KEY, false)?;
    if !was_open && entry.state.sellers()? == sellers {
        return Ok(reply);
    }
    entry.state.put(Table::Sellers, &[], &sellers)?;
    Ok(Reply::Done)
}

pub(crate) fn require_approved<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    caller.system()?;
    if !entry.state.is_choice_of_sellers_open()? {
        return unchanged();
    }
    let policy = entry.state.meta.shows.policy;
    with_sellers(entry, caller, policy, Sellers::Approved)
}
