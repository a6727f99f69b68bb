//! Signing up, in and out, and the pages of emailed links. After the sign-in, visitors return to the page that they
//! came from. If they were buying or joining a line, that action is completed.

use askama::Template;
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use holdfast_language::t;
use http::request::Parts;
use http::{Uri, header};
use serde::Deserialize;
use serde_json::json;

use super::settings::send_link;
use crate::client::api::{ApiResponse, encoded};
use crate::client::error::PageError;
use crate::shop::sign::{Origin, PendingAction, SignPage};
use crate::shop::tickets;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::password::{is_too_short, with_new_password, with_page_messages};
use crate::ui::state::Pages;
use crate::ui::visit::{Visit, go, safe_next, sign_in_to};

/// The query of links to these pages.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Link {
    next: String,
    token: String,
    done: String,
}

impl Link {
    fn of(uri: &Uri) -> Link {
        Query::<Link>::try_from_uri(uri).map(|Query(link)| link).unwrap_or_default()
    }
}

/// `GET /auth/signup`
pub async fn sign_up(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let link = Link::of(&uri);
    if visit.account().is_some() {
        return Ok(go(safe_next(&link.next)));
    }
    ok(&SignPage::new(&visit, &link.next, true, None))
}

/// `POST /auth/signup`
pub async fn signed_up(
    State(pages): State<Pages>,
    parts: Parts,
    visit: Visit,
    form: Form,
) -> Result<Response, PageError> {
    enter(&pages, parts, &visit, &form, true).await
}

/// `GET /auth/signin`
pub async fn sign_in(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let link = Link::of(&uri);
    if visit.account().is_some() {
        return Ok(go(safe_next(&link.next)));
    }
    let mut sign = SignPage::new(&visit, &link.next, false, None);
    sign.notice = match link.done.as_str() {
        "reset" => t!("account-new-password-set-sign"),
        "joined" => t!("account-orders-in-account-now"),
        "erased" => t!("account-your-account-is-erased"),
        "guest-erased" => t!("account-your-address-is-erased"),
        "everywhere" => t!("account-signed-out-on-every"),
        _ => "",
    };
    ok(&sign)
}

/// `POST /auth/signin`
pub async fn signed_in(
    State(pages): State<Pages>,
    parts: Parts,
    visit: Visit,
    form: Form,
) -> Result<Response, PageError> {
    enter(&pages, parts, &visit, &form, false).await
}

async fn enter(pages: &Pages, parts: Parts, visit: &Visit, form: &Form, is_new: bool) -> Result<Response, PageError> {
    let path = if is_new { "/api/users/signup" } else { "/api/users/signin" };
    // The API rejects an empty password, together with whatever is wrong with the address.
    let password = Some(form.raw("password")).filter(|password| !(is_new && is_too_short(password)));
    let body = json!({ "email": form.get("email"), "password": password.unwrap_or_default() });
    // A form without a valid token may have been forged by another site.
    let pending = PendingAction::carried(form).filter(|_| !visit.api.is_barred());
    match visit.api.post(path, body).send().await {
        Ok(response) => {
            // The account exists also without its link, which every page that needs it offers again.
            if is_new
                && let Ok(account) = entered(pages, parts.clone(), &response, ("/auth/signup", "/auth/signup")).await
            {
                let _ = send_link(&account).await;
            }
            match pending {
                Some(pending) => carry_out(pages, parts, &response, pending).await,
                None => Ok(go(safe_next(form.get("next")))),
            }
        }
        Err(error) if error.is_correctable() => {
            let mut sign = SignPage::new(visit, form.get("next"), is_new, pending);
            sign.form_state = form.refused(&with_page_messages(error.clone()));
            page(error.status, &sign)
        }
        Err(error) => Err(error),
    }
}

/// Returns the visit of the session that has just begun, for a form's path and its page.
async fn entered(pages: &Pages, parts: Parts, signed_in: &ApiResponse, form: (&str, &str)) -> Result<Visit, PageError> {
    let set_cookie = signed_in.headers.get(header::SET_COOKIE).ok_or_else(PageError::ours)?;
    Visit::after_sign_in(pages, parts, set_cookie, form).await
}

/// Performs the action that waited for the sign-in, as if its button had been pressed now.
async fn carry_out(
    pages: &Pages,
    parts: Parts,
    signed_in: &ApiResponse,
    pending: PendingAction,
) -> Result<Response, PageError> {
    let (page, action) = pending.form();
    let visit = entered(pages, parts, signed_in, (&format!("{page}{action}"), &page)).await?;
    let PendingAction { origin, button } = pending;
    // If the cluster is unavailable, the error page offers to resubmit the button's form.
    let _ = visit.sent.set(button.fields().clone());
    let made = match origin {
        Origin::Ticket(id) => tickets::lock(visit.clone(), id, button).await,
        Origin::Line(id) => tickets::join(visit.clone(), Path(id), button).await,
    };
    let mut response = made.into_response();
    response.extensions_mut().insert(visit);
    Ok(response)
}

#[derive(Template)]
#[template(path = "sign_out.html")]
struct SignOutPage {
    chrome: Chrome,
}

/// `GET /auth/signout`: asks first, because a link alone must not sign anybody out.
pub async fn sign_out(visit: Visit) -> Result<Response, PageError> {
    match visit.viewer {
        Some(_) => ok(&SignOutPage { chrome: Chrome::new(&visit, "") }),
        None => Ok(go("/")),
    }
}

/// `POST /auth/signout`
pub async fn signed_out(visit: Visit, _: Form) -> Result<Response, PageError> {
    visit.api.post("/api/users/signout", json!({})).send().await?;
    Ok(go("/"))
}

#[derive(Template)]
#[template(path = "forgot.html")]
struct ForgotPage {
    chrome: Chrome,
    form_state: FormState,
    sent: bool,
}

/// `GET /auth/forgot`
pub async fn forgot(visit: Visit) -> Result<Response, PageError> {
    ok(&ForgotPage { chrome: Chrome::new(&visit, "signin"), form_state: FormState::default(), sent: false })
}

/// `POST /auth/forgot`: the same response whether there is such an account or not.
pub async fn forgotten(visit: Visit, form: Form) -> Result<Response, PageError> {
    let chrome = Chrome::new(&visit, "signin");
    match visit.api.post("/api/users/reset", json!({ "email": form.get("email") })).send().await {
        Ok(_) => ok(&ForgotPage { chrome, form_state: FormState::of(&[("email", form.get("email"))]), sent: true }),
        Err(error) if error.is_correctable() => {
            page(error.status, &ForgotPage { chrome, form_state: form.refused(&error), sent: false })
        }
        Err(error) => Err(error),
    }
}

#[derive(Template)]
#[template(path = "reset.html")]
struct ResetPage {
    chrome: Chrome,
    form_state: FormState,
    token: String,
}

/// `GET /auth/reset?token=`: returns the page of an emailed link, which asks for a new password.
pub async fn reset(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let token = Link::of(&uri).token;
    ok(&ResetPage { chrome: Chrome::new(&visit, "signin"), form_state: FormState::default(), token })
}

/// `POST /auth/reset`
pub async fn reset_done(visit: Visit, form: Form) -> Result<Response, PageError> {
    let body = json!({ "token": form.get("token"), "password": form.raw("password") });
    match with_new_password(&form, "password", visit.api.post("/api/users/reset/confirm", body)).await {
        Ok(_) => Ok(go("/auth/signin?done=reset")),
        Err(error) if error.is_correctable() => {
            let form_state = form.refused(&with_page_messages(error.clone()));
            let chrome = Chrome::new(&visit, "signin");
            page(error.status, &ResetPage { chrome, form_state, token: form.get("token").to_string() })
        }
        Err(error) => Err(error),
    }
}

#[derive(Template)]
#[template(path = "confirm_address.html")]
struct ConfirmAddressPage {
    chrome: Chrome,
    form_state: FormState,
    token: String,
    done: bool,
    /// The account would receive guest orders, and the reader has not shown that it is theirs.
    needs_sign_in: bool,
}

impl ConfirmAddressPage {
    /// Returns the URL of the sign-in that leads back here, if the account has to be signed in first.
    fn sign_in(&self) -> Option<String> {
        let here = format!("/auth/verify?token={}", encoded(&self.token));
        self.needs_sign_in.then(|| sign_in_to(&here))
    }
}

/// `GET /auth/verify?token=`: asks for one click, because email scanners follow every link.
pub async fn confirm_address(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let token = Link::of(&uri).token;
    let chrome = Chrome::new(&visit, "account");
    ok(&ConfirmAddressPage { chrome, form_state: FormState::default(), token, done: false, needs_sign_in: false })
}

/// `POST /auth/verify`
pub async fn address_confirmed(visit: Visit, form: Form) -> Result<Response, PageError> {
    let chrome = Chrome::new(&visit, "account");
    let token = form.get("token").to_string();
    match visit.api.post("/api/users/verify", json!({ "token": token, "protectOrders": true })).send().await {
        Ok(_) => ok(&ConfirmAddressPage {
            chrome,
            form_state: FormState::default(),
            token,
            done: true,
            needs_sign_in: false,
        }),
        Err(error) if error.is_correctable() => {
            let (form_state, needs_sign_in) = (form.refused(&error), error.code() == "sign_in_to_confirm");
            page(error.status, &ConfirmAddressPage { chrome, form_state, token, done: false, needs_sign_in })
        }
        Err(error) => Err(error),
    }
}
