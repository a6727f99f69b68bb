//! Season tickets: a season's page, the renewal, and the cards on the page of an order.

pub mod cards;
mod page;
pub mod picker;
mod reading;
mod renew;
pub mod renewal;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/seasons/{id}", Load::Look, page::show)
        .form("/seasons/{id}", "", Load::Begin, page::hold)
        .form("/seasons/{id}", "/go", Load::Exempt, page::go_with_choice)
        .form("/orders/{id}", "/card", Load::Exempt, cards::replace)
        .page("/orders/{id}/renewals/{season}", Load::Look, renew::show)
        .form("/orders/{id}/renewals/{season}", "", Load::Begin, renew::hold)
}
