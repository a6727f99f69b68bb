//! The door's pages: a gate's page for its staff, and the seller's gates and guest list.

mod answer_counts;
pub mod files;
mod gate;
mod guest_list;
mod overview;
mod reports;
mod views;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/gates/{show}/{token}", Load::Exempt, gate::show)
        .form("/gates/{show}/{token}", "/scan", Load::Exempt, gate::scan)
        .form("/gates/{show}/{token}", "/undo", Load::Exempt, gate::undo)
        .page("/sell/shows/{id}/gates", Load::Exempt, overview::show)
        .form("/sell/shows/{id}/gates", "/add", Load::Exempt, overview::add)
        .form("/sell/shows/{id}/gates", "/replace", Load::Exempt, overview::replace)
        .form("/sell/shows/{id}/gates", "/revoke", Load::Exempt, overview::revoke)
        .page("/sell/shows/{id}/guests", Load::Exempt, guest_list::show)
        .form("/sell/shows/{id}/guests", "/scan", Load::Exempt, guest_list::admit)
        .form("/sell/shows/{id}/guests", "/undo", Load::Exempt, guest_list::undo)
        .page("/sell/shows/{id}/answers", Load::Exempt, answer_counts::show)
        .page("/sell/shows/{id}/guests.csv", Load::Exempt, reports::guests)
        .page("/sell/shows/{id}/add-ons.csv", Load::Exempt, reports::add_ons)
}
