//! The pages for checking tickets and admitting their holders.

pub mod gates;
mod verify;

use axum::Router;
use axum::routing::{get, post};

use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/verify", get(verify::show).post(verify::check))
        .route("/verify/undo", post(verify::undo))
        .merge(gates::routes())
}
