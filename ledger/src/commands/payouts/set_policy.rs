//! `SetPayoutPolicy`: changes the given fields of the policy. Earlier sales keep their terms. By an operator.
//!
//! Story: "a sale becomes due".

use crate::command::{PayoutPolicyChange, PayoutPolicyFields};
use crate::entities::{FeeRate, PayoutPolicy, SaleTerms};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::limits::{OWN_SELLERS_MAX, PAYOUT_DELAY_DAYS_MAX};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    change: &PayoutPolicyChange,
    tagged: &PayoutPolicyFields,
) -> Decided {
    caller.operator()?;
    let control = entry.state.payout_control()?;
    let (was, trusted) = (control.policy, control.tagged.trusts_sellers);
    let trusts_sellers = tagged.refunds_need_cover.map_or(trusted, |needs_cover| (!needs_cover).then_some(()));
    let terms = SaleTerms {
        fee: change.fee.unwrap_or(was.terms.fee),
        delay_days: change.delay_days.unwrap_or(was.terms.delay_days),
    };
    let policy = PayoutPolicy {
        enabled: change.enabled.unwrap_or(was.enabled),
        terms,
        own_sellers: change.own_sellers.as_ref().unwrap_or(&was.own_sellers).clone(),
        paused: change.paused.unwrap_or(was.paused),
    };
    if terms.fee > FeeRate::MAX
        || terms.delay_days > PAYOUT_DELAY_DAYS_MAX
        || policy.own_sellers.len() > OWN_SELLERS_MAX
    {
        return Err(Refusal::Invalid { field: Field::Policy }.into());
    }
    for seller in policy.own_sellers.difference(&was.own_sellers) {
        entry.user(*seller)?.ok_or(Refusal::UserNotFound)?;
    }
    if policy == was && trusts_sellers == trusted {
        return unchanged();
    }
    entry
        .change_payout_control(|control| (control.policy, control.tagged.trusts_sellers) = (policy, trusts_sellers))?;
    Ok(Reply::Done)
}
