//! `ConnectPayoutAccount` and `CheckPayoutAccount`: give the payments service a task about a seller's account.
//!
//! Only the seller's own session connects one, because it decides where their money goes. The provider cannot change
//! an account's country, so another country gets a new account.
//!
//! Story: "a transfer is made once".

use crate::entities::{AccountTask, PayoutAccount, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::RequestId;
use crate::limits::PAYOUT_ACCOUNTS_MAX;
use crate::outcome::{Field, PayoutRefusal, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, country: &str) -> Decided {
    caller.session()?;
    let seller = caller.seller()?;
    if entry.state.workplace(caller.principal()?)? != seller {
        return Err(Refusal::NotOwner.into());
    }
    if country.len() != 2 || !country.bytes().all(|byte| byte.is_ascii_uppercase()) {
        return Err(Refusal::Invalid { field: Field::Details }.into());
    }
    let provider = entry.state.deployment()?.provider;
    if entry.state.keys(Table::Balances, &keys::payee(provider, seller), 1)?.is_empty() {
        entry.check_may_sell(seller)?;
        if !entry.state.payout_control()?.policy.enabled {
            return Err(PayoutRefusal::Off.into());
        }
    }
    let account = entry.state.payout_account(provider, seller)?;
    if account.task.as_ref().is_some_and(|task| task.country.as_deref() == Some(country)) {
        return unchanged();
    }
    if account.created >= PAYOUT_ACCOUNTS_MAX && account.connected.as_ref().is_none_or(|it| it.country != country) {
        return Err(PayoutRefusal::TooManyAccounts.into());
    }
    let task = Some(AccountTask { id: RequestId(entry.mint()), country: Some(country.into()), is_daily: false });
    entry.put_payout_account(provider, seller, &PayoutAccount { task, link: None, ..account })?;
    Ok(Reply::Done)
}

pub(crate) fn check<S: Write>(entry: &mut Entry<S>, caller: &Caller) -> Decided {
    let seller = entry.workplace(caller, Permission::Sales)?;
    if entry.request_account_read(seller, false)? { Ok(Reply::Done) } else { unchanged() }
}
