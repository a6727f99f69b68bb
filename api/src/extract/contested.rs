//! Early rejection, without a log entry, of orders and holds whose tickets others have.
//!
//! When everybody wants the same tickets, most lose. A linearizable read is enough to reject them, so they do not delay
//! buyers of other tickets.

use holdfast_ledger::command::{Actor, Command, Seen, Submitted, Wanted, WantedSeat};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger, RefusedCommand};

/// Returns a refusal in a state, at a time.
type Check<'a> = dyn Fn(&Ledger, u64) -> Result<Option<Refusal>, StoreError> + Sync + 'a;

/// Returns the refusal of a command that locks tickets or waits for them, if it is certain.
pub async fn refusal(app: &App, submitted: &Submitted) -> Option<RefusedCommand> {
    let Submitted { actor, idempotency, command } = submitted;
    let is_of_staff = matches!(command, Command::IssueTickets(_) | Command::IssueOrHold { .. });
    if !is_of_staff && !matches!(command, Command::JoinWaitingList { .. }) && OrderRequest::of(command).is_none() {
        return None;
    }
    let buyer = actor.user().filter(|_| !is_of_staff && !matches!(actor, Actor::ApiKey(_)));
    let key = idempotency.as_ref().map(|key| key.key.as_str());
    let check = |state: &Ledger, now_ms: u64| {
        if let Some(buyer) = buyer
            && let Some(refusal) = query::refusal_without_pass(state, buyer, key, command, now_ms)?
        {
            return Ok(Some(refusal));
        }
        query::early_refusal(state, submitted, now_ms)
    };
    confirmed(app, &check).await
}

/// Returns why a visitor would not get these tickets as a new guest, so that no guest is created for nothing.
pub async fn refusal_of_newcomer(app: &App, request: &OrderRequest<'_>) -> Option<RefusedCommand> {
    confirmed(app, &|state: &Ledger, now_ms: u64| query::refusal_of_newcomer(state, request, now_ms)).await
}

/// Like [`refusal_of_newcomer`], for chosen tickets.
pub async fn refusal_of_tickets(app: &App, tickets: &[TicketId]) -> Option<RefusedCommand> {
    let seat = |id: &TicketId| WantedSeat { wanted: Wanted { ticket: *id, seen: Seen::Nothing }, price_name: None };
    let items = OrderItems::Seats(tickets.iter().map(seat).collect());
    refusal_of_newcomer(app, &OrderRequest { items, code: None, replaces: false, has_standard_prices: false }).await
}

/// Returns whether somebody has one of an order's tickets, as far as this node knows.
pub fn is_any_taken(app: &App, tickets: &[TicketId]) -> bool {
    let is_taken = |id: &TicketId| {
        let refusal = app.node.read_now(|state| query::refusal_of_ticket(state, None, *id, state.meta().now_ms));
        refusal.is_ok_and(|refusal| refusal.is_some())
    };
    tickets.iter().take(ORDER_TICKETS_MAX).any(is_taken)
}

/// Returns the refusal that `check` finds in this node's state, if a linearizable read confirms it.
async fn confirmed(app: &App, check: &Check<'_>) -> Option<RefusedCommand> {
    // A local read is cheap, and usually shows that the tickets are free.
    let local = app.read(Consistency::Stale, |state| certain(app, state, check)).await.ok()?;
    let (refusal, index) = (local.value?, local.index);
    // If no entry has followed, that state was current already.
    let again = |state: &Ledger| (state.meta().index != index).then(|| certain(app, state, check)).transpose();
    let read = app.read(Consistency::Linearizable, again).await.ok()?;
    match read.value {
        None => Some(RefusedCommand::new(refusal, local.now_ms, index)),
        Some(refusal) => Some(RefusedCommand::new(refusal?, read.now_ms, read.index)),
    }
}

/// Returns the refusal that `check` finds, unless the leader's clock could decide otherwise.
///
/// Tickets stay taken until an entry frees them. But a price begins and a pass ends without one, so such a refusal must
/// hold at every time that the leader could give the command.
fn certain(app: &App, state: &Ledger, check: &Check<'_>) -> Result<Option<Refusal>, StoreError> {
    let has_time = app.node.agreed_time_ms() > 0;
    let time = app.time_of(state);
    let refusal = check(state, time.now_ms)?;
    if !matches!(refusal, Some(Refusal::Price(_) | Refusal::AboveMaxPrice { .. } | Refusal::Room(_))) {
        return Ok(refusal);
    }
    let latest_ms = time.now_ms + app.node.agreed_time_error_ms();
    let holds = has_time && check(state, time.earliest_ms)? == refusal && check(state, latest_ms)? == refusal;
    Ok(refusal.filter(|_| holds))
}
