//! The door's pages: a gate's page for its staff, and the seller's gates and guest list.

pub mod files;
mod gate;
mod guest_list;
mod overview;
mod views;

use axum::Router;
use axum::routing::{get, post};

use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/gates/{show}/{token}", get(gate::show))
        .route("/gates/{show}/{token}/scan", post(gate::scan))
        .route("/gates/{show}/{token}/undo", post(gate::undo))
        .route("/sell/shows/{id}/gates", get(overview::show))
        .route("/sell/shows/{id}/gates/add", post(overview::add))
        .route("/sell/shows/{id}/gates/revoke", post(overview::revoke))
        .route("/sell/shows/{id}/guests", get(guest_list::show))
        .route("/sell/shows/{id}/guests/scan", post(guest_list::admit))
        .route("/sell/shows/{id}/guests/undo", post(guest_list::undo))
        .route("/sell/shows/{id}/guests.csv", get(guest_list::file))
}
