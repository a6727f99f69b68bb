//! The pages on which an organiser moves or cancels a show, writes to its buyers, and follows the progress. Operators
//! may cancel any show and see its progress, and postpone one that has no organiser.

mod cancel;
mod message;
mod postpone;
mod progress;
mod relocate;
mod shared;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/shows/{id}/move", Load::Exempt, relocate::show)
        .form("/sell/shows/{id}/move", "", Load::Exempt, relocate::submit)
        .page("/sell/shows/{id}/cancel", Load::Exempt, cancel::show)
        .form("/sell/shows/{id}/cancel", "", Load::Exempt, cancel::submit)
        .page("/sell/shows/{id}/postpone", Load::Exempt, postpone::show)
        .form("/sell/shows/{id}/postpone", "", Load::Exempt, postpone::submit)
        .page("/sell/shows/{id}/message", Load::Exempt, message::show)
        .form("/sell/shows/{id}/message", "", Load::Exempt, message::submit)
        .page("/sell/shows/{id}/changes", Load::Exempt, progress::show)
}
