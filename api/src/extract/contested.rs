//! Early rejection, without a log entry, of orders for a ticket that is taken or for a party that a show cannot seat.
//!
//! When everybody wants the same ticket, all but one lose. A linearizable read is enough to reject them, so they do not
//! delay buyers of other tickets.

use holdfast_ledger::command::{Command, IdempotencyKey};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use super::session::Caller;
use crate::app::{App, Ledger, RefusedCommand};

/// Returns the refusal of an order for one ticket or for a party, if it is certain.
pub async fn refusal(
    app: &App,
    caller: &Caller,
    key: Option<&IdempotencyKey>,
    command: &Command,
) -> Option<RefusedCommand> {
    let order = &OrderRequest::of(command);
    if caller.is_program() || order.is_none() && !matches!(command, Command::JoinWaitingList { .. }) {
        return None;
    }
    let key = key.map(|key| key.key.as_str());
    let check = |now_ms: u64| {
        move |state: &Ledger| {
            let now_ms = now_ms.max(state.meta().now_ms);
            if let Some(refusal) = query::refusal_without_pass(state, caller.signed_in.user, key, command, now_ms)? {
                return Ok(Some(refusal));
            }
            let Some(OrderRequest { items, code, replaces, has_standard_prices }) = order else { return Ok(None) };
            // The orders that it replaces may hold the very tickets.
            if *replaces && may_hold_tickets(state, caller)? {
                return Ok(None);
            }
            match items {
                OrderItems::Seats(seats) if seats.len() == 1 && seats[0].price_name.is_none() => {
                    query::refusal_of_order(state, &caller.signed_in, key, &seats[0].wanted, now_ms)
                }
                OrderItems::Parties(parties) if parties.len() == 1 && !has_standard_prices => {
                    query::refusal_of_party(state, &caller.signed_in, key, (&parties[0], *code), now_ms)
                }
                _ => Ok(None),
            }
        }
    };
    // A local read is cheap, and usually shows that the ticket is free.
    let local = app.read(Consistency::Stale, check(0)).await.ok()?;
    local.value?;
    let read = app.read(Consistency::Linearizable, check(local.now_ms)).await.ok()?;
    Some(RefusedCommand::new(read.value?, read.now_ms, read.index))
}

fn may_hold_tickets(state: &Ledger, caller: &Caller) -> Result<bool, StoreError> {
    let user = query::user(state, caller.signed_in.user)?;
    Ok(user.is_some_and(|user| user.locks_live > 0 || !user.companions().is_empty()))
}
