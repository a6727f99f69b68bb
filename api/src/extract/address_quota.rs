//! The quotas of an IP address, which a node checks before it proposes a command: the ledger knows no addresses.

use holdfast_ledger::command::Command;
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::entities::{Holding, Show};
use holdfast_ledger::id::{ShowId, TicketId, UserId};
use holdfast_ledger::limits::PARTY_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use super::session::Caller;
use super::{Limited, idempotency};
use crate::app::address_locks::{Claim, Exceeded, Reservation};
use crate::app::limits::Peer;
use crate::app::{App, Done, Ledger, RefusedCommand};
use crate::wire::error::ApiError;

/// The maximum number of tickets that guests at one IP address may hold, unless the cluster sets its own limit.
const GUEST_LOCKS_PER_ADDRESS_MAX: u32 = 200;
/// The `Retry-After` of a request beyond a limit on tickets, in seconds.
const RETRY_AFTER_S: u64 = 10;

/// Proposes a command that locks tickets or waits for them, as [`idempotency::once`] does. Returns 429 if the caller's
/// address would have too many.
pub async fn propose(
    app: &App,
    caller: &Caller,
    Limited(peer): Limited,
    headers: &HeaderMap,
    command: Command,
) -> Result<Result<Done, RefusedCommand>, ApiError> {
    let (user, mut _reservation) = (caller.signed_in.user, None);
    if let Some(peer) = peer
        && let Some(claim) = app.read(Consistency::Stale, |state| claim(state, user, &command)).await?.value
    {
        match reserve(app, peer, claim).await? {
            Ok(reservation) => _reservation = Some(reservation),
            // A retry locks nothing new, and must get the original response.
            Err(_) if is_retry(app, user, headers, Consistency::Linearizable).await? => {}
            Err(exceeded) => return Err(rejection(exceeded)),
        }
    }
    idempotency::once(app, caller, headers, command).await
}

/// Counts a claim against its address. A show's share takes all its categories to compute, so that is done only for an
/// address that exceeds the smallest share.
async fn reserve(app: &App, peer: Peer, mut claim: Claim) -> Result<Result<Reservation<'_>, Exceeded>, ApiError> {
    if let Some(reservation) = app.address_locks.reserve_at_once(peer, &claim) {
        return Ok(Ok(reservation));
    }
    let widen = |state: &Ledger| {
        let percent = share_percent(state)?;
        for (tickets, max) in &mut claim.tickets {
            let limited = tickets.show.zip(percent);
            *max = limited.map(|(show, percent)| share(state, show, percent, tickets.is_awaited)).transpose()?;
        }
        Ok(())
    };
    app.node.read(Consistency::Stale, widen).await?;
    Ok(app.address_locks.reserve(&app.node, peer, &claim).await?)
}

/// Counts a request that sends an email to an address of the caller's choice. Returns 429 above the limit.
pub async fn take_email(app: &App, Limited(peer): Limited) -> Result<(), ApiError> {
    let Some(peer) = peer else { return Ok(()) };
    let quotas = app.read(Consistency::Stale, query::visitor_quotas).await?.value;
    quotas.emails_per_address_max.map_or(Ok(()), |max| app.limiter.emails(peer, max).check())
}

/// Like [`take_email`], for a request whose command has its `Idempotency-Key`. A retry sends no email, and uses none.
pub async fn take_email_once(
    app: &App,
    caller: &Caller,
    limited: Limited,
    headers: &HeaderMap,
) -> Result<(), ApiError> {
    let user = caller.signed_in.user;
    if limited.0.is_none() || is_retry(app, user, headers, Consistency::Stale).await? {
        return Ok(());
    }
    match take_email(app, limited).await {
        // This node may not have applied the first attempt yet.
        Err(_) if is_retry(app, user, headers, Consistency::Linearizable).await? => Ok(()),
        taken => taken,
    }
}

/// Returns the address against which the emails of a show's box office count: none for the staff of an
/// organiser whom an operator has approved.
pub async fn of_box_office(app: &App, caller: &Caller, limited: Limited, show: ShowId) -> Result<Limited, ApiError> {
    let read = |state: &Ledger| issues_for_approved(state, caller, query::show(state, show)?.as_ref());
    let is_exempt = limited.0.is_some() && app.read(Consistency::Stale, read).await?.value;
    Ok(if is_exempt { Limited(None) } else { limited })
}

/// Returns whether the caller is on the staff of a show whose organiser an operator has approved.
pub async fn is_approved(app: &App, caller: &Caller, show: &Show) -> Result<bool, ApiError> {
    Ok(app.read(Consistency::Stale, |state| issues_for_approved(state, caller, Some(show))).await?.value)
}

fn issues_for_approved(state: &Ledger, caller: &Caller, show: Option<&Show>) -> Result<bool, StoreError> {
    let organiser = show.and_then(|show| show.organiser);
    organiser.map_or(Ok(false), |organiser| query::issues_for_approved(state, caller.principal(), organiser))
}

async fn is_retry(app: &App, user: UserId, headers: &HeaderMap, consistency: Consistency) -> Result<bool, ApiError> {
    let Some(key) = idempotency::key(headers, &[])? else { return Ok(false) };
    Ok(app.read(consistency, |state| query::is_remembered(state, user, &key.key)).await?.value)
}

/// Returns what a command would add to its address, with the smallest share of each show; `None` if no limit applies to it.
fn claim(state: &Ledger, id: UserId, command: &Command) -> Result<Option<Claim>, StoreError> {
    // A follower may not have a new guest yet.
    let (is_verified, is_guest) = query::user(state, id)?.map_or((false, true), |it| (it.verified, it.guest.is_some()));
    let unverified_max = state.quotas()?.locks_per_address_max.or(is_guest.then_some(GUEST_LOCKS_PER_ADDRESS_MAX));
    let unverified_max = unverified_max.filter(|_| !is_verified);
    let percent = share_percent(state)?;
    if unverified_max.is_none() && percent.is_none() {
        return Ok(None);
    }
    let mut claim = Claim { user: id, is_verified, tickets: Vec::new(), unverified_max };
    add_tickets(state, &mut claim, command)?;
    for (tickets, max) in &mut claim.tickets {
        *max = tickets.show.and(percent).map(|_| PARTY_MAX as u32);
    }
    Ok(Some(claim).filter(|claim| !claim.tickets.is_empty()))
}

fn share_percent(state: &Ledger) -> Result<Option<u32>, StoreError> {
    Ok(query::visitor_quotas(state)?.show_percent_per_address_max.filter(|percent| *percent < 100))
}

fn add_tickets(state: &Ledger, claim: &mut Claim, command: &Command) -> Result<(), StoreError> {
    if let Some(order) = OrderRequest::of(command) {
        if let OrderItems::Seats(seats) | OrderItems::Mixed(seats, _) = &order.items {
            seats.iter().try_for_each(|seat| add_seat(state, claim, seat.wanted.ticket))?;
        }
        if let OrderItems::Parties(parties) | OrderItems::Mixed(_, parties) = &order.items {
            parties.iter().for_each(|it| claim.add(Some(it.show), it.quantity, false));
        }
        return Ok(());
    }
    match command {
        Command::JoinWaitingList { category, quantity } => {
            let before = query::waiting_party(state, claim.user, *category)?.map_or(0, |party| party.quantity);
            claim.add(query::category(state, *category)?.map(|it| it.show), quantity.saturating_sub(before), true);
        }
        Command::JoinLine { ticket } => {
            let is_new = query::line_position(state, claim.user, *ticket)?.is_none();
            claim.add(query::ticket(state, *ticket)?.and_then(|ticket| ticket.show), is_new.into(), true);
        }
        Command::PlaceSeasonOrder { order, .. } => {
            let dates = query::season(state, order.season, state.meta().now_ms)?;
            let first = dates.and_then(|dates| Some(dates.coming_shows().next()?.0));
            claim.add(first, order.seats.len() as u32, false);
        }
        other => unreachable!("only commands that lead to a lock are counted, not {other:?}"),
    }
    Ok(())
}

fn add_seat(state: &Ledger, claim: &mut Claim, id: TicketId) -> Result<(), StoreError> {
    match query::ticket(state, id)? {
        // The buyer's place in the line is counted already.
        Some(ticket) if matches!(ticket.holding, Holding::Offered { user, .. } if user == claim.user) => {}
        ticket => claim.add(ticket.and_then(|ticket| ticket.show), 1, false),
    }
    Ok(())
}

/// Returns the tickets of a show that one address may have: a share of those that are unsold, but at least one party.
/// People wait for a show that is sold out, so their share is one of all tickets.
fn share(state: &Ledger, id: ShowId, percent: u32, is_awaited: bool) -> Result<u32, StoreError> {
    let mut stocks = Vec::new();
    if let Some(show) = query::show(state, id)? {
        stocks.push(show.stock_of(query::categories(state, &show)?.iter().map(|(_, category)| category), |_| true));
        stocks.push(show.stock);
    }
    let counted = stocks.iter().map(|stock| if is_awaited { stock.live() } else { stock.free + stock.locked });
    let share = counted.map(u64::from).sum::<u64>() * u64::from(percent) / 100;
    Ok(u32::try_from(share).unwrap_or(u32::MAX).max(PARTY_MAX as u32))
}

fn rejection(exceeded: Exceeded) -> ApiError {
    let (max, message) = match exceeded {
        Exceeded::Unverified(max) => (
            max,
            format!(
                "Guests and unverified accounts may hold {max} unpaid tickets from one network address. \
                 Try again soon, or sign in with a verified email address"
            ),
        ),
        Exceeded::UnverifiedPlaces(max) => (
            max,
            format!(
                "Unverified accounts may wait for {max} tickets from one network address. \
                 Verify your email address, and try again"
            ),
        ),
        Exceeded::Show(max) => (
            max,
            format!(
                "People on one network may hold or wait for {max} tickets of this show at a time. \
                 Try again soon, or use another network, such as mobile data"
            ),
        ),
    };
    ApiError::over_limit("too_many_locks_from_address", message, RETRY_AFTER_S).member("max", &max)
}
