//! The pages on which a holder gives tickets to a friend or resells them, and on which others take them.

mod accept;
mod resell;
mod send;
mod views;

use axum::Router;
use axum::routing::{get, post};

use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/my/tickets/{id}/send", get(send::form).post(send::offer))
        .route("/transfers/{id}", get(send::show))
        .route("/transfers/{id}/cancel", post(send::take_back))
        .route("/transfers/accept", get(accept::show).post(accept::accept))
        .route("/my/tickets/{id}/resell", get(resell::form).post(resell::list))
        .route("/my/tickets/{id}/resell/withdraw", post(resell::withdraw))
}
