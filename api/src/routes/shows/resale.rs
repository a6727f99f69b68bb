//! The tickets that a show's buyers offer for resale.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::query;
use holdfast_model::tickets::TicketView;

use super::visibility::{found, visible};
use crate::app::App;
use crate::extract::paging::Paging;
use crate::extract::{PageQuery, PathText};
use crate::routes::tickets::Views;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;

/// `GET /api/shows/:id/resale`: returns the listings of a show that can be bought now, the cheapest first. They are not
/// in the show's counts, and are ordered by their ids with `POST /api/orders`.
#[utoipa::path(
    get, path = "/api/shows/{id}/resale", tag = "shows", params(PageQuery),
    responses((status = 200, description = "A page of tickets, each with `resaleOf`", body = Vec<TicketView>))
)]
pub async fn resale_offers(
    State(app): State<App>,
    PathText(id): PathText,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let now_ms = found(listing.read_first(&app, |state| visible(state, id, None)).await?)?.now_ms;
    let seen = listing.read(&app, |state, after, limit| query::resale_offers(state, id, now_ms, after, limit)).await?;
    let views = Views::new(seen.version, seen.now_ms);
    Ok(listing.respond(&seen, |(id, ticket)| views.of(*id, ticket)))
}
