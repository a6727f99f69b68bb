//! The shop's name, logo and colour, as every page shows them.

use std::sync::Arc;

use axum::Router;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use holdfast_api::for_pages::Colour;
use holdfast_model::branding::{BrandingView, DEFAULT_NAME};
use http::{StatusCode, header};

use super::cache::Cached;
use super::state::Pages;
use crate::client::api::Api;

/// How much darker, or in dark mode lighter, the accent is under the pointer, in percent.
const HOVER_PERCENT: u16 = 25;

pub type Brand = BrandingView;

/// Returns the brand from this node's cache. If it cannot be read, the previous one is used, so no page fails.
pub async fn current(pages: &Pages) -> Arc<Brand> {
    let unnamed = || Brand { name: DEFAULT_NAME.into(), ..Brand::default() };
    let read = |last: Option<Arc<Brand>>| async move {
        let api = Api::anonymous(pages.api.clone()).local();
        let brand = api.get("/api/branding").json().await;
        Ok(brand.unwrap_or_else(|_| last.as_deref().cloned().unwrap_or_else(unnamed)))
    };
    pages.cache::<Cached<Brand>>().get(read).await.unwrap_or_else(|_| unnamed().into())
}

pub fn routes() -> Router {
    Router::new().route("/brand/{name}", get(stylesheet))
}

/// `GET /brand/{light}-{dark}.css`: the path has both colours, so any node can serve it and browsers can cache it.
async fn stylesheet(Path(name): Path<String>) -> Response {
    let colours = name.strip_suffix(".css").and_then(|name| name.split_once('-'));
    let Some((Ok(light), Ok(dark))) = colours.map(|(light, dark)| (light.parse::<Colour>(), dark.parse::<Colour>()))
    else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let tokens = |accent: Colour, towards: Colour, text: Colour| {
        format!(
            ":root{{--accent:{accent};--accent-strong:{};--on-accent:{text}}}",
            accent.mixed(towards, HOVER_PERCENT)
        )
    };
    let css = format!(
        "@media screen{{{}}}@media screen and (prefers-color-scheme:dark){{{}}}",
        tokens(light, Colour::BLACK, Colour::WHITE),
        tokens(dark, Colour::WHITE, Colour::BLACK)
    );
    let headers = [
        (header::CONTENT_TYPE, "text/css; charset=utf-8"),
        (header::CACHE_CONTROL, "public, max-age=31536000, immutable"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, css).into_response()
}
