//! What a show's pages say about the way in: the start of the sale, the waiting room, and the visitor's turn.

use holdfast_model::times::{VenueTime, countdown};
use serde::Deserialize;

use super::view::route;
use crate::ui::views::{Closed, Show};
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

/// The start of a sale, as the show's pages and its room's page write it.
pub struct Opening {
    /// `Sat 26 Dec, 18:03 Berlin time`
    pub time: String,
    pub left_s: u64,
}

impl Opening {
    pub fn new(start: &VenueTime, start_ms: u64, now_ms: u64) -> Opening {
        let zone = start.text.strip_prefix(start.local.as_str()).unwrap_or_default();
        Opening {
            time: format!("{}, {}{zone}", start.day, start.clock),
            left_s: start_ms.saturating_sub(now_ms) / 1_000 + 1,
        }
    }

    pub fn countdown(&self) -> String {
        countdown(self.left_s)
    }
}

/// Whether the visitor may order, as far as the sale's start and the waiting room decide that.
pub struct Admission {
    /// `None` once the sale has started.
    pub opening: Option<Opening>,
    /// The visitor has to go through the waiting room first.
    pub needs_pass: bool,
    /// The time that the visitor's pass has left, in seconds.
    pub turn_left_s: Option<u64>,
}

impl Admission {
    pub async fn read(visit: &Visit, show: &Show) -> Admission {
        let expires_ms = if show.waiting_room { pass_expiry_ms(visit, &show.id.to_string()).await } else { None };
        let start = show.sale_starts_at.as_ref().filter(|_| show.closed == Some(Closed::NotStarted));
        let now_ms = visit.now_ms();
        Admission {
            opening: start.and_then(|start| Some(Opening::new(&show.at_venue(start), start.ms()?, now_ms))),
            needs_pass: show.waiting_room && expires_ms.is_none(),
            turn_left_s: expires_ms.filter(|_| show.closed.is_none()).map(|ms| ms.saturating_sub(now_ms) / 1_000 + 1),
        }
    }

    pub fn countdown(&self) -> String {
        countdown(self.turn_left_s.unwrap_or_default())
    }

    /// Returns whether waiting in the room can get the visitor tickets.
    pub fn offers_room(&self, show: &Show) -> bool {
        let has_tickets = show.free + show.locked > 0;
        self.needs_pass && has_tickets && matches!(show.closed, None | Some(Closed::NotStarted))
    }
}

/// Returns when the visitor's pass expires, if they have one.
pub(super) async fn pass_expiry_ms(visit: &Visit, show: &str) -> Option<u64> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Pass {
        expires_at: Moment,
    }
    visit.viewer.as_ref()?;
    let pass: Pass = visit.api.get(format!("{}/pass", route(show))).uncounted().json().await.ok()?;
    pass.expires_at.ms()
}
