//! The routes of all pages, and the middleware around them.

use std::collections::BTreeSet;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::middleware::from_fn_with_state;
use axum::response::{IntoResponse, Response};
use holdfast_api::App;
use holdfast_api::for_pages::middleware;
use http::{Method, header};
use tower::ServiceExt;

use crate::client::error::PageError;
use crate::ui::routes::{Load, PageRoutes, form_page};
use crate::ui::state::Pages;
use crate::ui::{assets, brand, chrome, visit};
use crate::{account, door, operator, seller, shop, wallet};

/// Returns the whole site, ready to serve: the API and the pages. It opens no sockets.
pub fn router(app: App) -> Router {
    holdfast_api::router_with_pages(app, around)
}

/// Returns the pages, in front of the API that they are clients of. They also handle browsers' requests for unknown
/// paths.
fn around(api: Router, app: App) -> Router {
    let of_sellers = seller::routes();
    let mut back_office: BTreeSet<_> = of_sellers.pages().collect();
    let routes = PageRoutes::default()
        .merge(shop::routes())
        .merge(wallet::routes())
        .merge(of_sellers)
        .merge(door::routes())
        .merge(account::routes())
        .merge(operator::routes());
    back_office.extend(routes.pages().filter(|page| page.starts_with("/sell") || page.starts_with("/operator")));
    let pages = Pages::new(api.clone(), app.clone(), routes.form_pages(), back_office);
    let routes = routes
        .finish(&pages)
        .method_not_allowed_fallback(no_method)
        .layer(from_fn_with_state(pages.clone(), visit::open))
        .layer(from_fn_with_state(app.clone(), middleware::outermost))
        .layer(from_fn_with_state(pages.clone(), chrome::finish))
        // Bodies are bounded where they are read.
        .layer(DefaultBodyLimit::disable())
        .with_state(pages.clone());
    // Polls are the same for all visitors, so they open no visit.
    let polls = PageRoutes::default()
        .page("/shows/{id}/seats/free", Load::Stream, shop::shows::live::free_seats)
        .page("/seasons/{id}/free", Load::Stream, shop::shows::live::free_seats_of_season)
        .merge(shop::embed::routes())
        .finish(&pages);
    let routes =
        routes.merge(polls.layer(from_fn_with_state(app.clone(), middleware::outermost)).with_state(pages.clone()));
    let nowhere = Router::new()
        .fallback(no_page)
        .layer(from_fn_with_state(pages.clone(), visit::open))
        .layer(from_fn_with_state(app, middleware::outermost))
        .layer(from_fn_with_state(pages.clone(), chrome::finish))
        .with_state(pages);
    let fallback = move |request: Request| {
        let service = if wants_page(&request) { nowhere.clone() } else { api.clone() };
        async move { service.oneshot(request).await.unwrap_or_else(|never| match never {}) }
    };
    routes
        .merge(assets::routes())
        .merge(shop::embed::script())
        .merge(wallet::my_tickets::worker())
        .merge(brand::routes())
        .merge(door::gates::files::routes())
        .fallback(fallback)
}

/// Returns whether a request for an unknown path comes from a browser rather than from an API client.
fn wants_page(request: &Request) -> bool {
    let path = request.uri().path();
    let of_programs = path.starts_with("/api/") || path == "/api" || path.starts_with("/.well-known/");
    let accepts = request.headers().get(header::ACCEPT).and_then(|accept| accept.to_str().ok()).unwrap_or_default();
    !of_programs && accepts.contains("text/html")
}

/// Handles requests for an unknown path.
async fn no_page(State(_): State<Pages>) -> PageError {
    PageError::no_page()
}

/// Handles methods that a path does not support. A path that only accepts a form redirects to the form's page, so
/// visitors can open and reload the URL that a submission left in the address bar.
async fn no_method(State(pages): State<Pages>, request: Request) -> Response {
    let path = request.uri().path();
    let page = form_page(&pages, request.extensions(), path);
    if [Method::GET, Method::HEAD].contains(request.method()) && page != path {
        visit::go(page)
    } else {
        PageError::no_page().into_response()
    }
}
