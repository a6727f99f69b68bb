//! The pages on which a holder gives tickets to a friend or resells them, and on which others take them.

mod accept;
mod resell;
mod send;
mod views;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/my/tickets/{id}/send", Load::Exempt, send::form)
        .form("/my/tickets/{id}/send", "", Load::Exempt, send::offer)
        .page("/transfers/{id}", Load::Exempt, send::show)
        .form("/transfers/{id}", "/cancel", Load::Exempt, send::take_back)
        .page("/transfers/accept", Load::Exempt, accept::show)
        .form("/transfers/accept", "", Load::Exempt, accept::accept)
        .page("/my/tickets/{id}/resell", Load::Exempt, resell::form)
        .form("/my/tickets/{id}/resell", "", Load::Exempt, resell::list)
        .form("/my/tickets/{id}/resell", "/withdraw", Load::Exempt, resell::withdraw)
}
