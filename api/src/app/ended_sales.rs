//! The tickets in the index of available tickets that nobody can buy any more, because their events have begun.
//!
//! An unsold ticket stays in the ledger's index after its event. Every list would scan all of these to find the few
//! that can be bought. So a node caches the runs of the index in which it found none, and lists skip them. Ledger time
//! only moves forward, so only a change to a ticket or its seller can make a ticket available again. Both emit events,
//! which invalidate the affected runs.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use holdfast_ledger::State;
use holdfast_ledger::entities::{Holding, Ticket};
use holdfast_ledger::event::{Event, EventBody};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Cursor, Page, TicketFilter};
use holdfast_ledger::storage::store::{Read, StoreError};

/// Maximum number of runs. Each skips up to 2,000 tickets.
const RUNS_MAX: usize = 500;
/// Maximum number of events between two lists. After more of them, the runs are rebuilt.
const BACKLOG_EVENTS_MAX: u64 = 25_000;
/// Number of events that are read at once, because no entry is applied meanwhile. A list reads several pages.
const EVENTS_AT_ONCE: u64 = 1_000;

/// The runs of the index in which no ticket can be bought.
#[derive(Default)]
pub struct EndedSales(Mutex<Runs>);

#[derive(Default)]
struct Runs {
    /// The number of the last event that the runs include.
    seq: u64,
    /// The last ticket of each run, by the ticket before the run.
    ends: BTreeMap<TicketId, TicketId>,
}

impl EndedSales {
    /// Returns the page of [`query::tickets_available`] that begins after the known runs.
    pub fn available<S: Read>(
        &self,
        state: &State<S>,
        filter: &TicketFilter,
        after: Option<&Cursor>,
        limit: usize,
    ) -> Result<Page<(TicketId, Ticket)>, StoreError> {
        let before = after.map_or(Ok(TicketId::default()), |cursor| cursor.to_string().parse::<TicketId>());
        // A search and a seller's list read other indexes.
        let (None, None, Ok(before)) = (&filter.search, filter.seller, before) else {
            return query::tickets_available(state, filter, after, limit);
        };
        let start = {
            let mut runs = self.runs();
            if runs.follow(state)? { runs.behind(before) } else { before }
        };
        let cursor = (start != before).then(|| cursor_at(start));
        let page = query::tickets_available(state, filter, cursor.as_ref().or(after), limit)?;
        // A page that is short and not the last one has skipped many tickets.
        if *filter == TicketFilter::default()
            && page.rows.len() < limit
            && let Some(next) = &page.next
            && let Ok(end) = next.to_string().parse::<TicketId>()
        {
            let before = page.rows.last().map_or(start, |(id, _)| *id);
            let mut runs = self.runs();
            if runs.seq == state.meta().event_seq {
                runs.add(before, end);
            }
        }
        Ok(page)
    }

    fn runs(&self) -> MutexGuard<'_, Runs> {
        self.0.lock().expect("nothing panics while it holds the runs")
    }
}

/// Returns the cursor of a list of available tickets that continues after `ticket`.
fn cursor_at(ticket: TicketId) -> Cursor {
    ticket.to_string().parse().expect("the index has the ids as its keys")
}

impl Runs {
    /// Invalidates the runs that newer events affect. Returns whether the runs are valid for `state`, which they are
    /// once all events were read.
    fn follow<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        let meta = state.meta();
        let is_missed = self.seq + 1 < meta.outbox_first || meta.event_seq > self.seq + BACKLOG_EVENTS_MAX;
        if self.ends.is_empty() || is_missed {
            self.ends.clear();
            self.seq = meta.event_seq;
        }
        let until = meta.event_seq.min(self.seq + EVENTS_AT_ONCE);
        while self.seq < until {
            let events = query::events(state, self.seq, PAGE_ROWS_MAX)?.events;
            for event in &events {
                self.hear(state, event)?;
            }
            self.seq = events.last().map_or(until, |event| event.seq);
        }
        Ok(self.seq == meta.event_seq)
    }

    /// Invalidates the runs with tickets that `event` may have made available.
    fn hear<S: Read>(&mut self, state: &State<S>, event: &Event) -> Result<(), StoreError> {
        let is_seller = match &event.body {
            EventBody::Ticket { holding: Holding::Free, withdrawn: false, .. } => {
                self.end_at(TicketId(event.entity));
                false
            }
            // Nobody can buy from a banned seller, and this may be the end of a ban.
            EventBody::User { user, banned: false, erased: false, .. } => {
                !query::tickets_of_seller(state, *user, None, 1)?.rows.is_empty()
            }
            _ => false,
        };
        if is_seller {
            self.ends.clear();
        }
        Ok(())
    }

    /// Returns the last ticket of the runs that follow `before`; `before` itself if none does.
    fn behind(&self, before: TicketId) -> TicketId {
        let mut last = before;
        while let Some(end) = self.ends.range(..=last).next_back().map(|(_, end)| *end).filter(|end| *end > last) {
            last = end;
        }
        last
    }

    /// Adds the run that follows `before` and ends with `end`.
    fn add(&mut self, before: TicketId, end: TicketId) {
        if self.ends.len() < RUNS_MAX && end > before {
            let known = self.ends.entry(before).or_insert(end);
            *known = end.max(*known);
        }
    }

    /// Invalidates the runs that contain `ticket`.
    fn end_at(&mut self, ticket: TicketId) {
        self.ends.retain(|before, end| ticket <= *before || ticket > *end);
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::Id;

    use super::*;

    fn ticket(number: u64) -> TicketId {
        TicketId(Id::mint(0, number, 0))
    }

    #[test]
    fn lists_continue_behind_runs() {
        let mut runs = Runs::default();
        for (before, end) in [(10, 20), (20, 30), (40, 50)] {
            runs.add(ticket(before), ticket(end));
        }
        for (before, behind) in [(5, 5), (10, 30), (15, 30), (30, 30), (40, 50), (50, 50)] {
            assert_eq!(runs.behind(ticket(before)), ticket(behind), "{before}");
        }
        runs.end_at(ticket(20));
        assert_eq!([10, 20].map(|before| runs.behind(ticket(before))), [10, 30].map(ticket));
        runs.end_at(ticket(31));
        assert_eq!(runs.ends.len(), 2, "a ticket between the runs ends none");
    }

    #[test]
    fn a_cursor_is_the_id_of_its_ticket() {
        assert_eq!(cursor_at(ticket(7)).to_string(), ticket(7).to_string());
    }
}
