//! The routes of the API, and the layers around them.

use axum::Router;
use axum::middleware::from_fn_with_state;
use tower::Layer;
use tower_http::normalize_path::NormalizePathLayer;

use crate::app::App;
use crate::app::request_metrics::RequestMetrics;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::routes::{
    admission, cluster, events, health, history, live, orders, payments, refund_requests, sales, shows, signed_ticket,
    tickets, users, waitlist, watch,
};
use crate::wire::error::ApiError;
use crate::{middleware, openapi, operator, services};

/// Returns all routes, each with its description.
fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .merge(users::routes())
        .merge(tickets::routes())
        .merge(shows::routes())
        .merge(crate::routes::seasons::routes())
        .merge(crate::routes::organisers::routes())
        .merge(crate::routes::room::routes())
        .merge(crate::routes::branding::routes())
        .merge(orders::routes())
        .merge(crate::routes::order_by_id::routes())
        .merge(crate::routes::order_email::routes())
        .merge(crate::routes::whole_order::routes())
        .merge(crate::routes::answers::routes())
        .merge(refund_requests::routes())
        .merge(crate::routes::refund_decisions::routes())
        .merge(history::routes())
        .merge(live::routes())
        .merge(signed_ticket::routes())
        .merge(crate::routes::transfers::routes())
        .merge(admission::routes())
        .merge(crate::routes::door::routes())
        .merge(crate::routes::box_office::routes())
        .merge(watch::routes())
        .merge(crate::routes::unsubscribe::routes())
        .merge(waitlist::routes())
        .merge(sales::routes())
        .merge(crate::routes::payouts::routes())
        .merge(crate::routes::receipts::routes())
        .merge(crate::routes::bookings::routes())
        .merge(crate::routes::takings::routes())
        .merge(operator::routes())
        .merge(events::routes())
        .merge(payments::routes())
        .merge(services::routes())
        .route(routes!(cluster::status), Need::SignIn, Load::Exempt)
        .route(routes!(health::live), Need::SignIn, Load::Exempt)
        .route(routes!(health::ready), Need::SignIn, Load::Exempt)
        .route(routes!(health::well), Need::SignIn, Load::Exempt)
        .route(routes!(health::version), Need::SignIn, Load::Exempt)
        .merge(openapi::routes())
}

/// Returns the API, ready to serve. It accepts paths with and without a trailing slash, and opens no sockets.
pub fn router(app: App) -> Router {
    served(api(&app), app)
}

/// Like [`router`], with pages under the same load shedding. `pages` gets the API that they are clients of, and returns
/// their routes with a fallback for unknown paths.
pub fn router_with_pages(app: App, pages: fn(Router, App) -> Router) -> Router {
    let api = api(&app);
    // One table for the API and the pages: a request is looked up once.
    served(pages(api.clone(), app.clone()).merge(api.reset_fallback()), app)
}

/// Returns the OpenAPI document, as a service without HTTPS serves it.
pub fn openapi_document() -> bytes::Bytes {
    openapi::describe_with(routes);
    openapi::document("session")
}

/// Returns the routes of the API with their middleware.
fn api(app: &App) -> Router {
    openapi::describe_with(routes);
    let routes = routes();
    for (method, route, rules, _) in routes.declarations() {
        RequestMetrics::begin(middleware::known(&method), &route);
        app.routes.declare(method, &route, rules);
    }
    routes
        .into_router()
        .fallback(no_route)
        .method_not_allowed_fallback(no_method)
        .layer(from_fn_with_state(app.clone(), middleware::outermost))
        .with_state(app.clone())
}

/// Adds what comes before all routes of a site.
fn served(site: Router, app: App) -> Router {
    // Shedding a request must cost next to nothing, so only routing comes before it. Simulated time does not depend on
    // the CPU, so latency there does not indicate overload.
    let site = if cfg!(madsim) { site } else { site.layer(from_fn_with_state(app, middleware::admit_arrival)) };
    // An unknown path is looked up again without its trailing slash.
    let trimmed = NormalizePathLayer::trim_trailing_slash().layer(site.clone());
    site.reset_fallback().fallback_service(trimmed)
}

/// Handles requests for an unknown path.
async fn no_route() -> ApiError {
    ApiError::not_found("not_found")
}

/// Handles methods that a known path does not support. The status is that of the original application, which has
/// no 405. The code distinguishes the case, and axum adds `Allow` with the path's methods.
async fn no_method() -> ApiError {
    ApiError::not_found("method_not_allowed")
        .detail("This path does not support this method; Allow lists those that it does")
}
