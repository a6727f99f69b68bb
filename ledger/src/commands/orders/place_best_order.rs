//! `PlaceBestOrder`: locks the best adjacent seats, or standing tickets, of an organised show. By a user. Since version
//! 6 of the cluster.
//!
//! - The buyer names a quantity and no tickets, so nobody loses a race while suitable stock is free.
//! - The first preferred category that seats the whole party within its price is taken. A party is never split; the
//!   refusal names the largest that fits. `best_available.rs` chooses the seats.
//! - Expired locks of other buyers count as live until the sweep has ended them.
//! - The result is an ordinary order, within the policy's limits and the show's limit for each buyer.
//! - An active waiting room requires a pass.
//!
//! Stories: "a party gets the best adjacent seats", "standing tickets are counted", "a buyer has a limit".

use crate::best_available::{check_quantity, choose_category, price_names};
use crate::command::Party;
use crate::entry::{Caller, Decided, Entry};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, party: &Party) -> Decided {
    let user = caller.user()?;
    check_quantity(party.quantity)?;
    entry.check_on_sale(party.show, user)?;
    entry.check_pass(party.show, user)?;
    let show = entry.show_required(party.show)?;
    let (ids, currency) = (show.categories.clone(), show.currency);
    ids.iter().try_for_each(|id| entry.category_required(*id).map(drop))?;
    let categories: Vec<_> =
        ids.into_iter().filter_map(|id| Some((id, entry.cached.categories.peek(*id.as_bytes())?))).collect();
    let category = choose_category(party, currency, &categories)?;
    let ttl_ms = entry.state.meta.policy.lock_ttl_ms;
    entry.lock_party(user, category, &price_names(party).collect::<Vec<_>>(), ttl_ms)
}
