//! The list on the first page: events, soonest first, and then the tickets that belong to none.
//!
//! It is the same for all visitors. So a node caches it. An event whose last ticket was taken stays in the list for a
//! while, because held tickets often come back.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::grouped_event::GroupedEvent;
use crate::client::api::{Api, read_or_stale};
use crate::client::error::PageError;
use crate::ui::cache::Cached;
use crate::ui::views::Ticket;
use crate::ui::visit::Visit;

/// Pages of 100 tickets that the list is made of.
const PAGES_MAX: usize = 50;
/// Events without a ticket that stay in the list.
const GONE_MAX: usize = 100;

/// Events and tickets that can be bought.
pub struct Front {
    grouped_events: Vec<GroupedEvent>,
    tickets: Vec<Ticket>,
    /// The list is complete.
    is_whole: bool,
    /// The cluster is unavailable, and the list may be stale.
    pub paused: bool,
}

/// Returns the front page of a cluster without shows.
pub async fn derived_front(visit: &Visit) -> Result<Arc<Front>, PageError> {
    visit.pages.cache::<Cached<Front>>().get(|before| Front::read(visit.public_api(), before, visit.now_ms())).await
}

impl Front {
    /// Reads the list that follows `before`. `now_ms` is the wall clock.
    pub async fn read(api: Api, before: Option<Arc<Front>>, now_ms: u64) -> Result<Front, PageError> {
        // This read shows whether the cluster is available.
        read_or_stale(&api, "/api/tickets", &[("limit", "1")]).await?;
        let (mut tickets, is_whole) = api.rows::<Ticket>("/api/tickets", &[], PAGES_MAX).await?;
        let grouped_events = GroupedEvent::all(tickets.iter());
        tickets.retain(|ticket| !ticket.has_event());
        let mut front = Front { grouped_events, tickets, is_whole, paused: api.is_paused() };
        if let Some(before) = before {
            front.keep_gone(&before, now_ms);
        }
        Ok(front)
    }

    /// Adds the events of the previous list that have no tickets left.
    fn keep_gone(&mut self, before: &Front, now_ms: u64) {
        // A truncated list may lack events that have tickets.
        if !self.is_whole {
            return;
        }
        let known: BTreeSet<&(String, String)> = self.grouped_events.iter().map(GroupedEvent::key).collect();
        let gone = before.grouped_events.iter().filter(|event| !known.contains(event.key()));
        let gone: Vec<GroupedEvent> = gone.filter_map(|event| event.without_tickets(now_ms)).take(GONE_MAX).collect();
        self.grouped_events.extend(gone);
        self.grouped_events.sort_by(|one, other| one.key().cmp(other.key()));
    }

    /// Returns at most `max` rows after the first `after` ones.
    pub fn rows(&self, after: usize, max: usize) -> (&[GroupedEvent], &[Ticket]) {
        let grouped_events = part(&self.grouped_events, after, max);
        let tickets = part(&self.tickets, after.saturating_sub(self.grouped_events.len()), max - grouped_events.len());
        (grouped_events, tickets)
    }

    pub fn grouped_events(&self) -> &[GroupedEvent] {
        &self.grouped_events
    }

    /// Returns whether there are more than `rows` rows.
    pub fn is_longer_than(&self, rows: usize) -> bool {
        self.grouped_events.len() + self.tickets.len() > rows
    }

    /// Returns whether more can be bought than the list has.
    pub fn is_cut(&self) -> bool {
        !self.is_whole
    }
}

/// Returns at most `max` elements after the first `after` ones.
fn part<T>(all: &[T], after: usize, max: usize) -> &[T] {
    let left = &all[after.min(all.len())..];
    &left[..max.min(left.len())]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_never_lies_outside() {
        let all = [1, 2, 3];
        assert_eq!(part(&all, 1, 1), [2]);
        assert_eq!(part(&all, 2, 5), [3]);
        assert!(part(&all, usize::MAX, 5).is_empty());
    }
}
