//! The history of an entity: its changes, each with the index of the log entry that made it.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::Change;
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::query::{self, Cursor};
use holdfast_model::tickets::ChangeView;

use crate::app::{App, Ledger, Reading};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::paging::Paging;
use crate::extract::session::Identity;
use crate::extract::{PageQuery, PathText};
use crate::routes::orders::owned;
use crate::routes::shows::visible_ticket;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(of_ticket), Need::Read, Load::Exempt)
        .route(routes!(of_order), Need::Read, Load::Exempt)
        .original()
}

/// `GET /api/tickets/:id/history`: returns the changes of a ticket.
#[utoipa::path(
    get, path = "/api/tickets/{id}/history", tag = "tickets", params(PageQuery),
    responses((status = 200, description = "The changes", body = Vec<ChangeView>))
)]
async fn of_ticket(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    listing: Paging,
) -> Result<Response, ApiError> {
    let id: TicketId = path_id(&id, "id")?;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        Ok((visible_ticket(state, id, identity.caller())?.is_some(), query::history(state, id.0, after, limit)?))
    };
    let Reading { value: (exists, page), index, .. } = listing.read(&app, find).await?;
    if !exists {
        return Err(ApiError::not_found("ticket_not_found").log_index(index));
    }
    Ok(listing.respond_with_page(&page, index, view))
}

/// `GET /api/orders/:orderId/history`: returns the changes of the caller's own order.
#[utoipa::path(
    get, path = "/api/orders/{id}/history", tag = "orders", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "The changes", body = Vec<ChangeView>))
)]
async fn of_order(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    listing: Paging,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        Ok((query::order(state, id)?, query::history(state, id.0, after, limit)?))
    };
    let Reading { value: (order, page), index, .. } = listing.read(&app, find).await?;
    owned(order, &caller, index)?;
    Ok(listing.respond_with_page(&page, index, view))
}

pub fn view((version, change): &(u64, Change)) -> ChangeView {
    ChangeView {
        version: *version,
        event: change.event_type.name().into(),
        log_index: change.index,
        time: rfc3339(change.time_ms),
        order_id: change.order,
    }
}
