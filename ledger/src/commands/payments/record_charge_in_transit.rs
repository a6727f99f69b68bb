//! `RecordChargeInTransit`: remembers a charge that a restore has lost while the buyer's bank is processing it. By the
//! payments service. Since version 10 of the cluster.
//!
//! Such a charge cannot be cancelled, and may take the money days later. Until then nobody can refund or keep it. If
//! the money arrives, `RecordLostCharge` decides as about any other charge. Otherwise this command drops it again.
//!
//! Story: "a lost charge waits for its bank".

use crate::entities::LostCharge;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, RefundId};
use crate::money::Currency;
use crate::outcome::{Field, Reply};
use crate::query;
use crate::storage::store::Write;
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    intent_id: &str,
    found: Option<(OrderId, u64, Currency)>,
) -> Decided {
    caller.payments()?;
    check_provider_text(intent_id, Field::IntentId)?;
    let Some((order, amount_minor, currency)) = found else {
        return if entry.end_transit(intent_id)? { Ok(Reply::Done) } else { unchanged() };
    };
    // Another instance may have reported the bank's decision already.
    if query::lost_charge(entry.state, intent_id)?.is_some() || entry.payment_with_charge(order, intent_id)?.is_some() {
        return unchanged();
    }
    let mut charge = LostCharge::found(order, amount_minor, currency, entry.now_ms());
    charge.tagged.in_transit = Some(());
    let book = charge.book(&mut RefundId::default);
    entry.save_lost_charge(intent_id, charge, book, false)?;
    Ok(Reply::Done)
}
