//! `RecordPayout` and `RequestPayout`: pay a seller by hand, or through the provider. By an operator.
//!
//! A payout is at most what is due, and none begins while a transfer is in progress. Only during the pause after a
//! restore can one by hand exceed what is due, so that the operator can repeat the lost ones. Below version 9 of the
//! cluster, it can during any pause.
//!
//! Stories: "a debt is settled by the next sale", "a transfer is made once".

use crate::entry::{Caller, Decided, Entry};
use crate::id::{PayoutId, UserId};
use crate::money::Currency;
use crate::outcome::PayoutRefusal;
use crate::storage::store::Write;
use crate::validate::required_line;
use crate::version::Feature;

pub(crate) fn by_hand<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (seller, currency): (UserId, Currency),
    amount_minor: u64,
    reference: &str,
) -> Decided {
    let (key, reference) = (entry.named_balance(caller, seller, currency)?, required_line(reference)?);
    if entry.state.has_payout(key, &reference)? {
        return Err(PayoutRefusal::Exists.into());
    }
    let control = entry.state.payout_control()?;
    let may_exceed = control.policy.paused && (control.lost_since_ms.is_some() || !entry.has(Feature::GuardedBalances));
    let due_minor = entry.payable_minor(key)?;
    entry.check_expected_amount(due_minor, currency)?;
    if amount_minor > due_minor && !may_exceed {
        return Err(PayoutRefusal::ExceedsDue.into());
    }
    let payout = PayoutId(entry.mint());
    entry.record_payout(key, payout, amount_minor, &reference)
}

pub(crate) fn by_provider<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    seller: UserId,
    currency: Currency,
) -> Decided {
    let key = entry.named_balance(caller, seller, currency)?;
    entry.request_payout(key)
}
