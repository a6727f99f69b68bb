//! What the pages about a show's changes share: who may open them, and the result of a dry run.

use axum::response::Response;
use holdfast_model::jobs::DryRun;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::FormState;
use crate::ui::money::{Count, Grouped, of_minor};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// Returns a show that the visitor organises, or any show if they are an operator.
pub async fn managed(visit: &Visit, id: &str) -> Result<Show, PageError> {
    let viewer = visit.signed_in()?;
    let show = Show::read(&visit.api, id).await?;
    if viewer.is_operator() || is_own(visit, &show) { Ok(show) } else { Err(PageError::not_owner()) }
}

pub fn is_own(visit: &Visit, show: &Show) -> bool {
    show.organiser_id
        .as_ref()
        .is_some_and(|organiser| visit.may(organiser, holdfast_ledger::entities::Permission::Shows))
}

/// Returns the URL of the page from which the visitor manages the show. Operators have only its public page.
pub fn home(visit: &Visit, show: &Show) -> String {
    if is_own(visit, show) { format!("/sell{}", show.path()) } else { show.path() }
}

pub fn to_progress(id: &str) -> Response {
    go(&format!("/sell/shows/{}/changes", encoded(id)))
}

/// Returns the first error that has no field on the page; empty if there is none.
pub fn alert(form_state: &FormState, fields: &[&str]) -> String {
    form_state.errors_beside(fields).first().map(|message| message.to_string()).unwrap_or_default()
}

/// `1 person`, `2 people`
pub fn people(count: Count) -> String {
    format!("{count} {}", if count.0 == 1 { "person" } else { "people" })
}

pub trait DryRunExt {
    /// `$90.00`, or `€20.00 and $90.00`; empty if no money is concerned.
    fn sum(&self) -> String;
    fn readers(&self) -> String;
}

impl DryRunExt for DryRun {
    fn sum(&self) -> String {
        self.amounts.iter().map(|sum| of_minor(sum.amount_minor, sum.currency.code())).collect::<Vec<_>>().join(" and ")
    }

    fn readers(&self) -> String {
        people(self.people.grouped())
    }
}
