//! The picture of a show.

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::{Command, NewPicture};
use holdfast_ledger::entities::{PictureSize, Show, ShowStatus};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::query;
use holdfast_model::choices;
use holdfast_model::shows::ShowView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;

use super::details::changed;
use super::productions::{AllDatesQuery, coming_dates};
use super::transcode::{UPLOAD_BYTES_MAX, transcode};
use super::visibility::{found, pictured_show, visible};
use crate::app::{App, Ledger};
use crate::extract::session::{Caller, Identity};
use crate::extract::{Limited, PathText, PathTexts, QueryOf, body, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::RESOURCE_POLICY;
use crate::wire::shapes::{File, IdempotencyParam};

/// A picture counts as this many tickets sent in bulk, which take about as much space in the log.
pub(super) const ROWS_PER_PICTURE: usize = 2_000;

/// `PUT /api/shows/:id/picture`: sets the show's picture from a file of up to 5 MiB and 25 megapixels. It is
/// fitted whole into 16:9. An operator sets that of an open show.
#[utoipa::path(
    put, path = "/api/shows/{id}/picture", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam),
    request_body(content(
        (File = "application/octet-stream"), (File = "image/jpeg"), (File = "image/png"), (File = "image/webp"),
    )),
    responses((status = 200, description = "The show, with the picture", body = ShowView))
)]
pub async fn put(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
    upload: Body,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let upload = body::read(upload, UPLOAD_BYTES_MAX).await?;
    let show = pictured_show(&app, &caller, id).await?;
    limited.bulk_rows(&app, &caller, ROWS_PER_PICTURE).await?;
    let picture = app.file_workers.run(Some(caller.signed_in.user), move || transcode(&upload)).await??;
    if query.is_set() {
        put_on_other_dates(&app, (&caller, limited), (id, &show), Some(&picture)).await?;
    }
    let command = Command::PutPicture { show: id, picture: Some(picture) };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    changed(&app, &caller, StatusCode::OK, id, &done).await
}

/// `DELETE /api/shows/:id/picture`: removes the show's picture.
#[utoipa::path(
    delete, path = "/api/shows/{id}/picture", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam),
    responses((status = 200, description = "The show, without a picture", body = ShowView))
)]
pub async fn remove(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let show = pictured_show(&app, &caller, id).await?;
    if query.is_set() {
        put_on_other_dates(&app, (&caller, limited), (id, &show), None).await?;
    }
    let done = idempotency::once(&app, &caller, &headers, Command::PutPicture { show: id, picture: None }).await??;
    changed(&app, &caller, StatusCode::OK, id, &done).await
}

/// Gives the other coming dates a picture, or none. One entry cannot write that many, so each date has its own command.
/// Dates that have the picture are skipped, so an interrupted request continues when it is sent again.
/// Dates with slots share the picture of their production's first show.
async fn put_on_other_dates(
    app: &App,
    (caller, limited): (&Caller, Limited),
    (id, show): (ShowId, &Show),
    picture: Option<&NewPicture>,
) -> Result<(), ApiError> {
    let mut dates = coming_dates(app, id, show).await?;
    let timed = dates.iter().map(|(_, row)| row).find(|row| row.is_timed()).unwrap_or(show);
    let lender = app.read(Consistency::Stale, |state| query::picture_lender(state, timed)).await?.value;
    if let Some((first, row)) = lender.filter(|(_, row)| !row.is_cancelled()) {
        dates.retain(|(date, row)| *date != first && (row.picture_version.is_some() || !row.is_timed()));
        dates.extend((first != id).then_some((first, row)));
    }
    for (date, _) in dates {
        let saved = app.read(Consistency::Stale, |state| query::picture(state, date, PictureSize::Small)).await?;
        if saved.value.as_ref() != picture.map(|picture| &picture.small) {
            limited.bulk_rows(app, caller, picture.map_or(1, |_| ROWS_PER_PICTURE)).await?;
            app.propose(caller.actor(), None, Command::PutPicture { show: date, picture: picture.cloned() }).await??;
        }
    }
    Ok(())
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PictureQuery {
    /// The version in the show's `picture`. With the current one, the response may be cached for a year.
    v: Option<u64>,
}

/// `GET /api/shows/:id/picture/:size`: returns the show's picture, `small` or `large`.
#[utoipa::path(
    get, path = "/api/shows/{id}/picture/{size}", tag = "shows", security((), ("session" = [])),
    params(("size" = inline(choices::PictureSize), Path), PictureQuery),
    responses((status = 200, description = "The picture", body = File, content_type = "image/jpeg"))
)]
pub async fn show(
    State(app): State<App>,
    identity: Identity,
    PathTexts(id, size): PathTexts,
    QueryOf(query): QueryOf<PictureQuery>,
) -> Result<Response, ApiError> {
    let (id, missing) = (path_id(&id, "id")?, || ApiError::not_found("file_not_found"));
    let size = match size.as_str() {
        "small" => PictureSize::Small,
        "large" => PictureSize::Large,
        _ => return Err(missing()),
    };
    let read = |state: &Ledger| {
        let Some(show) = visible(state, id, identity.caller())? else { return Ok(None) };
        let (source, version) = query::picture_source(state, id, &show)?.map_or((id, None), |(it, v)| (it, Some(v)));
        Ok(Some((query::picture(state, source, size)?, show.status, version)))
    };
    let mut seen = app.read(Consistency::Stale, read).await?;
    // A version of a picture is immutable, so only a node that lacks this version contacts the leader.
    if !seen.value.as_ref().is_some_and(|(.., version)| query.v.is_some() && *version == query.v) {
        seen = app.read(Consistency::Linearizable, read).await?;
    }
    let (picture, status, version) = found(seen)?.value;
    let is_lasting = status != ShowStatus::Draft && version == query.v;
    let headers = [
        (header::CONTENT_TYPE, "image/jpeg"),
        (header::CACHE_CONTROL, if is_lasting { "public, max-age=31536000, immutable" } else { "private, no-cache" }),
        // Emails and previews of shared links show it on other sites.
        (RESOURCE_POLICY, "cross-origin"),
    ];
    Ok((headers, picture.ok_or_else(missing)?.0).into_response())
}
