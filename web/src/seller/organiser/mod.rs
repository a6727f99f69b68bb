//! The pages about an organiser themselves: their profile, their bank account, their staff, and the links that they email.

pub mod bank_account;
mod links;
mod profile;
mod removal;
mod staff;

use axum::extract::Request;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::Visit;

/// The forms that begin a sale.
const SELLING_FORMS: [&str; 3] = ["/tickets/new", "/sell/shows/new", "/sell/import"];

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/profile", Load::Exempt, profile::show)
        .form("/sell/profile", "/save", Load::Exempt, profile::save)
        .form("/sell/profile", "/logo", Load::Exempt, profile::change_logo)
        .page("/sell/bank-account", Load::Exempt, bank_account::show)
        .form("/sell/bank-account", "/save", Load::Exempt, bank_account::save)
        .form("/sell/bank-account", "/remove", Load::Exempt, bank_account::remove)
        .form("/sell/bank-account", "/allow", Load::Exempt, bank_account::allow)
        .page("/sell/staff", Load::Exempt, staff::show)
        .form("/sell/staff", "/invite", Load::Exempt, staff::invite)
        .page("/sell/staff/{id}", Load::Exempt, removal::show)
        .form("/sell/staff/{id}", "/remove", Load::Exempt, removal::remove)
        .form("/sell", "/work-for", Load::Exempt, staff::work_for)
        .form("/sell", "/leave", Load::Exempt, staff::leave)
        .page("/organiser/join", Load::Exempt, links::invitation)
        .form("/organiser/join", "/accept", Load::Exempt, links::accept)
        .page("/organiser/contact", Load::Exempt, links::contact)
        .form("/organiser/contact", "/confirm", Load::Exempt, links::confirm)
}

/// Tells an account that may not sell so before it fills in a form. The ledger rejects what it sends anyway.
pub async fn only_sellers(request: Request, next: Next) -> Response {
    let visit = Visit::of(request.extensions());
    // Further dates belong to the organiser of their production, who need not be the visitor's workplace.
    let adds_dates = request.uri().query().is_some_and(|query| query.starts_with("like="));
    let opens_form = request.method().is_safe() && SELLING_FORMS.contains(&request.uri().path()) && !adds_dates;
    if opens_form
        && visit.account().is_some()
        && let Err(error) = visit.check_sells()
    {
        return error.into_response();
    }
    next.run(request).await
}
