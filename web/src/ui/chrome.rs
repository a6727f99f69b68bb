//! The frame of every page: the layout's data, the security headers, and the error pages.

use askama::Template;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_api::app::card_form::Policy;
use holdfast_api::for_pages::csrf;
use holdfast_language::t;
use http::{HeaderMap, HeaderValue, StatusCode, header};
use http_body_util::{BodyExt, Limited};

use super::brand::Brand;
use super::contacts::Contacts;
use super::form::is_secret;
use super::held::{Group, Held};
use super::locale::{self, LanguageLink};
use super::next_shows::NextShows;
use super::refusal_message::refusal_message;
use super::reminders::Reminders;
use super::state::Pages;
use super::visit::{Viewer, Visit, go, safe_next};
use super::{assets, when};
use crate::client::error::PageError;

/// The Content-Security-Policy: only this site's files, no inline script or style, and no framing. The page with the
/// provider's card form has another policy.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; \
    font-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'";
/// The longest error body that is turned into a page, in bytes.
const ERROR_BYTES_MAX: usize = 64 << 10;

/// The layout's data.
pub struct Chrome {
    pub visit: Visit,
    /// The entry of the navigation that this page belongs to.
    here: &'static str,
    /// The cluster is unavailable. The page may be stale, and nothing can be bought.
    pub paused: bool,
    /// Those that the page knows by itself, in place of the visit's.
    reminders: Option<Reminders>,
}

impl Chrome {
    /// After a stale read, or if the visitor could not be looked up, the page says that sales are paused, and reloads
    /// itself.
    pub fn new(visit: &Visit, here: &'static str) -> Chrome {
        Chrome { visit: visit.clone(), here, paused: visit.unsure.is_some() || visit.api.is_paused(), reminders: None }
    }

    /// Also shows the notice that sales are paused if a cached list was read while they were.
    pub fn paused(self, paused: bool) -> Chrome {
        Chrome { paused: self.paused || paused, ..self }
    }

    pub fn viewer(&self) -> Option<&Viewer> {
        self.visit.viewer.as_ref()
    }

    /// Returns the account that is signed in. A guest has none.
    pub fn account(&self) -> Option<&Viewer> {
        self.visit.account()
    }

    pub fn is_guest(&self) -> bool {
        self.viewer().is_some_and(|viewer| viewer.guest)
    }

    /// Returns the absolute URL of a path of this site.
    pub fn absolute(&self, path: &str) -> String {
        format!("{}{path}", self.visit.pages.app.shop().public_url)
    }

    pub fn is_operator(&self) -> bool {
        self.viewer().is_some_and(Viewer::is_operator)
    }

    pub fn reminders(&self) -> &Reminders {
        self.reminders.as_ref().unwrap_or(&self.visit.reminders)
    }

    /// Takes the reminders of a guest's only order from the tickets that its page shows. The visit has read none.
    pub fn of_order(self, tickets: &[Held]) -> Chrome {
        let Some(viewer) = self.viewer().filter(|viewer| viewer.has_nothing_but(self.path())) else { return self };
        let now_ms = self.visit.now_ms();
        let shows = self.visit.pages.cache::<NextShows>().note(&viewer.id, &Group::all(tickets.to_vec()), now_ms);
        Chrome { reminders: Some(Reminders::of_shows(shows, now_ms)), ..self }
    }

    /// Returns the URL of this page, without its query.
    pub fn path(&self) -> &str {
        self.visit.page().split('?').next().unwrap_or_default()
    }

    pub fn brand(&self) -> &Brand {
        &self.visit.brand
    }

    pub fn contacts(&self) -> &Contacts {
        &self.visit.contacts
    }

    /// Returns a link for each of the shop's languages, if this page has several.
    pub fn language_links(&self) -> Vec<LanguageLink<'_>> {
        let offered = self.brand().languages();
        let Some(current) = self.visit.api.language().filter(|_| offered.len() > 1) else { return Vec::new() };
        offered.iter().map(|tag| LanguageLink::new(safe_next(self.visit.page()), tag, current)).collect()
    }

    pub fn is_here(&self, section: &str) -> bool {
        self.here == section
    }

    pub fn is_back_office(&self) -> bool {
        self.here.starts_with("sell")
    }

    pub fn token(&self) -> &str {
        self.visit.form_token.as_ref().map_or("", |token| token.value(&self.visit.pages.app))
    }

    pub fn stylesheet(&self) -> &'static str {
        assets::stylesheet().path
    }

    pub fn script(&self) -> &'static str {
        assets::script().path
    }

    pub fn icon(&self) -> &'static str {
        assets::icon().path
    }

    /// Returns whether the page is the response to a form. A `GET` of its URL may return other content.
    pub fn is_answer(&self) -> bool {
        !self.visit.method.is_safe()
    }

    /// Returns the page's own URL, at which it can be reloaded, if this response to a form has a different one.
    pub fn moved(&self) -> Option<String> {
        let page = self.visit.page();
        let page = if self.is_answer() && self.is_back_office() { self.visit.named(page) } else { page.into() };
        (page != self.visit.path).then_some(page)
    }

    /// Returns the URL of the sign-in that leads back to this page.
    pub fn sign_in(&self) -> String {
        self.visit.way_back()
    }

    /// Returns the URL of the sign-up that leads back to this page.
    pub fn sign_up(&self) -> String {
        self.visit.way_back().replacen("signin", "signup", 1)
    }
}

/// Responds with a page and this status.
pub fn page(status: StatusCode, template: &impl Template) -> Result<Response, PageError> {
    rendered(status, template.render())
}

/// The part of [`page`] that is compiled once instead of for each template.
fn rendered(status: StatusCode, html: askama::Result<String>) -> Result<Response, PageError> {
    let html = html.map_err(|error| {
        tracing::error!(%error, "a page could not be rendered");
        PageError::ours()
    })?;
    let content_type = [(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"))];
    Ok((status, content_type, html).into_response())
}

/// Responds with 200 and a page.
pub fn ok(template: &impl Template) -> Result<Response, PageError> {
    page(StatusCode::OK, template)
}

/// Turns errors into pages, and adds the headers of every page. This is the pages' outermost middleware.
pub async fn finish(State(pages): State<Pages>, mut request: Request, next: Next) -> Response {
    let brand = crate::ui::brand::current(&pages).await;
    let offered = if pages.is_back_office(request.extensions()) { &[][..] } else { brand.languages() };
    let url = request.uri().path_and_query().filter(|_| request.method().is_safe());
    if let Some((page, cookie)) = url.and_then(|url| locale::picked(url.as_str(), offered)) {
        return ([(header::SET_COOKIE, cookie)], go(safe_next(&page))).into_response();
    }
    let (language, locale) = locale::choose(request.headers(), offered, &pages.cache());
    // The API gets this header, and the ledger remembers it for emails.
    match language.and_then(|tag| HeaderValue::from_str(tag).ok()) {
        Some(tag) => request.headers_mut().insert(header::CONTENT_LANGUAGE, tag),
        None => request.headers_mut().remove(header::CONTENT_LANGUAGE),
    };
    request.extensions_mut().insert(brand);
    locale.scope(finished(pages, request, next)).await
}

async fn finished(pages: Pages, request: Request, next: Next) -> Response {
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let form_page = super::routes::form_page(&pages, request.extensions(), uri.path());
    let is_back_office = pages.is_back_office(request.extensions());
    let mut response = next.run(request).await;
    let visit = response.extensions_mut().remove::<Visit>();
    let known = visit.as_ref().filter(|visit| visit.unsure.is_none());
    let visitor = known.and_then(|visit| HeaderValue::from_str(visit.viewer.as_ref().map_or("", |it| &it.id)).ok());
    let visit = visit.unwrap_or_else(|| Visit::stranger(&pages, method, &uri, form_page));
    let policy = response.extensions_mut().remove::<Policy>().map(|policy| policy.0);
    let (mut response, error) = take_error(response).await;
    if let Some(error) = error {
        let mut shown = failure(&visit, &error);
        for (name, value) in response.headers().iter().filter(|(name, _)| is_kept(name)) {
            shown.headers_mut().append(name.clone(), value.clone());
        }
        response = shown;
    }
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_SECURITY_POLICY, policy.unwrap_or(HeaderValue::from_static(POLICY)));
    headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("same-origin"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    // A tab that a site's sandboxed frame has opened loads no page with an opener policy, so buyers' pages have none.
    if is_back_office {
        headers.insert("cross-origin-opener-policy", HeaderValue::from_static("same-origin"));
    }
    // `assets/tickets-worker.js` learns from this that the session of its copies has ended.
    if let Some(visitor) = visitor {
        headers.insert("holdfast-visitor", visitor);
    }
    // A page shows one visitor's current state, so it must not be cached.
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.append(header::VARY, HeaderValue::from_static("accept-language, cookie"));
    response
}

/// Returns whether an error page keeps this header of the failed response: cookies, the forms' token, the rate limit, the
/// request id, and `Retry-After`.
fn is_kept(name: &http::HeaderName) -> bool {
    let name = name.as_str();
    matches!(name, "set-cookie" | "form-token" | "retry-after" | "x-request-id") || name.starts_with("ratelimit")
}

/// Extracts the error from a response's extensions or its JSON body.
async fn take_error(mut response: Response) -> (Response, Option<PageError>) {
    if let Some(error) = response.extensions_mut().remove::<PageError>() {
        return (response, Some(error));
    }
    let is_failure = response.status().is_client_error() || response.status().is_server_error();
    if !is_failure || !is_json(response.headers()) {
        return (response, None);
    }
    let (parts, body) = response.into_parts();
    let body = Limited::new(body, ERROR_BYTES_MAX).collect().await.map(|body| body.to_bytes()).unwrap_or_default();
    let retry_after = parts.headers.get(header::RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
    let error = PageError::read(parts.status, retry_after, &body);
    (Response::from_parts(parts, Body::empty()), Some(error))
}

fn is_json(headers: &HeaderMap) -> bool {
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    content_type.starts_with("application/json") || content_type.starts_with("application/problem+json")
}

#[derive(Template)]
#[template(path = "failure.html")]
struct FailurePage<'a> {
    chrome: Chrome,
    error: &'a PageError,
    status: StatusCode,
    title: &'a str,
    lead: String,
    /// The page reloads until the service is available.
    waits: bool,
    /// The page of the form that failed.
    back: Option<&'a str>,
    /// The fields of a form whose outcome is unknown. Resubmitted unchanged, it is executed at most once.
    unsent: Vec<(&'a str, &'a str)>,
}

impl FailurePage<'_> {
    /// Returns whether it denies an order, which the visitor may have placed as a guest.
    fn may_be_guest_order(&self) -> bool {
        self.error.code() == "not_owner" && self.chrome.path().starts_with("/orders/")
    }

    /// Returns the URL that the form was sent to.
    fn action(&self) -> &str {
        &self.chrome.visit.path
    }
}

/// Returns the error page, or redirects to the sign-in.
fn failure(visit: &Visit, error: &PageError) -> Response {
    if error.wants_sign_in() {
        return go(&visit.way_back());
    }
    if let Some(show) = error.member("showId").filter(|_| error.code() == "pass_required") {
        return go(&format!("/shows/{show}/room"));
    }
    let (status, title, lead) = message(error);
    let waits = error.is_unavailable() && visit.method.is_safe();
    let back = (!visit.method.is_safe()).then(|| visit.page());
    let unsent = if error.is_transient() { unsent(visit) } else { Vec::new() };
    // The error page already describes the error.
    let chrome = Chrome { paused: false, ..Chrome::new(visit, "") };
    let page_ = FailurePage { chrome, error, status, title, lead, waits, back, unsent };
    let mut response = page(status, &page_).unwrap_or_else(|_| status.into_response());
    if let Some(seconds) = error.retry_after_s {
        response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
    }
    response
}

/// Returns the fields of the form that was sent, without its token. Empty if the form had a password, because no page
/// repeats one.
fn unsent(visit: &Visit) -> Vec<(&str, &str)> {
    let Some(fields) = visit.sent.get().filter(|fields| !fields.iter().any(|(name, _)| is_secret(name))) else {
        return Vec::new();
    };
    let fields = fields.iter().filter(|(name, _)| name != csrf::FIELD);
    fields.map(|(name, value)| (name.as_str(), value.as_str())).collect()
}

/// Returns the status, the heading and the first sentence of an error page.
fn message(error: &PageError) -> (StatusCode, &'static str, String) {
    let wait = || error.retry_after_s.map_or(t!("a-moment").to_string(), when::duration);
    match (error.status, error.code()) {
        (_, "form_out_of_date") => (StatusCode::FORBIDDEN, t!("failure-form-out-date"), error.message().to_string()),
        (_, "cross_site") => {
            (StatusCode::FORBIDDEN, t!("failure-came-from-another-site"), t!("failure-another-site-asked-in").into())
        }
        (_, "wrong_address") => (StatusCode::FORBIDDEN, t!("another-address"), refusal_message(error)),
        (StatusCode::UNAUTHORIZED, _) | (_, "not_owner") => {
            (StatusCode::FORBIDDEN, t!("failure-belongs-somebody-else"), t!("failure-signed-in-but-another").into())
        }
        (StatusCode::FORBIDDEN, "banned") => {
            (StatusCode::FORBIDDEN, t!("failure-this-account-is-banned"), t!("failure-can-neither-buy-nor").into())
        }
        (_, "not_on_staff") => (StatusCode::FORBIDDEN, t!("failure-not-for-this-account"), refusal_message(error)),
        (_, "seller_not_approved") => (
            StatusCode::FORBIDDEN,
            t!("failure-only-approved-accounts-sell"),
            t!("failure-if-organise-events-at").into(),
        ),
        (StatusCode::FORBIDDEN, _) => {
            (StatusCode::FORBIDDEN, t!("failure-not-for-this-account"), t!("failure-role-does-not-allow").into())
        }
        (StatusCode::NOT_FOUND, _) | (_, "malformed_id") => {
            (StatusCode::NOT_FOUND, t!("nothing-here"), t!("failure-there-no-such-page").into())
        }
        (StatusCode::TOO_MANY_REQUESTS, "cooling_down") => (
            StatusCode::TOO_MANY_REQUESTS,
            t!("failure-too-many-orders-ran"),
            t!("failure-can-hold-tickets-again", duration = wait()),
        ),
        (StatusCode::TOO_MANY_REQUESTS, _) => (
            StatusCode::TOO_MANY_REQUESTS,
            t!("failure-a-little-too-fast"),
            t!("failure-more-requests-came-from", duration = wait()),
        ),
        (StatusCode::SERVICE_UNAVAILABLE, "outcome_unknown") => {
            (StatusCode::SERVICE_UNAVAILABLE, t!("failure-lost-sight-request"), t!("failure-may-been-done-or").into())
        }
        (StatusCode::SERVICE_UNAVAILABLE, "overloaded") => (
            StatusCode::SERVICE_UNAVAILABLE,
            t!("failure-many-people-want-tickets"),
            t!("failure-nothing-done-nothing-charged", duration = wait()),
        ),
        (StatusCode::SERVICE_UNAVAILABLE, _) => (
            StatusCode::SERVICE_UNAVAILABLE,
            t!("failure-sales-pause-moment"),
            t!("failure-servers-agreeing-on-who").into(),
        ),
        (status, _) if status.is_server_error() => {
            (status, t!("failure-something-of-ours-broke"), t!("failure-not-fault-nothing-charged").into())
        }
        (status, _) => (status, t!("failure-that-did-not-work"), error.message().to_string()),
    }
}
