//! The seats and sections of organised shows and seasons. A node reads them about once a second, however many visitors
//! there are, and when a buyer who has lost a race finds them outdated.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_ledger::id::{SeasonId, ShowId};
use holdfast_model::seasons::SeasonView;
use holdfast_model::seat_maps::MapView;
use serde::Deserialize;

use super::plan::{Plan, Segment};
use crate::client::api::{Api, encoded, parse, query};
use crate::client::error::PageError;
use crate::ui::cache::{Cached, KeyedCache};
use crate::ui::visit::Visit;

/// A plan with more seats shows its sections first.
pub const WHOLE_SEATS_MAX: u64 = 1_000;
/// Pages of 100 segments in a whole plan, and in a section: as many as if each had one seat.
const WHOLE_PAGES_MAX: u64 = WHOLE_SEATS_MAX / 100;
const SECTION_PAGES_MAX: u64 = holdfast_ledger::limits::SEATS_PER_SHOW_MAX as u64 / 100;
/// Plans in the cache, and overviews.
const ENTRIES_MAX: usize = 1_024;

/// The owner of a plan. A season has the seats of its first coming date.
#[derive(Clone, Copy)]
pub enum Seating {
    Show(ShowId),
    Season(SeasonId),
}

impl Seating {
    fn route(self) -> String {
        match self {
            Seating::Show(show) => format!("/api/shows/{show}"),
            Seating::Season(season) => format!("/api/seasons/{season}"),
        }
    }

    async fn venue(self, api: &Api) -> Result<MapView, PageError> {
        let show = match self {
            Seating::Show(show) => Some(show),
            Seating::Season(_) => api.get(self.route()).uncounted().json::<SeasonView>().await?.first_show_id,
        };
        read_venue(api, show.ok_or_else(PageError::no_page)?).await
    }
}

/// A section with its free seats.
#[derive(Deserialize)]
pub struct SectionStock {
    pub name: String,
    pub categories: Vec<ClassStock>,
}

/// The free seats of one price class in a section.
#[derive(Deserialize)]
pub struct ClassStock {
    pub id: String,
    pub free: u64,
}

#[derive(Default)]
pub struct PlanCache {
    plans: KeyedCache<(Source, Arc<Plan>), ENTRIES_MAX>,
    sections: KeyedCache<Vec<SectionStock>, ENTRIES_MAX>,
    venues: KeyedCache<MapView, ENTRIES_MAX>,
}

impl PlanCache {
    /// Returns the seats of a section, or all of a small show. `api` is an anonymous client.
    pub async fn plan(&self, api: &Api, seating: Seating, section: Option<&str>) -> Result<Arc<Plan>, PageError> {
        let read = |last: Option<Arc<(Source, Arc<Plan>)>>| async move {
            let source = Source::read(api, seating, section).await?;
            // An unchanged plan keeps its drawing.
            let plan = match last.filter(|last| last.0 == source) {
                Some(last) => last.1.clone(),
                None => Arc::new(source.plan()?),
            };
            Ok((source, plan))
        };
        Ok(self.plan_entry(seating, section).get(read).await?.1.clone())
    }

    /// Like [`PlanCache::plan`], from a read that begins after this call. Concurrent callers share that read.
    pub async fn fresh_plan(&self, api: &Api, seating: Seating, section: Option<&str>) -> Result<Arc<Plan>, PageError> {
        self.plan_entry(seating, section).expire().await;
        self.plan(api, seating, section).await
    }

    fn plan_entry(&self, seating: Seating, section: Option<&str>) -> Arc<Cached<(Source, Arc<Plan>)>> {
        self.plans.entry(&format!("{} {section:?}", seating.route()))
    }

    /// Returns the sections of a plan. `api` is an anonymous client.
    pub async fn sections(&self, api: &Api, seating: Seating) -> Result<Arc<Vec<SectionStock>>, PageError> {
        self.sections.entry(&seating.route()).get(|_| read_sections(api, seating)).await
    }

    /// Returns the shape and the picture of a show's venue. `api` is an anonymous client.
    pub async fn venue(&self, api: &Api, show: ShowId) -> Result<Arc<MapView>, PageError> {
        self.venues.entry(&show.to_string()).get(|_| read_venue(api, show)).await
    }

    /// Like [`PlanCache::venue`] for an open show, whose pages work without it.
    pub async fn open_venue(&self, visit: &Visit, show: ShowId) -> Arc<MapView> {
        if visit.is_raised { self.venue(&visit.public_api(), show).await.unwrap_or_default() } else { Arc::default() }
    }
}

/// What the API says about a plan.
#[derive(PartialEq)]
struct Source {
    /// Each has a list of segments.
    bodies: Vec<Bytes>,
    is_section_of_arena: bool,
}

impl Source {
    async fn read(api: &Api, seating: Seating, section: Option<&str>) -> Result<Source, PageError> {
        let (mut bodies, mut cursor) = (Vec::new(), String::new());
        // The empty name is a section too, so `query` cannot write it.
        let filter = section.map(|name| format!("&section={}", encoded(name))).unwrap_or_default();
        for _ in 0..if section.is_some() { SECTION_PAGES_MAX } else { WHOLE_PAGES_MAX } {
            let asked = query(&[("limit", "100"), ("cursor", &cursor)]);
            let response = api.get(format!("{}/seats{asked}{filter}", seating.route())).uncounted().send().await?;
            bodies.push(response.bytes().clone());
            let Some(next) = response.next_cursor() else { break };
            cursor = next;
        }
        Ok(Source { bodies, is_section_of_arena: section.is_some() && seating.venue(api).await?.surrounds_front })
    }

    fn plan(&self) -> Result<Plan, PageError> {
        let mut segments = Vec::<Segment>::new();
        for body in &self.bodies {
            segments.append(&mut parse(body)?);
        }
        let has_positions = segments.iter().flat_map(|segment| &segment.seats).all(|seat| seat.position.is_some());
        Ok(if self.is_section_of_arena && has_positions {
            Plan::facing_field(segments)
        } else {
            Plan::new(segments, true)
        })
    }
}

pub async fn read_plan(api: &Api, seating: Seating, section: Option<&str>) -> Result<Plan, PageError> {
    Source::read(api, seating, section).await?.plan()
}

pub async fn read_sections(api: &Api, seating: Seating) -> Result<Vec<SectionStock>, PageError> {
    let path = format!("{}/sections", seating.route());
    api.all_rows(&path, &[]).await
}

pub async fn read_venue(api: &Api, show: ShowId) -> Result<MapView, PageError> {
    api.get(format!("/api/shows/{show}/map")).uncounted().json().await
}
