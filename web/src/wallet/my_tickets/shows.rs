//! The organised shows of a visitor's tickets. They have the city, the doors, the seller and the refund rule.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::id::ShowId;
use holdfast_model::display::ShowNotes;

use crate::client::error::PageError;
use crate::ui::held::Held;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The shows by id, each with its notes in the visitor's locale.
#[derive(Default)]
pub struct Shows(BTreeMap<ShowId, (Show, ShowNotes)>);

impl Shows {
    /// Reads them from this node's own state.
    pub async fn of(visit: &Visit, tickets: &[Held]) -> Result<Shows, PageError> {
        let ids: BTreeSet<ShowId> = tickets.iter().filter_map(|ticket| ticket.seat.show_id).collect();
        let mut shows = BTreeMap::new();
        for id in ids {
            let show = visit.api.show_uncounted(id).await?;
            if show.is_organised() {
                let notes = show.notes(visit.now_ms());
                shows.insert(id, (show, notes));
            }
        }
        Ok(Shows(shows))
    }

    fn entry(&self, ticket: &Held) -> Option<&(Show, ShowNotes)> {
        self.0.get(ticket.seat.show_id.as_ref()?)
    }

    /// Returns `None` for a loose ticket.
    pub fn get(&self, ticket: &Held) -> Option<&Show> {
        self.entry(ticket).map(|(show, _)| show)
    }

    /// Returns a ticket's venue with its city; empty if it has none.
    pub fn venue(&self, ticket: &Held) -> String {
        self.get(ticket)
            .map(Show::full_address)
            .or_else(|| ticket.seat.venue.as_deref().map(String::from))
            .unwrap_or_default()
    }

    pub fn notes(&self, ticket: &Held) -> ShowNotes {
        let notes = self.entry(ticket).map(|(_, notes)| notes.clone()).unwrap_or_default();
        if ticket.seat.admits.is_partial() { notes.of_day_ticket() } else { notes }
    }
}
