//! An organiser's logo.

use axum::body::Body;
use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, NewLogo};
use holdfast_ledger::entities::Permission;
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_model::organisers::ProfileView;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use super::profile::{respond, view};
use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::extract::{PathText, QueryOf, acting, body, idempotency};
use crate::routes::branding::{LogoQuery, respond_with_logo};
use crate::routes::shows::transcode::{self, UPLOAD_BYTES_MAX};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::marked;
use crate::wire::shapes::{File, IdempotencyParam, Problem};

/// `GET /api/organisers/:id/logo`: returns an organiser's logo.
#[utoipa::path(
    get, path = "/api/organisers/{id}/logo", tag = "organisers", security(()), params(LogoQuery),
    responses(
        (status = 200, description = "The logo", body = File, content_type = "image/jpeg"),
        (status = 404, description = "The organiser has no logo", body = Problem),
    )
)]
pub async fn organiser_logo(
    State(app): State<App>,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<LogoQuery>,
) -> Result<Response, ApiError> {
    let id: UserId = path_id(&id, "id")?;
    let find = |state: &Ledger| {
        let stands = query::user(state, id)?.is_some_and(|user| user.in_good_standing());
        Ok(query::organiser_logo(state, id)?.zip(query::organiser_logo_file(state, id)?).filter(|_| stands))
    };
    respond_with_logo(&app, asked, find).await
}

/// `PUT /api/organisers/me/logo`: sets the logo of the organiser for whom the caller works, from a file of up to 5 MiB and
/// 25 megapixels. Their page, events, emails and tickets show it.
#[utoipa::path(
    put, path = "/api/organisers/me/logo", tag = "organisers", security(("session" = [])), params(IdempotencyParam),
    request_body(content(
        (File = "application/octet-stream"), (File = "image/jpeg"), (File = "image/png"), (File = "image/webp"),
    )),
    responses((status = 200, description = "The profile, with the logo", body = ProfileView))
)]
pub async fn set_own_logo(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    upload: Body,
) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::Shows, Consistency::Linearizable).await?;
    let upload = body::read(upload, UPLOAD_BYTES_MAX).await?;
    let logo = app.file_workers.run(Some(caller.signed_in.user), move || transcode::logo(&upload)).await??;
    propose(&app, (&caller, organiser), &headers, Some(logo)).await
}

/// `DELETE /api/organisers/me/logo`: removes that logo.
#[utoipa::path(
    delete, path = "/api/organisers/me/logo", tag = "organisers", security(("session" = [])), params(IdempotencyParam),
    responses((status = 200, description = "The profile, without a logo", body = ProfileView))
)]
pub async fn remove_own_logo(State(app): State<App>, caller: Caller, headers: HeaderMap) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::Shows, Consistency::Linearizable).await?;
    propose(&app, (&caller, organiser), &headers, None).await
}

async fn propose(
    app: &App,
    (caller, organiser): (&Caller, UserId),
    headers: &HeaderMap,
    logo: Option<NewLogo>,
) -> Result<Response, ApiError> {
    let command = Command::PutOrganiserLogo { logo, tagged: Default::default() };
    let done = idempotency::once(app, caller, headers, command).await??;
    Ok(marked(respond(app.read_own(done.index, |state| view(state, organiser)).await?), done.replayed))
}
