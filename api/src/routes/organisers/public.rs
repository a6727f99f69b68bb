//! An organiser as everybody sees them.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::SellerView;
use http::StatusCode;

use super::views::public_profile;
use crate::app::{App, Ledger};
use crate::extract::{Fresh, PathText, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

/// Returns whether a published show already tells buyers about the organiser. Their first page of shows counts, and
/// that of the coming ones.
fn has_published(state: &Ledger, organiser: UserId) -> Result<bool, StoreError> {
    for from_ms in [state.meta().now_ms, 0] {
        let shows = query::shows_of_seller(state, organiser, from_ms, None, PAGE_ROWS_MAX)?.rows;
        if shows.iter().any(|(_, show)| show.organiser == Some(organiser) && show.is_listed()) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// `GET /api/organisers/:id`: returns the name, logo and legal details of an organiser who has a profile and has
/// published a show. `GET /api/shows?organiser=` has their coming shows.
#[utoipa::path(
    get, path = "/api/organisers/{id}", tag = "organisers", security(()), params(ReadQuery),
    responses(
        (status = 200, description = "The organiser", body = SellerView),
        (status = 404, description = "There is no such organiser", body = Problem),
    )
)]
pub async fn show_organiser(
    State(app): State<App>,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: UserId = path_id(&id, "id")?;
    let read = |state: &Ledger| {
        let is_public =
            query::user(state, id)?.is_some_and(|user| user.in_good_standing()) && has_published(state, id)?;
        if is_public { public_profile(state, id) } else { Ok(None) }
    };
    let seen = app.read(freshness, read).await?;
    let organiser = seen.value.ok_or_else(|| ApiError::not_found("user_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &organiser, seen.index))
}
