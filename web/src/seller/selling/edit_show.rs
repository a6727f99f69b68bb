//! The form that changes a show's details.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::bank_transfers::OwnBankAccountView;
use http::Uri;
use serde_json::Value;

use super::all_dates::{self, AllDates};
use super::bank_terms;
use super::details::{CORRECTION, Details, fields};
use super::show::{own, saved_for, saved_with_start};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "sell_show_edit.html")]
struct EditPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    alert: String,
    all_dates: AllDates,
    bank_account: OwnBankAccountView,
    /// Whether the form asks what a new name means for the buyers.
    asks_about_name: bool,
}

const OTHER_EVENT: &str = "isOtherEvent";

impl EditPage {
    async fn new(
        visit: &Visit,
        show: Show,
        mut form_state: FormState,
        sent: Option<&Form>,
    ) -> Result<EditPage, PageError> {
        let mut all_dates = AllDates::read(visit, &show, sent).await?;
        // The other dates of a draft may be on sale.
        let asks_about_name = !show.is_draft() || (all_dates.others > 0 && !all_dates.is_ticked);
        all_dates.is_ticked |= sent.is_none();
        let (chrome, alert) = (Chrome::new(visit, "sell"), String::new());
        let bank_account = bank_terms::prefill(visit, &mut form_state, false).await;
        Ok(EditPage { chrome, show, form_state, alert, all_dates, bank_account, asks_about_name })
    }
}

/// Returns a show that the visitor organises, with all its details.
pub async fn saved(visit: &Visit, id: &str) -> Result<(Show, Details), PageError> {
    let show = own(visit, id).await?;
    let details = Details(visit.api.get(format!("/api{}", show.path())).json().await?);
    Ok((show, details))
}

/// `GET /sell/shows/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let (show, details) = saved(&visit, &id).await?;
    let form_state = FormState::carried(&uri).unwrap_or_else(|| details.form_state(true));
    ok(&EditPage::new(&visit, show, form_state, None).await?)
}

/// `POST /sell/shows/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &fields()))));
    }
    let (show, details) = saved(&visit, &id).await?;
    let result = match Details::read(&form, &details).map(|details| details.with_tax_rate(&form)) {
        Ok(Details(mut body)) => {
            // An end that followed the start would move the sold days, although the form shows the old one.
            if show.has_day_tickets() && body.get("startsAt").is_some() && body.get("endsAt").is_none() {
                body["endsAt"] = details.0["endsAt"].clone();
            }
            body[OTHER_EVENT] = (!form.get(OTHER_EVENT).is_empty()).into();
            body[CORRECTION] = (!form.get(CORRECTION).is_empty()).into();
            body["saleFollowsStart"] = true.into();
            visit.api.patch(format!("/api{}{}", show.path(), all_dates::query(&form)), body).send().await
        }
        Err(error) => Err(error),
    };
    match result {
        Ok(response) if response.json::<Value>()?["startsAt"] != details.0["startsAt"] => {
            Ok(saved_with_start(&id, &form, response))
        }
        Ok(response) => Ok(saved_for(&id, &form, &[response])),
        Err(error) if error.is_correctable() => {
            let form_state = form.refused(&error);
            let alert =
                if form_state.errors_beside(&fields()).is_empty() { String::new() } else { refusal_message(&error) };
            page(error.status, &EditPage { alert, ..EditPage::new(&visit, show, form_state, Some(&form)).await? })
        }
        Err(error) => Err(error),
    }
}
