//! The form of an organiser's profile.

use askama::Template;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::organisers::{LogoView, ProfileView};
use http::{StatusCode, Uri};
use serde_json::json;

use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::upload::{PictureForm, picked};
use crate::ui::visit::{Visit, go};

const PATH: &str = "/api/organisers/me";
const FIELDS: [&str; 9] =
    ["name", "legalName", "address", "taxNumber", "taxNote", "language", "contactEmail", "termsUrl", "privacyUrl"];

#[derive(Template)]
#[template(path = "sell_profile.html")]
struct ProfilePage {
    chrome: Chrome,
    form_state: FormState,
    /// The saved contact address, while it is not confirmed.
    unconfirmed: Option<String>,
    notice: &'static str,
    /// The path of the organiser's own page. `None` until the profile is saved.
    own_page: Option<String>,
    logo: Option<LogoView>,
}

impl ProfilePage {
    async fn read(visit: &Visit, notice: &'static str) -> Result<ProfilePage, PageError> {
        visit.signed_in()?;
        if !visit.may_here(Permission::Shows) {
            return Err(PageError::forbidden());
        }
        let saved: ProfileView = visit.api.get(PATH).json().await?;
        let unconfirmed = saved.contact_email.clone().filter(|_| !saved.contact_confirmed);
        let has_profile = saved.name.is_some();
        let (own_page, logo) = (has_profile.then(|| format!("/organisers/{}", saved.id)), saved.logo.clone());
        let saved = json!(saved);
        let form_state = FormState::of(&FIELDS.map(|field| (field, saved[field].as_str().unwrap_or_default())));
        Ok(ProfilePage {
            chrome: Chrome::new(visit, back_office::SETTINGS),
            form_state,
            unconfirmed,
            notice,
            own_page,
            logo,
        })
    }

    /// Returns the errors about no field of the form.
    fn alerts(&self) -> Vec<&str> {
        self.form_state.errors_beside(&FIELDS)
    }
}

/// `GET /sell/profile`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let notice = if uri.query() == Some("done=saved") { "The profile is saved." } else { "" };
    ok(&ProfilePage::read(&visit, notice).await?)
}

/// `POST /sell/profile/save`
pub async fn save(visit: Visit, form: Form) -> Result<Response, PageError> {
    let shown = ProfilePage::read(&visit, "").await?;
    let edits = form.edits(&shown.form_state);
    let body = edits.of_body(FIELDS.into_iter().map(|field| (field, form.get(field))).collect());
    match edits.send(visit.api.put(PATH, body)).await {
        Ok(_) => Ok(go(&visit.named("/sell/profile?done=saved"))),
        Err(error) if error.is_correctable() || error.status == StatusCode::TOO_MANY_REQUESTS => {
            page(error.status, &ProfilePage { form_state: edits.form.refused(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/profile/logo`: sets the logo, or removes it.
pub async fn change_logo(visit: Visit, form: PictureForm) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("{PATH}/logo");
    let changed = match picked(&form) {
        _ if !form.get("remove").is_empty() => visit.api.delete(path).send().await,
        Some(file) => visit.api.put_file(path, file).send().await,
        None => Err(PageError::bad("required", "Choose a picture first")),
    };
    match changed {
        Ok(_) => Ok(go(&visit.named("/sell/profile?done=saved"))),
        Err(error) if error.is_correctable() => {
            let mut shown = ProfilePage::read(&visit, "").await?;
            shown.form_state.add_error(&error);
            page(error.status, &shown)
        }
        Err(error) => Err(error),
    }
}
