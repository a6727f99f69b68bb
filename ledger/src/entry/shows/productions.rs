//! Productions: whose they are, their coming dates, and the migration that gives older shows theirs. Since version 7 of
//! the cluster.
//!
//! The raise only writes a cursor, and the sweep indexes a bounded number of shows in each entry. A show that changes
//! before the cursor reaches it is migrated by that command.

use super::index_keys;
use crate::entities::{Show, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{CategoryId, ProductionId, ShowId, TicketId, UserId};
use crate::identity::{Digest, normalised};
use crate::limits::{CATEGORIES_PER_SHOW_MAX, DATES_PER_CHANGE_MAX, MIGRATED_PER_ENTRY_MAX};
use crate::outcome::{Bound, Refusal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the key of a show in the index of its production.
pub(crate) fn date_key(production: ProductionId, starts_ms: u64, show: ShowId) -> Vec<u8> {
    [&production.as_bytes()[..], &keys::deadline(starts_ms, show.0)].concat()
}

/// Names the date in the refusal of a change that was meant for several.
pub(crate) fn on_date<T>(id: ShowId, show: &Show, result: Result<T, Stop>) -> Result<T, Stop> {
    result.map_err(|stop| match stop {
        Stop::Refused(cause) => {
            let (starts_ms, zone) = (show.details.starts_ms, show.details.zone.clone());
            Refusal::DateRejects { show: id, starts_ms, zone, cause: Box::new(cause) }.into()
        }
        failure => failure,
    })
}

/// Stores the production of a show from before version 7, and the name that it had before a move.
pub(super) fn migrate(show: &mut Show) {
    if show.stored_production.is_none() && show.organiser.is_some() {
        show.stored_production = show.production();
        show.past.names.extend(show.moved.as_ref().map(|it| it.name.clone()).filter(|it| *it != show.details.name));
    }
}

impl<S: Read> State<S> {
    pub(crate) fn read_production_migration(&mut self) -> Result<(), StoreError> {
        self.fronts.productions_upto = self.row(Table::ProductionMigration, &[])?;
        Ok(())
    }

    /// Returns whether every organised show is in the index of its production.
    pub(crate) fn productions_are_indexed(&self) -> bool {
        Feature::Productions.enabled(self.meta.version) && self.fronts.productions_upto.is_none()
    }

    /// Returns the tickets of a seat in a show's plan, without those of deleted categories.
    pub(crate) fn tickets_in_plan(&self, id: ShowId, show: &Show, seat: &Digest) -> Result<Vec<TicketId>, StoreError> {
        if show.past.categories_deleted == 0 {
            return self.tickets_at_seat(id, seat, 2);
        }
        let mut live = Vec::new();
        for ticket in self.tickets_at_seat(id, seat, CATEGORIES_PER_SHOW_MAX + 2)? {
            let allocation = self.row_required::<Ticket>(Table::Tickets, ticket.as_bytes())?.allocation;
            live.extend(allocation.filter(|it| show.has_category(it.category)).map(|_| ticket));
        }
        Ok(live)
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn has_productions(&self) -> bool {
        Feature::Productions.enabled(self.state.meta.version)
    }

    /// Returns the dates of a production that start at `from_ms` or later, at most `limit`.
    fn dates_from(&self, production: ProductionId, from_ms: u64, limit: usize) -> Result<Vec<ShowId>, StoreError> {
        let (from, to) = (date_key(production, from_ms, ShowId::default()), prefix_end(production.as_bytes()));
        let rows =
            self.state.store.range(Table::ShowsByProduction, &from, to.as_deref(), Direction::Ascending, limit)?;
        let id = |key: &[u8]| {
            let id = key.last_chunk().map(|bytes| ShowId(crate::id::Id::from_bytes(*bytes)));
            id.ok_or_else(|| corrupt(Table::ShowsByProduction, key, "short key"))
        };
        rows.iter().map(|(key, _)| id(key)).collect()
    }

    /// Returns the earliest date of a production, if it exists.
    pub fn first_date(&self, production: ProductionId) -> Result<Option<ShowId>, StoreError> {
        Ok(self.dates_from(production, 0, 1)?.pop())
    }

    /// Checks that a production exists, and belongs to `organiser`.
    pub fn check_production(&mut self, production: ProductionId, organiser: Option<UserId>) -> Result<(), Stop> {
        match self.first_date(production)? {
            Some(date) if self.show_required(date)?.organiser == organiser => Ok(()),
            Some(_) => Err(Refusal::OtherOrganisersProduction.into()),
            None if self.state.productions_are_indexed() => Err(Refusal::ProductionNotFound.into()),
            None => Err(Refusal::ShowsNotReady.into()),
        }
    }

    /// Returns the other dates that a change of a show concerns: none, or with `all_dates` those of its production that
    /// have neither begun nor been cancelled.
    pub fn other_dates(&mut self, id: ShowId, show: &Show, all_dates: bool) -> Result<Vec<(ShowId, Show)>, Stop> {
        let Some(production) = show.production().filter(|_| all_dates) else { return Ok(Vec::new()) };
        if !self.state.productions_are_indexed() {
            return Err(Refusal::ShowsNotReady.into());
        }
        let ids = self.dates_from(production, self.now_ms() + 1, DATES_PER_CHANGE_MAX + 1)?;
        if ids.len() > DATES_PER_CHANGE_MAX {
            return Err(Refusal::TooMany { what: Bound::Dates, max: DATES_PER_CHANGE_MAX as u32 }.into());
        }
        let mut dates = Vec::new();
        for other in ids.into_iter().filter(|other| *other != id) {
            dates
                .extend(Some(self.show_required(other)?).filter(|it| !it.is_cancelled()).map(|it| (other, it.clone())));
        }
        Ok(dates)
    }

    /// Returns a show's category of this name.
    pub fn category_named(&mut self, show: &Show, name: &str) -> Result<Option<CategoryId>, StoreError> {
        let name = normalised(name);
        for id in &show.categories {
            if normalised(&self.category_required(*id)?.name) == name {
                return Ok(Some(*id));
            }
        }
        Ok(None)
    }

    pub fn begin_production_migration(&mut self) -> Result<(), StoreError> {
        let has_organisers = !self.state.keys(Table::Organisers, &[], 1)?.is_empty();
        self.move_production_cursor(has_organisers.then(ShowId::default))
    }

    fn move_production_cursor(&mut self, upto: Option<ShowId>) -> Result<(), StoreError> {
        match (std::mem::replace(&mut self.state.fronts.productions_upto, upto), upto) {
            (_, Some(upto)) => self.state.put(Table::ProductionMigration, &[], &upto),
            (Some(_), None) => self.state.remove(Table::ProductionMigration, &[]),
            (None, None) => Ok(()),
        }
    }

    /// Migrates the next shows, at most `max`.
    pub fn sweep_production_migration(&mut self, max: usize) -> Result<(), StoreError> {
        let Some(upto) = self.state.fronts.productions_upto else { return Ok(()) };
        // A show that the raise's own entry has created is not stored yet.
        self.write_shows()?;
        let limit = max.min(MIGRATED_PER_ENTRY_MAX);
        let ids: Vec<_> = self.rows_after(Table::Shows, upto.0, limit)?.into_iter().map(|(id, _)| ShowId(id)).collect();
        for id in &ids {
            if self.show_required(*id)?.organiser.is_some() {
                let show = self.show_counters(*id)?;
                let before = index_keys(*id, show);
                migrate(show);
                let after = index_keys(*id, show);
                self.reindex_show(&before, &after)?;
            }
        }
        self.move_production_cursor(ids.last().copied().filter(|_| ids.len() == limit))
    }
}
