//! The pages of waiting rooms: the buyer's, and the organiser's.

mod manage;
pub mod view;
mod waiting;

use axum::Router;
use axum::routing::{get, post};

use super::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/shows/{id}/room", get(waiting::show))
        .route("/shows/{id}/room/join", post(waiting::join))
        .route("/shows/{id}/room/enter", post(waiting::enter))
        .route("/sell/shows/{id}/room", get(manage::show))
        .route("/sell/shows/{id}/room/save", post(manage::save))
        .route("/sell/shows/{id}/room/close", post(manage::close))
}
