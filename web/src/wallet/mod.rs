//! The holders' pages: their tickets, and passing them on.

pub mod my_tickets;
mod transfers;

use axum::Router;

use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    my_tickets::routes().merge(transfers::routes())
}
