//! Proposes an edit of a ticket. Its title, place and time can be corrected while a buyer has it.

use holdfast_ledger::command::{Edit, TicketEdit};
use holdfast_ledger::entities::{Permission, Ticket};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use super::timing::outdated_sale_end;
use crate::app::{App, Done, Ledger};
use crate::extract::idempotency;
use crate::extract::session::Caller;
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
    Ok(idempotency::once(app, caller, headers, Edit::Ticket(edit).into_command()).await??)
}

/// Returns 400 if the edit moves the event to before the unchanged end of the sale.
fn check_sale_end(edit: &TicketEdit, ticket: &Ticket) -> Result<(), ApiError> {
    let (details, timing) = (edit.details.applied(&ticket.details), edit.timing.applied(&ticket.timing, false));
    outdated_sale_end(&ticket.details, &details, &timing)
        .map_or(Ok(()), |error| Err(FieldErrors::one(error).into_error()))
}
