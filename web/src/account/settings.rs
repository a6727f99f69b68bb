//! The visitor's own account: address, password, sessions, API keys, and its deletion. Also the page on which the first
//! operator claims the role.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_language::t;
use holdfast_model::users::{AccountView, KeyView, SessionView, scopes};
use http::{StatusCode, Uri};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::json;

use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::password::{with_new_password, with_page_messages};
use crate::ui::visit::{Visit, go, safe_next};
use crate::ui::when::MomentExt;

type Me = AccountView<'static>;

type Session = SessionView;

type Key = KeyView<'static>;

#[derive(Template)]
#[template(path = "account.html")]
struct AccountPage {
    chrome: Chrome,
    me: Me,
    /// The visitor has listed tickets, which outlive the account.
    is_seller: bool,
    sessions: Vec<Session>,
    keys: Vec<Key>,
    /// The key that was just created, with its token.
    new_key: Option<Key>,
    scopes: [(&'static str, &'static str); 3],
    notice: &'static str,
    /// The page that needs a confirmed address, and has led here. May be empty.
    next: String,
    /// The name of the form that was rejected, and its state.
    refused: &'static str,
    form_state: FormState,
    empty: FormState,
    /// The idempotency key of a changed password: the change is made once, however often the form is sent.
    key: String,
}

impl AccountPage {
    /// Returns for whom a key sells, unless that is the account itself.
    fn organiser_of(&self, key: &Key) -> Option<String> {
        let staff_of = self.chrome.account()?.staff_of();
        let Some(id) = key.organiser_id else {
            return (!staff_of.is_empty()).then(|| t!("account-organiser-chosen-last").into());
        };
        let organiser = staff_of.iter().find(|it| it.organiser_id == id);
        (id != self.me.id).then(|| {
            organiser.map_or(t!("account-organiser-whose-staff-left").into(), |it| t!("for-name", name = it.name))
        })
    }

    /// Returns the state of one of this page's forms.
    fn form_state_of(&self, form: &str) -> &FormState {
        if self.refused == form { &self.form_state } else { &self.empty }
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Done {
    done: String,
    next: String,
}

/// `GET /account`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let Query(Done { done, next }) = Query::try_from_uri(&uri).unwrap_or_default();
    let shown = found(&visit, "", "", FormState::default()).await?;
    let notice = match done.as_str() {
        // No link is sent for an address that is confirmed.
        "email" | "email-unsent" if shown.me.verified => t!("account-address-saved"),
        "verification" if shown.me.verified => t!("account-thank-address-confirmed"),
        "email" => t!("account-address-changed-sent-link"),
        "email-unsent" => t!("account-address-changed-no-link"),
        "verification" => t!("account-link-on-way-address"),
        "password" => t!("account-password-changed-other-devices"),
        "session" => t!("account-device-signed-out"),
        "version" => t!("account-key-unpinned"),
        "key" => t!("account-api-key-revoked-programs"),
        _ => "",
    };
    let next = if next.is_empty() { next } else { safe_next(&next).to_string() };
    ok(&AccountPage { notice, next, ..shown })
}

async fn found(
    visit: &Visit,
    notice: &'static str,
    refused: &'static str,
    form_state: FormState,
) -> Result<AccountPage, PageError> {
    visit.signed_in()?;
    let me = visit.api.get("/api/users/me").json().await?;
    let sessions = visit.api.get("/api/users/me/sessions").json().await?;
    let keys = visit.api.get("/api/users/me/keys").json().await?;
    let listed: Vec<IgnoredAny> = visit.api.get("/api/tickets?seller=me&limit=1").uncounted().json().await?;
    Ok(AccountPage {
        chrome: Chrome::new(visit, "account"),
        me,
        is_seller: !listed.is_empty(),
        sessions,
        keys,
        new_key: None,
        scopes: scopes(),
        notice,
        next: String::new(),
        refused,
        form_state,
        empty: FormState::default(),
        key: fresh_key(),
    })
}

/// Returns the response to a form of this page: the next page, or this one with the reasons why the form was rejected.
async fn settled(
    visit: &Visit,
    form: &Form,
    name: &'static str,
    done: Result<&str, PageError>,
) -> Result<Response, PageError> {
    match done {
        Ok(path) => Ok(go(path)),
        Err(error) if error.is_correctable() => {
            let form_state = form.refused(&with_page_messages(error.clone()));
            page(error.status, &found(visit, "", name, form_state).await?)
        }
        Err(error) => Err(error),
    }
}

/// Has the link emailed that confirms the account's address, unless that is confirmed.
pub async fn send_link(visit: &Visit) -> Result<(), PageError> {
    visit.api.post("/api/users/me/verification", json!({})).send().await.map(drop)
}

/// `POST /account/email`: changes the address, and sends the link that confirms it.
pub async fn email(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = json!({ "email": form.get("email"), "password": form.raw("password") });
    let done = match visit.api.put("/api/users/me/email", body).send().await {
        Ok(_) if send_link(&visit).await.is_ok() => Ok("/account?done=email"),
        changed => changed.map(|_| "/account?done=email-unsent"),
    };
    settled(&visit, &form, "email", done).await
}

/// `POST /account/password`
pub async fn password(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = json!({ "password": form.raw("password"), "newPassword": form.raw("newPassword") });
    let request = visit.api.put("/api/users/me/password", body).once(form.get("key"));
    let done = with_new_password(&form, "newPassword", request).await;
    settled(&visit, &form, "password", done.map(|_| "/account?done=password")).await
}

/// `POST /account/verification`: sends another link to confirm the address.
pub async fn verification(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let page = format!("/account{}", query(&[("done", "verification"), ("next", form.get("next"))]));
    settled(&visit, &form, "verification", send_link(&visit).await.map(|()| page.as_str())).await
}

/// `POST /account/sessions/{id}/revoke`
pub async fn revoke(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let done = visit.api.delete(format!("/api/users/me/sessions/{}", encoded(&id))).send().await;
    settled(&visit, &form, "sessions", done.map(|_| "/account?done=session")).await
}

/// `POST /account/sessions/revoke`: signs out on all devices, including this one.
pub async fn revoke_all(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let done = visit.api.delete("/api/users/me/sessions").send().await;
    settled(&visit, &form, "sessions", done.map(|_| "/auth/signin?done=everywhere")).await
}

/// `POST /account/keys`: creates an API key, after checking the password. The response is the page itself, because the
/// token can be shown only now.
pub async fn create_key(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    // The API route creates a key without a password, for released clients.
    if form.get("password").is_empty() {
        let error = PageError::field("password", "required", t!("account-enter-your-current-password"));
        return settled(&visit, &form, "keys", Err(error)).await;
    }
    let scopes = scopes().into_iter().map(|(scope, _)| scope).filter(|scope| !form.get(scope).is_empty());
    let body =
        json!({ "name": form.get("name"), "scopes": scopes.collect::<Vec<_>>(), "password": form.raw("password") });
    match visit.api.post("/api/users/me/keys", body).json::<Key>().await {
        Ok(key) => {
            let mut account = found(&visit, "", "", FormState::default()).await?;
            account.new_key = Some(key);
            page(StatusCode::CREATED, &account)
        }
        Err(error) => settled(&visit, &form, "keys", Err(error)).await,
    }
}

/// `POST /account/keys/{id}/version`: unpins a key. The API rejects a form that still asks for a pin.
pub async fn unpin_key(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = json!({ "apiVersion": Some(form.get("version")).filter(|version| !version.is_empty()) });
    let done = visit.api.put(format!("/api/users/me/keys/{}", encoded(&id)), body).send().await;
    settled(&visit, &form, "keys", done.map(|_| "/account?done=version")).await
}

/// `POST /account/keys/{id}/revoke`
pub async fn revoke_key(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let done = visit.api.delete(format!("/api/users/me/keys/{}", encoded(&id))).send().await;
    settled(&visit, &form, "keys", done.map(|_| "/account?done=key")).await
}

/// `POST /account/erase`
pub async fn erase(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let body = json!({ "password": form.raw("password") });
    let done = visit.api.delete("/api/users/me").with(body).send().await;
    settled(&visit, &form, "erase", done.map(|_| "/auth/signin?done=erased")).await
}

#[derive(Template)]
#[template(path = "claim.html")]
struct ClaimPage {
    chrome: Chrome,
    email: String,
    form_state: FormState,
}

/// `GET /operator/claim`: asks for the first operator's token.
pub async fn claim(visit: Visit) -> Result<Response, PageError> {
    let email = visit.signed_in()?.email.clone();
    ok(&ClaimPage { chrome: Chrome::new(&visit, "operator"), email, form_state: FormState::default() })
}

/// `POST /operator/claim`
pub async fn claimed(visit: Visit, form: Form) -> Result<Response, PageError> {
    let email = visit.signed_in()?.email.clone();
    match visit.api.post("/api/users/claim-operator", json!({ "token": form.get("token") })).send().await {
        Ok(_) => Ok(go("/operator?done=claimed")),
        Err(error) if error.is_correctable() => {
            let (chrome, form_state) = (Chrome::new(&visit, "operator"), form.refused(&error));
            page(error.status, &ClaimPage { chrome, email, form_state })
        }
        Err(error) => Err(error),
    }
}
