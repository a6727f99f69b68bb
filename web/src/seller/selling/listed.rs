//! The events that a seller organises or has tickets in. The dates of a production are one event.

use std::collections::BTreeSet;

use axum::extract::Query;
use futures_util::future::try_join_all;
use holdfast_intake::moment;
use holdfast_ledger::identity::normalised;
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
/// Pages of 100 shows.
const PAGES_MAX: usize = 20;

pub fn is_past(visit: &Visit, show: &Show) -> bool {
    show.ends_at.unwrap_or(show.starts_at).ms().is_some_and(|ms| ms + CURRENT_MS < visit.now_ms())
}

/// Returns the seller's current shows by their start, then the past ones if wanted, and whether those are all.
pub async fn own_shows(visit: &Visit, with_past: bool) -> Result<(Vec<Show>, bool), PageError> {
    let [from, ends_from] =
        [LONGEST_MS, CURRENT_MS].map(|ms| moment::rfc3339(visit.now_ms().saturating_sub(ms)).unwrap_or_default());
    let asked = [("seller", "me"), ("from", &from), ("endsFrom", &ends_from)];
    let (mut shows, is_whole) = visit.api.rows::<Show>("/api/shows", &asked, PAGES_MAX).await?;
    if !with_past {
        return Ok((shows, is_whole));
    }
    let (all, is_whole) = visit.api.rows::<Show>("/api/shows", &asked[..2], PAGES_MAX).await?;
    let current: BTreeSet<_> = shows.iter().map(|show| show.id).collect();
    shows.extend(all.into_iter().rev().filter(|show| !current.contains(&show.id)));
    Ok((shows, is_whole))
}

pub struct ListedEvent {
    /// That of its next date.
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
        let first = dates.iter().find(|date| !date.is_cancelled()).unwrap_or(&dates[0]);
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
    skip: usize,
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
    /// The seller has more than was read.
    pub is_cut: bool,
}

impl Listed {
    pub async fn read(visit: &Visit, uri: &Uri) -> Result<Listed, PageError> {
        let Query(at) = Query::<Position>::try_from_uri(uri).unwrap_or_default();
        let first = ShowList::read(&visit.api, &[("seller", "me"), ("limit", "1")]).await?;
        let with_past = at.past || !at.q.is_empty();
        let ((shows, is_whole), mut events) = (own_shows(visit, with_past).await?, Vec::<Vec<Show>>::new());
        for show in shows {
            match events
                .iter_mut()
                .find(|dates| show.production_id.is_some() && dates[0].production_id == show.production_id)
            {
                Some(dates) => dates.push(show),
                None => events.push(vec![show]),
            }
        }
        let fits = |show: &Show| {
            at.q.split_whitespace()
                .all(|word| normalised(&format!("{} {}", show.name, show.place())).contains(&normalised(word)))
        };
        events.retain(|dates| dates.iter().any(fits));
        let (skip, past) = (at.skip.saturating_add(EVENTS_PER_PAGE), if at.past { "true" } else { "" });
        let next =
            || visit.named(&format!("/sell{}", query(&[("q", &at.q), ("past", past), ("skip", &skip.to_string())])));
        Ok(Listed {
            shows: try_join_all(events.iter().take(skip).skip(at.skip).map(|dates| ListedEvent::read(visit, dates)))
                .await?,
            next: (skip < events.len()).then(next),
            is_further: with_past || at.skip > 0,
            has_past: !with_past && first.shows.first().is_some_and(|show| is_past(visit, show)),
            is_cut: !is_whole,
            search: at.q,
        })
    }
}
