//! The resale offers of a show: a part of its page (`show_resale.html`), and a page with all of them.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_language::t;
use http::request::Parts;
use http::{StatusCode, Uri};
use serde_json::json;

use super::guest;
use crate::client::api::{cursor_of, encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// The offers on a show's page.
const ON_SHOW_PAGE: &str = "6";
/// The offers on each page of the whole list.
const ON_OWN_PAGE: &str = "50";

/// Some of a show's resale offers, the cheapest first.
#[derive(Default)]
pub struct ResaleOffers {
    /// The page of the show.
    pub show: String,
    pub tickets: Vec<Ticket>,
    /// The page with more offers.
    pub more: Option<String>,
    pub key: String,
}

/// Returns the cheapest offers of a show, as far as this node knows.
pub async fn resale_offers(visit: &Visit, show: &Show) -> Result<ResaleOffers, PageError> {
    if show.resale_offers == Some(false) {
        return Ok(ResaleOffers::default());
    }
    match read(visit, &show.id.to_string(), &[("limit", ON_SHOW_PAGE)]).await {
        Ok(offers) => {
            Ok(ResaleOffers { more: offers.more.as_ref().map(|_| format!("{}/resale", offers.show)), ..offers })
        }
        // Only its organiser sees a draft, and it has no offers.
        Err(error) if error.code() == "show_not_found" => Ok(ResaleOffers::default()),
        Err(error) => Err(error),
    }
}

async fn read(visit: &Visit, show: &str, pairs: &[(&str, &str)]) -> Result<ResaleOffers, PageError> {
    let show = format!("/shows/{}", encoded(show));
    let response = visit.api.get(format!("/api{show}/resale{}", query(pairs))).uncounted().send().await?;
    let more = response.next_cursor().map(|cursor| format!("{show}/resale{}", query(&[("cursor", &cursor)])));
    Ok(ResaleOffers { tickets: response.json()?, more, show, key: fresh_key() })
}

#[derive(Template)]
#[template(path = "resale_offers.html")]
struct OffersPage {
    chrome: Chrome,
    resale: ResaleOffers,
    alert: String,
}

/// `GET /shows/{id}/resale`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let resale = read(&visit, &id, &[("limit", ON_OWN_PAGE), ("cursor", &cursor_of(&uri))]).await?;
    page(StatusCode::OK, &OffersPage { chrome: Chrome::new(&visit, "home"), resale, alert: String::new() })
}

/// `POST /shows/{id}/resale/hold`: locks the chosen offers at the prices that were shown.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    guest::if_needed(parts, visit, form, |visit, form| lock(visit, id, form)).await
}

async fn lock(visit: Visit, id: String, form: Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let (form_state, key) = (form.form_state(), form.key_for(&["offer"]));
    let chosen = form_state.all("offer").filter_map(|offer| offer.split_once(':'));
    let tickets: Vec<_> = chosen.map(|(ticket, price)| json!({ "ticketId": ticket, "price": price })).collect();
    let locked = match tickets.is_empty() {
        true => Err(PageError::bad("invalid", t!("event-choose-at-least-one"))),
        false => super::placing::adding(&visit, "/api/orders", json!({ "tickets": tickets }), &key).await,
    };
    match locked {
        Ok(placed) => Ok(placed.lead_on(|_| "")),
        Err(error) if error.is_correctable() => {
            let (chrome, resale) = (Chrome::new(&visit, "home"), read(&visit, &id, &[("limit", ON_OWN_PAGE)]).await?);
            page(error.status, &OffersPage { chrome, resale, alert: refusal_message(&error) })
        }
        Err(error) => Err(error),
    }
}
