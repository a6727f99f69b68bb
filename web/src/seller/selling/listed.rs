//! The events that a seller organises or has tickets in. The dates of a production are one event.

use axum::extract::Query;
use futures_util::future::try_join_all;
use holdfast_intake::moment;
use holdfast_ledger::show_times::CURRENT_MS;
use http::Uri;
use serde::Deserialize;

use super::stats;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::views::{Card, Counts, Show, ShowList};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const EVENTS_PER_PAGE: usize = 50;
/// How far back the start of a current show is looked for.
const LONGEST_MS: u64 = 400 * 24 * 3_600_000;
/// The most dates that a page passes over for its events.
const DATES_MAX: usize = 2_000;
const API: &str = "/api/shows";

fn is_past(visit: &Visit, show: &Show) -> bool {
    show.ends_at.unwrap_or(show.starts_at).ms().is_some_and(|ms| ms + CURRENT_MS < visit.now_ms())
}

/// The API's filters for a seller's shows.
pub struct Periods {
    now: String,
    from: String,
    ends_from: String,
}

impl Periods {
    pub fn of(visit: &Visit) -> Periods {
        let ago = |ms: u64| moment::rfc3339(visit.now_ms().saturating_sub(ms)).unwrap_or_default();
        Periods { now: ago(0), from: ago(LONGEST_MS), ends_from: ago(CURRENT_MS) }
    }

    /// Asks for the shows that are not past, the soonest first.
    pub fn current(&self) -> [(&str, &str); 3] {
        [("seller", "me"), ("from", &self.from), ("endsFrom", &self.ends_from)]
    }

    /// Asks for the shows that have begun, the latest first.
    pub fn begun(&self) -> [(&str, &str); 3] {
        [("seller", "me"), ("to", &self.now), ("latestFirst", "true")]
    }
}

/// Returns the dates of the events that begin at `cursor`, and the cursor of the following events.
async fn events(
    visit: &Visit,
    filter: &[(&str, &str)],
    cursor: &str,
) -> Result<(Vec<Vec<Show>>, Option<String>), PageError> {
    let (mut events, mut next) = (Vec::<Vec<Show>>::new(), Some(cursor.to_string()));
    for _ in 0..DATES_MAX / EVENTS_PER_PAGE {
        let Some(at) = next.take_if(|_| events.len() < EVENTS_PER_PAGE) else { break };
        let shows = visit.api.rows::<Show>(API, filter, &at, EVENTS_PER_PAGE).await?.paged(&mut next, str::to_string);
        let is_short = shows.len() < EVENTS_PER_PAGE;
        for show in shows {
            let is_its_event =
                |dates: &&mut Vec<Show>| show.production_id.is_some() && dates[0].production_id == show.production_id;
            match events.iter_mut().find(is_its_event) {
                Some(dates) => dates.push(show),
                None => events.push(vec![show]),
            }
        }
        if is_short {
            break;
        }
    }
    if cursor.is_empty() && next.is_none() {
        return Ok((events, None));
    }
    let completed = try_join_all(events.into_iter().map(|dates| completed(visit, filter, dates))).await?;
    Ok((completed.into_iter().flatten().collect(), next))
}

/// Adds an event's dates that are beyond the page. `None` if an earlier page has the event.
async fn completed(visit: &Visit, filter: &[(&str, &str)], dates: Vec<Show>) -> Result<Option<Vec<Show>>, PageError> {
    let Some(production) = dates[0].production_id.map(|id| id.to_string()) else { return Ok(Some(dates)) };
    let all: Vec<Show> = visit.api.all_rows(API, &[filter, &[("productionId", production.as_str())]].concat()).await?;
    Ok(Some(all).filter(|all| all.first().is_some_and(|first| dates.iter().any(|date| date.id == first.id))))
}

pub struct ListedEvent {
    /// That of its next date, or of its first if all are past.
    pub card: Card,
    /// How many of its dates are not cancelled.
    pub dates: usize,
    /// How many of its dates are not published.
    pub drafts: usize,
    pub counts: Counts,
    pub path: String,
    pub earned: Option<String>,
}

impl ListedEvent {
    async fn read(visit: &Visit, dates: &[Show]) -> Result<ListedEvent, PageError> {
        let takings = stats::takings(visit, dates).await?;
        let standing = || dates.iter().filter(|date| !date.is_cancelled());
        let next = standing().filter(|date| !is_past(visit, date)).min_by_key(|date| date.starts_at.ms());
        let first = next.or(standing().min_by_key(|date| date.starts_at.ms())).unwrap_or(&dates[0]);
        let page = match dates.len() {
            _ if !first.is_organised() => "/tickets",
            1 => "",
            _ => "/dates",
        };
        Ok(ListedEvent {
            card: Card::of(first),
            dates: dates.iter().filter(|date| !date.is_cancelled()).count(),
            drafts: dates.iter().filter(|date| date.is_draft()).count(),
            counts: stats::counts(dates),
            path: format!("/sell{}{page}", first.path()),
            earned: stats::earned(takings.iter().flatten()),
        })
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Position {
    q: String,
    /// The cursor of the events. `cursor` is that of the tickets below them.
    after: String,
    past: bool,
}

#[derive(Default)]
pub struct Listed {
    pub shows: Vec<ListedEvent>,
    pub search: String,
    pub next: Option<String>,
    /// This is not the first page of the current events.
    pub is_further: bool,
    pub has_past: bool,
    /// Later pages have earlier events.
    pub is_latest_first: bool,
}

impl Listed {
    pub async fn read(visit: &Visit, uri: &Uri) -> Result<Listed, PageError> {
        let Query(at) = Query::<Position>::try_from_uri(uri).unwrap_or_default();
        let first = ShowList::read(&visit.api, &[("seller", "me"), ("limit", "1")]).await?;
        let (periods, is_latest_first) = (Periods::of(visit), at.past || !at.q.is_empty());
        let filter = match at.q.as_str() {
            "" if at.past => periods.begun(),
            "" => periods.current(),
            words => [("seller", "me"), ("q", words), ("latestFirst", "true")],
        };
        let (events, next) = events(visit, &filter, &at.after).await?;
        let past = if at.past { "true" } else { "" };
        let link = |cursor: String| {
            visit.named(&format!("/sell{}", query(&[("q", &at.q), ("past", past), ("after", &cursor)])))
        };
        Ok(Listed {
            shows: try_join_all(events.iter().map(|dates| ListedEvent::read(visit, dates))).await?,
            next: next.map(link),
            is_further: is_latest_first || !at.after.is_empty(),
            has_past: !is_latest_first && first.shows.first().is_some_and(|show| is_past(visit, show)),
            is_latest_first,
            search: at.q,
        })
    }
}
