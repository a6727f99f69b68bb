//! Accounts: finding them, banning them, and their roles.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::id::Id;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::desk::{Asked, Desk, ROWS, done};
use crate::pages::api::{encoded, query};
use crate::pages::chrome::{Chrome, ok, page};
use crate::pages::error::PageError;
use crate::pages::form::{Form, Sheet};
use crate::pages::visit::Visit;
use crate::pages::when::Moment;

/// Requests that one search inside of addresses makes until it finds one. Each looks through thousands of accounts.
const LOOKS_MAX: usize = 8;
const LOOK_ROWS: &str = "100";

/// Roles that can be given and taken, and their names.
const ROLES: [(&str, &str); 3] =
    [("seller", "Seller"), ("operator-read", "Operator, reading"), ("operator-admin", "Operator, acting")];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct User {
    pub id: String,
    /// `None` if the account was erased.
    email: Option<String>,
    roles: Vec<String>,
    banned: bool,
    erased: bool,
    verified: bool,
    created_at: Moment,
    locks_live: u64,
    sessions: u64,
}

impl User {
    /// Returns whether the address begins with this text.
    fn begins_with(&self, text: &str) -> bool {
        self.email.as_ref().is_some_and(|email| email.to_lowercase().starts_with(&text.to_lowercase()))
    }

    fn name(&self) -> &str {
        self.email.as_deref().unwrap_or("Erased account")
    }

    fn has(&self, role: &str) -> bool {
        self.roles.iter().any(|has| has == role)
    }

    fn roles(&self) -> String {
        self.roles.join(", ")
    }
}

#[derive(Template)]
#[template(path = "operator_users.html")]
struct UsersPage {
    chrome: Chrome,
    desk: Desk,
    asked: Asked,
    users: Vec<User>,
    next: Option<String>,
}

/// Returns accounts whose address has `q` in it and does not begin with it. The second value continues the search.
pub async fn inside(visit: &Visit, q: &str, cursor: &str) -> Result<(Vec<User>, Option<String>), PageError> {
    let mut cursor = cursor.to_string();
    // An id is in no address.
    if q.is_empty() || q.parse::<Id>().is_ok() {
        return Ok((Vec::new(), None));
    }
    for _ in 0..LOOKS_MAX {
        let asked = query(&[("part", q), ("limit", LOOK_ROWS), ("cursor", &cursor)]);
        let answer = visit.api.get(format!("/api/operator/users{asked}")).uncounted().send().await?;
        let mut users: Vec<User> = answer.json()?;
        users.retain(|user| !user.begins_with(q));
        match answer.next_cursor() {
            Some(next) if users.is_empty() => cursor = next,
            next => return Ok((users, next)),
        }
    }
    Ok((Vec::new(), Some(cursor)))
}

/// `GET /operator/users`: by any part of the address. Those that begin with it come first.
pub async fn search(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = Desk::new(&visit, "users", &uri)?;
    let asked = Asked::of(&uri);
    let q = asked.q.trim();
    let (mut users, mut next): (Vec<User>, _) = (Vec::new(), None);
    if asked.inside.is_empty() {
        let path = format!("/api/operator/users{}", query(&[("q", q), ("limit", ROWS), ("cursor", &asked.cursor)]));
        let answer = visit.api.get(path).send().await?;
        users = answer.json()?;
        next = answer.next_cursor().map(|cursor| query(&[("q", q), ("cursor", &cursor)]));
    }
    if next.is_none() {
        let (others, further) = inside(&visit, q, &asked.inside).await?;
        users.extend(others);
        next = further.map(|cursor| query(&[("q", q), ("inside", &cursor)]));
    }
    let next = next.map(|link| format!("/operator/users{link}"));
    ok(&UsersPage { chrome, desk, asked, users, next })
}

#[derive(Template)]
#[template(path = "operator_user.html")]
struct UserPage {
    chrome: Chrome,
    desk: Desk,
    user: User,
    roles: &'static [(&'static str, &'static str)],
    /// The form for the address.
    sheet: Sheet,
}

async fn found(visit: &Visit, id: &str, uri: &Uri) -> Result<UserPage, PageError> {
    let (chrome, desk) = Desk::new(visit, "users", uri)?;
    let user = visit.api.get(format!("/api/operator/users/{}", encoded(id))).json().await?;
    Ok(UserPage { chrome, desk, user, roles: &ROLES, sheet: Sheet::default() })
}

/// `GET /operator/users/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    ok(&found(&visit, &id, &uri).await?)
}

/// `POST /operator/users/{id}/ban`
pub async fn ban(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let answer = visit.api.post(format!("/api/operator/users/{}/ban", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, &uri, answer.map(|_| "banned")).await
}

/// `POST /operator/users/{id}/unban`
pub async fn unban(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let answer = visit.api.post(format!("/api/operator/users/{}/unban", encoded(&id)), json!({})).send().await;
    settled(&visit, &id, &uri, answer.map(|_| "unbanned")).await
}

/// `POST /operator/users/{id}/roles`
pub async fn roles(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let chosen: Vec<&str> = ROLES.iter().map(|(role, _)| *role).filter(|role| !form.get(role).is_empty()).collect();
    let path = format!("/api/operator/users/{}/roles", encoded(&id));
    match visit.api.put(path, json!({ "roles": chosen })).send().await {
        Err(error) if error.is_mendable() => {
            let mut user = found(&visit, &id, &uri).await?;
            user.desk.alert(&error);
            user.user.roles = chosen.into_iter().map(str::to_string).collect();
            page(error.status, &user)
        }
        answer => settled(&visit, &id, &uri, answer.map(|_| "roles")).await,
    }
}

/// `POST /operator/users/{id}/email`: corrects an address that its user has mistyped.
pub async fn correct_email(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/api/operator/users/{}/email", encoded(&id));
    match visit.api.put(path, json!({ "email": form.get("email") })).send().await {
        Err(error) if error.is_mendable() => {
            let mut user = found(&visit, &id, &uri).await?;
            user.sheet = form.refused(&error);
            page(error.status, &user)
        }
        answer => settled(&visit, &id, &uri, answer.map(|_| "email")).await,
    }
}

async fn settled(visit: &Visit, id: &str, uri: &Uri, what: Result<&str, PageError>) -> Result<Response, PageError> {
    match what {
        Ok(what) => done(&format!("/operator/users/{}", encoded(id)), what),
        Err(error) if error.is_mendable() => {
            let mut user = found(visit, id, uri).await?;
            user.desk.alert(&error);
            page(error.status, &user)
        }
        Err(error) => Err(error),
    }
}
