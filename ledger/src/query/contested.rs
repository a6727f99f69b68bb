//! A check of an order before it is placed: whether somebody has the ticket already.
//!
//! When everybody wants the same ticket, nearly all orders are rejected. Such a refusal changes nothing, so it needs no
//! log entry. The outcome is the one that `PlaceOrder` would give at the same state.

use super::accounts::is_remembered;
use super::orders::order;
use super::tickets::ticket;
use crate::best_available;
use crate::command::{Party, Wanted};
use crate::entities::{Holding, PriceAccess, Session, SignedIn};
use crate::outcome::Refusal;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the refusal of an order for this ticket, if somebody has the ticket at `now_ms`. `None` means that the order
/// has to be placed to know its outcome. `key`: the request's idempotency key.
pub fn refusal_of_order<S: Read>(
    state: &State<S>,
    buyer: &SignedIn,
    key: Option<&str>,
    wanted: &Wanted,
    now_ms: u64,
) -> Result<Option<Refusal>, StoreError> {
    let id = wanted.ticket;
    let Some(row) = ticket(state, id)?.filter(|row| !row.withdrawn && !row.is_standing()) else { return Ok(None) };
    let refusal = match row.holding {
        Holding::Locked { order: holder } => match order(state, holder)?.filter(|held| held.deadline_ms > now_ms) {
            Some(held) if held.user != buyer.user => {
                Refusal::TicketReserved { ticket: id, deadline_ms: held.deadline_ms }
            }
            // The ledger records this refusal under the key, and repeats it.
            Some(_) if key.is_none() => Refusal::TicketReservedByYou { ticket: id, order: holder },
            _ => return Ok(None),
        },
        Holding::Offered { user, deadline_ms, .. } if user != buyer.user && deadline_ms > now_ms => {
            Refusal::TicketReserved { ticket: id, deadline_ms }
        }
        // The same is true of this one.
        Holding::Sold { .. } if key.is_none() => Refusal::TicketSold { ticket: id },
        _ => return Ok(None),
    };
    // A repeated request gets its first outcome, which the ledger has.
    let is_repeat = key.map_or(Ok(false), |key| is_remembered(state, buyer.user, key))?;
    let is_certain = !is_repeat && is_signed_in(state, buyer, now_ms)? && !at_work(Bug::CheckApartFromLock);
    Ok(is_certain.then_some(refusal))
}

/// Returns the refusal of a request for the best available, if the stock cannot seat the party at `now_ms`: `AllHeld`,
/// `NoAdjacentSeats`, `SoldOut`, `AboveMaxPrice`, or a price that is not available. `None` means that the order has to be
/// placed to know its outcome.
pub fn refusal_of_party<S: Read>(
    state: &State<S>,
    buyer: &SignedIn,
    key: Option<&str>,
    (party, code): (&Party, Option<&str>),
    now_ms: u64,
) -> Result<Option<Refusal>, StoreError> {
    let Some(show) = super::show(state, party.show)?.filter(|show| show.organiser.is_some()) else { return Ok(None) };
    // The command first reclaims the buyer's due locks, which may free stock.
    let lock_is_due = state.next_deadline_ms().is_some_and(|deadline_ms| deadline_ms <= now_ms);
    if lock_is_due || show.organiser == Some(buyer.user) || super::closed(state, &show, now_ms)?.is_some() {
        return Ok(None);
    }
    let categories = super::categories(state, &show)?;
    let categories: Vec<_> = categories.iter().map(|(id, category)| (*id, category)).collect();
    let access = PriceAccess::Buyer { now_ms, code };
    let has_current = Feature::CurrentPrices.enabled(state.meta.version);
    let refusal = match best_available::choose_category(party, show.currency, &categories, access, has_current) {
        Err(refusal) if best_available::is_shortage(&refusal) => refusal,
        _ => return Ok(None),
    };
    let is_repeat = key.map_or(Ok(false), |key| is_remembered(state, buyer.user, key))?;
    Ok((!is_repeat && is_signed_in(state, buyer, now_ms)?).then_some(refusal))
}

/// Returns whether the ledger would accept a command of this session.
fn is_signed_in<S: Read>(state: &State<S>, signed_in: &SignedIn, now_ms: u64) -> Result<bool, StoreError> {
    let SignedIn { user: id, session, epoch } = *signed_in;
    let user = super::user(state, id)?;
    if !user.is_some_and(|user| user.in_good_standing() && user.epoch == epoch) {
        return Ok(false);
    }
    let row: Option<Session> = state.row(Table::Sessions, &keys::pair(id.0, session.0))?;
    Ok(row.is_some_and(|row| now_ms < row.expires_ms))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command, Seen};
    use crate::id::TicketId;
    use crate::market::{Market, OPENING_MS};
    use crate::storage::store::MemoryStore;

    fn refusal(state: &State<MemoryStore>, buyer: &Actor, key: Option<&str>, ticket: TicketId) -> Option<Refusal> {
        let Actor::User(signed_in) = buyer else { panic!("{buyer:?} is not signed in") };
        let wanted = Wanted { ticket, seen: Seen::Nothing };
        refusal_of_order(state, signed_in, key, &wanted, state.meta().now_ms).expect("a store in memory")
    }

    #[test]
    fn a_buyer_learns_that_another_one_has_the_ticket() {
        let mut market = Market::open();
        let (dave, bob) = (market.sign_up("dave"), market.buyer.clone());
        let reserved = refusal(&market.state, &dave, Some("new"), market.locked);
        assert!(matches!(reserved, Some(Refusal::TicketReserved { .. })), "{reserved:?}");
        let sold = Refusal::TicketSold { ticket: market.sold };
        assert_eq!(refusal(&market.state, &dave, None, market.sold), Some(sold));
        assert_eq!(refusal(&market.state, &dave, Some("new"), market.sold), None, "the ledger records it");
        for ticket in [market.free, market.withdrawn, TicketId::default()] {
            assert_eq!(refusal(&market.state, &dave, None, ticket), None);
        }
        let own = Refusal::TicketReservedByYou { ticket: market.locked, order: market.live };
        assert_eq!(refusal(&market.state, &bob, None, market.locked), Some(own));
        assert_eq!(refusal(&market.state, &bob, Some("new"), market.locked), None, "the ledger records it");
    }

    #[test]
    fn only_the_ledger_answers_repeats_and_ended_sessions() {
        let mut market = Market::open();
        let dave = market.sign_up("dave");
        let order = Command::PlaceOrder { tickets: vec![Wanted { ticket: market.free, seen: Seen::Nothing }] };
        market.ask_at(OPENING_MS, &dave, Some("mine"), order).settled.expect("it is free");
        assert_eq!(refusal(&market.state, &dave, Some("mine"), market.locked), None);
        assert!(refusal(&market.state, &dave, Some("other"), market.locked).is_some());
        market.ask(&Actor::System, Command::BanUser { user: dave.user().expect("a user") });
        assert_eq!(refusal(&market.state, &dave, None, market.locked), None);
    }
}
