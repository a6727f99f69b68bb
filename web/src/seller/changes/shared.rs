//! What the pages about a show's changes share: who may open them, and the result of a dry run.

use axum::response::Response;

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::FormState;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// Returns a show that the visitor organises, or any show if they are an operator.
pub async fn managed(visit: &Visit, id: &str) -> Result<Show, PageError> {
    let viewer = visit.signed_in()?;
    let show = visit.api.show(id).await?;
    if viewer.is_operator() || is_own(visit, &show) { Ok(show) } else { Err(PageError::not_owner()) }
}

pub fn is_own(visit: &Visit, show: &Show) -> bool {
    visit.may_for(show.organiser_id, holdfast_ledger::entities::Permission::Shows)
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
