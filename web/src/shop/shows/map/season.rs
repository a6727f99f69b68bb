//! The map of a season: the plan of its first coming date, with the seats that are free on every date.

use std::sync::Arc;

use holdfast_model::seasons::SeasonView;

use super::{SeatMap, has_seats};
use crate::client::error::PageError;
use crate::shop::shows::legend::Legend;
use crate::shop::shows::plan_cache::{PlanCache, Seating, WHOLE_SEATS_MAX, read_plan, read_sections, read_venue};
use crate::shop::shows::staff_seats::StaffSeats;
use crate::shop::shows::view::View;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

impl SeatMap {
    /// Returns the map for the page at `path`, with the view's seats ticked. Only the box office has `kept`.
    pub async fn of_season(
        visit: &Visit,
        (season, first): (&SeasonView, &Show),
        legend: Legend,
        (path, mut view): (String, View),
        kept: Option<StaffSeats>,
    ) -> Result<SeatMap, PageError> {
        let (cache, public) = (visit.pages.cache::<PlanCache>(), visit.public_api());
        let seating = Seating::Season(season.id);
        let is_shared = kept.is_none() && !season.is_draft();
        let (sections, venue) = match is_shared {
            true => (cache.sections(&public, seating).await?, cache.venue(&public, first.id).await?),
            false => {
                (Arc::new(read_sections(&visit.api, seating).await?), Arc::new(read_venue(&visit.api, first.id).await?))
            }
        };
        let seats = first.seats().max(sections.iter().flat_map(|it| &it.categories).map(|stock| stock.free).sum());
        let plan = match (has_seats(&mut view, seats, &sections)?, is_shared) {
            (false, _) => None,
            (true, true) => Some(cache.plan(&public, seating, view.section.as_deref()).await?),
            (true, false) => Some(Arc::new(read_plan(&visit.api, seating, view.section.as_deref()).await?)),
        };
        let ticked = view.tickets();
        let mut map = SeatMap::new(first.path(), view, legend, &sections, plan, venue)?;
        map.tick(visit, ticked).await;
        // A new order replaces the buyer's unpaid one.
        let unpaid = visit.reminders.unpaid.iter().filter_map(|order| order.season.as_ref());
        let own = unpaid.filter(|it| is_shared && it.id == season.id).flat_map(|it| &it.seats);
        Ok(SeatMap {
            path,
            is_large: seats > WHOLE_SEATS_MAX,
            is_live: is_shared,
            own: own.filter_map(|seat| seat.ticket_ids.first()).map(ToString::to_string).collect(),
            seats_max: Some(season.seats_max as usize),
            sharing: is_shared.then(|| visit.clone()),
            kept,
            ..map
        })
    }
}
