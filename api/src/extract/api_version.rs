//! The meaning that requests had in release 0.3.0, for programs that ask for it.
//!
//! A request names its version in `Holdfast-Version`, or has the one to which its API key is pinned. Handlers know only
//! the current meaning, into which this module translates the older one. Members that 0.3.0 lacked keep their values.

use std::convert::Infallible;

use axum::body::Body;
use axum::extract::{FromRequestParts, MatchedPath, Request};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_ledger::command::{ChangeFields, Dates, ShowChange};
use holdfast_ledger::entities::{ApiVersion, Show};
use holdfast_ledger::identity::normalised;
use http::request::Parts;
use http::{HeaderName, HeaderValue, Method, header};
use utoipa::IntoParams;

use super::body::{self, BODY_BYTES_MAX, JsonBody};
use super::change::{RawObject, raw};
use super::session::Identity;
use crate::app::App;
use crate::model::users::VersionName;
use crate::versions;
use crate::wire::error::ApiError;

const HEADER: HeaderName = HeaderName::from_static("holdfast-version");
pub const UNKNOWN: &str = "The version must be 0.3 or 0.4";

#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
#[expect(dead_code, reason = "only the OpenAPI document uses it")]
pub struct VersionParam {
    /// `0.3` gives the request the meaning that it had in that release.
    #[param(rename = "Holdfast-Version", inline)]
    version: Option<VersionName>,
}

/// Reads a version, also as the full number of its release.
pub fn read(text: &str) -> Option<ApiVersion> {
    match text.trim() {
        "0.3" | "0.3.0" => Some(ApiVersion::V0_3),
        "0.4" | "0.4.0" => Some(ApiVersion::V0_4),
        _ => None,
    }
}

fn of_request(request: &Request) -> Result<ApiVersion, ApiError> {
    let Some(named) = request.headers().get(HEADER) else {
        let caller = request.extensions().get::<Identity>().and_then(Identity::caller);
        return Ok(caller.and_then(|caller| caller.pinned_version).unwrap_or_default());
    };
    named.to_str().ok().and_then(read).ok_or_else(|| ApiError::bad_field("Holdfast-Version", "invalid", UNKNOWN))
}

/// The middleware that rejects an unknown version, and translates the body of a `PUT` of 0.3.0.
pub async fn translate(mut request: Request, next: Next) -> Response {
    match of_request(&request) {
        Ok(ApiVersion::V0_4) => return next.run(request).await,
        Ok(version) => request.extensions_mut().insert(Meaning(version)),
        Err(error) => return error.into_response(),
    };
    let route = request.extensions().get::<MatchedPath>().filter(|_| request.method() == Method::PUT);
    let Some(remove_omitted) = route.and_then(|route| removal(route.as_str())) else { return next.run(request).await };
    let (mut parts, sent) = request.into_parts();
    let sent: JsonBody = match body::read(sent, BODY_BYTES_MAX).await {
        Ok(bytes) => JsonBody::new(bytes),
        Err(error) => return error.into_response(),
    };
    if sent.bytes().is_empty() {
        parts.headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    }
    let translated = Body::from(sent.edited(remove_omitted).bytes().to_vec());
    next.run(Request::from_parts(parts, translated)).await
}

/// Returns the function that removes what a `PUT` of 0.3.0 removed by omitting it.
fn removal(route: &str) -> Option<fn(&mut RawObject)> {
    const PROFILE: &[&str] = &["legalName", "address", "taxNumber", "contactEmail", "termsUrl", "privacyUrl"];
    Some(match route {
        "/api/shows/{id}/categories/{categoryId}" => of_category,
        "/api/tickets/{id}" => of_ticket,
        "/api/tickets/{id}/next-price" => of_next_price,
        "/api/operator/webhooks/{id}" | "/api/organisers/me/webhooks/{id}" => |body| remove(body, &["eventTypes"]),
        "/api/organisers/me" => |body| remove(body, PROFILE),
        "/api/shows/{id}/room" => |body| remove(body, &["accountsCreatedBefore"]),
        "/api/operator/branding" => |body| remove(body, &["name", "colour"]),
        "/api/operator/users/{id}/organiser" => |body| remove(body, &["showsMax"]),
        _ => return None,
    })
}

/// Adds `null` for those of these members that a body omits.
fn remove(body: &mut RawObject, members: &[&str]) {
    for member in members {
        body.entry(member.to_string()).or_insert_with(|| raw(&()));
    }
}

fn of_category(body: &mut RawObject) {
    remove(body, &["prices", "byNameOnly", "taxRate", "codeOnly"]);
    if let Ok(mut prices) = serde_json::from_str::<Vec<RawObject>>(body["prices"].get()) {
        prices.iter_mut().for_each(|price| remove(price, &["from", "until", "limit", "code"]));
        body.insert("prices".into(), raw(&prices));
    }
}

/// A ticket kept its details only if the request had none of them. Its title and price were required.
fn of_ticket(body: &mut RawObject) {
    remove(body, &["title", "price"]);
    let details = ["eventName", "venue", "section", "row", "seat", "startsAt", "saleEndsAt"];
    if details.iter().any(|member| body.contains_key(*member)) {
        remove(body, &details);
    }
}

/// A body with other members was rejected, and still is.
fn of_next_price(body: &mut RawObject) {
    if body.is_empty() {
        remove(body, &["price"]);
    }
}

/// The version of a request, for orders and the changes of shows, whose older meaning no body can express.
#[derive(Clone, Copy, Default)]
pub struct Meaning(ApiVersion);

impl FromRequestParts<App> for Meaning {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _app: &App) -> Result<Meaning, Infallible> {
        Ok(parts.extensions.get().copied().unwrap_or_default())
    }
}

impl Meaning {
    /// Returns whether a ticket that names no price is to have the standard one, as in 0.3.0.
    pub fn has_standard_prices(self, app: &App) -> bool {
        self.0 == ApiVersion::V0_3 && versions::has_standard_prices(app.cluster_version())
    }

    /// Returns whether a refunded seat that is relisted is no longer kept back. In 0.3.0, its sale had ended that.
    pub fn relists_kept_seats(self, app: &App) -> bool {
        self.0 == ApiVersion::V0_3 && versions::has_sold_seats(app.cluster_version())
    }

    /// Returns the dates that get a change. In 0.3.0, no date kept a value of its own.
    pub fn dates(self, all_dates: bool) -> Dates {
        match (all_dates, self.0) {
            (false, _) => Dates::One,
            (true, ApiVersion::V0_3) => Dates::Overwritten,
            (true, ApiVersion::V0_4) => Dates::All,
        }
    }

    /// Adds the older meaning to a change of a show. In 0.3.0, a new address alone was a correction.
    pub fn adapt(self, app: &App, show: &Show, (change, tagged): &mut (ShowChange, ChangeFields), all_dates: bool) {
        if self.0 != ApiVersion::V0_3 || !versions::has_date_changes(app.cluster_version()) {
            return;
        }
        let (was, new) = (&show.details, &change.date.details);
        let stays = |was: &str, new: &str| was.is_empty() || normalised(was) == normalised(new);
        if show.extras.address != change.date.extras.address
            && stays(&was.venue, &new.venue)
            && stays(&was.city, &new.city)
        {
            tagged.is_correction = Some(());
        }
        tagged.overwrites = all_dates.then_some(());
    }
}
