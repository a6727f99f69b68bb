//! The pages for checking tickets and admitting their holders.

pub mod gates;
mod verify;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/verify", Load::Exempt, verify::show)
        .form("/verify", "", Load::Exempt, verify::check)
        .form("/verify", "/undo", Load::Exempt, verify::undo)
        .merge(gates::routes())
}
