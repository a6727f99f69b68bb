//! The map that buyers will see of seats that do not exist yet.

use std::sync::Arc;

use holdfast_intake::plan::Segment as Planned;
use holdfast_model::seat_maps::MapView;

use super::legend::Legend;
use super::map::SeatMap;
use super::plan::{Plan, Seat, Segment};
use super::plan_cache::{ClassStock, SectionStock, WHOLE_SEATS_MAX};
use super::view::View;

/// A plan as buyers will see it: all seats of a small one, or the sections of a large one and the seats of one of them.
pub struct MapPreview {
    pub overview: Option<SeatMap>,
    pub seats: Option<SeatMap>,
    /// The sections of a large plan, of which one can be drawn.
    pub sections: Vec<String>,
}

fn drawn(planned: &Planned) -> Segment {
    let seat = |(at, label): (usize, &String)| Seat {
        label: label.clone(),
        free: !planned.is_kept(at),
        position: planned.points.get(at).map(|point| (*point).into()),
        ..Seat::default()
    };
    Segment {
        section: planned.section.clone(),
        row: planned.row.clone(),
        category_id: planned.offer.category.clone().unwrap_or_default(),
        seats: planned.seats.iter().enumerate().map(seat).collect(),
    }
}

fn sections_of(segments: &[Planned]) -> Vec<SectionStock> {
    let (mut sections, mut places) = (Vec::<SectionStock>::new(), std::collections::HashMap::new());
    for segment in segments {
        let at = *places.entry(&segment.section).or_insert(sections.len());
        if at == sections.len() {
            sections.push(SectionStock { name: segment.section.clone(), categories: Vec::new() });
        }
        let id = segment.offer.category.clone().unwrap_or_default();
        let free = (0..segment.seats.len()).filter(|at| !segment.is_kept(*at)).count() as u64;
        match sections[at].categories.iter_mut().find(|stock| stock.id == id) {
            Some(stock) => stock.free += free,
            None => sections[at].categories.push(ClassStock { id, free }),
        }
    }
    sections
}

impl MapPreview {
    /// Each segment names its category, and `prices` has those in minor units. `section` is the one to draw of a large
    /// plan. It can take a second of CPU time.
    pub fn of(segments: &[Planned], prices: &[(String, u64)], currency: &str, section: &str) -> MapPreview {
        let (sections, venue) = (sections_of(segments), Arc::new(MapView::of(segments)));
        let is_large = segments.iter().map(|segment| segment.seats.len() as u64).sum::<u64>() > WHOLE_SEATS_MAX;
        let is_used = |name: &String| sections.iter().flat_map(|it| &it.categories).any(|stock| stock.id == *name);
        let prices: Vec<(String, u64)> = prices.iter().filter(|(name, _)| is_used(name)).cloned().collect();
        let map = |view: View, plan: Option<Arc<Plan>>| {
            let map =
                SeatMap::new(String::new(), view, Legend::of_names(&prices, currency), &sections, plan, venue.clone());
            map.ok().map(|map| map.into_preview(is_large))
        };
        let chosen = sections.iter().find(|it| it.name == section).or(sections.first()).filter(|_| is_large);
        let chosen = chosen.map(|it| it.name.clone());
        let shown = segments.iter().filter(|segment| chosen.as_ref().is_none_or(|name| *name == segment.section));
        let (shown, is_of_arena) = (shown.map(drawn).collect::<Vec<_>>(), is_large && venue.surrounds_front);
        let plan = Arc::new(if is_of_arena { Plan::facing_field(shown) } else { Plan::new(shown, true) });
        let has_overview = is_large && sections.len() > 1;
        MapPreview {
            overview: if has_overview { map(View::default(), None) } else { None },
            seats: map(View { section: chosen, ..View::default() }, Some(plan)),
            sections: sections.iter().filter(|_| has_overview).map(|it| it.name.clone()).collect(),
        }
    }
}
