//! The page on which a seller chooses between an email for each sale and one summary a day.

use askama::Template;
use axum::response::Response;
use holdfast_model::users::ChoicesView;
use http::Uri;
use serde_json::json;

use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::Form;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::{Visit, go};

const PATH: &str = "/api/users/me/emails";

#[derive(Template)]
#[template(path = "email_choices.html")]
struct ChoicesPage {
    chrome: Chrome,
    is_daily: bool,
    notice: &'static str,
}

pub fn routes() -> PageRoutes {
    PageRoutes::default().page("/account/emails", Load::Exempt, show).form(
        "/account/emails",
        "/save",
        Load::Exempt,
        save,
    )
}

/// `GET /account/emails`
async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let ChoicesView { daily_sales_summary: is_daily } = visit.api.get(PATH).json().await?;
    let notice = if uri.query() == Some("done=saved") { "Your choice is saved." } else { "" };
    ok(&ChoicesPage { chrome: Chrome::new(&visit, "account"), is_daily, notice })
}

/// `POST /account/emails/save`
async fn save(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.put(PATH, json!({ "dailySalesSummary": form.get("sales") == "daily" })).send().await?;
    Ok(go("/account/emails?done=saved"))
}
