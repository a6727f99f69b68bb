//! `ReplaceOrder` with seats and parties: locks chosen seats together with standing tickets or add-ons, all or none. By a
//! user. Since version 12 of the cluster.
//!
//! - The seats follow the rules in `place_order.rs`, and the parties those in `place_best_order.rs`.
//! - The seats are of the stock of the parties' show, and each party has a standing category.
//! - The limits and a discount apply to the whole order.
//!
//! Story: "seats and standing tickets are one order".

use super::{place_best_order, place_order};
use crate::command::{Party, WantedSeat};
use crate::compat::OrderRequest;
use crate::entry::{Caller, Decided, Entry};
use crate::outcome::{Field, Refusal};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    seats: &[WantedSeat],
    parties: &[Party],
    request: &OrderRequest,
) -> Decided {
    let user = caller.user()?;
    let (picks, quotes) = place_order::choose(entry, user, seats, request)?;
    let (show, chosen) = place_best_order::choose(entry, user, parties, request)?;
    if picks.iter().any(|pick| pick.ticket.show != Some(show) || pick.ticket.stock_allocation().is_none()) {
        return Err(Refusal::Invalid { field: Field::Tickets }.into());
    }
    for (category, _) in &chosen {
        if entry.category_required(*category)?.capacity().is_none() {
            return Err(Refusal::Invalid { field: Field::Categories }.into());
        }
    }
    let ttl_ms = entry.state.meta.policy.lock_ttl_ms;
    entry.lock_seats_and_parties(user, show, (picks, quotes), &chosen, request.code, ttl_ms)
}
