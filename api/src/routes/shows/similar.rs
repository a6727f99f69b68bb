//! The shows that may be the event which a seller describes.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_ledger::outcome::Closed;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::shows::ShowView;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::matching::Search;
use super::view::{StockedShow, show_view};
use crate::app::{App, Ledger};
use crate::extract::{Fresh, QueryOf, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::headers::json;
use crate::wire::shapes::Time;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct SimilarQuery {
    name: String,
    venue: Option<String>,
    #[param(value_type = Time)]
    starts_at: String,
}

/// `GET /api/shows/similar`: returns up to five listed shows that start within 18 hours of an event, and share words of
/// its name or venue. The most similar comes first. Ask before a ticket creates a second show for the same event.
#[utoipa::path(
    get, path = "/api/shows/similar", tag = "shows", security((), ("session" = [])), params(SimilarQuery, ReadQuery),
    responses((status = 200, description = "The shows", body = Vec<ShowView>))
)]
pub async fn similar_shows(
    State(app): State<App>,
    QueryOf(asked): QueryOf<SimilarQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let invalid = || ApiError::bad_field("startsAt", "invalid", "Must be a time such as 2027-07-25T19:10:00Z");
    let starts_ms = parse_rfc3339(&asked.starts_at).ok_or_else(invalid)?;
    let telling = |text: &str| Search::new(text).map(|search| search.text()).unwrap_or_default();
    let (name, venue) = (telling(&asked.name), telling(asked.venue.as_deref().unwrap_or_default()));
    let read = |state: &Ledger| -> Result<Vec<_>, StoreError> {
        let shows = query::similar_shows(state, &name, &venue, starts_ms)?;
        shows.into_iter().map(|(id, show)| StockedShow::read(&app, state, id, show)).collect()
    };
    let seen = app.read(freshness, read).await?;
    let shows = seen.value.iter().filter(|show| show.availability.closed != Some(Closed::Organiser));
    Ok(json(StatusCode::OK, &shows.map(show_view).collect::<Vec<_>>(), seen.index))
}
