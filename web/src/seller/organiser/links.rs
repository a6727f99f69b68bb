//! The pages behind an invitation, and behind the link that confirms a contact address. Each asks for one click, because
//! email scanners follow every link.

use askama::Template;
use axum::response::Response;
use holdfast_model::organisers::MembershipView;
use http::{StatusCode, Uri};
use serde_json::json;

use crate::client::api::parameter;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "organiser_link.html")]
struct LinkPage {
    chrome: Chrome,
    is_invitation: bool,
    /// Empty after an attempt that cannot be repeated.
    token: String,
    key: String,
    alert: String,
    is_done: bool,
}

impl LinkPage {
    fn new(visit: &Visit, is_invitation: bool, token: &str) -> LinkPage {
        let chrome = Chrome::new(visit, "");
        LinkPage { chrome, is_invitation, token: token.into(), key: fresh_key(), alert: String::new(), is_done: false }
    }

    /// Returns the page that says why the link did not work.
    fn rejected(visit: &Visit, is_invitation: bool, form: &Form, error: PageError) -> Result<Response, PageError> {
        if !error.is_correctable() && !matches!(error.status, StatusCode::FORBIDDEN | StatusCode::NOT_FOUND) {
            return Err(error);
        }
        let token = if error.is_out_of_date() { form.get("token") } else { "" };
        page(error.status, &LinkPage { alert: error.message().into(), ..LinkPage::new(visit, is_invitation, token) })
    }
}

fn opened(visit: &Visit, is_invitation: bool, uri: &Uri) -> Result<Response, PageError> {
    let token = parameter(uri, "token");
    if token.is_empty() { Err(PageError::no_page()) } else { ok(&LinkPage::new(visit, is_invitation, &token)) }
}

/// `GET /organiser/join?token=`
pub async fn invitation(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    opened(&visit, true, &uri)
}

/// `POST /organiser/join/accept`
pub async fn accept(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let call = visit.api.post("/api/organisers/staff/accept", json!({ "token": form.get("token") }));
    match call.once(form.get("key")).json::<MembershipView>().await {
        Ok(_) => Ok(go("/sell")),
        Err(error) => LinkPage::rejected(&visit, true, &form, error),
    }
}

/// `GET /organiser/contact?token=`
pub async fn contact(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    opened(&visit, false, &uri)
}

/// `POST /organiser/contact/confirm`
pub async fn confirm(visit: Visit, form: Form) -> Result<Response, PageError> {
    match visit.api.post("/api/organisers/contact/confirm", json!({ "token": form.get("token") })).send().await {
        Ok(_) => ok(&LinkPage { is_done: true, ..LinkPage::new(&visit, false, "") }),
        Err(error) => LinkPage::rejected(&visit, false, &form, error),
    }
}
