//! The front page: shows as cards, soonest first, and then the tickets that belong to none. A search finds shows, and
//! single tickets if no show matches.

use std::sync::Arc;

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use http::Uri;
use serde::Deserialize;

use super::api::{query, read_or_stale};
use super::chrome::{Chrome, ok, page};
use super::derived::evening::Evening;
use super::derived::event_search::finds;
use super::derived::front::Front;
use super::error::PageError;
use super::form::Sheet;
use super::loose::LooseTickets;
use super::views::{Card, ShowList, Ticket};
use super::visit::Visit;

/// Shows or tickets on one page.
const ROWS: usize = 24;

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Search {
    q: String,
    min_price: String,
    max_price: String,
    currency: String,
    /// The position in the list of shows.
    shows: String,
    /// The position in the list of tickets, which follows the shows.
    cursor: String,
    /// `none`: that list has only tickets without a show.
    show: String,
    /// Rows on earlier pages, in a cluster without shows.
    after: String,
}

impl Search {
    fn filters(&self) -> Vec<(&'static str, &str)> {
        vec![
            ("q", self.q.trim()),
            ("minPrice", self.min_price.trim()),
            ("maxPrice", self.max_price.trim()),
            ("currency", &self.currency),
        ]
    }

    fn is_filtered(&self) -> bool {
        self.filters().iter().any(|(_, value)| !value.is_empty())
    }

    fn has_bounds(&self) -> bool {
        [&self.min_price, &self.max_price, &self.currency].iter().any(|field| !field.is_empty())
    }

    fn is_further(&self) -> bool {
        [&self.shows, &self.cursor, &self.after].iter().any(|position| !position.is_empty())
    }

    /// Returns the path of the same search at another position.
    fn at(&self, position: &[(&str, &str)]) -> String {
        format!("/{}", query(&[self.filters().as_slice(), position].concat()))
    }
}

/// The content of one page.
#[derive(Default)]
struct Results {
    cards: Vec<Card>,
    /// The number of matching shows, if this page has them all.
    shows: Option<usize>,
    tickets: Vec<Ticket>,
    /// Buyers hold these tickets. None that matches the search can be bought.
    is_taken: bool,
    next: Option<String>,
    /// This is the end of the list, and not of all that can be bought.
    is_cut: bool,
    paused: bool,
}

#[derive(Template)]
#[template(path = "home.html")]
struct HomePage {
    chrome: Chrome,
    search: Search,
    sheet: Sheet,
    results: Results,
}

impl HomePage {
    /// `4 events for “cubs”`
    fn heading(&self) -> String {
        let events = match self.results.shows.filter(|_| self.results.tickets.is_empty()) {
            _ if !self.search.is_filtered() => return "What’s on".into(),
            Some(0) | None => "Results".into(),
            Some(1) => "1 event".into(),
            Some(count) => format!("{count} events"),
        };
        match self.search.q.trim() {
            "" => events,
            words => format!("{events} for “{words}”"),
        }
    }
}

/// `GET /`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let Query(search) = Query::<Search>::try_from_uri(&uri).unwrap_or_default();
    let mut sheet = Sheet::of(&search.filters());
    match results(&visit, &search).await {
        Ok(results) => {
            ok(&HomePage { chrome: Chrome::new(&visit, "home").paused(results.paused), search, sheet, results })
        }
        Err(error) if error.is_mendable() => {
            sheet.complain(&error);
            page(
                error.status,
                &HomePage { chrome: Chrome::new(&visit, "home"), search, sheet, results: Results::default() },
            )
        }
        Err(error) => Err(error),
    }
}

async fn results(visit: &Visit, search: &Search) -> Result<Results, PageError> {
    if !search.cursor.is_empty() {
        return tickets(visit, search, &search.show).await;
    }
    let limit = ROWS.to_string();
    let asked = [search.filters(), vec![("limit", limit.as_str()), ("cursor", search.shows.as_str())]].concat();
    let Some(mut list) = ShowList::read(&visit.api, &asked).await? else { return derived(visit, search).await };
    let mut results = match &list.next {
        Some(cursor) => Results { next: Some(search.at(&[("shows", cursor)])), ..Results::default() },
        None if !search.is_filtered() => {
            let loose = visit.pages.caches.loose.get(|_| LooseTickets::read(visit.public_api())).await?;
            let next = loose.cursor.as_ref().map(|cursor| search.at(&[("show", "none"), ("cursor", cursor)]));
            Results { tickets: loose.tickets.clone(), next, ..Results::default() }
        }
        // A title or a section may match where no show's name does.
        None if list.shows.is_empty() && !search.is_further() => tickets(visit, search, "").await?,
        None => tickets(visit, search, "none").await?,
    };
    list.shows.sort_by(|one, other| one.starts_at.iso().cmp(other.starts_at.iso()));
    results.shows = (list.next.is_none() && !search.is_further()).then_some(list.shows.len());
    results.cards = Card::by_production(list.shows.iter().map(Card::of));
    results.paused |= list.paused;
    Ok(results)
}

/// Returns a page of the tickets that match a search. `show` is `none` for only those without a show.
async fn tickets(visit: &Visit, search: &Search, show: &str) -> Result<Results, PageError> {
    let limit = ROWS.to_string();
    let asked = [search.filters(), vec![("show", show), ("limit", limit.as_str())]].concat();
    let at_cursor = [asked.clone(), vec![("cursor", search.cursor.as_str())]].concat();
    let (response, paused) = read_or_stale(&visit.api, "/api/tickets", &at_cursor).await;
    let response = response?;
    let mut tickets: Vec<Ticket> = response.json()?;
    // A scan through the tickets of matching shows has nothing to add to their cards.
    let is_promising = show.is_empty() || !tickets.is_empty() || !search.cursor.is_empty();
    let cursor = response.next_cursor().filter(|_| is_promising);
    let next = cursor.map(|cursor| search.at(&[("show", show), ("cursor", &cursor)]));
    let looks_for_held = tickets.is_empty() && show.is_empty() && !search.is_further() && !search.q.trim().is_empty();
    if looks_for_held {
        // Visitors can wait in line for these.
        let asked = query(&[asked, vec![("held", "true"), ("consistency", "stale")]].concat());
        tickets = visit.api.get(format!("/api/tickets{asked}")).uncounted().json().await.unwrap_or_default();
        tickets.retain(Ticket::is_held);
    }
    Ok(Results { is_taken: looks_for_held && !tickets.is_empty(), tickets, next, paused, ..Results::default() })
}

/// Returns the front page of a cluster without shows.
pub async fn derived_front(visit: &Visit) -> Result<Arc<Front>, PageError> {
    visit.pages.caches.front.get(|before| Front::read(visit.public_api(), before, visit.now_ms())).await
}

/// Returns the results in a cluster without shows.
async fn derived(visit: &Visit, search: &Search) -> Result<Results, PageError> {
    let front = derived_front(visit).await?;
    if search.is_filtered() {
        let found = front.evenings().iter().filter(|evening| !search.has_bounds() && finds(&search.q, evening));
        let cards = found.take(ROWS).filter_map(Evening::card).collect();
        return Ok(Results { cards, ..tickets(visit, search, "").await? });
    }
    let after: usize = search.after.parse().unwrap_or_default();
    let (evenings, tickets) = front.rows(after, ROWS);
    let end = after.saturating_add(ROWS);
    let next = front.is_longer_than(end).then(|| format!("/?after={end}"));
    Ok(Results {
        cards: evenings.iter().filter_map(Evening::card).collect(),
        tickets: tickets.to_vec(),
        is_cut: next.is_none() && front.is_cut(),
        next,
        paused: front.paused,
        ..Results::default()
    })
}
