//! Links that name an event by its name and start. They lead to its show, or to its other dates. In a cluster without
//! shows, they are the event's page.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::Uri;

use super::heading::Heading;
use super::held::HeldTickets;
use super::open::{self, OpenShow, PageQuery};
use super::stock::Stock;
use crate::client::error::PageError;
use crate::shop::derived::event;
use crate::shop::derived::grouped_event::GroupedEvent;
use crate::shop::sign::{self, Origin, PendingAction};
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::Form;
use crate::ui::money::Count;
use crate::ui::views::{Card, Show, ShowList};
use crate::ui::visit::{Visit, go};

/// Shows that one link can lead to.
const SHOWS: &str = "48";

#[derive(Template)]
#[template(path = "show_dates.html")]
struct DatesPage<'a> {
    chrome: Chrome,
    name: &'a str,
    /// The shows start at the link's time, at several venues. Otherwise they are the other dates.
    is_same_start: bool,
    cards: Vec<Card>,
}

/// Returns the shows of a name that start in the minute `start`. `None` in a cluster without shows.
pub async fn shows_at(visit: &Visit, name: &str, start: &str) -> Result<Option<Vec<Show>>, PageError> {
    if name.trim().is_empty() {
        return Err(PageError::no_page());
    }
    let mut shows = match ShowList::read(&visit.api, &[("name", name), ("startsAt", start), ("limit", SHOWS)]).await {
        Ok(Some(list)) => list.shows,
        Ok(None) => return Ok(None),
        // The start is not a valid time.
        Err(error) if error.is_correctable() => return Err(PageError::no_page()),
        Err(error) => return Err(error),
    };
    // A deserted show matters only if nothing else is there: it leads to where its tickets went.
    if shows.iter().any(|show| !show.is_deserted()) {
        shows.retain(|show| !show.is_deserted());
    }
    Ok(Some(shows))
}

/// `GET /events/{name}/{start}`
pub async fn show(visit: Visit, Path((name, start)): Path<(String, String)>, uri: Uri) -> Result<Response, PageError> {
    let (is_same_start, cards) = match shows_at(&visit, &name, &start).await?.as_deref() {
        Some([show]) => {
            let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
            return Ok(go(&format!("{}{query}", show.path())));
        }
        Some([]) => (false, other_dates(&visit, &name).await?),
        Some(shows) => (true, shows.iter().map(Card::of).collect()),
        None => match derived(&visit, &name, &start).await? {
            Ok(listing) => {
                let Query(asked) = Query::<PageQuery>::try_from_uri(&uri).unwrap_or_default();
                return ok(&open::page_of(&visit, listing, &asked));
            }
            Err(other_dates) => (false, other_dates),
        },
    };
    if cards.is_empty() {
        return Err(PageError::no_page());
    }
    ok(&DatesPage { chrome: Chrome::new(&visit, "home"), name: &name, is_same_start, cards })
}

/// Returns the coming shows of a name.
async fn other_dates(visit: &Visit, name: &str) -> Result<Vec<Card>, PageError> {
    let now = holdfast_intake::moment::rfc3339(visit.now_ms()).unwrap_or_default();
    let list = ShowList::read(&visit.api, &[("name", name), ("from", &now), ("limit", SHOWS)]).await?;
    Ok(list.iter().flat_map(|list| &list.shows).filter(|show| !show.is_deserted()).map(Card::of).collect())
}

/// Derives the event from the tickets of its name. The inner error has its other dates, if it has no ticket on sale or
/// held.
async fn derived(visit: &Visit, name: &str, start: &str) -> Result<Result<OpenShow, Vec<Card>>, PageError> {
    let event::Named { tickets, other_dates, is_cut } = event::on_sale(&visit.api, name, start).await?;
    let dates: Vec<Card> = GroupedEvent::all(other_dates.iter()).iter().filter_map(GroupedEvent::card).collect();
    let can_buy = tickets.iter().any(|ticket| !visit.is(&ticket.user_id));
    let held = if can_buy { Vec::new() } else { event::held(&visit.api, name, start).await };
    let Some(first) = tickets.iter().chain(&held).next().cloned() else { return Ok(Err(dates)) };
    let price = GroupedEvent::all(tickets.iter()).first().map(GroupedEvent::price);
    let card = Card::of_seat(&first.seat, price).ok_or_else(PageError::no_page)?;
    let all_held = Count(held.len() as u64);
    Ok(Ok(OpenShow {
        heading: Heading::of_card(Card { dates, ..card }),
        seat: first.seat,
        currency: first.currency,
        free: tickets.len() as u64,
        stock: Arc::new(Stock::new(tickets, is_cut)),
        held: HeldTickets::of(visit, held, all_held).await,
    }))
}

/// `POST /events/{name}/{start}/hold`: locks a group of a derived event. Anonymous visitors sign in first.
pub async fn hold(
    visit: Visit,
    Path((name, start)): Path<(String, String)>,
    form: Form,
) -> Result<Response, PageError> {
    let asked = PageQuery::of(&form);
    if visit.is_anonymous() {
        let next = format!("{}{}", visit.page(), asked.query());
        return sign::before(&visit, &next, PendingAction::new(Origin::Event { name, start }, &form));
    }
    let error = match open::lock(&visit, form.get("seats"), &form.key_for(&["seats"])).await {
        Err(error) if error.is_correctable() => error,
        result => return result,
    };
    match derived(&visit, &name, &start).await? {
        Ok(listing) => open::page_of(&visit, listing, &asked).rejected(&error),
        Err(_) => Err(error),
    }
}
