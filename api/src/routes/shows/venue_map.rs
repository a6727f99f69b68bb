//! The map of a show's venue: its shape, its picture, and changes to where its seats are drawn.

use std::collections::HashMap;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, SegmentPoints};
use holdfast_ledger::entities::{Show, ShowStatus, VenuePicture};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::query;
use holdfast_model::seat_maps::{MapView, VenuePictureView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;
use xxhash_rust::xxh3::xxh3_64;

use super::picture::ROWS_PER_PICTURE;
use super::plan::stock::{ShowStock, number_of};
use super::productions::coming_dates;
use super::seats::place_seats;
use super::transcode::{UPLOAD_BYTES_MAX, venue_picture};
use super::visibility::{found, own_show, pictured_show, visible};
use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, Limited, PathText, QueryOf, ReadQuery, body, precondition};
use crate::wire::error::code_groups::ALL_DATES;
use crate::wire::error::{ApiError, FieldError};
use crate::wire::fields::path_id;
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::{File, Problem};

/// Reading this many seats counts as one added seat against the account's rate limit.
const READ_PER_ROW: usize = 100;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::SellOrRead, Load::Exempt)
        .route(routes!(picture), Need::SellOrRead, Load::Exempt)
        .errors(&["file_not_found"])
        .route(routes!(put_picture), Need::Sell, Load::Exempt)
        .route(routes!(remove_picture), Need::Sell, Load::Exempt)
        .route(routes!(remove_positions), Need::Sell, Load::Exempt)
        .errors(&["show_cancelled"])
        .route(routes!(apply), Need::Sell, Load::Exempt)
        .errors(&["show_cancelled", ALL_DATES])
}

/// Returns the value that identifies a picture in its path.
fn tag(venue: &VenuePicture) -> String {
    format!("{:016x}", xxh3_64(&venue.picture.0))
}

async fn saved_picture(app: &App, id: ShowId) -> Result<Option<VenuePicture>, ApiError> {
    Ok(app.read(Consistency::Stale, |state| query::venue_picture(state, id)).await?.value)
}

async fn read_map(app: &App, id: ShowId, row: &Show) -> Result<MapView, ApiError> {
    let first = app.read(Consistency::Stale, |state| query::segments(state, id, None, None, 1)).await?.value;
    let mut map = MapView::default();
    if first.rows.iter().all(|view| !view.seats.placement.points.is_empty()) && row.segments > 0 {
        let segments = ShowStock::read(app, id, row).await?.stock.segments;
        // Buyers wait for this, so it does not queue behind uploads.
        map = holdfast_raft::runtime::blocking(move || MapView::of(&segments)).await;
    }
    let picture = saved_picture(app, id).await?.map(|venue| VenuePictureView {
        path: format!("/api/shows/{id}/map/picture?v={}", tag(&venue)),
        width: venue.width,
        height: venue.height,
    });
    Ok(MapView { picture, ..map })
}

/// `GET /api/shows/:id/map`: returns the outlines of the sections, if the seats have positions, and the venue's picture.
#[utoipa::path(
    get, path = "/api/shows/{id}/map", tag = "shows", security((), ("session" = [])),
    params(ReadQuery), responses((status = 200, description = "The map", body = MapView))
)]
async fn show(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let seen = found(app.read(freshness, |state| visible(state, id, identity.caller())).await?)?;
    if seen.value.organiser.is_none() {
        // An open show has no version to cache its map under.
        return Ok(json(StatusCode::OK, &read_map(&app, id, &seen.value).await?, seen.index));
    }
    // New positions and a new picture raise the version. Seats come with segments, and go with a category.
    let key = format!("{id} {} {} {}", seen.value.version, seen.value.segments, seen.value.past.categories_deleted);
    let map = match app.venue_maps.get(&key) {
        Some(map) => map,
        None => Arc::new(read_map(&app, id, &seen.value).await?),
    };
    app.venue_maps.insert(&key, map.clone());
    Ok(json(StatusCode::OK, &*map, seen.index))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct VenuePictureQuery {
    /// The value in the map's `picture.path`. With the current one, the response may be cached for a year.
    v: Option<String>,
}

/// `GET /api/shows/:id/map/picture`: returns the picture of the venue.
#[utoipa::path(
    get, path = "/api/shows/{id}/map/picture", tag = "shows", security((), ("session" = [])), params(VenuePictureQuery),
    responses((status = 200, description = "The picture", body = File, content_type = "image/jpeg"))
)]
async fn picture(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<VenuePictureQuery>,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let read = |state: &Ledger| {
        let Some(row) = visible(state, id, identity.caller())? else { return Ok(None) };
        Ok(Some((query::venue_picture(state, id)?, row.status)))
    };
    let is_asked = |venue: &Option<VenuePicture>| asked.v.is_some() && venue.as_ref().map(tag) == asked.v;
    let mut seen = app.read(Consistency::Stale, read).await?;
    // Only a node that lacks this picture contacts the leader.
    if !seen.value.as_ref().is_some_and(|(venue, _)| is_asked(venue)) {
        seen = app.read(Consistency::Linearizable, read).await?;
    }
    let (venue, status) = found(seen)?.value;
    let is_lasting = status != ShowStatus::Draft && is_asked(&venue);
    let headers = [
        (header::CONTENT_TYPE, "image/jpeg"),
        (header::CACHE_CONTROL, if is_lasting { "public, max-age=31536000, immutable" } else { "private, no-cache" }),
    ];
    Ok((headers, venue.ok_or_else(|| ApiError::not_found("file_not_found"))?.picture.0).into_response())
}

/// Sets or removes the picture of a venue, and returns the log index.
async fn save(app: &App, caller: &Caller, id: ShowId, venue: Option<VenuePicture>) -> Result<u64, ApiError> {
    Ok(app.propose(caller.actor(), None, Command::PutVenuePicture { show: id, picture: venue }).await??.index)
}

/// `PUT /api/shows/:id/map/picture`: sets the picture of the venue from a file of up to 5 MiB and 25 megapixels. Buyers
/// see it whole, beside the list of sections. An operator sets that of an open show.
#[utoipa::path(
    put, path = "/api/shows/{id}/map/picture", tag = "shows", security(("session" = [])),
    request_body(content(
        (File = "application/octet-stream"), (File = "image/jpeg"), (File = "image/png"), (File = "image/webp"),
    )),
    responses((status = 204, description = "The venue has the picture"))
)]
async fn put_picture(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    upload: Body,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let upload = body::read(upload, UPLOAD_BYTES_MAX).await?;
    pictured_show(&app, &caller, id).await?;
    precondition::check_untagged(&headers)?;
    limited.bulk_rows(&app, &caller, ROWS_PER_PICTURE).await?;
    let venue = app.file_workers.run(Some(caller.signed_in.user), move || venue_picture(&upload)).await??;
    Ok(no_content(save(&app, &caller, id, Some(venue)).await?))
}

/// `DELETE /api/shows/:id/map/picture`: removes the picture of the venue.
#[utoipa::path(
    delete, path = "/api/shows/{id}/map/picture", tag = "shows", security(("session" = [])),
    responses((status = 204, description = "The venue has no picture"))
)]
async fn remove_picture(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    pictured_show(&app, &caller, id).await?;
    precondition::check_untagged(&headers)?;
    Ok(no_content(save(&app, &caller, id, None).await?))
}

/// Reads the seats of a show, and counts that against the caller's rate limit.
async fn read_stock(app: &App, caller: &Caller, limited: Limited, id: ShowId) -> Result<(Show, ShowStock), ApiError> {
    let row = own_show(app, caller, id).await?;
    limited.bulk_rows(app, caller, row.seats as usize / READ_PER_ROW).await?;
    let stock = ShowStock::read(app, id, &row).await?;
    Ok((row, stock))
}

/// `DELETE /api/shows/:id/map/positions`: removes the positions of all seats, which are then drawn by their labels.
/// `POST /api/shows/{id}/plan` sets and corrects positions.
#[utoipa::path(
    delete, path = "/api/shows/{id}/map/positions", tag = "shows", security(("session" = [])),
    responses((status = 204, description = "No seat has a position"))
)]
async fn remove_positions(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let (_, own) = read_stock(&app, &caller, limited, id).await?;
    precondition::check_untagged(&headers)?;
    let placed = own.stock.segments.iter().filter(|segment| segment.has_points());
    let cleared = placed.map(|segment| SegmentPoints { number: number_of(segment), points: Vec::new() }).collect();
    Ok(no_content(place_seats(&app, &caller, limited, id, cleared).await?.max(own.index)))
}

/// `POST /api/shows/:id/map/all-dates`: gives all coming dates of the production this date's positions and picture of
/// the venue. Nothing changes if one of them has other seats. An interrupted request continues when it is sent again.
#[utoipa::path(
    post, path = "/api/shows/{id}/map/all-dates", tag = "shows", security(("session" = [])),
    responses(
        (status = 204, description = "All coming dates have this map"),
        (status = 409, description = "A date has other seats", body = Problem),
    )
)]
async fn apply(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let (row, own) = read_stock(&app, &caller, limited, id).await?;
    precondition::check_untagged(&headers)?;
    let (venue, dates) = (saved_picture(&app, id).await?, coming_dates(&app, id, &row).await?);
    let twins: HashMap<_, _> = own.stock.segments.iter().map(|it| ((&it.section, &it.row, &it.seats), it)).collect();
    let mut index = own.index;
    // The first pass only checks. It keeps nothing, because a stadium has many dates.
    for writes in [false, true] {
        for date in dates.iter().map(|(date, _)| *date) {
            let (_, theirs) = read_stock(&app, &caller, limited, date).await?;
            let mut moved = Vec::new();
            for segment in &theirs.stock.segments {
                let Some(twin) = twins.get(&(&segment.section, &segment.row, &segment.seats)) else {
                    let (starts, place) = (rfc3339(theirs.show.details.starts_ms), segment.place());
                    let message = format!("The date {} has other seats in {place}", &starts.as_str()[..10]);
                    let error =
                        ApiError::new(StatusCode::CONFLICT, vec![FieldError::new("date_rejects_change", message)]);
                    return Err(error.member("showId", &date));
                };
                let differs = twin.points != segment.points;
                moved
                    .extend(differs.then(|| SegmentPoints { number: number_of(segment), points: twin.points.clone() }));
            }
            if writes {
                index = index.max(place_seats(&app, &caller, limited, date, moved).await?);
            }
            if writes && saved_picture(&app, date).await? != venue {
                limited.bulk_rows(&app, &caller, ROWS_PER_PICTURE).await?;
                index = save(&app, &caller, date, venue.clone()).await?;
            }
        }
    }
    Ok(no_content(index))
}
