//! Links that name an event by its name and start. They lead to its show, or to its other dates.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;

use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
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

/// Returns the shows of a name that start in the minute `start`.
pub async fn shows_at(visit: &Visit, name: &str, start: &str) -> Result<Vec<Show>, PageError> {
    if name.trim().is_empty() {
        return Err(PageError::no_page());
    }
    let mut shows = match ShowList::read(&visit.api, &[("name", name), ("startsAt", start), ("limit", SHOWS)]).await {
        Ok(list) => list.shows,
        // The start is not a valid time.
        Err(error) if error.is_correctable() => return Err(PageError::no_page()),
        Err(error) => return Err(error),
    };
    // A deserted show matters only if nothing else is there: it leads to where its tickets went.
    if shows.iter().any(|show| !show.is_deserted()) {
        shows.retain(|show| !show.is_deserted());
    }
    Ok(shows)
}

/// `GET /events/{name}/{start}`
pub async fn show(visit: Visit, Path((name, start)): Path<(String, String)>, uri: Uri) -> Result<Response, PageError> {
    let (is_same_start, cards) = match shows_at(&visit, &name, &start).await?.as_slice() {
        [show] => {
            let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
            return Ok(go(&format!("{}{query}", show.path())));
        }
        [] => (false, other_dates(&visit, &name).await?),
        shows => (true, shows.iter().map(Card::of).collect()),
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
    Ok(list.shows.iter().filter(|show| !show.is_deserted()).map(Card::of).collect())
}
