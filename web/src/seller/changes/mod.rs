//! The pages on which an organiser moves or cancels a show, writes to its buyers, and follows the progress. Operators
//! may cancel any show, and see its progress.

mod cancel;
mod message;
mod progress;
mod relocate;
mod shared;

use axum::Router;
use axum::routing::get;

use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/sell/shows/{id}/move", get(relocate::show).post(relocate::submit))
        .route("/sell/shows/{id}/cancel", get(cancel::show).post(cancel::submit))
        .route("/sell/shows/{id}/message", get(message::show).post(message::submit))
        .route("/sell/shows/{id}/changes", get(progress::show))
}
