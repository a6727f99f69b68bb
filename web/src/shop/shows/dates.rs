//! The coming dates of a show: those of its production, or for an open show the open ones of the same name.

use std::sync::Arc;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment;
use http::Uri;

use super::code::{BuyersShow, CODE, opened_by};
use super::month::{Month, is_listed, selling_from_ms};
use crate::client::api::{ApiResponse, parameter, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Card, Show};
use crate::ui::visit::Visit;

/// The dates on one page of the whole list. A production with more has a calendar.
const ROWS: &str = "50";

/// Returns those of the next `limit` dates that buyers see, the show itself included, and the cursor of the later ones.
pub async fn coming(
    visit: &Visit,
    show: &Show,
    limit: &str,
    cursor: &str,
) -> Result<(Vec<Show>, Option<String>), PageError> {
    let path = path(show, visit.now_ms(), limit, cursor);
    // Only its organiser's staff see a draft.
    let response: Arc<ApiResponse> = match show.is_draft() {
        true => visit.api.get(path).uncounted().send().await?.into(),
        false => visit.shared_response(&path).await?,
    };
    Ok((listed(show, visit.now_ms(), &response)?, response.next_cursor()))
}

/// Returns the API's path for the next `limit` dates. They include those that have begun and still sell, unless they sell
/// for longer after their start than this show.
pub fn path(show: &Show, now_ms: u64, limit: &str, cursor: &str) -> String {
    let from = moment::rfc3339(selling_from_ms(show, now_ms)).unwrap_or_default();
    let (list, name) = match show.is_organised() {
        true => (format!("/api{}/dates", show.path()), ""),
        false => ("/api/shows".to_string(), &*show.name),
    };
    format!("{list}{}", query(&[("name", name), ("from", from.as_str()), ("limit", limit), ("cursor", cursor)]))
}

/// Returns the dates in the API's response that buyers see.
pub fn listed(show: &Show, now_ms: u64, response: &ApiResponse) -> Result<Vec<Show>, PageError> {
    let mut dates: Vec<Show> = response.json()?;
    dates.retain(|date| date.production_id == show.production_id && is_listed(date, now_ms));
    Ok(dates)
}

/// Returns the cards of dates. Where the buyer's valid `code` opens a price too, the link carries it.
pub async fn cards(visit: &Visit, dates: &[Show], code: &str) -> Vec<Card> {
    let mut cards = Vec::new();
    for date in dates {
        cards.push(match opened_by(visit, date, code).await {
            Some(date) => Card { path: format!("{}{}", date.path(), query(&[(CODE, code)])), ..Card::of(&date) },
            None => Card::of(date),
        });
    }
    cards
}

/// Reads a buyer's calendar. Its links carry their valid `code`.
pub async fn month(visit: &Visit, show: &Show, code: &str) -> Result<Month, PageError> {
    let code = query(&[(CODE, code)]);
    let after = format!("{code}{}", if show.is_timed() { "#times" } else { "" });
    Month::read(visit, show, &format!("{}/dates{code}", show.path()), ["", &after]).await
}

#[derive(Template)]
#[template(path = "show_all_dates.html")]
struct AllDatesPage {
    chrome: Chrome,
    /// The show, with the dates of this page.
    card: Card,
    /// In place of those dates.
    month: Option<Month>,
    /// The path of the next page.
    next: Option<String>,
    /// The list has only the dates that a search has found.
    is_filtered: bool,
}

/// `GET /shows/{id}/dates`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let BuyersShow { show, code } = BuyersShow::read(&visit, &id).await?;
    let (chrome, cursor) = (Chrome::new(&visit, "home"), parameter(&uri, "cursor"));
    let is_calendar = show.is_timed() || show.is_organised() && !parameter(&uri, "month").is_empty();
    let (dates, next) = if is_calendar { (Vec::new(), None) } else { coming(&visit, &show, ROWS, &cursor).await? };
    if is_calendar || show.is_organised() && next.is_some() && cursor.is_empty() {
        let month = Some(month(&visit, &show, &code.valid).await?);
        return ok(&AllDatesPage { chrome, card: Card::of(&show), month, next: None, is_filtered: false });
    }
    let next = next.map(|cursor| format!("{}/dates{}", show.path(), query(&[("cursor", &cursor)])));
    let card = Card { dates: cards(&visit, &dates, &code.valid).await, ..Card::of(&show) };
    ok(&AllDatesPage { chrome, card, month: None, next, is_filtered: false })
}

/// Responds with dates of a show that a search has found. `next` is the path of the later ones.
pub fn found(visit: &Visit, show: &Show, dates: &[Arc<Show>], next: Option<String>) -> Result<Response, PageError> {
    let card = Card { dates: dates.iter().map(|date| Card::of(date)).collect(), ..Card::of(show) };
    ok(&AllDatesPage { chrome: Chrome::new(visit, "home"), card, month: None, next, is_filtered: true })
}
