//! The index of free runs, and the seats and standing tickets that a party gets from it.
//!
//! A change of a seat only sets its bit. The index follows before it is next read, so an order of ten seats deletes
//! one key and adds at most two.

use crate::best_available::{Run, choose_run, party_seats, runs};
use crate::entities::{Allocation, CategoryKind, RunClass, SeatPosition, Segment, SkippedLabel, Ticket};
use crate::entry::Entry;
use crate::entry::shows::{describe, title};
use crate::id::{CategoryId, ID_BYTES, ShowId, TicketId};
use crate::limits::RUN_CLASSES;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys::{self, RunPlace};
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    /// Returns the rank, segment and first position of the best of a category's `runs` in one length class.
    pub(crate) fn first_run(
        &self,
        id: CategoryId,
        class: usize,
        runs: RunClass,
    ) -> Result<Option<RunPlace>, StoreError> {
        let RunClass { count: 1.., from } = runs else { return Ok(None) };
        let from = keys::run(id, class, from, 0);
        let to = prefix_end(&from[..=ID_BYTES]);
        let rows = self.store.range(Table::FreeRuns, &from, to.as_deref(), Direction::Ascending, 1)?;
        Ok(rows.first().and_then(|(key, _)| keys::run_parts(key)))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Marks a seat as free or taken.
    pub fn set_seat(&mut self, show: ShowId, seat: SeatPosition, is_free: bool) -> Result<(), StoreError> {
        let key = keys::segment(show, seat.segment);
        let was = self.cached.segments.required(self.state, key)?.free;
        let free = was & !(1 << seat.position) | u128::from(is_free) << seat.position;
        if free != was {
            self.cached.unindexed.entry((show, seat.segment)).or_insert(was);
            self.cached.segments.change(self.state, key, None)?.free = free;
        }
        Ok(())
    }

    /// Brings `FreeRuns` and the categories' counts of runs up to date with the bitmaps.
    pub fn index_runs(&mut self) -> Result<(), StoreError> {
        while let Some(((show, number), indexed)) = self.cached.unindexed.pop_first() {
            let Segment { category, rank, free, .. } =
                *self.cached.segments.required(self.state, keys::segment(show, number))?;
            let before: Vec<Run> = runs(indexed).collect();
            let after: Vec<Run> = match at_work(Bug::RunsNotMerged) {
                true => runs(free & indexed).chain(runs(free & !indexed)).collect(),
                false => runs(free).collect(),
            };
            let place = (rank, number);
            for run in before.iter().filter(|run| !after.contains(run)) {
                self.state.unmark(Table::FreeRuns, &keys::run(category, run.class(), place, run.start))?;
                let class = &mut self.run_classes(category)?[run.class()];
                class.count = class.count.saturating_sub(1);
            }
            for run in after.iter().filter(|run| !before.contains(run)) {
                self.state.mark(Table::FreeRuns, &keys::run(category, run.class(), place, run.start))?;
                let class = &mut self.run_classes(category)?[run.class()];
                class.from = if class.count == 0 { place } else { class.from.min(place) };
                class.count += 1;
            }
        }
        Ok(())
    }

    fn run_classes(&mut self, id: CategoryId) -> Result<&mut [RunClass; RUN_CLASSES], StoreError> {
        match &mut self.category_counters(id)?.kind {
            CategoryKind::Seated { runs, .. } => Ok(runs),
            CategoryKind::Standing { .. } => Err(corrupt(Table::Categories, id.as_bytes(), "standing, with seats")),
        }
    }

    /// Returns free tickets for a party that the category can seat. The caller sells them.
    pub fn tickets_for(&mut self, id: CategoryId, quantity: u32) -> Result<Vec<(TicketId, Ticket)>, StoreError> {
        let tickets = self.tickets_to_lock(id, quantity)?;
        for (id, minted) in tickets.iter().filter(|(_, ticket)| ticket.is_standing() && ticket.version == 0) {
            self.state.put(Table::Tickets, id.as_bytes(), minted)?;
        }
        Ok(tickets)
    }

    /// Like [`Entry::tickets_for`], for a caller who locks them at once. A new standing ticket gets its row by that lock.
    ///
    /// Standing tickets are minted while fewer than the capacity exist, and then released ones are reused. So a late
    /// payment usually finds its own tickets still free.
    pub fn tickets_to_lock(&mut self, id: CategoryId, quantity: u32) -> Result<Vec<(TicketId, Ticket)>, StoreError> {
        let category = self.category_required(id)?;
        // An exchange still has its old tickets, which may fill a shared capacity.
        let largest = if category.share.is_some() { category.own_free() } else { category.largest_order() };
        assert!(largest >= quantity, "the caller has checked the stock");
        let show = category.show;
        let stored = match category.kind {
            CategoryKind::Standing { capacity, minted } => {
                match quantity.saturating_sub(capacity.saturating_sub(minted)) {
                    0 => Vec::new(),
                    reused => {
                        let released = self.state.ids_under(Table::FreeStanding, id.as_bytes(), reused as usize)?;
                        released.into_iter().map(TicketId).collect()
                    }
                }
            }
            CategoryKind::Seated { .. } => self.best_seats(show, id, quantity as usize)?,
        };
        let stored = stored.into_iter().map(|ticket| Ok((ticket, self.ticket_required(ticket)?)));
        let mut tickets: Vec<_> = stored.collect::<Result<_, StoreError>>()?;
        while tickets.len() < quantity as usize {
            tickets.push(self.begin_standing(id)?);
        }
        Ok(tickets)
    }

    /// Creates a standing ticket. The caller sells it.
    pub fn mint_standing(&mut self, id: CategoryId) -> Result<TicketId, StoreError> {
        let (id, ticket) = self.begin_standing(id)?;
        self.state.insert(Table::Tickets, id.as_bytes(), &ticket)?;
        Ok(id)
    }

    /// Returns a new standing ticket, which has no row yet.
    fn begin_standing(&mut self, id: CategoryId) -> Result<(TicketId, Ticket), StoreError> {
        let (ticket_id, ticket) = (TicketId(self.mint()), self.new_ticket_of(id, None)?);
        let ticket = self.begin_ticket(ticket_id, ticket)?;
        if let CategoryKind::Standing { minted, .. } = &mut self.category_counters(id)?.kind {
            *minted += 1;
        }
        Ok((ticket_id, ticket))
    }

    /// Returns a new ticket of a category, at its standard price.
    pub fn new_ticket_of(&mut self, id: CategoryId, seat: Option<SeatPosition>) -> Result<Ticket, StoreError> {
        let now_ms = self.now_ms();
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        let show = self.cached.shows.required(self.state, *category.show.as_bytes())?;
        let seller = show.organiser.ok_or_else(|| corrupt(Table::Categories, id.as_bytes(), "of an open show"))?;
        let mut ticket = Ticket::new(seller, title(show, category, None), category.price_minor, show.currency, now_ms);
        describe(&mut ticket, show);
        ticket.show = Some(category.show);
        ticket.allocation = Some(Allocation { category: id, seat, buyer: None });
        Ok(ticket)
    }

    /// Returns the best adjacent seats, with at most one seek for each length class.
    fn best_seats(&mut self, show: ShowId, id: CategoryId, quantity: usize) -> Result<Vec<TicketId>, StoreError> {
        let best = choose_run(quantity, |class| self.first_run(id, class))?;
        let missing = || corrupt(Table::FreeRuns, id.as_bytes(), "the counted run is missing");
        let ((_, number), start) = best.ok_or_else(missing)?;
        let (state, cached) = (&*self.state, &mut self.cached.segments);
        let seats = party_seats::<SkippedLabel, _>(
            (number, start),
            quantity as u8,
            |number| cached.get(state, keys::segment(show, number)).map(|segment| segment.copied()),
            |number| state.row_required(Table::Seats, &keys::segment(show, number)),
        )?;
        Ok(seats.ok_or_else(missing)?.seats.into_iter().map(|(_, ticket)| ticket).collect())
    }

    /// Returns the best run in a length class, and lets the next search start there.
    fn first_run(&mut self, id: CategoryId, class: usize) -> Result<Option<RunPlace>, StoreError> {
        let runs = self.run_classes(id)?[class];
        let first = self.state.first_run(id, class, runs)?;
        if let Some((place, _)) = first {
            self.run_classes(id)?[class].from = place;
        }
        Ok(first)
    }
}
