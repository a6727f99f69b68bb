//! An organiser's staff, and a member's choice of whom they work for.

use askama::Template;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::gates::ComingGate;
use holdfast_model::organisers::{StaffStatusName, StaffView};
use http::{StatusCode, Uri};
use serde_json::json;

use super::removal::coming_gates;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

pub(super) const PATH: &str = "/api/organisers/me/staff";

#[derive(Template)]
#[template(path = "sell_staff.html")]
struct StaffPage {
    chrome: Chrome,
    staff: Vec<StaffView>,
    /// After a removal, the gates that have got new links.
    gates: Vec<ComingGate>,
    /// The visitor may change the staff, and not only see it.
    is_founder: bool,
    form_state: FormState,
    key: String,
    notice: &'static str,
}

impl StaffPage {
    async fn read(visit: &Visit, form_state: FormState, notice: &'static str) -> Result<StaffPage, PageError> {
        visit.signed_in()?;
        let is_founder = visit.may_here(Permission::Staff);
        let staff = visit.api.get(PATH).json().await?;
        Ok(StaffPage {
            chrome: Chrome::new(visit, back_office::SETTINGS),
            staff,
            gates: Vec::new(),
            is_founder,
            form_state,
            key: fresh_key(),
            notice,
        })
    }

    fn removal_of(&self, member: &StaffView) -> String {
        self.chrome.visit.named(&format!("/sell/staff/{}", member.id))
    }

    fn alerts(&self) -> Vec<&str> {
        self.form_state.errors_beside(&["email"])
    }
}

/// `GET /sell/staff`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let done = uri.query().and_then(|query| query.split('&').next());
    let notice = match done {
        Some("done=invited") => "The invitation is on its way. It lasts a week.",
        Some("done=removed") => "They no longer have access. Remove the webhooks that they have added.",
        Some("done=replaced") => {
            "They no longer have access. Send your door staff the new links, and remove the webhooks that they have added."
        }
        Some("done=role") => "They have the new role from now on.",
        _ => "",
    };
    let gates = if done == Some("done=replaced") { coming_gates(&visit).await? } else { Vec::new() };
    ok(&StaffPage { gates, ..StaffPage::read(&visit, FormState::default(), notice).await? })
}

/// `POST /sell/staff/invite`
pub async fn invite(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let (body, key) = (json!({"email": form.get("email"), "role": form.get("role")}), form.key_for(&["email", "role"]));
    match visit.api.post(PATH, body).once(&key).json::<StaffView>().await {
        Ok(member) if member.user_id.is_some() => Ok(go(&visit.named("/sell/staff?done=role"))),
        Ok(_) => Ok(go(&visit.named("/sell/staff?done=invited"))),
        Err(error) if error.is_correctable() || error.status == StatusCode::TOO_MANY_REQUESTS => {
            page(error.status, &StaffPage::read(&visit, form.refused(&error), "").await?)
        }
        Err(error) => Err(error),
    }
}

/// Treats a place on a staff that has ended already as ended now.
pub(super) fn ended<T>(result: Result<T, PageError>) -> Result<(), PageError> {
    match result {
        Err(error) if error.code() != "invitation_not_found" => Err(error),
        _ => Ok(()),
    }
}

/// `POST /sell/work-for`
pub async fn work_for(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.put("/api/users/me/workplace", json!({ "organiserId": form.get("organiser") })).send().await?;
    visit.work_for(form.get("organiser").parse().ok());
    Ok(go(&visit.named("/sell")))
}

/// `POST /sell/leave`
pub async fn leave(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    ended(visit.api.delete(format!("/api/organisers/{}/membership", encoded(form.get("organiser")))).send().await)?;
    Ok(go("/sell"))
}
