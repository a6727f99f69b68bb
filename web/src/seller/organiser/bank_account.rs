//! The account to which an organiser's buyers transfer. The owner changes it, and staff read it.

use askama::Template;
use axum::response::Response;
use holdfast_events::bank_reference::in_groups;
use holdfast_model::bank_transfers::OwnBankAccountView;
use http::Uri;
use serde_json::json;

use crate::client::api::ApiResponse;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::{Viewer, Visit, go};

const PATH: &str = "/api/organisers/me/bank-account";
const FIELDS: [&str; 3] = ["holder", "iban", "note"];

/// Returns the account and the permission of the visitor's workplace, for a page that works without them.
pub async fn of_workplace(visit: &Visit) -> OwnBankAccountView {
    visit.api.get(PATH).uncounted().json_or_default().await
}

#[derive(Template)]
#[template(path = "sell_bank_account.html")]
struct AccountPage {
    chrome: Chrome,
    saved: OwnBankAccountView,
    is_owner: bool,
    form_state: FormState,
    notice: &'static str,
}

impl AccountPage {
    async fn read(visit: &Visit, notice: &'static str) -> Result<AccountPage, PageError> {
        visit.signed_in()?;
        let saved: OwnBankAccountView = visit.api.get(PATH).json().await?;
        let [holder, iban, note] =
            [&saved.holder, &saved.iban, &saved.note].map(|it| it.as_deref().unwrap_or_default());
        let form_state = FormState::of(&[("holder", holder), ("iban", &in_groups(iban)), ("note", note)]);
        let chrome = Chrome::new(visit, back_office::SETTINGS);
        Ok(AccountPage { chrome, saved, is_owner: visit.workplace().is_none(), form_state, notice })
    }

    /// Returns whether the owner is an administrator of the shop, who can give themselves the permission.
    fn can_allow(&self) -> bool {
        self.is_owner && self.chrome.viewer().is_some_and(Viewer::is_admin)
    }

    /// Returns the errors about no field of the form.
    fn alerts(&self) -> Vec<&str> {
        self.form_state.errors_beside(&FIELDS)
    }
}

/// `GET /sell/bank-account`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=saved") => "The account is saved. Orders that wait for a transfer show it from now on.",
        Some("done=removed") => "The account is removed. Nobody is asked to pay to it any more.",
        Some("done=allowed") => "You may take bank transfers.",
        _ => "",
    };
    ok(&AccountPage::read(&visit, notice).await?)
}

async fn settled(
    visit: &Visit,
    form: &Form,
    done: &str,
    sent: Result<ApiResponse, PageError>,
) -> Result<Response, PageError> {
    match sent {
        Ok(_) => Ok(go(&visit.named(&format!("/sell/bank-account?done={done}")))),
        Err(error) if error.is_correctable() => {
            page(error.status, &AccountPage { form_state: form.refused(&error), ..AccountPage::read(visit, "").await? })
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/bank-account/save`
pub async fn save(visit: Visit, form: Form) -> Result<Response, PageError> {
    let edits = form.edits(&AccountPage::read(&visit, "").await?.form_state);
    let body = edits.of_body(FIELDS.into_iter().map(|field| (field, form.get(field))).collect());
    settled(&visit, &edits.form, "saved", edits.send(visit.api.put(PATH, body)).await).await
}

/// `POST /sell/bank-account/remove`
pub async fn remove(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    settled(&visit, &form, "removed", visit.api.delete(PATH).send().await).await
}

/// `POST /sell/bank-account/allow`: an administrator gives themselves the permission. A club's shop has one person.
pub async fn allow(visit: Visit, form: Form) -> Result<Response, PageError> {
    let path = format!("/api/operator/users/{}/organiser", visit.signed_in()?.id);
    settled(&visit, &form, "allowed", visit.api.put(path, json!({ "bankTransfers": true })).send().await).await
}
