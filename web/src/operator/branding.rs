//! The form of the shop's name, colour and logo.

use askama::Template;
use axum::response::Response;
use http::Uri;
use serde_json::json;

use super::desk::{OperatorLayout, done};
use crate::client::error::PageError;
use crate::ui::brand::Brand;
use crate::ui::cache::Cached;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, Form, FormState};
use crate::ui::upload::{PictureForm, picked};
use crate::ui::visit::Visit;

const PATH: &str = "/api/operator/branding";

#[derive(Template)]
#[template(path = "operator_branding.html")]
struct BrandingPage {
    chrome: Chrome,
    desk: OperatorLayout,
    saved: Brand,
    form_state: FormState,
}

impl BrandingPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<BrandingPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "branding", uri)?;
        let saved: Brand = visit.api.get("/api/branding").json().await?;
        let form_state = FormState::of(&[
            ("name", &saved.name),
            ("colour", saved.colour.as_deref().unwrap_or_default()),
            ("languages", &saved.languages().join(", ")),
            ("legalNoticeUrl", saved.legal_notice_url.as_deref().unwrap_or_default()),
        ]);
        Ok(BrandingPage { chrome, desk, saved, form_state })
    }

    /// Returns the colour that pages show, if it had to be darkened.
    fn corrected(&self) -> Option<&str> {
        let light = self.saved.accent.as_ref()?.light.as_str();
        (Some(light) != self.saved.colour.as_deref()).then_some(light)
    }
}

/// `GET /operator/branding`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&BrandingPage::read(&visit, &uri).await?)
}

/// `POST /operator/branding/save`
pub async fn save(visit: Visit, uri: Uri, form: PictureForm) -> Result<Response, PageError> {
    let edits = form.without(&[FILE]).edits(&BrandingPage::read(&visit, &uri).await?.form_state);
    let saved = async {
        edits.check()?;
        if let Some(logo) = picked(&form) {
            visit.api.put_file(format!("{PATH}/logo"), logo).send().await?;
        }
        let given = |name: &str| Some(form.get(name)).filter(|text| !text.is_empty());
        let languages: Vec<&str> = form.get("languages").split([',', ';', ' ']).filter(|tag| !tag.is_empty()).collect();
        let body = json!({
            "name": given("name"), "colour": given("colour"), "languages": languages,
            "legalNoticeUrl": given("legalNoticeUrl"),
        });
        visit.api.put(PATH, edits.of_body(body)).send().await
    };
    let saved = saved.await;
    visit.pages.cache::<Cached<Brand>>().expire().await;
    match saved {
        Ok(_) => done("/operator/branding", "saved"),
        Err(error) if error.is_correctable() => {
            let form_state = edits.form.refused(&error);
            page(error.status, &BrandingPage { form_state, ..BrandingPage::read(&visit, &uri).await? })
        }
        Err(error) => Err(error),
    }
}

/// `POST /operator/branding/remove-logo`
pub async fn remove_logo(visit: Visit, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.delete(format!("{PATH}/logo")).send().await?;
    visit.pages.cache::<Cached<Brand>>().expire().await;
    done("/operator/branding", "saved")
}
