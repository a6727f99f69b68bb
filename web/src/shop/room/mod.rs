//! The buyer's page of a waiting room.

pub mod admission;
pub mod view;
mod waiting;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/shows/{id}/room", Load::Look, waiting::show)
        .form("/shows/{id}/room", "/join", Load::Begin, waiting::join)
        .form("/shows/{id}/room", "/enter", Load::Begin, waiting::enter)
}
