//! Who may read a show, and who may change it.

use holdfast_ledger::entities::{Permission, Show, ShowStatus, Ticket};
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger, Reading};
use crate::extract::session::Caller;
use crate::wire::error::{ApiError, refused};

/// Returns a show, unless it is somebody else's draft.
pub fn visible(state: &Ledger, id: ShowId, reader: Option<&Caller>) -> Result<Option<Show>, StoreError> {
    query::show(state, id)?.map_or(Ok(None), |show| if_visible(state, show, reader))
}

/// Like [`visible`], for a caller who has the show's row.
pub fn if_visible(state: &Ledger, show: Show, reader: Option<&Caller>) -> Result<Option<Show>, StoreError> {
    let is_visible = match reader {
        _ if show.past.is_deleted => false,
        _ if show.status != ShowStatus::Draft => true,
        Some(reader) => permit(state, reader, &show, Permission::View)?.is_ok(),
        None => false,
    };
    Ok(is_visible.then_some(show))
}

/// Returns why the caller may not do this for the organiser of a show.
pub fn permit(
    state: &Ledger,
    caller: &Caller,
    show: &Show,
    permission: Permission,
) -> Result<Result<(), Refusal>, StoreError> {
    let Some(organiser) = show.organiser else { return Ok(Err(Refusal::NotOwner)) };
    query::permit(state, caller.principal(), organiser, permission)
}

/// Returns a ticket, unless it belongs to somebody else's draft.
pub fn visible_ticket(state: &Ledger, id: TicketId, reader: Option<&Caller>) -> Result<Option<Ticket>, StoreError> {
    let Some(ticket) = query::ticket(state, id)? else { return Ok(None) };
    match ticket.show.filter(|_| ticket.allocation.is_some()) {
        Some(show) => visible(state, show, reader)?.map(|_| as_seen_by(state, (id, ticket), reader)).transpose(),
        None => Ok(Some(ticket)),
    }
}

/// Returns a ticket with its category's standard price in place of a hidden one, except for its buyer and for staff.
pub fn as_seen_by(
    state: &Ledger,
    (id, ticket): (TicketId, Ticket),
    reader: Option<&Caller>,
) -> Result<Ticket, StoreError> {
    let category = ticket.allocation.map(|allocation| allocation.category);
    let Some((title, price_minor)) = query::public_terms(state, id, ticket.holding, category)? else {
        return Ok(ticket);
    };
    let is_told = match reader {
        Some(reader) if ticket.allocation.is_some_and(|it| it.buyer == Some(reader.signed_in.user)) => true,
        Some(reader) => query::may(state, reader.principal(), ticket.seller, Permission::View)?,
        None => false,
    };
    Ok(if is_told { ticket } else { Ticket { title, price_minor, ..ticket } })
}

/// Returns what was read about a show, or 404.
pub fn found<T>(seen: Reading<Option<T>>) -> Result<Reading<T>, ApiError> {
    let Reading { value, index, now_ms, time, extensions_max, version } = seen;
    let value = value.ok_or_else(|| ApiError::not_found("show_not_found").log_index(index))?;
    Ok(Reading { value, index, now_ms, time, extensions_max, version })
}

/// Returns the current state of a show that the caller may change. The ledger checks that again.
pub async fn own_show(app: &App, caller: &Caller, id: ShowId) -> Result<Show, ApiError> {
    let read = |state: &Ledger| {
        let Some(show) = visible(state, id, Some(caller))? else { return Ok(None) };
        Ok(Some(permit(state, caller, &show, Permission::Shows)?.map(|()| show)))
    };
    let seen = found(app.read(Consistency::Linearizable, read).await?)?;
    seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))
}

/// Like [`own_show`], for a change of a picture. An operator makes that for an open show.
pub async fn pictured_show(app: &App, caller: &Caller, id: ShowId) -> Result<Show, ApiError> {
    let read = |state: &Ledger| {
        let is_operator = !caller.is_program()
            && query::user(state, caller.signed_in.user)?.is_some_and(|user| user.roles.operator_admin);
        if is_operator { query::show(state, id) } else { Ok(None) }
    };
    match app.read(Consistency::Linearizable, read).await?.value.filter(|show| show.organiser.is_none()) {
        Some(show) => Ok(show),
        None => own_show(app, caller, id).await,
    }
}
