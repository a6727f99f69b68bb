//! What a buyer is offered who has lost a race for seats: the nearest free ones.

use std::sync::Arc;

use holdfast_api::for_pages::contested;
use holdfast_language::t;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_model::labels::seats_label;

use super::plan::{Part, Plan};
use super::plan_cache::{PlanCache, Seating};
use super::view::View;
use crate::client::error::PageError;
use crate::ui::visit::Visit;

pub struct Loss {
    /// The ids of the seats that the buyer has ticked.
    pub wanted: Vec<String>,
    /// The one of them that is known to be taken.
    pub lost: String,
}

/// The seats to tick instead, and the message that says so.
pub struct Suggestion {
    pub ticked: Vec<String>,
    pub alert: String,
}

impl Loss {
    /// Returns the suggestion among the seats on a page.
    pub fn suggestion(&self, part: Option<&Part>) -> Suggestion {
        let Some(block) = part.and_then(|part| part.nearest(&self.wanted, &self.lost)) else {
            let ticked = self.wanted.iter().filter(|ticket| **ticket != self.lost).cloned().collect();
            return Suggestion { ticked, alert: t!("event-another-buyer-faster-nothing").into() };
        };
        let labels: Vec<&str> = block.seats.iter().map(|seat| seat.label.as_str()).collect();
        let place = seats_label(&block.segment.section, &block.segment.row, &labels);
        Suggestion {
            ticked: block.seats.iter().map(|seat| seat.ticket_id.clone()).collect(),
            alert: t!("event-another-buyer-faster-nothing-held", place),
        }
    }

    /// Returns the suggestion in a show's cached `plan`. The losers of a race share that plan while its suggestion is
    /// free. Then it is read again for all visitors, unless it has more seats than one page shows.
    pub async fn in_cached(
        &self,
        visit: &Visit,
        (show, view): (ShowId, &View),
        plan: &mut Arc<Plan>,
    ) -> Result<Suggestion, PageError> {
        let suggestion = self.suggestion(plan.parts.get(view.part));
        if !matches!(&plan.parts[..], [part] if self.is_outdated(visit, part, &suggestion.ticked)) {
            return Ok(suggestion);
        }
        let cache = visit.pages.cache::<PlanCache>();
        *plan = cache.fresh_plan(&visit.public_api(), Seating::Show(show), view.section.as_deref()).await?;
        Ok(self.suggestion(plan.parts.get(view.part)))
    }

    /// Returns whether a page shows the lost seat as free, or one of the `ticked` ones although it is taken.
    fn is_outdated(&self, visit: &Visit, part: &Part, ticked: &[String]) -> bool {
        let is_free =
            |id: &String| part.blocks().flat_map(|block| block.seats).any(|seat| seat.free && seat.ticket_id == *id);
        let ticked = ticked.iter().take(ORDER_TICKETS_MAX).filter(|id| is_free(id)).filter_map(|id| id.parse().ok());
        is_free(&self.lost) || contested::is_any_taken(&visit.pages.app, &ticked.collect::<Vec<_>>())
    }
}
