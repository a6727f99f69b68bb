//! Guests: buyers without an account. They lock first, and give an email address when they pay. The link in an email
//! opens its order again, and that of "Find my tickets" lets them make an account.

use askama::Template;
use axum::extract::Query;
use axum::response::{IntoResponse, Response};
use holdfast_api::ApiError;
use holdfast_api::for_pages::contested;
use holdfast_ledger::outcome::Refusal;
use http::request::Parts;
use http::{StatusCode, Uri, header};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::password::{with_new_password, with_page_messages};
use crate::ui::visit::{Visit, go, safe_next};

/// Lets `act` handle a form, for a new guest if the visitor is anonymous. They stay anonymous if their IP address
/// has created too many. New pages give way meanwhile, so a known loser should not get here.
pub async fn if_needed<F>(parts: Parts, visit: Visit, form: Form, act: impl FnOnce(Visit, Form) -> F) -> Response
where
    F: Future<Output = Result<Response, PageError>>,
{
    let _first = visit.pages.app.priority.lock();
    let visit = match begin(parts, &visit).await {
        Ok(guest) => guest.unwrap_or(visit),
        Err(error) => return error.into_response(),
    };
    // If the cluster is unavailable, the error page offers to resubmit the form.
    if !visit.api.is_barred() {
        let _ = visit.sent.set(form.fields().clone());
    }
    let mut response = act(visit.clone(), form).await.into_response();
    response.extensions_mut().insert(visit);
    response
}

/// Returns the error of a visitor who would become a guest only to find one of these tickets taken.
pub async fn lost_tickets(visit: &Visit, tickets: &[String]) -> Option<PageError> {
    if !is_needed(visit) {
        return None;
    }
    let tickets: Vec<_> = tickets.iter().filter_map(|id| id.parse().ok()).collect();
    let rejected = contested::refusal_of_tickets(&visit.pages.app, &tickets).await?;
    let (Refusal::TicketReserved { ticket, .. } | Refusal::TicketSold { ticket }) = rejected.refusal else {
        return None;
    };
    Some(PageError::from(&ApiError::from(rejected)).with_member("ticketId", ticket.to_string()))
}

/// Like [`lost_tickets`], for the body of an order by quantity.
pub async fn lost_parties(visit: &Visit, show: &str, body: &Value) -> Option<PageError> {
    if !is_needed(visit) {
        return None;
    }
    let rejected = contested::refusal_of_parties(&visit.pages.app, show, body).await?;
    Some(PageError::from(&ApiError::from(rejected)))
}

fn is_needed(visit: &Visit) -> bool {
    visit.is_anonymous() && !visit.api.is_barred()
}

async fn begin(parts: Parts, visit: &Visit) -> Result<Option<Visit>, PageError> {
    if !is_needed(visit) {
        return Ok(None);
    }
    let response = match visit.api.post("/api/users/guest", json!({})).send().await {
        Err(error) if error.status == StatusCode::TOO_MANY_REQUESTS => return Ok(None),
        response => response?,
    };
    let set_cookie = response.headers.get(header::SET_COOKIE).ok_or_else(PageError::ours)?;
    Visit::after_sign_in(&visit.pages, parts, set_cookie, (&visit.path, visit.page())).await.map(Some)
}

#[derive(Template)]
#[template(path = "guest_link.html")]
struct LinkPage {
    chrome: Chrome,
    token: String,
    /// The page that follows.
    next: String,
    alert: String,
}

/// `GET /auth/guest?token=`: asks for one click, because email scanners follow every link.
pub async fn link(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Link {
        token: String,
        next: String,
    }
    let Query(Link { token, next }) = Query::try_from_uri(&uri).unwrap_or_default();
    ok(&LinkPage { chrome: Chrome::new(&visit, "orders"), token, next, alert: String::new() })
}

/// `POST /auth/guest`: opens what the link is for. `next` only chooses the page, and opens nothing.
pub async fn resume(visit: Visit, form: Form) -> Result<Response, PageError> {
    let (token, next) = (form.get("token").to_string(), form.get("next").to_string());
    match visit.api.post("/api/users/guest/link", json!({ "token": token })).send().await {
        Ok(_) => {
            Ok(go(if next.starts_with("/orders/") || next.starts_with("/my/") { safe_next(&next) } else { "/orders" }))
        }
        Err(error) if error.is_correctable() => page(
            error.status,
            &LinkPage { chrome: Chrome::new(&visit, "orders"), token, next, alert: error.message().into() },
        ),
        Err(error) => Err(error),
    }
}

#[derive(Template)]
#[template(path = "guest_claim.html")]
struct ClaimPage {
    chrome: Chrome,
    email: String,
    form_state: FormState,
}

/// `GET /auth/claim`
pub async fn claim(visit: Visit) -> Result<Response, PageError> {
    let viewer = visit.buyer()?;
    if !viewer.guest {
        return Ok(go("/orders"));
    }
    // An order's link gives its holder no address.
    if viewer.email.is_empty() {
        return Ok(go("/auth/find"));
    }
    ok(&ClaimPage {
        chrome: Chrome::new(&visit, "orders"),
        email: viewer.email.clone(),
        form_state: FormState::default(),
    })
}

/// `POST /auth/claim`: gives the guest a password, or moves their orders to the account of their address.
pub async fn claimed(visit: Visit, form: Form) -> Result<Response, PageError> {
    const PATH: &str = "/api/users/guest/claim";
    let email = visit.buyer()?.email.clone();
    let next = if form.get("join").is_empty() {
        let request = visit.api.post(PATH, json!({ "password": form.raw("password") }));
        with_new_password(&form, "password", request).await.map(|_| "/orders")
    } else {
        visit.api.post(PATH, json!({})).send().await.map(|_| "/auth/signin?next=%2Forders&done=joined")
    };
    match next {
        Ok(next) => Ok(go(next)),
        Err(error) if error.is_correctable() => {
            let (status, form_state) = (error.status, form.refused(&with_page_messages(error)));
            page(status, &ClaimPage { chrome: Chrome::new(&visit, "orders"), email, form_state })
        }
        Err(error) => Err(error),
    }
}
