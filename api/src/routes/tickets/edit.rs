//! Proposes an edit of a ticket. Since cluster version 2 its title, place and time can be corrected while a buyer has it.

use holdfast_ledger::command::{Edit, TicketEdit};
use holdfast_ledger::entities::{Permission, Ticket};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use super::timing::{self, outdated_sale_end};
use super::versioned::Versioned;
use crate::app::{App, Done, Ledger};
use crate::extract::session::Caller;
use crate::extract::{change, idempotency};
use crate::versions;
use crate::wire::error::ApiError;
use crate::wire::fields::FieldErrors;

pub async fn propose(app: &App, caller: &Caller, headers: &HeaderMap, edit: TicketEdit) -> Result<Done, ApiError> {
    let find = |state: &Ledger| {
        let Some(ticket) = query::ticket(state, edit.ticket)? else { return Ok(None) };
        Ok(Some((query::may(state, caller.principal(), ticket.seller, Permission::Shows)?, ticket)))
    };
    let seen = app.read(Consistency::Linearizable, find).await?;
    if let Some((true, ticket)) = &seen.value {
        check_sale_end(&edit, ticket)?;
    }
    let saved = seen.value.filter(|_| !versions::has_edits(seen.version));
    let done = match saved {
        Some((is_own, ticket)) => {
            let (first, second) = (edit.plain(&ticket), edit.revision(&ticket).filter(|_| is_own));
            Versioned { first, second, extra_identity: timing::identity(&[&edit.timing]) }
                .once(app, caller, headers)
                .await?
        }
        None => {
            let command = change::command(app, caller, Edit::Ticket(edit)).await?;
            idempotency::once(app, caller, headers, command).await?
        }
    };
    Ok(done?)
}

/// Returns 400 if the edit moves the event to before the unchanged end of the sale.
fn check_sale_end(edit: &TicketEdit, ticket: &Ticket) -> Result<(), ApiError> {
    let (details, timing) = (edit.details.applied(&ticket.details), edit.timing.applied(&ticket.timing, false));
    outdated_sale_end(&ticket.details, &details, &timing)
        .map_or(Ok(()), |error| Err(FieldErrors::one(error).into_error()))
}
