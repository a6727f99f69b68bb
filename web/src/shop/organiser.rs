//! An organiser's own page: their name, logo, coming events and legal details.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::organisers::SellerView;
use http::Uri;

use super::catalogue::Catalogue;
use super::shows::code::CODE;
use crate::client::api::{encoded, parameter, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::Card;
use crate::ui::visit::Visit;

/// The most productions that the page lists.
const CARDS_MAX: usize = 200;

#[derive(Template)]
#[template(path = "organiser.html")]
struct OrganiserPage {
    chrome: Chrome,
    seller: SellerView,
    cards: Vec<Card>,
    /// They have more events than these.
    is_cut: bool,
}

/// Returns a card whose links have this query.
fn with_query(card: Card, query: &str) -> Card {
    let dates = card.dates.into_iter().map(|date| with_query(date, query)).collect();
    Card { path: card.path + query, dates, ..card }
}

/// `GET /organisers/{id}`. Its links pass a `code` on to the shows, which check it.
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    // `me` would be the visitor's private profile.
    let id = id.parse::<holdfast_ledger::id::UserId>().map_err(|_| PageError::no_page())?.to_string();
    let seller = read_or_stale(&visit.api, &format!("/api/organisers/{}", encoded(&id)), &[]).await?.json()?;
    let catalogue = Catalogue::of(&visit, &[("organiser", &id)]).await?;
    let productions = catalogue.productions("", "", "");
    let code = parameter(&uri, "code");
    let cards = productions.iter().take(CARDS_MAX).filter_map(|dates| Card::of_production(dates));
    ok(&OrganiserPage {
        chrome: Chrome::new(&visit, "home").paused(catalogue.paused),
        seller,
        cards: cards.map(|card| with_query(card, &query(&[(CODE, &code)]))).collect(),
        is_cut: catalogue.is_cut || productions.len() > CARDS_MAX,
    })
}
