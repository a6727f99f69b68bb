//! The rate limit on wrong passwords and on password reset requests. It applies to every IP address, including
//! loopback.
//!
//! Unknown clients share one budget per account. Clients on which the owner has signed in before share another, so an
//! attacker's guesses do not lock the owner out. Such a client presents a session token of the account, even of an
//! ended session, or the persistent cookie that browsers get at sign-in.

use cookie::time::Duration;
use holdfast_ledger::id::UserId;
use http::{HeaderMap, HeaderValue, header};
use serde::{Deserialize, Serialize};

use crate::app::App;
use crate::app::token::Purpose;
use crate::extract::session;
use crate::wire::cookies;
use crate::wire::error::ApiError;

/// The lifetime of a known browser's cookie, in seconds.
const KNOWN_BROWSER_S: u64 = 365 * 24 * 3_600;

/// The owner of a budget.
#[derive(Hash)]
pub enum AttemptOwner {
    /// Anybody who names this email address. It need not have an account: a limit for existing accounts only would
    /// reveal which addresses have one.
    Stranger(String),
    /// A client in which this user has signed in before.
    KnownClient(UserId),
    /// A session of this user that confirms the password.
    Session(UserId),
}

/// The claims of a known browser's cookie.
#[derive(Serialize, Deserialize)]
struct KnownBrowser {
    sub: UserId,
}

impl AttemptOwner {
    /// Returns the sender of a request that names `email`, which belongs to `account` if it has one.
    pub async fn of(
        app: &App,
        headers: &HeaderMap,
        email: &str,
        account: Option<UserId>,
    ) -> Result<AttemptOwner, ApiError> {
        // Both are read whether or not there is an account, so that the response time reveals nothing.
        let of_session = session::token_owner(app, headers).await?;
        let of_cookie = match cookies::get(headers, cookie_name(app)) {
            Some(token) => session::read_token::<KnownBrowser>(app, Purpose::Browser, token).await?,
            None => None,
        };
        Ok(match account {
            Some(user) if [of_session, of_cookie.map(|known| known.sub)].contains(&account) => {
                AttemptOwner::KnownClient(user)
            }
            _ => AttemptOwner::Stranger(email.to_lowercase()),
        })
    }

    /// Returns whether `password` belongs to `phc`, or 429 after too many wrong ones. Correct ones are not counted.
    pub async fn try_password(&self, app: &App, password: String, phc: Option<String>) -> Result<bool, ApiError> {
        app.limiter.guesses(self, 0).check()?;
        let matches = app.passwords.matches(password, phc).await?;
        // Concurrent guesses have all passed the first check. Beyond the limit, none learns its result.
        app.limiter.guesses(self, u32::from(!matches)).check()?;
        Ok(matches)
    }

    /// Counts an attempt that is not a password guess. Each `kind` has its own budget.
    pub fn count(&self, app: &App, kind: &str) -> Result<(), ApiError> {
        app.limiter.guesses((kind, self), 1).check()
    }
}

/// Returns the `Set-Cookie` that marks a browser as known to `user`. Other clients get none, because some of them
/// expect the session's cookie to be the only one.
pub fn known_browser_cookie(app: &App, headers: &HeaderMap, user: UserId) -> Option<HeaderValue> {
    headers.get(header::USER_AGENT).filter(|agent| agent.as_bytes().starts_with(b"Mozilla/"))?;
    let now_s = app.now_s();
    let token = app.tokens.sign(Purpose::Browser, KnownBrowser { sub: user }, now_s, Some(now_s + KNOWN_BROWSER_S));
    let cookie = cookies::build(cookie_name(app), &token).secure(app.is_https());
    cookies::to_header(cookie.max_age(Duration::seconds(KNOWN_BROWSER_S as i64)))
}

fn cookie_name(app: &App) -> &'static str {
    if app.is_https() { "__Host-browser" } else { "browser" }
}
