//! The events that a seller organises or has tickets in. The dates of a production are one event.

use axum::extract::Query;
use holdfast_intake::moment;
use holdfast_ledger::show_times::CURRENT_MS;
use holdfast_model::jobs::Sum;
use holdfast_model::productions::ProductionView;
use holdfast_model::shows::OwnStock;
use http::Uri;
use serde::Deserialize;

use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::money::Grouped;
use crate::ui::views::{Card, Counts, Show, ShowList};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const EVENTS_PER_PAGE: usize = 50;
/// How far back the start of a current show is looked for.
const LONGEST_MS: u64 = 400 * 24 * 3_600_000;
const API: &str = "/api/organisers/me/productions";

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

pub struct ListedEvent {
    /// That of its next date, or of its first if all are past.
    pub card: Card,
    /// How many of its dates are not cancelled.
    pub dates: usize,
    /// How many of its dates are not published.
    pub drafts: usize,
    /// The figures are only those of its first dates.
    pub has_more_dates: bool,
    pub counts: Counts,
    pub path: String,
    pub earned: Option<String>,
}

impl ListedEvent {
    fn of(event: &ProductionView<'static>) -> ListedEvent {
        let OwnStock { free, locked, sold, withdrawn } = event.tickets;
        let page = match event.dates + event.cancelled {
            _ if !event.show.is_organised() => "/tickets",
            1 => "",
            _ => "/dates",
        };
        ListedEvent {
            card: Card::of(&event.show),
            dates: event.dates,
            drafts: event.drafts,
            has_more_dates: event.has_more_dates,
            counts: Counts {
                free: free.grouped(),
                locked: locked.grouped(),
                sold: sold.grouped(),
                withdrawn: withdrawn.grouped(),
            },
            path: format!("/sell{}{page}", event.show.path()),
            earned: Some(Sum::label_of(&event.earned)).filter(|sum| !sum.is_empty()),
        }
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
        let past = if at.past { "true" } else { "" };
        let link =
            |cursor: &str| visit.named(&format!("/sell{}", query(&[("q", &at.q), ("past", past), ("after", cursor)])));
        let mut next = None;
        let events = visit.api.rows(API, &filter, &at.after, EVENTS_PER_PAGE).await?.paged(&mut next, link);
        Ok(Listed {
            shows: events.iter().map(ListedEvent::of).collect(),
            next,
            is_further: is_latest_first || !at.after.is_empty(),
            has_past: !is_latest_first && first.shows.first().is_some_and(|show| is_past(visit, show)),
            is_latest_first,
            search: at.q,
        })
    }
}
