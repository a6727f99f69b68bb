//! What a visitor holds: "My tickets", the ticket on the phone, its files, and the receipt.
//!
//! A service worker, `assets/tickets-worker.js`, caches the list and the ticket pages for offline use at the door.

mod documents;
mod files;
mod list;
mod pass;
mod receipt;
mod shows;
mod wallet;

use axum::Router;
use axum::routing::get;
use http::header;

pub use self::files::pdf_of;
use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/my/tickets", Load::Exempt, list::show)
        .page("/my/tickets/{id}", Load::Exempt, pass::show)
        .page("/my/tickets/{id}/tickets.pdf", Load::Exempt, files::pdf)
        .page("/my/tickets/{id}/calendar.ics", Load::Exempt, files::calendar)
        .page("/orders/{id}/receipt", Load::Exempt, receipt::show)
        .page("/orders/{id}/receipts", Load::Exempt, documents::show)
        .form("/orders/{id}/receipts", "/correction", Load::Exempt, documents::correct)
        .page("/orders/{id}/receipts.pdf", Load::Exempt, documents::pdf)
        .page("/orders/{id}/calendar.ics", Load::Exempt, files::calendar_of_order)
        .page("/orders/{id}/tickets/{ticket}", Load::Exempt, pass::of_order)
}

/// Returns the route of the service worker. Its URL decides its scope and never changes, so it is not a hashed asset.
pub fn worker() -> Router {
    let headers = [
        (header::CONTENT_TYPE, "text/javascript; charset=utf-8"),
        (header::CACHE_CONTROL, "no-cache"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    Router::new().route("/tickets-worker.js", get((headers, include_str!("../../../assets/tickets-worker.js"))))
}
