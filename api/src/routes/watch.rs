//! Watching a ticket: its watchers get an email when the price changes.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query;
use holdfast_model::tickets::{TicketView, Watching};
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, PathText, ReadQuery, idempotency};
use crate::routes::tickets::Views;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::Read, Load::Exempt)
        .route(routes!(watch), Need::Buy, Load::Begin)
        .takes_if_match()
        .errors(&["managed_by_show own_ticket ticket_sold ticket_withdrawn too_many_watchers too_many_watches"])
        .route(routes!(unwatch), Need::Buy, Load::Exempt)
        .takes_if_match()
        .route(routes!(list), Need::Read, Load::Exempt)
}

/// `GET /api/tickets/:id/watch`: returns whether the caller watches it.
#[utoipa::path(
    get, path = "/api/tickets/{id}/watch", tag = "tickets", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "Whether the caller watches it", body = Watching))
)]
async fn show(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: TicketId = path_id(&id, "id")?;
    let user = caller.signed_in.user;
    let find = |state: &_| {
        Ok((super::shows::visible_ticket(state, id, Some(&caller))?.is_some(), query::is_watching(state, user, id)?))
    };
    let seen = app.read(freshness, find).await?;
    match seen.value {
        (true, watching) => Ok(json(StatusCode::OK, &Watching { watching }, seen.index)),
        (false, _) => Err(ApiError::not_found("ticket_not_found").log_index(seen.index)),
    }
}

/// `POST /api/tickets/:id/watch`: sends the caller an email when the price changes. A repeated request changes nothing.
#[utoipa::path(
    post, path = "/api/tickets/{id}/watch", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 204, description = "Watched"),
        (status = 409, description = "The ticket or the caller has reached the limit of watches", body = Problem),
        (status = 410, description = "A ticket was taken off sale", body = Problem),
    )
)]
async fn watch(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    act(&app, &caller, &headers, Command::WatchTicket { ticket }).await
}

/// `DELETE /api/tickets/:id/watch`: stops watching the ticket.
#[utoipa::path(
    delete, path = "/api/tickets/{id}/watch", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses((status = 204, description = "Not watched"))
)]
async fn unwatch(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    act(&app, &caller, &headers, Command::UnwatchTicket { ticket }).await
}

async fn act(app: &App, caller: &Caller, headers: &HeaderMap, command: Command) -> Result<Response, ApiError> {
    let done = idempotency::once(app, caller, headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}

/// `GET /api/watches`: returns the tickets that the caller watches, newest first.
#[utoipa::path(
    get, path = "/api/watches", tag = "tickets", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "The tickets", body = Vec<TicketView>))
)]
async fn list(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let user = caller.signed_in.user;
    let find = |state: &Ledger, after: Option<&query::Cursor>, limit| {
        let query::Page { rows, next } = query::watches_of_user(state, user, after, limit)?;
        let rows = rows.into_iter().map(|row| Ok((row.0, super::shows::as_seen_by(state, row, Some(&caller))?)));
        Ok(query::Page { rows: rows.collect::<Result<_, _>>()?, next })
    };
    let seen = listing.read(&app, find).await?;
    let views = Views::new(seen.version, seen.now_ms);
    Ok(listing.respond(&seen, |(id, ticket)| views.of(*id, ticket)))
}
