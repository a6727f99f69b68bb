//! Accounts: finding them, banning them, their roles, and their addresses.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::operator::accounts::{AccountView, ROLES};
use http::Uri;
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use super::search::{Found, find};
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

pub type User = AccountView<'static>;

#[derive(Template)]
#[template(path = "operator_users.html")]
struct UsersPage {
    chrome: Chrome,
    desk: OperatorLayout,
    asked: ListQuery,
    users: Vec<User>,
    next: Option<String>,
}

/// `GET /operator/users`: returns all accounts by address, or the accounts and guests that match a search.
pub async fn search(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "users", &uri)?;
    let asked = ListQuery::of(&uri);
    let Found { rows: users, next } = find(&visit.api, "users", &asked, ROWS).await?;
    let next = next.map(|cursor| format!("/operator/users{}", query(&[("q", asked.q.trim()), ("cursor", &cursor)])));
    ok(&UsersPage { chrome, desk, asked, users, next })
}

#[derive(Template)]
#[template(path = "operator_user.html")]
struct UserPage {
    chrome: Chrome,
    desk: OperatorLayout,
    user: User,
    roles: &'static [(&'static str, &'static str)],
    roles_form: FormState,
    /// The form for the address.
    form_state: FormState,
}

async fn found(visit: &Visit, id: &str, uri: &Uri) -> Result<UserPage, PageError> {
    let (chrome, desk) = OperatorLayout::new(visit, "users", uri)?;
    let user: User = visit.api.get(format!("/api/operator/users/{}", encoded(id))).json().await?;
    let roles_form = FormState::of(&ROLES.map(|(role, _)| (role, if user.has(role) { "on" } else { "" })));
    Ok(UserPage { chrome, desk, user, roles: &ROLES, roles_form, form_state: FormState::default() })
}

/// `GET /operator/users/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    ok(&found(&visit, &id, &uri).await?)
}

/// `POST /operator/users/{id}/ban`
pub async fn ban(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response = visit.api.post(format!("/api/operator/users/{}/ban", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, &uri, response.map(|_| "banned")).await
}

/// `POST /operator/users/{id}/unban`
pub async fn unban(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response = visit.api.post(format!("/api/operator/users/{}/unban", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, &uri, response.map(|_| "unbanned")).await
}

/// `POST /operator/users/{id}/roles`
pub async fn roles(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    let mut shown = found(&visit, &id, &uri).await?;
    let form = form.edits(&shown.roles_form).form;
    let chosen: Vec<&str> = ROLES.iter().map(|(role, _)| *role).filter(|role| !form.get(role).is_empty()).collect();
    let path = format!("/api/operator/users/{}/roles", encoded(&id));
    match visit.api.put(path, json!({ "roles": chosen })).matching(shown.user.version).send().await {
        Err(error) if error.is_correctable() => {
            shown.desk.alert(&error);
            page(error.status, &UserPage { roles_form: form.form_state(), ..shown })
        }
        response => settled(&visit, &id, &uri, response.map(|_| "roles")).await,
    }
}

/// `POST /operator/users/{id}/email`: corrects an address that its user has mistyped.
pub async fn correct_email(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/users/{}/email", encoded(&id));
    match visit.api.put(path, json!({ "email": form.get("email") })).send().await {
        Err(error) if error.is_correctable() => {
            let mut user = found(&visit, &id, &uri).await?;
            user.form_state = form.refused(&error);
            page(error.status, &user)
        }
        response => settled(&visit, &id, &uri, response.map(|_| "email-tickets")).await,
    }
}

/// `POST /operator/users/{id}/tickets`: sends the user's tickets again.
pub async fn resend_tickets(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response =
        visit.api.post(format!("/api/operator/users/{}/resend-tickets", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, &uri, response.map(|_| "tickets")).await
}

/// `POST /operator/users/{id}/erase`: erases a guest.
pub async fn erase(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let response = visit.api.delete(format!("/api/operator/users/{}", encoded(&id))).send().await;
    settled(&visit, &id, &uri, response.map(|_| "erased")).await
}

async fn settled(visit: &Visit, id: &str, uri: &Uri, what: Result<&str, PageError>) -> Result<Response, PageError> {
    match what {
        Ok(what) => done(&format!("/operator/users/{}", encoded(id)), what),
        Err(error) if error.is_correctable() => {
            let mut user = found(visit, id, uri).await?;
            user.desk.alert(&error);
            page(error.status, &user)
        }
        Err(error) => Err(error),
    }
}
