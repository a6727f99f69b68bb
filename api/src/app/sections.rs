//! The sections of seating plans. The ledger stores segments by number, so a node reads a plan once and remembers which
//! segments each section has. Segments are only appended and never change their section. Only a deleted category
//! takes some away, so the number of those is part of the key.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_ledger::entities::Show;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_model::seat_maps::MapView;
use holdfast_raft::node::{Consistency, Node, Unavailable};

use super::bounded_cache::BoundedCache;

/// Number of shows in each of the cache's two tables.
const SHOWS_MAX: usize = 1_024;
const SEASONS_MAX: usize = 32;

/// The maps of venues. A key contains everything that a map depends on, so nothing is invalidated.
pub type MapCache = BoundedCache<Arc<MapView>>;

pub fn map_cache() -> MapCache {
    BoundedCache::new(SHOWS_MAX)
}

/// How the plans of a season's later dates differ from that of its first. Nothing is invalidated here either.
pub type SeasonPlanCache = BoundedCache<Arc<Vec<query::PlanDifferences>>>;

pub fn season_plan_cache() -> SeasonPlanCache {
    BoundedCache::new(SEASONS_MAX)
}

/// The sections of one show.
#[derive(Clone, Default)]
pub struct Sections {
    /// The number of segments that were read.
    segments: u32,
    /// The numbers of each section's segments, ascending.
    by_name: BTreeMap<String, Vec<u32>>,
}

impl Sections {
    /// Returns the names in the order of the plan. Seats without a section have the empty name.
    pub fn names(&self) -> Vec<&str> {
        let mut sections: Vec<_> = self.by_name.iter().collect();
        sections.sort_by_key(|(_, segments)| segments[0]);
        sections.into_iter().map(|(name, _)| name.as_str()).collect()
    }

    /// Returns the numbers of a section's segments, ascending.
    pub fn segments(&self, name: &str) -> &[u32] {
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }
}

/// The sections of the most recently read shows.
pub struct SectionCache(BoundedCache<Arc<Sections>>);

impl Default for SectionCache {
    fn default() -> SectionCache {
        SectionCache(BoundedCache::new(SHOWS_MAX))
    }
}

impl SectionCache {
    /// Returns the sections of a show that has `segments` segments in this node's state.
    pub async fn of(&self, node: &Node, show: ShowId, segments: u32) -> Result<Arc<Sections>, Unavailable> {
        let row = node.read(Consistency::Stale, |state| query::show(state, show)).await?;
        self.read(node, show, segments, format!("{show}-{}", row.map_or(0, |row| row.past.categories_deleted))).await
    }

    /// Like [`SectionCache::of`], for a caller who has just read the show.
    pub async fn of_show(&self, node: &Node, id: ShowId, show: &Show) -> Result<Arc<Sections>, Unavailable> {
        self.read(node, id, show.segments, format!("{id}-{}", show.past.categories_deleted)).await
    }

    async fn read(&self, node: &Node, show: ShowId, segments: u32, key: String) -> Result<Arc<Sections>, Unavailable> {
        let mut sections = self.0.get(&key).unwrap_or_default();
        if sections.segments >= segments {
            return Ok(sections);
        }
        let Sections { segments: read, by_name } = Arc::make_mut(&mut sections);
        // One read per page, so that a long read does not delay applying entries.
        for first in (*read..segments).step_by(PAGE_ROWS_MAX) {
            let numbers = first..segments.min(first + PAGE_ROWS_MAX as u32);
            let page = node.read(Consistency::Stale, |state| {
                numbers
                    .filter_map(|number| query::segment(state, show, number).transpose())
                    .collect::<Result<Vec<_>, _>>()
            });
            for segment in page.await? {
                by_name.entry(segment.seats.section).or_default().push(segment.number);
            }
        }
        *read = segments;
        self.0.insert(&key, sections.clone());
        Ok(sections)
    }
}
