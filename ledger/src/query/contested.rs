//! A check of an order before it is placed: whether others have its first ticket, or its stock.
//!
//! When everybody wants the same tickets, nearly all orders are rejected. Such a refusal changes nothing, so it needs no
//! log entry. It is the one that the command would get at the same state. If another could come first, none is returned.
//!
//! The stock is checked before everything else, so that an order which gets its tickets costs few reads.

use super::accounts::{api_key, is_remembered, session, user};
use super::orders::order;
use super::organisers::may;
use super::rooms::pass;
use super::seating::{categories, category};
use super::show_orders::orders_by_external_id;
use super::shows::{closed, show};
use crate::best_available::{self, check_quantity};
use crate::command::{Actor, Command, IssueFields, IssueItem, IssueStock, Party, Preference, Submitted};
use crate::compat::{OrderItems, OrderRequest};
use crate::email;
use crate::entities::{
    Category, Holding, Permission, PriceAccess, Principal, Show, ShowStatus, Ticket, User, Workplace,
};
use crate::entry::box_office::buyer_names::checked_name;
use crate::entry::box_office::external_ids::check_external_id;
use crate::entry::idempotency::may_be_tried_again;
use crate::id::{CategoryId, ShowId, TicketId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, IDEMPOTENCY_KEY_BYTES_MAX, ORDER_TICKETS_MAX, PARTIES_PER_ORDER_MAX};
use crate::outcome::Refusal;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::validate::{check_in_stock, has_duplicates};

/// `None` means that the order has to be placed to know its outcome.
type Foreseen = Result<Option<Refusal>, StoreError>;

/// Returns the refusal that an order of a buyer or of the box office would get at `now_ms`, if it is for lack of
/// tickets. There is none if the command's idempotency key would record it, or has an outcome already.
pub fn early_refusal<S: Read>(state: &State<S>, submitted: &Submitted, now_ms: u64) -> Foreseen {
    let Submitted { actor, command, .. } = submitted;
    let Some(sender) = actor.user() else { return Ok(None) };
    let staff_order = StaffRequest::of(command);
    let refusal = match (&staff_order, OrderRequest::of(command)) {
        (Some(request), _) => request.refusal(state, now_ms)?,
        (None, Some(request)) => refusal_of_buyer(state, sender, &request, now_ms)?,
        (None, None) => None,
    };
    let Some(refusal) = refusal else { return Ok(None) };
    let Some((account, workplace)) = accepted_sender(state, actor, now_ms)? else { return Ok(None) };
    let principal = Principal { user: sender, workplace };
    let is_certain = submitted.needs() <= state.meta.version
        && !key_needs_log(state, submitted, (sender, &account), &refusal)?
        && staff_order.map_or(Ok(true), |request| request.reaches_stock(state, principal))?;
    Ok(is_certain.then_some(refusal))
}

/// Returns why a guest who does not exist yet would not get these tickets. Of chosen seats, any may be the taken one, so
/// the command itself could name another reason first. There is none if they could not have a free seat either.
pub fn refusal_of_newcomer<S: Read>(state: &State<S>, request: &OrderRequest, now_ms: u64) -> Foreseen {
    match &request.items {
        OrderItems::Parties(parties) => refusal_of_parties(state, None, parties, request, now_ms),
        OrderItems::Seats(seats) | OrderItems::Mixed(seats, _) => {
            let ids = seats.iter().take(ORDER_TICKETS_MAX).map(|seat| seat.wanted.ticket);
            let taken = ids.map(|id| taken_ticket(state, None, id, now_ms)).find_map(Result::transpose).transpose()?;
            let Some((ticket, refusal)) = taken else { return Ok(None) };
            let Some(show) = ticket.show.map_or(Ok(None), |id| show(state, id))? else { return Ok(Some(refusal)) };
            let is_barred = show.room_active || show.details.verified_only || closed(state, &show, now_ms)?.is_some();
            Ok((!is_barred).then_some(refusal))
        }
    }
}

/// Returns the refusal for a ticket that somebody has at `now_ms`. Without a `buyer`, that is always somebody else.
pub fn refusal_of_ticket<S: Read>(state: &State<S>, buyer: Option<UserId>, id: TicketId, now_ms: u64) -> Foreseen {
    Ok(taken_ticket(state, buyer, id, now_ms)?.map(|(_, refusal)| refusal))
}

fn taken_ticket<S: Read>(
    state: &State<S>,
    buyer: Option<UserId>,
    id: TicketId,
    now_ms: u64,
) -> Result<Option<(Ticket, Refusal)>, StoreError> {
    let ticket: Option<Ticket> = state.row(Table::Tickets, id.as_bytes())?;
    let Some(ticket) = ticket.filter(|ticket| !ticket.withdrawn && !ticket.is_standing()) else { return Ok(None) };
    let refusal = match ticket.holding {
        Holding::Locked { .. } if at_work(Bug::CheckApartFromLock) || at_work(Bug::IssueSkipsLock) => return Ok(None),
        Holding::Locked { order: holder } => match order(state, holder)?.filter(|held| held.deadline_ms > now_ms) {
            Some(held) if Some(held.user) == buyer => Refusal::TicketReservedByYou { ticket: id, order: holder },
            Some(held) => Refusal::TicketReserved { ticket: id, deadline_ms: held.deadline_ms },
            None => return Ok(None),
        },
        Holding::Offered { user, deadline_ms, .. } if Some(user) != buyer && deadline_ms > now_ms => {
            Refusal::TicketReserved { ticket: id, deadline_ms }
        }
        Holding::Sold { .. } => Refusal::TicketSold { ticket: id },
        Holding::Free | Holding::Offered { .. } => return Ok(None),
    };
    let its_show: Option<Show> = ticket.show.map(|id| state.row_required(Table::Shows, id.as_bytes())).transpose()?;
    let is_stopped = its_show.is_some_and(|show| show.is_cancelled() || show.suspended);
    Ok((!is_stopped).then_some((ticket, refusal)))
}

fn refusal_of_buyer<S: Read>(state: &State<S>, buyer: UserId, request: &OrderRequest, now_ms: u64) -> Foreseen {
    let refusal = match &request.items {
        OrderItems::Parties(parties) => refusal_of_parties(state, Some(buyer), parties, request, now_ms)?,
        OrderItems::Seats(seats) | OrderItems::Mixed(seats, _) => {
            let tickets: Vec<TicketId> = seats.iter().map(|seat| seat.wanted.ticket).collect();
            first_of(&tickets).map_or(Ok(None), |first| refusal_of_ticket(state, Some(buyer), first, now_ms))?
        }
    };
    // The orders that it replaces may hold the very tickets.
    let may_free_stock = refusal.is_some() && request.replaces && user(state, buyer)?.is_none_or(|it| may_hold(&it));
    Ok(refusal.filter(|_| !may_free_stock))
}

/// Returns the first ticket of a list that an order may have.
fn first_of(tickets: &[TicketId]) -> Option<TicketId> {
    tickets.first().copied().filter(|_| tickets.len() <= ORDER_TICKETS_MAX && !has_duplicates(tickets))
}

fn may_hold(account: &User) -> bool {
    account.locks_live > 0 || !account.companions().is_empty()
}

/// A command first reclaims its sender's due locks, which may free stock.
fn lock_may_be_due<S: Read>(state: &State<S>, now_ms: u64) -> bool {
    state.next_deadline_ms().is_some_and(|deadline_ms| deadline_ms <= now_ms)
}

/// Returns the shortage that the first party meets: `AllHeld`, `NoAdjacentSeats`, `SoldOut`, `AboveMaxPrice`, or a price
/// that is not available.
fn refusal_of_parties<S: Read>(
    state: &State<S>,
    buyer: Option<UserId>,
    parties: &[Party],
    request: &OrderRequest,
    now_ms: u64,
) -> Foreseen {
    let Some(party) = parties.first() else { return Ok(None) };
    let Some(show) = show(state, party.show)?.filter(|show| show.organiser.is_some()) else { return Ok(None) };
    let concerned = show.categories.iter().filter(|id| party.preference.concerns(id));
    let read = |id: &CategoryId| Ok((*id, state.row_required(Table::Categories, id.as_bytes())?));
    let categories = concerned.map(read).collect::<Result<Vec<(CategoryId, Category)>, StoreError>>()?;
    let categories: Vec<_> = categories.iter().map(|(id, category)| (*id, category)).collect();
    let access = PriceAccess::Buyer { now_ms, code: request.code };
    let has_current = request.has_current_prices(state.meta.version);
    let refusal = match best_available::choose_category(party, &show, &categories, access, has_current) {
        Err(refusal) if best_available::is_shortage(&refusal) => refusal,
        _ => return Ok(None),
    };
    let is_certain = parties.len() <= PARTIES_PER_ORDER_MAX
        && parties.iter().all(|other| other.show == party.show && check_quantity(other.quantity).is_ok())
        && !lock_may_be_due(state, now_ms)
        && show.organiser != buyer
        && closed(state, &show, now_ms)?.is_none()
        && (!show.room_active || buyer.map_or(Ok(false), |buyer| has_unused_pass(state, party.show, buyer, now_ms))?);
    Ok(is_certain.then_some(refusal))
}

fn has_unused_pass<S: Read>(state: &State<S>, show: ShowId, buyer: UserId, now_ms: u64) -> Result<bool, StoreError> {
    let may_order = |it: User| !may_hold(&it) && it.guest.is_none_or(|guest| guest.orders < GUEST_ORDERS_MAX);
    Ok(pass(state, show, buyer, now_ms)?.is_some() && user(state, buyer)?.is_some_and(may_order))
}

/// An order that staff issue or hold.
struct StaffRequest<'a> {
    show: ShowId,
    items: &'a [IssueItem],
    name: &'a str,
    email: Option<&'a str>,
    tagged: Option<&'a IssueFields>,
}

impl<'a> StaffRequest<'a> {
    fn of(command: &'a Command) -> Option<StaffRequest<'a>> {
        let (show, items, name, email, tagged) = match command {
            Command::IssueTickets(it) => (it.show, &it.items, &it.name, &it.email, None),
            Command::IssueOrHold { order: it, tagged } => (it.show, &it.items, &it.name, &it.email, Some(tagged)),
            _ => return None,
        };
        Some(StaffRequest { show, items, name, email: email.as_deref(), tagged })
    }

    /// Returns the refusal for its first seat, or for its quantity if that is all of one category.
    fn refusal<S: Read>(&self, state: &State<S>, now_ms: u64) -> Foreseen {
        match self.items.first().map(|item| item.stock) {
            Some(IssueStock::Seat(_)) => self.refusal_of_seats(state, now_ms),
            Some(first @ IssueStock::Best(wanted)) if self.items.iter().all(|item| item.stock == first) => {
                Ok(self.shortage(state, wanted, now_ms)?.filter(|_| !lock_may_be_due(state, now_ms)))
            }
            _ => Ok(None),
        }
    }

    fn refusal_of_seats<S: Read>(&self, state: &State<S>, now_ms: u64) -> Foreseen {
        let seat = |item: &IssueItem| if let IssueStock::Seat(id) = item.stock { Some(id) } else { None };
        let seats: Option<Vec<TicketId>> = self.items.iter().map(seat).collect();
        let Some(first) = seats.as_deref().and_then(first_of) else { return Ok(None) };
        let Some((ticket, refusal)) = taken_ticket(state, None, first, now_ms)? else { return Ok(None) };
        let Some(allocation) = ticket.allocation.filter(|_| ticket.show == Some(self.show)) else { return Ok(None) };
        let is_in_stock = check_in_stock(first, &ticket).is_ok()
            && show(state, self.show)?.is_some_and(|show| show.has_category(allocation.category));
        Ok(is_in_stock.then_some(refusal))
    }

    fn shortage<S: Read>(&self, state: &State<S>, wanted: Option<CategoryId>, now_ms: u64) -> Foreseen {
        let quantity = self.items.len() as u32;
        if let Some(id) = wanted {
            let Some(short) = category(state, id)?.filter(|it| it.largest_order() < quantity) else { return Ok(None) };
            let is_of_show = show(state, self.show)?.is_some_and(|show| show.categories.contains(&id));
            return Ok(is_of_show.then(|| best_available::shortage(quantity, std::iter::once(&short))));
        }
        let Some(show) = show(state, self.show)? else { return Ok(None) };
        let all = categories(state, &show)?;
        let all: Vec<_> = all.iter().map(|(id, category)| (*id, category)).collect();
        let Ok(open) = best_available::preferred(&Preference::Best, &all) else { return Ok(None) };
        let is_offered = |category: &&Category| !category.code_only && !show.is_after_slot(category.slot, now_ms);
        let mut open = open.iter().map(|(_, category)| *category).filter(is_offered);
        let refusal = best_available::shortage(quantity, open.clone());
        Ok(open.all(|category| category.largest_order() < quantity).then_some(refusal))
    }

    /// Returns whether the command passes all checks before that of the stock, and releases no hold.
    fn reaches_stock<S: Read>(&self, state: &State<S>, staff: Principal) -> Result<bool, StoreError> {
        let show = show(state, self.show)?.filter(|show| show.status == ShowStatus::Published && !show.suspended);
        let Some(organiser) = show.and_then(|show| show.organiser) else { return Ok(false) };
        let external_id = self.tagged.and_then(|tagged| tagged.external_id.as_deref());
        let is_valid = self.items.len() <= ORDER_TICKETS_MAX
            && checked_name(self.name).is_ok()
            && self.email.is_none_or(email::is_plausible)
            && check_external_id(external_id).is_ok();
        let is_open = state.outbox_waiting() < state.meta.policy.outbox_events_hard_max
            && user(state, organiser)?.is_some_and(|account| account.in_good_standing());
        if !is_valid || !is_open || !may(state, staff, organiser, Permission::Issue)? {
            return Ok(false);
        }
        if self.tagged.is_none_or(|tagged| tagged.replaces.is_none()) {
            return Ok(true);
        }
        let Some(external_id) = external_id else { return Ok(false) };
        let earlier = orders_by_external_id(state, self.show, external_id, None, 1)?;
        Ok(earlier.rows.is_empty() && earlier.next.is_none())
    }
}

/// Returns the account of a session or a key, and for whom it works, if the ledger would accept its command.
fn accepted_sender<S: Read>(
    state: &State<S>,
    actor: &Actor,
    now_ms: u64,
) -> Result<Option<(User, Workplace)>, StoreError> {
    let account = actor.user().map_or(Ok(None), |id| user(state, id))?;
    let Some(account) = account.filter(|account| account.in_good_standing()) else { return Ok(None) };
    let workplace = match actor {
        Actor::ApiKey(holder) => {
            return Ok(api_key(state, holder.user, holder.key)?.map(|key| (account, key.workplace())));
        }
        Actor::ForOrganiser { organiser, .. } | Actor::InLanguage { organiser: Some(organiser), .. } => {
            Workplace::Named(*organiser)
        }
        _ => Workplace::Chosen,
    };
    let Some(signed_in) = actor.signed_in() else { return Ok(None) };
    let row = session(state, signed_in.user, signed_in.session)?;
    Ok(row.filter(|row| account.accepts(signed_in, row, state.meta.version, now_ms)).map(|_| (account, workplace)))
}

/// Returns whether a command's idempotency key would record this refusal, repeat an earlier outcome, or be rejected.
fn key_needs_log<S: Read>(
    state: &State<S>,
    submitted: &Submitted,
    (sender, account): (UserId, &User),
    refusal: &Refusal,
) -> Result<bool, StoreError> {
    let Some(key) = &submitted.idempotency else { return Ok(false) };
    // Version 1 would record this one, and clients rely on retrying it with the same key.
    let is_reserved = matches!(refusal, Refusal::TicketReserved { .. });
    Ok(!(is_reserved || may_be_tried_again(refusal, state.meta.version))
        || !(1..=IDEMPOTENCY_KEY_BYTES_MAX).contains(&key.key.len())
        || account.idempotency_records >= state.meta.policy.idempotency_keys_per_user_max
        || is_remembered(state, sender, &key.key)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{IdempotencyKey, Seen, Wanted};
    use crate::market::{Market, OPENING_MS};
    use crate::storage::store::MemoryStore;

    fn refusal(state: &State<MemoryStore>, buyer: &Actor, key: Option<&str>, ticket: TicketId) -> Option<Refusal> {
        let submitted = Submitted {
            actor: buyer.clone(),
            idempotency: key.map(|key| IdempotencyKey { key: key.into(), request_hash: 0 }),
            command: Command::PlaceOrder { tickets: vec![Wanted { ticket, seen: Seen::Nothing }] },
        };
        early_refusal(state, &submitted, state.meta().now_ms).expect("a store in memory")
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
