//! Who may sell: the shop's policy, the approval of accounts, and their permission to take bank transfers.

use askama::Template;
use axum::response::Response;
use holdfast_model::listings::FaceValuesName;
use holdfast_model::operator::go_live::SellerAccountView;
use http::{StatusCode, Uri};
use serde_json::{Value, json};

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use super::users::User;
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::seller::selling::remarks;
use crate::ui::brand::Brand;
use crate::ui::cache::Cached;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::Visit;

const POLICY: &str = "/api/operator/show-policy";

#[derive(Template)]
#[template(path = "operator_sellers.html")]
struct SellersPage {
    chrome: Chrome,
    desk: OperatorLayout,
    /// `anybody`, `events` if only organisers need an approval, or `approved`.
    policy: &'static str,
    /// `None` until tickets can have a face value.
    face_values: Option<FaceValuesName>,
    accounts: Vec<SellerAccountView>,
    next: Option<String>,
    /// The form that approves an account by its address.
    form_state: FormState,
}

impl SellersPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<SellersPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "sellers", uri)?;
        let saved: Value = visit.api.get(POLICY).json().await?;
        let policy = match (saved["sellers"] == "approved", saved["approvalRequired"] == true) {
            (true, _) => "approved",
            (_, true) => "events",
            _ => "anybody",
        };
        let asked = query(&[("limit", ROWS), ("cursor", &ListQuery::of(uri).cursor)]);
        let response = visit.api.get(format!("/api/operator/organisers{asked}")).send().await?;
        let next = response.next_cursor().map(|cursor| format!("/operator/sellers{}", query(&[("cursor", &cursor)])));
        let (accounts, face_values) = (response.json()?, remarks::face_values(visit).await);
        Ok(SellersPage { chrome, desk, policy, face_values, accounts, next, form_state: FormState::default() })
    }

    fn has_face_values(&self, rule: &str) -> bool {
        json!(self.face_values) == rule
    }

    fn is(&self, policy: &str) -> bool {
        self.policy == policy
    }

    fn alerts(&self) -> Vec<&str> {
        self.form_state.errors_beside(&["email"])
    }
}

/// `GET /operator/sellers`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&SellersPage::read(&visit, &uri).await?)
}

pub(super) async fn settled(
    visit: &Visit,
    uri: &Uri,
    form: &Form,
    what: Result<&str, PageError>,
) -> Result<Response, PageError> {
    match what {
        Ok(what) => done("/operator/sellers", what),
        Err(error) if error.is_correctable() => page(
            error.status,
            &SellersPage { form_state: form.refused(&error), ..SellersPage::read(visit, uri).await? },
        ),
        Err(error) => Err(error),
    }
}

/// `POST /operator/sellers/policy`
pub async fn set_policy(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let sellers = if form.get("policy") == "approved" { "approved" } else { "anybody" };
    let policy = json!({ "sellers": sellers, "approvalRequired": form.get("policy") == "events" });
    let saved = visit.api.put(POLICY, policy).send().await;
    visit.pages.cache::<Cached<Brand>>().expire().await;
    settled(&visit, &uri, &form, saved.map(|_| "saved")).await
}

/// Returns the id of the account with exactly this address.
pub(super) async fn account_at(visit: &Visit, email: &str) -> Result<String, PageError> {
    let missing = || PageError::field("email", "invalid", "No account has this address. Ask them to sign up first");
    let address = holdfast_intake::email::read(email).map_err(|_| missing())?;
    let asked = query(&[("q", address.as_str()), ("limit", ROWS)]);
    let users: Vec<User> = match visit.api.get(format!("/api/operator/users{asked}")).json().await {
        Err(error) if error.status == StatusCode::BAD_REQUEST => return Err(missing()),
        users => users?,
    };
    let has_it =
        |user: &&User| !user.guest && user.email.as_deref().is_some_and(|it| it.eq_ignore_ascii_case(&address));
    users.iter().find(has_it).map(|user| user.id.to_string()).ok_or_else(missing)
}

/// Approves an account or ends that, and keeps its limit of shows.
async fn set_approval(visit: &Visit, form: &Form) -> Result<&'static str, PageError> {
    let (id, approved) = match (form.get("approve"), form.get("end")) {
        ("", "") => (account_at(visit, form.get("email")).await?, true),
        ("", id) => (id.to_string(), false),
        (id, _) => (id.to_string(), true),
    };
    let path = format!("/api/operator/users/{}/organiser", encoded(&id));
    visit.api.put(path, json!({ "approved": approved })).send().await?;
    Ok(if approved { "approved" } else { "unapproved" })
}

/// `POST /operator/sellers/approve`: approves the account with the id `approve` or the address `email`, or ends the
/// approval of `end`.
pub async fn approve(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let what = set_approval(&visit, &form).await;
    settled(&visit, &uri, &form, what).await
}

/// `POST /operator/sellers/bank-transfers`: lets the account `allow` take bank transfers, or forbids that for `forbid`.
pub async fn permit_transfers(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let is_allowed = form.get("forbid").is_empty();
    let (id, what) =
        if is_allowed { (form.get("allow"), "transfers-allowed") } else { (form.get("forbid"), "transfers-forbidden") };
    let path = format!("/api/operator/users/{}/organiser", encoded(id));
    let saved = visit.api.put(path, json!({ "bankTransfers": is_allowed })).send().await;
    settled(&visit, &uri, &form, saved.map(|_| what)).await
}
