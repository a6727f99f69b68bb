//! The front page: shows as cards, soonest first, and then the tickets that belong to none. A search finds shows, and
//! single tickets if no show matches. A shop with one show opens on it.

use std::borrow::Cow;
use std::sync::Arc;

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use holdfast_intake::moment;
use holdfast_language::t;
use http::Uri;
use serde::Deserialize;

use super::catalogue::Catalogue;
use super::loose::LooseTickets;
use super::production::Production;
use super::shows::code::BuyersShow;
use super::shows::{dates, organised};
use crate::client::api::{encoded, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::cache::Cached;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::FormState;
use crate::ui::views::{Card, Ticket};
use crate::ui::visit::{Visit, go};

/// Productions or tickets on one page.
const ROWS: usize = 24;

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Search {
    q: String,
    min_price: String,
    max_price: String,
    currency: String,
    city: String,
    /// The first and the last day, in each venue's time zone: `2027-07-25`.
    from: String,
    until: String,
    /// The position in the list of tickets, which follows the shows.
    cursor: String,
    /// `none`: that list has only tickets without a show.
    show: String,
    /// The number of cards on earlier pages.
    after: String,
    /// The id of a show. The page then lists the matching dates of its production.
    dates_of: String,
}

impl Search {
    /// Returns the filters that the API applies.
    fn terms(&self) -> Vec<(&'static str, &str)> {
        vec![
            ("q", self.q.trim()),
            ("minPrice", self.min_price.trim()),
            ("maxPrice", self.max_price.trim()),
            ("currency", &self.currency),
        ]
    }

    /// Returns the filters that only shows can meet.
    fn when_and_where(&self) -> [(&'static str, &str); 3] {
        [("city", self.city.trim()), ("from", self.from.trim()), ("until", self.until.trim())]
    }

    fn filters(&self) -> Vec<(&'static str, &str)> {
        [self.terms().as_slice(), &self.when_and_where()].concat()
    }

    fn is_filtered(&self) -> bool {
        self.filters().iter().any(|(_, value)| !value.is_empty())
    }

    /// Returns whether it has more than words.
    fn has_bounds(&self) -> bool {
        self.filters().iter().any(|(name, value)| *name != "q" && !value.is_empty())
    }

    fn is_for_shows_only(&self) -> bool {
        self.when_and_where().iter().any(|(_, value)| !value.is_empty())
    }

    fn check_days(&self) -> Result<(), PageError> {
        let [_, from @ (_, first), until @ (_, last)] = self.when_and_where();
        let is_day = |day: &str| {
            let ms = moment::read(&format!("{day}T00:00:00Z"), moment::Expected::default()).ok();
            ms.and_then(moment::rfc3339).is_some_and(|time| time.get(..10) == Some(day))
        };
        if let Some((field, _)) = [from, until].into_iter().find(|(_, day)| !day.is_empty() && !is_day(day)) {
            return Err(PageError::field(field, "invalid", t!("home-write-day-such-as")));
        }
        if !last.is_empty() && last < first {
            return Err(PageError::field("until", "invalid", t!("home-last-day-before-first")));
        }
        Ok(())
    }

    /// Returns the shows that match the words and the prices.
    async fn catalogue(&self, visit: &Visit) -> Result<Arc<Catalogue>, PageError> {
        self.check_days()?;
        let any_price = ("anyPrice", if self.min_price.trim().is_empty() { "" } else { "true" });
        Catalogue::of(visit, &[self.terms(), vec![any_price]].concat()).await
    }

    /// Returns those of its shows that match the days and the city, as the dates of their productions.
    fn productions<'a>(&self, catalogue: &'a Catalogue) -> Cow<'a, [Production]> {
        let [city, from, until] = self.when_and_where().map(|(_, value)| value);
        catalogue.productions(city, from, until)
    }

    fn is_further(&self) -> bool {
        [&self.cursor, &self.after].iter().any(|position| !position.is_empty())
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
    /// The number of shows that match a search on all pages, if it is known.
    shows: Option<usize>,
    /// The cities that the visitor can choose from.
    cities: Vec<String>,
    /// The id of the shop's only show, if that is an organised one and nothing else is on sale.
    only_show: Option<String>,
    tickets: Vec<Ticket>,
    /// The log index at which they were read. The page's stream continues there.
    index: Option<u64>,
    /// Buyers hold these tickets. None that matches the search can be bought.
    is_taken: bool,
    next: Option<String>,
    /// This is the end of the list, and not of all that can be bought.
    is_cut: bool,
    /// They come from a cached list that was read while the cluster was unavailable.
    paused: bool,
}

#[derive(Template)]
#[template(path = "home.html")]
struct HomePage {
    chrome: Chrome,
    search: Search,
    form_state: FormState,
    results: Results,
}

impl HomePage {
    /// Returns the cities of the filter. The chosen one stays even if nothing is found there.
    fn cities(&self) -> Vec<&str> {
        let mut cities: Vec<&str> = self.results.cities.iter().map(String::as_str).collect();
        let chosen = self.search.city.trim();
        if !chosen.is_empty() && !cities.contains(&chosen) {
            cities.push(chosen);
        }
        cities
    }

    /// Returns the path of the stream with the changes of the listed tickets.
    fn availability(&self) -> String {
        let ids: Vec<&str> = self.results.tickets.iter().map(|ticket| ticket.id.as_str()).collect();
        format!("/api/tickets/events?tickets={}", ids.join(","))
    }

    /// `4 events for “cubs”`
    fn heading(&self) -> String {
        match (self.results.shows.filter(|count| *count > 0 && self.results.tickets.is_empty()), self.search.q.trim()) {
            _ if !self.search.is_filtered() => t!("home-what-s-on").into(),
            (None, "") => t!("results").into(),
            (None, words) => t!("home-results-for-words", words),
            (Some(count), "") => t!("count-events", count),
            (Some(count), words) => t!("home-count-events-for-words", count, words),
        }
    }
}

/// `GET /`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let Query(search) = Query::<Search>::try_from_uri(&uri).unwrap_or_default();
    if !search.dates_of.is_empty() {
        return found_dates(&visit, &search).await;
    }
    let mut form_state = FormState::of(&search.filters());
    match results(&visit, &search).await {
        Ok(Results { only_show: Some(id), .. }) => {
            let read = BuyersShow::read(&visit, &id).await?;
            ok(&organised::page_of(&visit, read, 0).await)
        }
        Ok(results) => {
            ok(&HomePage { chrome: Chrome::new(&visit, "home").paused(results.paused), search, form_state, results })
        }
        Err(error) if error.is_correctable() => {
            form_state.add_error(&error);
            page(
                error.status,
                &HomePage { chrome: Chrome::new(&visit, "home"), search, form_state, results: Results::default() },
            )
        }
        Err(error) => Err(error),
    }
}

/// Responds with the dates behind a card's "N more", or leads to all dates if that show matches no longer.
async fn found_dates(visit: &Visit, search: &Search) -> Result<Response, PageError> {
    let (id, catalogue) = (search.dates_of.as_str(), search.catalogue(visit).await?);
    let productions = search.productions(&catalogue);
    let Some(all) =
        productions.iter().map(|it| &it.dates).find(|dates| dates.iter().any(|date| id.parse() == Ok(date.id)))
    else {
        return Ok(go(&format!("/shows/{}/dates", encoded(id))));
    };
    let after = search.after.parse::<usize>().unwrap_or_default().min(all.len());
    let end = all.len().min(after + ROWS);
    let next = (end < all.len()).then(|| search.at(&[("datesOf", id), ("after", &end.to_string())]));
    dates::found(visit, &all[0], &all[after..end], next)
}

async fn results(visit: &Visit, search: &Search) -> Result<Results, PageError> {
    if !search.cursor.is_empty() {
        return tickets(visit, search, &search.show).await;
    }
    let catalogue = search.catalogue(visit).await?;
    let productions = search.productions(&catalogue);
    let after: usize = search.after.parse().unwrap_or_default();
    let end = after.saturating_add(ROWS);
    let mut results = match end < productions.len() {
        true => Results { next: Some(search.at(&[("after", &end.to_string())])), ..Results::default() },
        false => Results { is_cut: catalogue.is_cut, ..after_the_shows(visit, search, productions.is_empty()).await? },
    };
    let card = |production: &Production| {
        let first = production.dates.first().filter(|_| search.is_filtered());
        let found_dates = first.map(|date| search.at(&[("datesOf", &date.id.to_string())]));
        Card { found_dates, ..production.card() }
    };
    results.cards = productions.iter().skip(after).take(ROWS).map(card).collect();
    results.shows =
        (search.is_filtered() && !catalogue.is_cut).then(|| productions.iter().map(|it| it.dates.len()).sum());
    results.cities = catalogue.cities.clone();
    results.paused = catalogue.paused;
    let is_all = !search.is_filtered() && !search.is_further() && results.tickets.is_empty();
    if let ([only], true) = (catalogue.entries.as_slice(), is_all) {
        results.only_show = only.show.is_organised().then(|| only.show.id.to_string());
    }
    Ok(results)
}

/// Returns the single tickets that follow the last show.
async fn after_the_shows(visit: &Visit, search: &Search, has_no_shows: bool) -> Result<Results, PageError> {
    if search.is_for_shows_only() {
        return Ok(Results::default());
    }
    if search.is_filtered() {
        // A title or a section may match where no show's name does.
        return tickets(visit, search, if has_no_shows { "" } else { "none" }).await;
    }
    let loose =
        visit.pages.cache::<Cached<LooseTickets>>().get(|_| LooseTickets::read(visit.public_api().local())).await?;
    let next = loose.cursor.as_ref().map(|cursor| search.at(&[("show", "none"), ("cursor", cursor)]));
    Ok(Results { tickets: loose.tickets.clone(), index: loose.index, next, ..Results::default() })
}

/// Returns a page of the tickets that match a search. `show` is `none` for only those without a show.
async fn tickets(visit: &Visit, search: &Search, show: &str) -> Result<Results, PageError> {
    let limit = ROWS.to_string();
    let asked = [search.terms(), vec![("show", show), ("limit", limit.as_str())]].concat();
    let at_cursor = [asked.clone(), vec![("cursor", search.cursor.as_str())]].concat();
    let response = read_or_stale(&visit.api, "/api/tickets", &at_cursor).await?;
    let mut tickets: Vec<Ticket> = response.json()?;
    // A scan through the tickets of matching shows has nothing to add to their cards.
    let is_promising = show.is_empty() || !tickets.is_empty() || !search.cursor.is_empty();
    let cursor = response.next_cursor().filter(|_| is_promising);
    let next = cursor.map(|cursor| search.at(&[("show", show), ("cursor", &cursor)]));
    let looks_for_held = tickets.is_empty() && show.is_empty() && !search.is_further() && !search.q.trim().is_empty();
    if looks_for_held {
        // Visitors can wait in line for these.
        let asked = query(&[asked, vec![("held", "true")]].concat());
        tickets = visit.api.get(format!("/api/tickets{asked}")).uncounted().json().await.unwrap_or_default();
        tickets.retain(Ticket::is_held);
    }
    let is_taken = looks_for_held && !tickets.is_empty();
    Ok(Results { is_taken, tickets, index: response.log_index(), next, ..Results::default() })
}
