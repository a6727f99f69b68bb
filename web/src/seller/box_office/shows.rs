//! Reads the shows for which the box office works.

use axum::extract::Query;
use http::Uri;
use serde::Deserialize;

use crate::client::api::query;
use crate::client::error::PageError;
use crate::seller::selling::listed::Periods;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

const DATES_PER_PAGE: usize = 50;
/// The most current shows, and the most past ones, that a loop over all dates reaches.
const LOOPED_MAX: usize = 2_000;

pub async fn read_show(visit: &Visit, id: &str) -> Result<Show, PageError> {
    visit.signed_in()?;
    let show = visit.api.show(id).await?;
    visit.work_for(show.organiser_id);
    Ok(show)
}

/// The number of shows that are read at the same time, so that they share the leader's confirmation.
pub const SHOWS_AT_ONCE: usize = 25;

fn is_published(show: &Show) -> bool {
    show.is_organised() && !show.is_draft()
}

/// Returns the organiser's published shows, the current ones first and then the latest past ones, and whether those are
/// all.
pub async fn published(visit: &Visit) -> Result<(Vec<Show>, bool), PageError> {
    visit.signed_in()?;
    let (periods, mut is_cut) = (Periods::of(visit), false);
    let mut shows: Vec<Show> =
        visit.api.rows("/api/shows", &periods.current(), "", LOOPED_MAX).await?.noting(&mut is_cut);
    let mut past: Vec<Show> = visit.api.rows("/api/shows", &periods.begun(), "", LOOPED_MAX).await?.noting(&mut is_cut);
    past.retain(|show| shows.iter().all(|current| current.id != show.id));
    shows.append(&mut past);
    shows.retain(is_published);
    Ok((shows, !is_cut))
}

/// A page of the current dates, from which staff choose one.
#[derive(Default)]
pub struct DateChoice {
    pub shows: Vec<Show>,
    pub search: String,
    pub next: Option<String>,
    /// These may not be all, so the page offers a search.
    pub is_part: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct DatesQuery {
    event: String,
    cursor: String,
}

impl DateChoice {
    pub async fn read(visit: &Visit, uri: &Uri) -> Result<DateChoice, PageError> {
        visit.signed_in()?;
        let Query(at) = Query::<DatesQuery>::try_from_uri(uri).unwrap_or_default();
        let (periods, mut next) = (Periods::of(visit), None);
        let asked = [&periods.current()[..], &[("q", at.event.as_str())]].concat();
        let link = |cursor: &str| {
            visit.named(&format!("{}{}", uri.path(), query(&[("event", &at.event), ("cursor", cursor)])))
        };
        let rows = visit.api.rows::<Show>("/api/shows", &asked, &at.cursor, DATES_PER_PAGE).await?;
        let mut shows = rows.paged(&mut next, link);
        shows.retain(is_published);
        let is_part = next.is_some() || !at.event.is_empty() || !at.cursor.is_empty();
        Ok(DateChoice { shows, search: at.event, next, is_part })
    }
}
