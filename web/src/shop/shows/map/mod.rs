//! The seat map as SVG. Seats are checkboxes, so it works by keyboard and without JavaScript. A large plan shows its
//! sections first, so that a page has a bounded number of seats.

mod season;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use askama::Template;
use holdfast_language::t;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_model::seat_maps::{MapView, VenuePictureView};

use super::drawing::{Drawing, Drawings};
use super::groups::price_minor;
use super::legend::{Legend, Swatch};
use super::loss::{Loss, Suggestion};
use super::open_plan::NumberedSeats;
use super::overview::{Overview, SECTIONS_MAX, in_list_order};
use super::plan::{Part, Plan};
use super::plan_cache::{PlanCache, Seating, SectionStock, WHOLE_SEATS_MAX, read_plan, read_sections, read_venue};
use super::staff_seats::{self, StaffSeats};
use super::unpaid;
use super::view::View;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// Returns whether a view has seats, and not only sections. A large plan with one section opens on that one.
fn has_seats(view: &mut View, seats: u64, sections: &[SectionStock]) -> Result<bool, PageError> {
    let is_known = |name: &String| sections.iter().any(|section| section.name == *name);
    if sections.is_empty() || !view.section.as_ref().is_none_or(is_known) {
        return Err(PageError::no_page());
    }
    if let ([only], true) = (sections, seats > WHOLE_SEATS_MAX) {
        view.section = Some(only.name.clone());
    }
    Ok(view.section.is_some() || seats <= WHOLE_SEATS_MAX)
}

/// A ticked seat that this page does not draw.
struct SeatElsewhere {
    ticket_id: String,
    /// The key of its price class.
    class: String,
    section: String,
    row: String,
    label: String,
    place: String,
}

/// Another part of the map, with the label of its button.
struct Way {
    view: View,
    label: &'static str,
}

#[derive(Template)]
#[template(path = "show_map.html")]
pub struct SeatMap {
    /// The path of the seat map's own page.
    path: String,
    pub view: View,
    legend: Legend,
    /// The sections of a plan that is too large for one page.
    overview: Option<Overview>,
    plan: Option<Arc<Plan>>,
    venue: Arc<MapView>,
    sections: usize,
    is_large: bool,
    /// The page's script keeps the seats up to date.
    is_live: bool,
    /// Seats can be ticked.
    pub is_open: bool,
    /// The most seats that a buyer can tick. `None` for staff, and in an open show.
    seats_max: Option<usize>,
    /// The ids of the tickets that are ticked.
    pub ticked: Vec<String>,
    /// The ids of the tickets that the visitor holds, and can choose again.
    own: Vec<String>,
    elsewhere: Vec<SeatElsewhere>,
    /// The seats do not exist yet.
    is_preview: bool,
    /// Present at the box office. The map is then part of its form.
    staff: Option<StaffSeats>,
    /// Present at a season's box office, whose map is otherwise the buyers'.
    kept: Option<StaffSeats>,
    /// Present if the plan is cached, so that the visit can share its drawing with others.
    sharing: Option<Visit>,
}

impl SeatMap {
    /// Returns the map of an organised show. Its seats may be a second old.
    pub async fn of_plan(visit: &Visit, show: &Show, mut view: View) -> Result<SeatMap, PageError> {
        let (cache, api) = (&visit.pages.cache::<PlanCache>(), visit.public_api());
        let seating = Seating::Show(show.id);
        // Only its organiser may see a draft.
        let (sections, venue) = match show.is_draft() {
            true => {
                (Arc::new(read_sections(&visit.api, seating).await?), Arc::new(read_venue(&visit.api, show.id).await?))
            }
            false => (cache.sections(&api, seating).await?, cache.venue(&api, show.id).await?),
        };
        // The show leaves out the categories that need a code.
        let seats = show.seats().max(sections.iter().flat_map(|it| &it.categories).map(|stock| stock.free).sum());
        let plan = match (has_seats(&mut view, seats, &sections)?, show.is_draft()) {
            (false, _) => None,
            (true, true) => Some(Arc::new(read_plan(&visit.api, seating, view.section.as_deref()).await?)),
            (true, false) => Some(cache.plan(&api, seating, view.section.as_deref()).await?),
        };
        let map = SeatMap::new(show.path(), view, Legend::of_categories(show), &sections, plan, venue)?;
        Ok(SeatMap {
            is_large: seats > WHOLE_SEATS_MAX,
            is_live: !show.is_draft(),
            own: unpaid::lines(visit, &show.id.to_string()).iter().map(|line| line.id.to_string()).collect(),
            is_open: show.closed.is_none(),
            seats_max: show.tickets_per_buyer_max.map(|max| max as usize),
            sharing: (!show.is_draft()).then(|| visit.clone()),
            ..map
        })
    }

    /// Returns the map for the box office's page at `path`. Its seats are not cached, and do not change by themselves.
    pub async fn for_staff(
        visit: &Visit,
        show: &Show,
        path: String,
        mut view: View,
        staff: StaffSeats,
    ) -> Result<SeatMap, PageError> {
        let seating = Seating::Show(show.id);
        let (sections, venue) = (read_sections(&visit.api, seating).await?, read_venue(&visit.api, show.id).await?);
        let plan = match has_seats(&mut view, show.seats(), &sections)? {
            true => Some(Arc::new(read_plan(&visit.api, seating, view.section.as_deref()).await?)),
            false => None,
        };
        let map = SeatMap::new(show.path(), view, Legend::for_staff(show), &sections, plan, Arc::new(venue))?;
        let mut map = SeatMap { is_large: show.seats() > WHOLE_SEATS_MAX, is_open: true, staff: Some(staff), ..map };
        let ticked = staff_seats::ticked(&map.view);
        map.tick(visit, ticked).await;
        Ok(SeatMap { path, ..map })
    }

    /// Returns whether this page draws or lists seats of a category.
    pub fn has_category(&self, id: &str) -> bool {
        self.part().into_iter().flat_map(Part::blocks).any(|block| block.segment.category_id == id)
            || self.elsewhere.iter().any(|seat| seat.class == id)
    }

    /// Returns whether this page shows staff a seat that its holder can still renew.
    fn has_renewable(&self) -> bool {
        let mut seats = self.part().into_iter().flat_map(Part::blocks).flat_map(|block| block.seats);
        (self.staff.is_some() || self.kept.is_some()) && seats.any(|seat| seat.renewable)
    }

    /// Returns the map of an open show, with the numbered seats among its `tickets`.
    pub fn of_tickets<'a>(
        show: &Show,
        tickets: impl Iterator<Item = &'a Ticket>,
        venue: Arc<MapView>,
        mut view: View,
    ) -> Result<SeatMap, PageError> {
        let seats = NumberedSeats::new(tickets.filter(|ticket| ticket.currency == show.currency.code()));
        let sections = seats.sections();
        let plan =
            has_seats(&mut view, seats.count(), &sections)?.then(|| Arc::new(seats.plan(view.section.as_deref())));
        let legend = Legend::of_prices(&seats.prices(), show.currency.code());
        let map = SeatMap::new(show.path(), view, legend, &sections, plan, venue)?;
        Ok(SeatMap { is_open: show.closed.is_none(), ..map })
    }

    /// Returns a map on which nothing can be ticked yet. `show_path` is the path of the show's page.
    pub(super) fn new(
        show_path: String,
        view: View,
        legend: Legend,
        sections: &[SectionStock],
        plan: Option<Arc<Plan>>,
        venue: Arc<MapView>,
    ) -> Result<SeatMap, PageError> {
        let pages = plan.as_ref().map_or(sections.len().div_ceil(SECTIONS_MAX), |plan| plan.parts.len());
        if view.part >= pages {
            return Err(PageError::no_page());
        }
        let listed = in_list_order(sections, &venue.outlines);
        let shown = listed.chunks(SECTIONS_MAX).nth(view.part);
        let shown = shown.filter(|_| plan.is_none() && sections.len() > 1);
        Ok(SeatMap {
            path: show_path + "/seats",
            overview: shown.map(|sections| Overview::new(sections, &legend, &venue.outlines, !venue.surrounds_front)),
            view,
            legend,
            plan,
            venue,
            sections: sections.len(),
            is_large: false,
            is_live: false,
            is_open: false,
            seats_max: None,
            ticked: Vec::new(),
            own: Vec::new(),
            elsewhere: Vec::new(),
            is_preview: false,
            staff: None,
            kept: None,
            sharing: None,
        })
    }

    pub(super) fn into_preview(self, is_large: bool) -> SeatMap {
        SeatMap { is_large, is_preview: true, ..self }
    }

    /// Ticks seats. Those that are not on this page are read, and listed below it.
    pub async fn tick(&mut self, visit: &Visit, mut tickets: Vec<String>) {
        let mut seen = BTreeSet::new();
        tickets.retain(|id| seen.insert(id.clone()));
        let drawn = || self.part().into_iter().flat_map(Part::blocks).flat_map(|block| block.seats);
        let others = tickets.iter().filter(|id| drawn().all(|seat| seat.ticket_id != **id));
        let others: Vec<String> = others.take(ORDER_TICKETS_MAX).cloned().collect();
        self.elsewhere.clear();
        for id in others {
            let path = format!("/api/tickets/{}", encoded(&id));
            let Ok(ticket) = visit.api.get(path).uncounted().json::<Ticket>().await else { continue };
            if ticket.seat.show_id.is_some_and(|show| self.path == format!("/shows/{show}/seats")) {
                let seat = &ticket.seat;
                let [section, row, label] =
                    [&seat.section, &seat.row, &seat.seat].map(|text| text.as_deref().unwrap_or_default().to_string());
                let class = ticket.category_id.clone().unwrap_or_else(|| price_minor(&ticket).to_string());
                self.elsewhere.push(SeatElsewhere { ticket_id: id, class, section, row, label, place: seat.place() });
            }
        }
        self.ticked = tickets;
    }

    /// Returns whether the page has seats to order. For staff, a list of sections has no form.
    pub fn has_choice(&self) -> bool {
        self.part().is_some() || self.staff.is_none() && !self.elsewhere.is_empty()
    }

    /// Returns the seats that this map of a show offers to a buyer who has lost theirs.
    pub async fn suggest(&mut self, visit: &Visit, show: &Show, loss: &Loss) -> Result<Suggestion, PageError> {
        match &mut self.plan {
            Some(plan) if self.is_live => loss.in_cached(visit, (show.id, &self.view), plan).await,
            _ => Ok(loss.suggestion(self.part())),
        }
    }

    fn has_drawing(&self) -> bool {
        self.plan.is_some() || self.overview.as_ref().is_some_and(|overview| overview.drawing.is_some())
    }

    /// Returns the seats on this page, unless it has only sections.
    pub fn part(&self) -> Option<&Part> {
        self.plan.as_ref()?.parts.get(self.view.part)
    }

    /// Returns the colour of a category's seats.
    pub fn colour(&self, category: &str) -> Option<usize> {
        Some(self.legend.class(category)?.1.colour)
    }

    /// Returns the swatches that this page needs, with their positions in the legend.
    fn swatches(&self) -> Vec<(usize, &Swatch)> {
        let all = || self.legend.swatches.iter().enumerate().collect();
        self.part().map_or_else(all, |part| self.legend.swatches_on(part))
    }

    fn drawing(&self, part: &Part) -> askama::Result<Cow<'static, str>> {
        let drawing = Drawing {
            part,
            legend: &self.legend,
            stage: self.has_stage().then(|| self.stage()),
            ticked: &self.ticked,
            own: &self.own,
            staff: self.staff.as_ref(),
            kept: self.kept.as_ref(),
            is_preview: self.is_preview,
            is_open: self.is_open,
        };
        match &self.sharing {
            Some(visit) => Ok(visit.pages.cache::<Drawings>().html(&drawing)?.include(&visit.shared_html)),
            None => Ok(drawing.render()?.into()),
        }
    }

    /// Returns whether the front is above the seats on this page.
    fn has_stage(&self) -> bool {
        !self.venue.surrounds_front || self.plan.as_ref().is_some_and(|plan| plan.is_turned)
    }

    fn stage(&self) -> &'static str {
        if self.is_large { t!("event-field-or-stage") } else { t!("stage") }
    }

    /// Returns whether several sections are drawn, but not where they are.
    fn is_stacked(&self) -> bool {
        self.plan.as_ref().is_some_and(|plan| !plan.is_true_shape)
            && self.part().is_some_and(|part| part.sections.len() > 1)
    }

    /// Returns the picture of the venue, unless the list of sections always has it.
    fn further_picture(&self) -> Option<&VenuePictureView> {
        let is_listed = self.plan.is_none() && self.overview.as_ref().is_some_and(|it| it.drawing.is_none());
        self.venue.picture.as_ref().filter(|_| !is_listed)
    }

    /// Returns the path of another part, with the choice that this page was opened with.
    fn path_to(&self, view: &View) -> String {
        format!("{}{}", self.path, view.query_with(&self.view.choice))
    }

    fn section_path(&self, name: &str) -> String {
        self.path_to(&View { section: Some(name.into()), ..View::default() })
    }

    /// Returns whether the way to another part sends the order form, so that the ticked seats come along.
    fn posts_choice(&self) -> bool {
        self.is_open && self.has_choice()
    }

    pub fn next_part(&self) -> Option<usize> {
        let pages = self.plan.as_ref().map_or(self.sections.div_ceil(SECTIONS_MAX), |plan| plan.parts.len());
        Some(self.view.part + 1).filter(|next| *next < pages)
    }

    fn ways(&self) -> Vec<Way> {
        let way = |part: usize, label| Way {
            view: View { section: self.view.section.clone(), part, choice: Vec::new() },
            label,
        };
        let [nearer, further] = if self.plan.is_some() {
            [t!("event-nearer-to-the-front"), t!("further-back")]
        } else {
            [t!("previous-sections"), t!("more-sections")]
        };
        let all = (self.view.section.is_some() && self.sections > 1)
            .then(|| Way { view: View::default(), label: t!("all-sections") });
        let ways = [
            all,
            self.view.part.checked_sub(1).map(|part| way(part, nearer)),
            self.next_part().map(|part| way(part, further)),
        ];
        ways.into_iter().flatten().filter(|_| !self.is_preview).collect()
    }
}
