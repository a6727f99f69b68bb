//! The pages: what buyers, sellers and operators see in a browser.
//!
//! A page is an in-process client of the API. Its handler sends requests to the same router that API clients use, with
//! the visitor's cookie, and renders the JSON responses. So a page has exactly the API's permissions and rejections.
//! Forms post to page routes, which respond with 303, or show the form again with each error next to its field. A `GET`
//! of a form's action URL redirects to the form's page.
//!
//! Every page works without JavaScript. The script adds countdowns, live updates and dialogs; `assets/holdfast.js`
//! lists the markers by which it finds elements in the templates.
//!
//! No page reads the ledger directly.

mod account;
mod api;
mod assets;
mod auth;
mod brand;
mod cache;
mod calendar;
mod catalogue;
mod changes;
mod checkout;
mod chrome;
mod contacts;
mod derived;
mod email_choices;
mod error;
mod form;
mod gates;
mod guest;
mod home;
mod import;
mod locale;
mod loose;
mod money;
mod my_tickets;
mod nearest;
mod operator;
mod order_list;
mod orders;
mod password;
mod price;
mod refund_requests;
mod reminders;
mod room;
mod selling;
mod shows;
mod sign;
mod state;
mod tickets;
mod time_field;
mod transfers;
mod upload;
mod verify;
mod views;
mod visit;
mod when;

use std::sync::Arc;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::middleware::from_fn_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use http::{Method, Uri, header};
use tower::ServiceExt;

use self::error::PageError;
use self::state::Pages;
use crate::app::App;
use crate::middleware;

/// Returns the pages, in front of the API that they are clients of. They also handle browsers' requests for unknown
/// paths.
pub fn around(api: Router, app: App) -> Router {
    let pages = Pages { api: api.clone(), app: app.clone(), caches: Arc::default() };
    let routes = Router::new()
        .merge(buyer())
        .merge(seller())
        .merge(changes::routes())
        .merge(refund_requests::routes())
        .merge(accounts())
        .merge(my_tickets::routes())
        .merge(email_choices::routes())
        .merge(transfers::routes())
        .merge(operator::routes())
        .merge(gates::routes())
        .merge(room::routes())
        .method_not_allowed_fallback(no_method)
        .layer(from_fn_with_state(pages.clone(), visit::open))
        .layer(from_fn_with_state(app.clone(), middleware::outermost))
        .layer(from_fn_with_state(pages.clone(), chrome::finish))
        // Bodies are bounded where they are read.
        .layer(DefaultBodyLimit::disable())
        .with_state(pages.clone());
    // Polls are the same for all visitors, so they open no visit.
    let polls = Router::new().route("/shows/{id}/seats/free", get(shows::live::free_seats));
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
        .merge(my_tickets::worker())
        .merge(brand::routes())
        .merge(gates::files::routes())
        .fallback(fallback)
}

/// Returns whether a request for an unknown path comes from a browser rather than from an API client.
fn wants_page(request: &Request) -> bool {
    let path = request.uri().path();
    let of_programs = path.starts_with("/api/") || path == "/api" || path.starts_with("/.well-known/");
    let accepts = request.headers().get(header::ACCEPT).and_then(|accept| accept.to_str().ok()).unwrap_or_default();
    !of_programs && accepts.contains("text/html")
}

fn buyer() -> Router<Pages> {
    Router::new()
        .route("/", get(home::show))
        .route("/shows/{id}", get(shows::page::show))
        .route("/shows/{id}/best", post(shows::organised::hold))
        .route("/shows/{id}/hold", post(shows::open::hold))
        .route("/shows/{id}/seats", get(shows::seat_map::show).post(shows::seat_map::hold))
        .route("/shows/{id}/wait", post(shows::organised::wait))
        .route("/shows/{id}/leave", post(shows::organised::leave))
        .route("/shows/{id}/calendar.ics", get(calendar::of_show))
        .route("/events/{name}/{start}", get(shows::old_links::show))
        .route("/events/{name}/{start}/hold", post(shows::old_links::hold))
        .route("/events/{name}/{start}/calendar.ics", get(calendar::of_event))
        .route("/tickets/{id}", get(tickets::show))
        .route("/tickets/{id}/buy", post(tickets::buy))
        .route("/tickets/{id}/join", post(tickets::join))
        .route("/tickets/{id}/leave", post(tickets::leave))
        .route("/tickets/{id}/watch", post(tickets::watch))
        .route("/tickets/{id}/unwatch", post(tickets::unwatch))
        .route("/orders", get(order_list::show))
        .route("/orders/{id}", get(orders::show))
        .route("/orders/{id}/pay", post(orders::pay))
        .route("/orders/{id}/extend", post(orders::extend))
        .route("/orders/{id}/cancel", post(orders::cancel))
        .route("/orders/{id}/refund-request", post(orders::ask_refund))
        .route("/verify", get(verify::show).post(verify::check))
        .route("/verify/undo", post(verify::undo))
}

fn seller() -> Router<Pages> {
    Router::new()
        .route("/sell", get(selling::listings))
        .route("/sell/sales", get(selling::sales))
        .route("/sell/sales.csv", get(selling::sales_file))
        .merge(selling::show_routes())
        .route("/sell/shows/{id}/tickets", get(selling::event_tickets))
        .route("/sell/shows/{id}/tickets/change", post(selling::look_over_change))
        .route("/sell/shows/{id}/tickets/confirm", post(selling::confirm_change))
        .route("/sell/events/{name}/{start}", get(selling::event_tickets))
        .route("/sell/events/{name}/{start}/change", post(selling::look_over_change))
        .route("/sell/events/{name}/{start}/confirm", post(selling::confirm_change))
        .route("/sell/price", get(price::say))
        .route("/sell/import", get(import::ask).post(import::preview))
        .route("/sell/import/confirm", post(import::confirm))
        .route("/sell/import/template.csv", get(import::template))
        .route("/sell/shows/{id}/plan", get(import::plan::ask).post(import::plan::send))
        .route("/tickets/new", get(selling::new).post(selling::create))
        .route("/tickets/{id}/edit", get(selling::edit).post(selling::save))
        .route("/tickets/{id}/price", post(selling::schedule))
        .route("/tickets/{id}/withdraw", post(selling::withdraw))
        .route("/tickets/{id}/relist", post(selling::relist))
}

fn accounts() -> Router<Pages> {
    Router::new()
        .route("/auth/signup", get(auth::sign_up).post(auth::signed_up))
        .route("/auth/signin", get(auth::sign_in).post(auth::signed_in))
        .route("/auth/signout", get(auth::sign_out).post(auth::signed_out))
        .route("/auth/forgot", get(auth::forgot).post(auth::forgotten))
        .route("/auth/guest", get(guest::link).post(guest::resume))
        .route("/auth/claim", get(guest::claim).post(guest::claimed))
        .route("/account", get(account::show))
        .route("/auth/reset", get(auth::reset).post(auth::reset_done))
        .route("/auth/verify", get(auth::confirm_address).post(auth::address_confirmed))
        .route("/account/email", post(account::email))
        .route("/account/password", post(account::password))
        .route("/account/verification", post(account::verification))
        .route("/account/sessions/revoke", post(account::revoke_all))
        .route("/account/sessions/{id}/revoke", post(account::revoke))
        .route("/account/keys", post(account::create_key))
        .route("/account/keys/{id}/revoke", post(account::revoke_key))
        .route("/account/erase", post(account::erase))
        .route("/operator/claim", get(account::claim).post(account::claimed))
}

/// Handles requests for an unknown path.
async fn no_page(State(_): State<Pages>) -> PageError {
    PageError::no_page()
}

/// Handles methods that a path does not support. A path that only accepts a form redirects to the form's page, so
/// visitors can open and reload the URL that a submission left in the address bar.
async fn no_method(State(_): State<Pages>, method: Method, uri: Uri) -> Response {
    let page = visit::form_page(uri.path());
    if [Method::GET, Method::HEAD].contains(&method) && page != uri.path() {
        visit::go(page)
    } else {
        PageError::no_page().into_response()
    }
}
