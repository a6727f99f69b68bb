//! `ApproveRefunds`: lets all refunds go on that now wait for a seller's balances, at the operator's risk. By an
//! operator. Since version 9 of the cluster.
//!
//! The sweep releases them. Later refunds need cover again.
//!
//! Story: "a sellers refund waits for cover".

use crate::entities::BalanceKey;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{RefundId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, seller: UserId) -> Decided {
    caller.operator()?;
    entry.user(seller)?.ok_or(Refusal::UserNotFound)?;
    let payee = keys::payee(entry.state.deployment()?.provider, seller);
    let balances = entry.state.keys(Table::BalancesUncovered, &payee, usize::MAX)?;
    if balances.is_empty() {
        return unchanged();
    }
    let next = RefundId(entry.mint());
    for key in balances.iter().filter_map(|key| BalanceKey::parse(key)) {
        entry.change_balance(key, |balance| balance.tagged.approved_before = Some(next))?;
    }
    Ok(Reply::Done)
}
