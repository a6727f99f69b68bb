//! Protection against cross-site request forgery (CSRF).
//!
//! A browser adds this site's cookies to requests that another site starts. So a write without a bearer token is
//! rejected if `Sec-Fetch-Site` or `Origin` names another site. The API also accepts JSON bodies only, which no form
//! can send. HTML forms also carry a token (the signed double-submit cookie of OWASP's cheat sheet). A node signs it,
//! and it is bound to the session and to a random cookie. So neither a planted cookie nor another session's token is
//! accepted for a session. Any node can check it.
//!
//! Without a session, the token is the cookie's value. A signature would add nothing, because anybody can get one for a
//! cookie of their choice by requesting a page with it.

use std::sync::OnceLock;

use holdfast_ledger::id::SessionId;
use holdfast_ledger::version::is_raised;
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Uri, header};
use serde::{Deserialize, Serialize};

use crate::app::App;
use crate::app::once_a_minute::OnceAMinute;
use crate::app::signing_key::base64url_encode;
use crate::app::token::Purpose;
use crate::extract::session::{self, Identity};
use crate::wire::cookies;
use crate::wire::error::ApiError;

/// The name of a form's hidden field.
pub const FIELD: &str = "csrf";
/// The least lifetime of a signed form token, in seconds.
const FORM_TTL_S: u64 = 12 * 3_600;
/// A session's pages have the same token for this many seconds, so the node's key remembers its signature.
const SAME_TOKEN_S: u64 = 3_600;
const COOKIE: &str = "csrf";
const COOKIE_HTTPS: &str = "__Host-csrf";
/// Size of the cookie's random part, in bytes, and its length as text.
const NONCE_BYTES: usize = 16;
const NONCE_CHARACTERS: usize = 22;

/// Rate-limits the log line about writes that were rejected for their origin.
static REFUSED: OnceAMinute = OnceAMinute::new();

/// The claims of a form token.
#[derive(Serialize, Deserialize)]
struct Form {
    nonce: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sid: Option<SessionId>,
}

/// A token for the forms of one page.
pub struct FormToken {
    form: Form,
    signed: OnceLock<String>,
    /// The cookie for the page's response, if the browser has none yet.
    pub set_cookie: Option<HeaderValue>,
}

impl FormToken {
    /// Returns the value of a hidden field named [`FIELD`]. It is signed at its first use, because a redirect has no
    /// form.
    pub fn value(&self, app: &App) -> &str {
        // Nodes of the last release accept only signed tokens.
        if self.form.sid.is_none() && is_raised(app.cluster_version()) {
            return &self.form.nonce;
        }
        self.signed.get_or_init(|| {
            let since_s = app.now_s() / SAME_TOKEN_S * SAME_TOKEN_S;
            app.tokens.sign(Purpose::Form, &self.form, since_s, Some(since_s + SAME_TOKEN_S + FORM_TTL_S))
        })
    }
}

/// Issues a token for the forms of the page that is rendered for a request with these headers.
pub fn issue(app: &App, identity: &Identity, headers: &HeaderMap) -> FormToken {
    let known = nonce(app, headers).map(str::to_string);
    let is_new = known.is_none();
    let nonce = known.unwrap_or_else(|| base64url_encode(&rand::random::<[u8; NONCE_BYTES]>()));
    let set_cookie = is_new.then(|| {
        let cookie = cookies::build(cookie_name(app), &nonce).secure(app.is_https());
        cookies::to_header(cookie).expect("base64url is a header value")
    });
    let form = Form { nonce, sid: identity.caller().map(|caller| caller.signed_in.session) };
    FormToken { form, signed: OnceLock::new(), set_cookie }
}

/// Checks that `token` was issued to this browser and for its current session; otherwise 403.
pub async fn check(app: &App, identity: &Identity, headers: &HeaderMap, token: &str) -> Result<(), ApiError> {
    if let Identity::Unknown(error) = identity {
        return Err(error.clone());
    }
    let session = identity.caller().map(|caller| caller.signed_in.session);
    if session.is_none() && nonce(app, headers) == Some(token) {
        return Ok(());
    }
    let form: Option<Form> = session::read_token(app, Purpose::Form, token).await?;
    let fits = |form: &Form| form.sid == session && nonce(app, headers) == Some(form.nonce.as_str());
    match form.as_ref().is_some_and(fits) {
        true => Ok(()),
        // The browser has dropped the cookie, because it is for HTTPS only. No form can work at this address.
        false if nonce(app, headers).is_none() && is_elsewhere(app, headers) => {
            let address = &app.shop().public_url;
            if REFUSED.is_due(app.now_s()) {
                let host = headers.get(header::HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
                tracing::warn!(
                    host,
                    public_url = address,
                    "rejected a form: the client's host differs from the public URL, which --public-url overrides"
                );
            }
            Err(ApiError::forbidden("wrong_address", format!("This service is to be reached at {address}")))
        }
        false => Err(ApiError::forbidden("form_out_of_date", "This page was open for too long; please send it again")),
    }
}

/// Rejects a cross-site write with 403. Browsers never add a bearer token automatically, so a request with one is
/// accepted.
pub fn same_site(app: &App, parts: &Parts) -> Result<(), ApiError> {
    if parts.method.is_safe() || session::bearer_token(&parts.headers).is_some() {
        return Ok(());
    }
    let refused = || Err(ApiError::forbidden("cross_site", "This request came from another site"));
    // Only the browser can set this header. It is right even behind a proxy that changes `Host`.
    let site = parts.headers.get("sec-fetch-site");
    if site.is_some_and(|site| site == "same-origin") {
        return Ok(());
    }
    let Some(origin) = parts.headers.get(header::ORIGIN) else {
        return if site.is_some_and(|site| site == "cross-site") { refused() } else { Ok(()) };
    };
    let origin = origin.to_str().unwrap_or_default();
    let host = host(&parts.headers, &parts.uri);
    let shop = app.shop();
    let is_ours = origin == shop.public_url
        || origin.split_once("://").is_some_and(|(_, authority)| Some(authority) == host)
        || shop.cors_origins.iter().any(|allowed| allowed == origin);
    if is_ours {
        return Ok(());
    }
    if REFUSED.is_due(app.now_s()) {
        let (host, public_url) = (host.unwrap_or_default(), &shop.public_url);
        tracing::warn!(
            origin,
            host,
            public_url,
            "rejected a cross-site write; if visitors reach this service at that origin, \
             make it the public URL at /operator/settings, or start the node with --public-url"
        );
    }
    refused()
}

/// Returns whether the public URL is HTTPS and the browser used a different host.
fn is_elsewhere(app: &App, headers: &HeaderMap) -> bool {
    let shop = app.shop();
    let own = shop.public_url.strip_prefix("https://");
    let asked = headers.get(header::HOST).and_then(|host| host.to_str().ok());
    own.is_some_and(|own| asked.is_some_and(|asked| !asked.eq_ignore_ascii_case(own)))
}

fn host<'a>(headers: &'a HeaderMap, uri: &'a Uri) -> Option<&'a str> {
    headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok())
        .or(uri.authority().map(|authority| authority.as_str()))
}

/// Returns the random part of this browser's cookie, if it has a valid one.
fn nonce<'a>(app: &App, headers: &'a HeaderMap) -> Option<&'a str> {
    let nonce = cookies::get(headers, cookie_name(app))?;
    let is_ours = nonce.len() == NONCE_CHARACTERS
        && nonce.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'));
    is_ours.then_some(nonce)
}

fn cookie_name(app: &App) -> &'static str {
    if app.is_https() { COOKIE_HTTPS } else { COOKIE }
}
