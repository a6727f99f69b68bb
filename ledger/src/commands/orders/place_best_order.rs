//! `PlaceBestOrder` and `PlaceParties`: lock the best adjacent seats, or standing tickets, of an organised show. By a
//! user. Since version 6 of the cluster; several parties and codes since version 7.
//!
//! - The buyer names a quantity and no tickets, so nobody loses a race while suitable stock is free.
//! - The first preferred category that seats the whole party within its price is taken. A party is never split; the
//!   refusal names the largest that fits. `best_available.rs` chooses the seats.
//! - Several parties of one show become one order, all or none. Each gets a category of its own.
//! - Since version 9, tickets without the name of a price get the current one. `current_price.rs` chooses it.
//!   With `PlaceAtStandardPrices`, since version 10, they get the standard one.
//! - A named price must be within its period and its limit, and needs its code. Before the show's sale starts, only
//!   prices with a code and a start of their own can be locked.
//! - Since version 10, the code of a discount lowers the prices after they were compared with the buyer's.
//! - Expired locks of other buyers count as live until the sweep has ended them.
//! - The result is an ordinary order, within the policy's limits and the show's limit for each buyer.
//! - Since version 11, a category whose days are over sells nothing, and an add-on is chosen only by name.
//!   Since version 12, an add-on has its own limit for each buyer, and its sale can end early.
//! - An active waiting room requires a pass once the sale has started.
//!
//! Stories: "a party gets the best adjacent seats", "standing tickets are counted", "a buyer has a limit", "prices have
//! periods limits and codes", "an order gets the current price".

use crate::best_available::{check_quantity, choose_category};
use crate::command::Party;
use crate::compat::OrderRequest;
use crate::entities::PriceAccess;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{CategoryId, ShowId, UserId};
use crate::limits::PARTIES_PER_ORDER_MAX;
use crate::outcome::{Field, Refusal};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    parties: &[Party],
    request: &OrderRequest,
) -> Decided {
    let user = caller.user()?;
    let (show, chosen) = choose(entry, user, parties, request)?;
    let ttl_ms = entry.state.meta.policy.lock_ttl_ms;
    entry.lock_parties(user, show, &chosen, request.code, ttl_ms)
}

/// The category of each party, with the name of each ticket's price.
type Chosen = Vec<(CategoryId, Vec<Option<String>>)>;

/// Checks the stock and the prices of the parties, and returns their show and their categories.
pub(super) fn choose<S: Write>(
    entry: &mut Entry<S>,
    user: UserId,
    parties: &[Party],
    request: &OrderRequest,
) -> Result<(ShowId, Chosen), Stop> {
    let code = request.code;
    let has_current = request.has_current_prices(entry.state.meta.version);
    let invalid = Refusal::Invalid { field: Field::Categories };
    let Some(id) = parties.first().map(|party| party.show) else { return Err(invalid.into()) };
    if parties.len() > PARTIES_PER_ORDER_MAX || parties.iter().any(|party| party.show != id) {
        return Err(invalid.into());
    }
    parties.iter().try_for_each(|party| check_quantity(party.quantity))?;
    let early = entry.check_sale_or_presale(id, user, code)?;
    if early.is_none() {
        entry.check_pass(id, user)?;
    }
    let access = PriceAccess::Buyer { now_ms: entry.now_ms(), code };
    let mut ids = entry.show_required(id)?.categories.clone();
    // The moment of indexing decides what is stored, so it does not depend on the categories that are named.
    if !ids.is_empty() {
        entry.index_runs()?;
    }
    ids.retain(|id| parties.iter().any(|party| party.preference.concerns(id)));
    ids.iter().try_for_each(|id| entry.category_required(*id).map(drop))?;
    let show = entry.cached.shows.required(entry.state, *id.as_bytes())?;
    let categories: Vec<_> =
        ids.into_iter().filter_map(|id| Some((id, entry.cached.categories.peek(*id.as_bytes())?))).collect();
    let mut chosen: Chosen = Vec::with_capacity(parties.len());
    for party in parties {
        let (category, names) = choose_category(party, show, &categories, access, has_current)?;
        if chosen.iter().any(|(other, _)| *other == category) {
            return Err(invalid.into());
        }
        chosen.push((category, names));
    }
    if early.is_some() {
        chosen.iter().try_for_each(|(id, names)| entry.check_prices(*id, names, access, early.as_ref()))?;
    }
    Ok((id, chosen))
}
