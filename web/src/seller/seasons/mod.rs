//! An organiser's seasons: their list, their form, their holders, and their sale at the box office.

mod counter;
mod form;
mod holders;
mod overview;
mod rows;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/seasons", Load::Exempt, overview::list)
        .page("/sell/seasons/new", Load::Exempt, form::new)
        .form("/sell/seasons/new", "", Load::Exempt, form::create)
        .page("/sell/seasons/{id}", Load::Exempt, overview::show)
        .form("/sell/seasons/{id}", "/message", Load::Exempt, overview::write)
        .form("/sell/seasons/{id}", "/delete", Load::Exempt, overview::delete)
        .page("/sell/seasons/{id}/edit", Load::Exempt, form::edit)
        .form("/sell/seasons/{id}/edit", "", Load::Exempt, form::save)
        .page("/sell/seasons/{id}/holders.csv", Load::Exempt, holders::file)
        .page("/sell/seasons/{id}/box-office", Load::Exempt, counter::show)
        .form("/sell/seasons/{id}/box-office", "", Load::Exempt, counter::issue)
        .form("/sell/seasons/{id}/box-office", "/go", Load::Exempt, counter::go_with_choice)
}
