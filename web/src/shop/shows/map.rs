//! The seat map as SVG. Seats are checkboxes, so it works by keyboard and without JavaScript. A large plan shows its
//! sections first, so that a page has a bounded number of seats.

use std::collections::BTreeSet;
use std::sync::Arc;

use askama::Template;
use serde::Deserialize;

use super::legend::{Legend, PriceClass, Swatch};
use super::open_plan::NumberedSeats;
use super::overview::{Overview, SECTIONS_MAX};
use super::plan::{Part, Plan, Seat, Segment};
use super::plan_cache::{PlanCache, SectionStock, WHOLE_SEATS_MAX, read_plan, read_sections};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// The part of the plan that the visitor looks at.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub struct View {
    /// Seats without a section have the empty name.
    pub section: Option<String>,
    /// Counts the pages of a very large section, or of very many sections, from 0.
    pub part: usize,
}

impl View {
    pub fn query(&self) -> String {
        let section = self.section.as_ref().map(|name| format!("section={}", encoded(name)));
        let pairs: Vec<String> =
            section.into_iter().chain((self.part > 0).then(|| format!("part={}", self.part))).collect();
        if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
    }

    /// Returns whether it has seats, and not only sections. A large plan with one section opens on that one.
    fn has_seats(&mut self, seats: u64, sections: &[SectionStock]) -> Result<bool, PageError> {
        let is_known = |name: &String| sections.iter().any(|section| section.name == *name);
        if sections.is_empty() || !self.section.as_ref().is_none_or(is_known) {
            return Err(PageError::no_page());
        }
        if let ([only], true) = (sections, seats > WHOLE_SEATS_MAX) {
            self.section = Some(only.name.clone());
        }
        Ok(self.section.is_some() || seats <= WHOLE_SEATS_MAX)
    }
}

#[derive(Template)]
#[template(path = "show_map.html")]
pub struct SeatMap {
    /// The path of the seat map's own page.
    path: String,
    pub view: View,
    legend: Legend,
    /// The sections. If there are seats too, a phone shows the sections in their place.
    overview: Option<Overview>,
    plan: Option<Arc<Plan>>,
    sections: usize,
    is_large: bool,
    /// The page's script keeps the seats up to date.
    is_live: bool,
    /// Seats can be ticked.
    pub is_open: bool,
    /// The ids of the tickets that are ticked.
    pub ticked: Vec<String>,
}

impl SeatMap {
    /// Returns the map of an organised show. Its seats may be a second old.
    pub async fn of_plan(visit: &Visit, show: &Show, mut view: View) -> Result<SeatMap, PageError> {
        let (cache, api) = (&visit.pages.cache::<PlanCache>(), visit.public_api());
        // Only its organiser may see a draft.
        let sections = match show.is_draft() {
            true => Arc::new(read_sections(&visit.api, &show.id).await?),
            false => cache.sections(&api, &show.id).await?,
        };
        let has_seats = view.has_seats(show.seats(), &sections)?;
        let plan = match (has_seats, show.is_draft()) {
            (false, _) => None,
            (true, true) => Some(Arc::new(read_plan(&visit.api, &show.id, view.section.as_deref()).await?)),
            (true, false) => Some(cache.plan(&api, &show.id, view.section.as_deref()).await?),
        };
        let map = SeatMap::new(show, view, Legend::of_categories(show), &sections, plan)?;
        Ok(SeatMap { is_large: show.seats() > WHOLE_SEATS_MAX, is_live: !show.is_draft(), ..map })
    }

    /// Returns the map of an open show, with the numbered seats among its `tickets`.
    pub fn of_tickets<'a>(
        show: &Show,
        tickets: impl Iterator<Item = &'a Ticket>,
        mut view: View,
    ) -> Result<SeatMap, PageError> {
        let seats = NumberedSeats::new(tickets.filter(|ticket| ticket.currency == show.currency));
        let sections = seats.sections();
        let plan = view.has_seats(seats.count(), &sections)?.then(|| Arc::new(seats.plan(view.section.as_deref())));
        SeatMap::new(show, view, Legend::of_prices(&seats.prices(), &show.currency), &sections, plan)
    }

    fn new(
        show: &Show,
        view: View,
        legend: Legend,
        sections: &[SectionStock],
        plan: Option<Arc<Plan>>,
    ) -> Result<SeatMap, PageError> {
        let pages = plan.as_ref().map_or(sections.len().div_ceil(SECTIONS_MAX), |plan| plan.parts.len());
        if view.part >= pages {
            return Err(PageError::no_page());
        }
        let shown = sections.chunks(SECTIONS_MAX).nth(if plan.is_some() { 0 } else { view.part });
        let shown = shown.filter(|_| view.section.is_none() && sections.len() > 1);
        Ok(SeatMap {
            path: format!("{}/seats", show.path()),
            overview: shown.map(|sections| Overview::new(sections, &legend)),
            view,
            legend,
            plan,
            sections: sections.len(),
            is_large: false,
            is_live: false,
            is_open: show.closed.is_none(),
            ticked: Vec::new(),
        })
    }

    /// Reads the seats of an organised show again, past the cache, unless they are more than this page shows.
    pub async fn refresh(&mut self, visit: &Visit, show: &Show) -> Result<(), PageError> {
        if show.is_organised() && self.plan.as_ref().is_some_and(|plan| plan.parts.len() == 1) {
            self.plan = Some(Arc::new(read_plan(&visit.api, &show.id, self.view.section.as_deref()).await?));
        }
        Ok(())
    }

    /// Shows the seats on a phone too.
    pub fn hide_overview(&mut self) {
        self.overview = self.overview.take().filter(|_| self.plan.is_none());
    }

    /// Returns the seats on this page, unless it has only sections.
    pub fn part(&self) -> Option<&Part> {
        self.plan.as_ref()?.parts.get(self.view.part)
    }

    /// Returns the colour of a category's seats.
    pub fn colour(&self, category: &str) -> Option<usize> {
        Some(self.legend.class(category)?.1.colour)
    }

    fn class(&self, segment: &Segment) -> Option<(&PriceClass, &Swatch)> {
        self.legend.class(&segment.category_id)
    }

    /// Returns the swatches that this page needs, with their positions in the legend.
    fn swatches(&self) -> Vec<(usize, &Swatch)> {
        let classes = self.part().into_iter().flat_map(Part::blocks).filter_map(|block| self.class(block.segment));
        let used: BTreeSet<usize> = classes.map(|(class, _)| class.swatch).collect();
        self.legend.swatches.iter().enumerate().filter(|(at, _)| self.part().is_none() || used.contains(at)).collect()
    }

    fn is_ticked(&self, seat: &Seat) -> bool {
        seat.free && self.ticked.contains(&seat.ticket_id)
    }

    fn stage(&self) -> &'static str {
        if self.is_large { "Field or stage" } else { "Stage" }
    }

    fn section_path(&self, name: &str) -> String {
        format!("{}{}", self.path, View { section: Some(name.into()), part: 0 }.query())
    }

    fn part_path(&self, part: usize) -> String {
        format!("{}{}", self.path, View { part, ..self.view.clone() }.query())
    }

    fn previous(&self) -> Option<String> {
        Some(self.part_path(self.view.part.checked_sub(1)?))
    }

    fn next(&self) -> Option<String> {
        let pages = self.plan.as_ref().map_or(self.sections.div_ceil(SECTIONS_MAX), |plan| plan.parts.len());
        (self.view.part + 1 < pages).then(|| self.part_path(self.view.part + 1))
    }
}
