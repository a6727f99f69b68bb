//! `ApproveRefunds`: lets all refunds go on that now wait for a seller's balances, at the operator's risk. By an
//! operator. Since version 9 of the cluster.
//!
//! The sweep releases them. Later refunds need cover again. Since version 12, it can name one currency.
//!
//! Story: "a sellers refund waits for cover".

use crate::command::ApprovalFields;
use crate::entities::BalanceKey;
use crate::entry::expected::Stake;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{RefundId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, seller: UserId, tagged: &ApprovalFields) -> Decided {
    caller.operator()?;
    entry.user(seller)?.ok_or(Refusal::UserNotFound)?;
    let payee = keys::payee(entry.state.deployment()?.provider, seller);
    let uncovered = entry.state.keys(Table::BalancesUncovered, &payee, usize::MAX)?;
    let mut balances: Vec<_> = uncovered.iter().filter_map(|key| BalanceKey::parse(key)).collect();
    balances.retain(|key| tagged.currency.is_none_or(|currency| currency == key.currency));
    let amount = match balances[..] {
        [key] => Some((entry.state.balance(key)?.tagged.uncovered_minor.unwrap_or(0).unsigned_abs(), key.currency)),
        _ => tagged.currency.map(|currency| (0, currency)),
    };
    entry.check_expected(Stake { amount, ..Stake::default() })?;
    if balances.is_empty() {
        return unchanged();
    }
    let next = RefundId(entry.mint());
    for key in balances {
        entry.change_balance(key, |balance| balance.tagged.approved_before = Some(next))?;
    }
    Ok(Reply::Done)
}
