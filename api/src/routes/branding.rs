//! The shop's name, colour and logo. Everybody reads them, and operators set them.

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::{BrandingEdit, Command, Edit, NewLogo};
use holdfast_ledger::entities::{Branding, BrandingChange, Language, LogoInfo, Picture, ShopSetting};
use holdfast_ledger::limits::{LANGUAGES_MAX, SHOP_NAME_CHARS_MAX};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::branding::{AccentView, BrandingView, DEFAULT_NAME};
use holdfast_model::organisers::{LogoView, SellersName};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;

use super::shows::transcode::{self, UPLOAD_BYTES_MAX};
use crate::app::{App, Ledger, Reading};
use crate::extract::body::{self, JsonBody};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::roles::Operator;
use crate::extract::{Fresh, QueryOf, ReadQuery, idempotency, language};
use crate::wire::colour::Colour;
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, Raw, changed, request, text};
use crate::wire::headers::{RESOURCE_POLICY, json, marked};
use crate::wire::shapes::{File, IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(show), Need::SignIn, Load::Exempt)
        .route(routes!(logo), Need::SignIn, Load::Exempt)
        .errors(&["file_not_found"])
        .route(routes!(set), Need::SignIn, Load::Exempt)
        .route(routes!(set_logo), Need::SignIn, Load::Exempt)
        .route(routes!(remove_logo), Need::SignIn, Load::Exempt)
}

fn read(state: &Ledger) -> Result<(Branding, SellersName), StoreError> {
    Ok((query::branding(state)?, state.sellers()?.into()))
}

fn respond(seen: Reading<(Branding, SellersName)>) -> Response {
    json(StatusCode::OK, &view(seen.value), seen.index)
}

fn view((Branding { version, name, colour, logo, tagged }, sellers): (Branding, SellersName)) -> BrandingView {
    let colour = colour.map(Colour);
    BrandingView {
        name: name.unwrap_or(DEFAULT_NAME.into()),
        version,
        colour: colour.map(|colour| colour.to_string()),
        accent: colour.map(|it| AccentView { light: it.on_light().to_string(), dark: it.on_dark().to_string() }),
        logo: logo.map(|logo| LogoView::new("/api/branding/logo", logo)),
        languages: tagged.languages.map(|all| all.into_iter().map(Into::into).collect()),
        sellers: Some(sellers).filter(|sellers| *sellers == SellersName::Approved),
        legal_notice_url: tagged.legal_notice_url,
        stripe_publishable_key: None,
        public_url: None,
    }
}

/// `GET /api/branding`: returns the shop's name, colour and logo, and the key for its card form.
#[utoipa::path(
    get, path = "/api/branding", tag = "shows", security(()), params(ReadQuery),
    responses((status = 200, description = "The branding", body = BrandingView))
)]
async fn show(State(app): State<App>, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let seen = app.read(freshness, read).await?;
    let stripe_publishable_key = app.shop().card_form.as_ref().map(|form| form.key().into());
    let public_url = Some(app.shop().public_url.to_string());
    Ok(json(StatusCode::OK, &BrandingView { stripe_publishable_key, public_url, ..view(seen.value) }, seen.index))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct LogoQuery {
    /// The version in the logo's `url`. With the current one, the response may be cached for a year.
    v: Option<u64>,
}

/// `GET /api/branding/logo`: returns the shop's logo.
#[utoipa::path(
    get, path = "/api/branding/logo", tag = "shows", security(()), params(LogoQuery),
    responses(
        (status = 200, description = "The logo", body = File, content_type = "image/jpeg"),
        (status = 404, description = "The shop has no logo", body = Problem),
    )
)]
async fn logo(State(app): State<App>, QueryOf(asked): QueryOf<LogoQuery>) -> Result<Response, ApiError> {
    respond_with_logo(&app, asked, |state| Ok(query::branding(state)?.logo.zip(query::logo(state)?))).await
}

/// Responds with the logo that `find` reads.
pub(super) async fn respond_with_logo(
    app: &App,
    asked: LogoQuery,
    find: impl Fn(&Ledger) -> Result<Option<(LogoInfo, Picture)>, StoreError> + Send + Sync,
) -> Result<Response, ApiError> {
    let is_current =
        |logo: &Option<(LogoInfo, Picture)>| logo.as_ref().is_some_and(|(it, _)| Some(it.version) == asked.v);
    let mut logo = app.read(Consistency::Stale, &find).await?.value;
    // A version of the logo is immutable, so only a node that lacks this version contacts the leader.
    if !is_current(&logo) {
        logo = app.read(Consistency::Linearizable, &find).await?.value;
    }
    let headers = [
        (header::CONTENT_TYPE, "image/jpeg"),
        (header::CACHE_CONTROL, if is_current(&logo) { "public, max-age=31536000, immutable" } else { "no-cache" }),
        // Emails show it on other sites.
        (RESOURCE_POLICY, "cross-origin"),
    ];
    let (_, picture) = logo.ok_or_else(|| ApiError::not_found("file_not_found"))?;
    Ok((headers, picture.0).into_response())
}

request! {
    /// The shop's name, colour, languages and legal notice. `null` restores a member's default.
    #[schema(as = BrandingChange)]
    struct BrandingBody<'a> {
        #[schema(max_length = 60)]
        name: Change<String>,
        /// `#rrggbb` or `#rgb`.
        colour: Change<String>,
        /// Language tags, such as `["de", "en"]`. The first is the default.
        languages: Change<Vec<String>>,
        /// A page that begins with `https://`.
        #[serde(rename = "legalNoticeUrl")]
        legal_notice_url: Change<String>,
    }
}

/// `PUT /api/operator/branding`: sets the shop's name, colour, languages and legal notice.
#[utoipa::path(
    put, path = "/api/operator/branding", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = BrandingBody,
    responses((status = 200, description = "The branding", body = BrandingView))
)]
async fn set(
    State(app): State<App>,
    operator: Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<BrandingBody, BrandingView>();
    let (given, mut errors) = (body.parse_known::<BrandingBody>()?, FieldErrors::default());
    let name = changed(given.name, |raw| {
        raw.and_then(|_| errors.line(raw, "name", SHOP_NAME_CHARS_MAX)).filter(|name| name != DEFAULT_NAME)
    });
    let read = |raw| text(raw)?.trim().parse::<Colour>().ok().map(|colour| colour.0);
    let colour = changed(given.colour, |raw| errors.optional(raw, read, "colour", "Must be a colour such as #8a1c3c"));
    let expected = "Must be at most 32 languages that are built in or have a file in --languages, such as de or en";
    let languages =
        changed(given.languages, |raw| errors.optional(raw, read_languages, "languages", expected).unwrap_or_default());
    let read_url = |raw| holdfast_intake::shop::read(ShopSetting::TermsUrl, &text(raw)?).ok();
    let legal_notice_url = changed(given.legal_notice_url, |raw| {
        errors.optional(raw, read_url, "legalNoticeUrl", "Must be a page that begins with https://")
    });
    let edit = errors.settle(Some(BrandingEdit { name, colour, languages, legal_notice_url }))?;
    let command = Edit::Branding(edit).into_command();
    propose(&app, operator, &headers, command).await
}

fn read_languages(raw: Raw<'_>) -> Option<Vec<Language>> {
    let mut languages = Vec::new();
    for tag in serde_json::from_str::<Vec<String>>(raw?.get()).ok().filter(|tags| tags.len() <= LANGUAGES_MAX)? {
        let language = language::installed(&tag)?;
        if !languages.contains(&language) {
            languages.push(language);
        }
    }
    Some(languages)
}

/// `PUT /api/operator/branding/logo`: sets the logo from a file of up to 5 MiB and 25 megapixels.
#[utoipa::path(
    put, path = "/api/operator/branding/logo", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    request_body(content(
        (File = "application/octet-stream"), (File = "image/jpeg"), (File = "image/png"), (File = "image/webp"),
    )),
    responses((status = 200, description = "The branding, with the logo", body = BrandingView))
)]
async fn set_logo(
    State(app): State<App>,
    operator: Operator,
    headers: HeaderMap,
    upload: Body,
) -> Result<Response, ApiError> {
    let upload = body::read(upload, UPLOAD_BYTES_MAX).await?;
    let logo = app.file_workers.run(Some(operator.0.signed_in.user), move || transcode::logo(&upload)).await??;
    let NewLogo { picture, width, height } = logo;
    propose(&app, operator, &headers, Command::SetBranding(BrandingChange::Logo { picture, width, height })).await
}

/// `DELETE /api/operator/branding/logo`: removes the logo.
#[utoipa::path(
    delete, path = "/api/operator/branding/logo", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), responses((status = 200, description = "The branding, without a logo", body = BrandingView))
)]
async fn remove_logo(State(app): State<App>, operator: Operator, headers: HeaderMap) -> Result<Response, ApiError> {
    propose(&app, operator, &headers, Command::SetBranding(BrandingChange::RemoveLogo)).await
}

async fn propose(
    app: &App,
    Operator(caller): Operator,
    headers: &HeaderMap,
    command: Command,
) -> Result<Response, ApiError> {
    let done = idempotency::once(app, &caller, headers, command).await??;
    Ok(marked(respond(app.read_own(done.index, read).await?), done.replayed))
}
