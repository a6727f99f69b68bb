//! The free seats of a seat map, which the pages' script polls. A response has one character for each seat on the page,
//! comes from the node's cache, and is the same for all visitors. So it depends neither on the size of the venue nor on
//! the number of viewers, and a shared cache may store it.

use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use http::{StatusCode, Uri, header};

use super::plan_cache::{PlanCache, Seating};
use super::view::View;
use crate::client::api::Api;
use crate::ui::state::Pages;

/// `GET /shows/{id}/seats/free`: returns the fingerprint of the page's seats, a space, and `1` or `0` for each.
pub async fn free_seats(State(pages): State<Pages>, Path(id): Path<String>, uri: Uri) -> Response {
    respond(&pages, id.parse().ok().map(Seating::Show), &uri).await
}

/// `GET /seasons/{id}/free`
pub async fn free_seats_of_season(State(pages): State<Pages>, Path(id): Path<String>, uri: Uri) -> Response {
    respond(&pages, id.parse().ok().map(Seating::Season), &uri).await
}

async fn respond(pages: &Pages, seating: Option<Seating>, uri: &Uri) -> Response {
    let Query(view) = Query::<View>::try_from_uri(uri).unwrap_or_default();
    let Some(seating) = seating else { return StatusCode::BAD_REQUEST.into_response() };
    let api = Api::anonymous(pages.api.clone()).local();
    let plan = match pages.cache::<PlanCache>().plan(&api, seating, view.section.as_deref()).await {
        Ok(plan) => plan,
        Err(error) => return error.status.into_response(),
    };
    let Some(part) = plan.parts.get(view.part) else { return StatusCode::NOT_FOUND.into_response() };
    ([(header::CACHE_CONTROL, "public, max-age=1")], format!("{} {}", part.fingerprint, part.free)).into_response()
}
