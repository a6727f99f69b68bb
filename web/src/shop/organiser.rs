//! An organiser's own page: their name, logo, coming events and legal details.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::organisers::SellerView;
use holdfast_model::seasons::SeasonView;
use http::Uri;

use super::catalogue::Catalogue;
use super::production::Production;
use super::shows::code::CODE;
use crate::client::api::{encoded, parameter, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::Card;
use crate::ui::visit::Visit;

const CARDS_PER_PAGE: usize = 48;
const SEASONS_MAX: usize = 10;

#[derive(Template)]
#[template(path = "organiser.html")]
struct OrganiserPage {
    chrome: Chrome,
    seller: SellerView,
    seasons: Vec<SeasonView>,
    cards: Vec<Card>,
    next: Option<String>,
    /// They have more events than all pages list.
    is_cut: bool,
}

/// Returns a card whose links have this query.
fn with_query(card: Card, query: &str) -> Card {
    let dates = card.dates.into_iter().map(|date| with_query(date, query)).collect();
    Card { path: card.path + query, dates, ..card }
}

/// Returns those of an organiser's newest seasons that have a coming date. The page works without them.
async fn seasons(visit: &Visit, id: &str) -> Vec<SeasonView> {
    let response = visit.shared_response(&format!("/api/seasons?organiserId={id}&limit={SEASONS_MAX}")).await;
    let seasons: Vec<SeasonView> = response.and_then(|response| response.json()).unwrap_or_default();
    seasons.into_iter().filter(|season| season.first_show_id.is_some()).collect()
}

/// `GET /organisers/{id}`. Its links pass a `code` on to the shows, which check it.
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    // `me` would be the visitor's private profile.
    let id = id.parse::<holdfast_ledger::id::UserId>().map_err(|_| PageError::no_page())?.to_string();
    let seller = read_or_stale(&visit.api, &format!("/api/organisers/{}", encoded(&id)), &[]).await?.json()?;
    let catalogue = Catalogue::of_organiser(&visit, &id).await?;
    let productions = catalogue.productions("", "", "");
    let code = parameter(&uri, "code");
    let after: usize = parameter(&uri, "after").parse().unwrap_or_default();
    let cards = productions.iter().skip(after).take(CARDS_PER_PAGE).map(Production::card);
    let end = after.saturating_add(CARDS_PER_PAGE);
    let link = || format!("/organisers/{id}{}", query(&[(CODE, &code), ("after", &end.to_string())]));
    ok(&OrganiserPage {
        chrome: Chrome::new(&visit, "home").paused(catalogue.paused),
        seller,
        seasons: if after == 0 { seasons(&visit, &id).await } else { Vec::new() },
        cards: cards.map(|card| with_query(card, &query(&[(CODE, &code)]))).collect(),
        next: (end < productions.len()).then(link),
        is_cut: catalogue.is_cut && end >= productions.len(),
    })
}
