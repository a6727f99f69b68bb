//! The visitor's next shows, for the bar that leads to a ticket on its day.
//!
//! Every page needs them. A few tickets are read for each page; the result for many is cached for a minute.

use std::sync::Arc;

use holdfast_api::app::bounded_cache::BoundedCache;
use holdfast_model::orders::lines::Counted;

use super::held::{Group, read_all};
use super::reminders::NextShow;
use crate::client::api::Api;

/// Up to this many tickets are read anew for each page.
const UNCACHED_TICKETS_MAX: usize = 12;
const CACHED_MS: u64 = 60_000;
const CACHED_USERS_MAX: usize = 4_096;
const SHOWS_MAX: usize = 5;

/// The next shows of users with many tickets, each with the time until which they are used.
pub struct NextShows(BoundedCache<(u64, Arc<[NextShow]>)>);

impl Default for NextShows {
    fn default() -> NextShows {
        NextShows(BoundedCache::new(CACHED_USERS_MAX))
    }
}

impl NextShows {
    /// Returns the user's next shows, the soonest first; none if they cannot be read.
    pub async fn of(&self, api: &Api, user: &str, now_ms: u64) -> Arc<[NextShow]> {
        if let Some((_, shows)) = self.0.get(user).filter(|(until_ms, _)| now_ms < *until_ms) {
            return shows;
        }
        let (tickets, _) = read_all(api, &[("signed", "false")], false).await.unwrap_or_default();
        self.note(user, &Group::all(tickets), now_ms)
    }

    /// Returns the next shows among all of a user's tickets, which have just been read.
    pub fn note(&self, user: &str, groups: &[Group], now_ms: u64) -> Arc<[NextShow]> {
        let next = |group: &Group| {
            let ((from_ms, until_ms), first) = (group.day_ms()?, group.first());
            let (page, name) = (first.page(), first.name().to_string());
            let counted = Counted::of(group.tickets.iter().map(|ticket| &ticket.seat));
            (until_ms > now_ms).then_some(NextShow { page, name, counted, from_ms, until_ms })
        };
        let shows: Arc<[NextShow]> = groups.iter().filter_map(next).take(SHOWS_MAX).collect();
        if groups.iter().map(|group| group.tickets.len()).sum::<usize>() > UNCACHED_TICKETS_MAX {
            self.0.insert(user, (now_ms + CACHED_MS, shows.clone()));
        } else if self.0.get(user).is_some() {
            self.0.insert(user, (0, shows.clone()));
        }
        shows
    }
}
