//! Dates and prices for an organiser's own site: the script that the site loads, and the rows that the script polls.
//!
//! A response is the same for all sites and visitors. It comes from the node's cache, and a shared cache may store it.
//! Only a visitor who misses the cache reads this node's state, and only those reads count against their address.

mod listing;
mod rows;

use std::sync::LazyLock;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use holdfast_api::for_pages::RESOURCE_POLICY;
use holdfast_language::Locale;
use http::request::Parts;
use http::{StatusCode, header};

use self::listing::{Listing, Subject};
use crate::client::api::Api;
use crate::ui::assets;
use crate::ui::cache::KeyedCache;
use crate::ui::routes::PageRoutes;
use crate::ui::state::Pages;

/// How long a node keeps a listing. Other caches may keep its response for as long again.
const LIFETIME: Duration = Duration::from_secs(10);
const LISTINGS_MAX: usize = 256;

/// The listings by their subjects. `None` is one that visitors cannot see, such as a draft's.
type Listings = KeyedCache<Option<Listing>, LISTINGS_MAX>;

/// Returns the route of the script. Sites link to it, so its URL has no hash.
pub fn script() -> Router {
    static SCRIPT: LazyLock<String> =
        LazyLock::new(|| assets::without_comments(&[include_str!("../../../assets/embed.js")]));
    let headers = [(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"), (RESOURCE_POLICY, "cross-origin")];
    let file = async || (headers, assets::answer(assets::JS, "public, max-age=3600", SCRIPT.as_str()));
    Router::new().route("/embed.js", get(file))
}

pub fn routes() -> PageRoutes {
    PageRoutes::default().for_all_sites("/embed/{language}/{*page}", rows)
}

/// `GET /embed/{language}/{page}`: returns the rows for the page of a show, of its dates, or of an organiser.
async fn rows(
    State(pages): State<Pages>,
    Path((language, page)): Path<(String, String)>,
    mut parts: Parts,
) -> Response {
    let caching = [(header::CACHE_CONTROL, format!("public, max-age={}", LIFETIME.as_secs()))];
    let Some(subject) = Subject::of_page(&page) else { return (StatusCode::NOT_FOUND, caching).into_response() };
    parts.headers.remove(header::COOKIE);
    let read = async |_| Listing::read(&pages, &Api::new(pages.api.clone(), &parts).local(), subject).await;
    match pages.cache::<Listings>().entry(&format!("{subject:?}")).get_for(LIFETIME, read).await.as_deref() {
        Ok(Some(listing)) => {
            let json = locale(&language).unwrap_or(listing.default_locale).with(|| listing.json());
            (caching, [(header::CONTENT_TYPE, "application/json")], json).into_response()
        }
        Ok(None) => (StatusCode::NOT_FOUND, caching).into_response(),
        Err(error) => (error.status, [(header::CACHE_CONTROL, "no-store")]).into_response(),
    }
}

/// Returns the locale for a site's `lang` attribute, such as `de`, `en-us` or `es_MX`.
fn locale(language: &str) -> Option<Locale> {
    let language = language.replace('_', "-").to_ascii_lowercase();
    Locale::find(Locale::tags().find(|tag| tag.eq_ignore_ascii_case(&language)).unwrap_or(&language))
}
