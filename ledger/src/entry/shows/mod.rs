//! Changes of shows and categories, with their indexes and events. `stock.rs` keeps their counters.
//!
//! Their rows are cached for the entry, as users are, because every lock of an on-sale changes the same few.

mod cancellation;
mod drafts;
pub(crate) mod migration;
pub(crate) mod open_shows;
pub(crate) mod productions;
pub(crate) mod runs;
pub(crate) mod section_words;
mod shared_capacity;
pub(crate) mod show_jobs;
mod show_reminders;
mod slots;
pub(crate) mod stock;
pub(crate) mod venue_map;
pub(crate) mod waiting_lists;

use crate::entities::{Category, Order, Show, ShowStatus, Stock, Ticket};
use crate::entry::emit::{category_event, show_event};
use crate::entry::tickets::search_words::show_index_words;
use crate::entry::transfers::resale_ends::closes_ms;
use crate::entry::words::show_rows;
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{CategoryId, OrderId, ShowId};
use crate::identity::{self, ShowKey};
use crate::outcome::{Closed, Refusal};
use crate::state::State;
use crate::storage::keys::{self, LotKey};
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// A key belongs to at most one open show, and to one published organised show in each city.
pub(crate) const SHOWS_PER_KEY_MAX: usize = 100;

impl<S: Read> State<S> {
    /// Returns the published shows with this name, start and venue.
    pub(crate) fn shows_with_key(&self, key: &ShowKey) -> Result<Vec<ShowId>, StoreError> {
        Ok(self.ids_under(Table::ShowsByKey, key, SHOWS_PER_KEY_MAX)?.into_iter().map(ShowId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn show(&mut self, id: ShowId) -> Result<Option<&Show>, StoreError> {
        Ok(self.cached.shows.get(self.state, *id.as_bytes())?.filter(|show| !show.past.is_deleted))
    }

    /// Returns a show that another row refers to.
    pub fn show_required(&mut self, id: ShowId) -> Result<&Show, StoreError> {
        self.cached.shows.required(self.state, *id.as_bytes())
    }

    /// Returns whether a ticket's show is cancelled.
    pub fn is_cancelled(&mut self, show: Option<ShowId>) -> Result<bool, StoreError> {
        show.map_or(Ok(false), |id| Ok(self.show_required(id)?.is_cancelled()))
    }

    /// Rejects a command about a cancelled show or one of its tickets.
    pub fn check_not_cancelled(&mut self, show: Option<ShowId>) -> Result<(), Stop> {
        match show {
            Some(id) if self.is_cancelled(show)? => {
                Err(Refusal::NotOnSale { show: id, reason: Closed::Cancelled }.into())
            }
            _ => Ok(()),
        }
    }

    /// Returns whether a change since the sale entitles a ticket's payer to a refund: an edit of a loose ticket, or a
    /// move of its show until the move's deadline.
    pub fn change_entitles(&mut self, id: OrderId, order: &Order, ticket: &Ticket) -> Result<bool, StoreError> {
        let now_ms = self.now_ms();
        match ticket.show.map(|show| self.show_required(show)).transpose()? {
            Some(show) if show.organiser.is_some() => Ok(show.move_entitles(id, order, now_ms)),
            _ => Ok(ticket.changed_after_sale),
        }
    }

    /// Returns a show, to change fields that have neither an index nor a version.
    pub fn show_counters(&mut self, id: ShowId) -> Result<&mut Show, StoreError> {
        self.cached.shows.change(self.state, *id.as_bytes(), None)
    }

    /// Returns a category, with its runs up to date.
    pub fn category(&mut self, id: CategoryId) -> Result<Option<&Category>, StoreError> {
        self.index_runs()?;
        self.cached.categories.get(self.state, *id.as_bytes())
    }

    /// Returns a category that another row refers to.
    pub fn category_required(&mut self, id: CategoryId) -> Result<&Category, StoreError> {
        self.category(id)?.ok_or_else(|| corrupt(Table::Categories, id.as_bytes(), "missing"))
    }

    /// Returns a category, to change its counters.
    pub fn category_counters(&mut self, id: CategoryId) -> Result<&mut Category, StoreError> {
        self.cached.categories.change(self.state, *id.as_bytes(), None)
    }

    /// Fills in what a ticket of an organised show takes from the show.
    /// The second value tells whether the ticket [exists](Show::has_ticket).
    pub fn described(&self, mut ticket: Ticket) -> Result<(Ticket, bool), StoreError> {
        let Some(id) = ticket.show.filter(|_| ticket.allocation.is_some()) else { return Ok((ticket, true)) };
        let mut take_from = |show: &Show| {
            describe(&mut ticket, show);
            show.has_ticket(&ticket)
        };
        let exists = match self.cached.shows.peek(*id.as_bytes()) {
            Some(show) => take_from(show),
            None => take_from(&self.state.row_required(Table::Shows, id.as_bytes())?),
        };
        Ok((ticket, exists))
    }

    /// Returns the title and price of a category's ticket, or `None` if the category has no price of this name.
    pub fn terms(&mut self, id: CategoryId, price_name: Option<&str>) -> Result<Option<(String, u64)>, StoreError> {
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        let show = self.cached.shows.required(self.state, *category.show.as_bytes())?;
        Ok(category.price_of(price_name).map(|price_minor| (title(show, category, price_name), price_minor)))
    }

    pub fn create_show(&mut self, id: ShowId, show: Show) -> Result<(), StoreError> {
        self.reindex_show(&[], &index_keys(id, &show))?;
        self.meta().shows.count += 1;
        if let Some(created) = show_event(EventType::ShowCreated, id, &show) {
            self.emit(created)?;
        }
        self.cached.shows.insert(*id.as_bytes(), show);
        Ok(())
    }

    /// Changes a show; `change` sees its new version, which is returned. An open show has no versions and no events.
    pub fn update_show(
        &mut self,
        id: ShowId,
        event_type: EventType,
        change: impl FnOnce(&mut Show),
    ) -> Result<u64, StoreError> {
        let previous = self.show_counters(id)?.version;
        let (next, has_productions) = (self.next_version(id.0, previous), self.has_productions());
        let show = self.show_counters(id)?;
        let (before, was_ms) = (index_keys(id, show), show.details.starts_ms);
        let closed_ms = closes_ms(show);
        show.version = if show.organiser.is_some() { next } else { previous };
        if has_productions {
            productions::migrate(show);
        }
        let for_payouts = |show: &Show| (show.details.starts_ms, show.extras.ends_ms, show.status, show.suspended);
        let was = for_payouts(show);
        change(show);
        let concerns_payouts = was != for_payouts(show);
        let (after, version, starts_ms) = (index_keys(id, show), show.version, show.details.starts_ms);
        let (updated, closes_ms) = (show_event(event_type, id, show), closes_ms(show));
        self.follow_resale_end(id, closed_ms, closes_ms)?;
        self.reindex_show(&before, &after)?;
        self.move_section_words(id, was_ms, starts_ms)?;
        self.reschedule_room(id)?;
        if concerns_payouts {
            self.review_show(id)?;
        }
        let is_organised = updated.is_some();
        updated.map_or(Ok(()), |updated| self.emit(updated))?;
        if is_organised && after.iter().any(|row| row.0 == Table::ShowsByKey && !before.contains(row)) {
            self.cancel_abandoned_rivals(id)?;
        }
        Ok(version)
    }

    pub fn reindex_show(&mut self, before: &[(Table, Vec<u8>)], after: &[(Table, Vec<u8>)]) -> Result<(), StoreError> {
        for (rows, others, is_set) in [(before, after, false), (after, before, true)] {
            for (table, key) in rows.iter().filter(|row| !others.contains(row)) {
                if !self.state.awaits_fill(*table, key)? {
                    self.state.set_mark(*table, key, is_set)?;
                }
            }
        }
        let reminder = |rows: &[(Table, Vec<u8>)]| rows.iter().find(|row| row.0 == Table::ShowReminders).cloned();
        if reminder(before) == reminder(after) { Ok(()) } else { self.state.read_reminder_front() }
    }

    /// Writes a new category, or a changed one whose version the caller has raised.
    pub fn put_category(&mut self, id: CategoryId, category: Category) -> Result<(), StoreError> {
        let show = category.show;
        self.write_category(id, category)?;
        if self.show_required(show)?.capacity().is_some() { self.share_capacity(show) } else { Ok(()) }
    }

    fn write_category(&mut self, id: CategoryId, category: Category) -> Result<(), StoreError> {
        let currency = self.show_required(category.show)?.currency;
        let section = Some((category.show, category.name.as_str()));
        if category.version > 0 {
            let old_name = self.category_counters(id)?.name.clone();
            self.follow_section(Some((category.show, old_name.as_str())), section)?;
            self.emit(category_event(EventType::CategoryUpdated, id, &category, currency))?;
            *self.category_counters(id)? = category;
            return Ok(());
        }
        self.follow_section(None, section)?;
        self.emit(category_event(EventType::CategoryCreated, id, &category, currency))?;
        self.show_counters(category.show)?.categories.push(id);
        self.cached.categories.insert(*id.as_bytes(), category);
        Ok(())
    }

    /// Writes the changed rows at the end of the entry.
    pub fn write_shows(&mut self) -> Result<(), StoreError> {
        self.index_runs()?;
        for lot in self.cached.lots.flush(self.state, |lot| *lot == Stock::default())? {
            self.list_seller(&lot)?;
        }
        self.cached.buyers.flush(self.state, |tickets| *tickets == 0)?;
        self.cached.rooms.flush(self.state, |_| false)?;
        self.cached.takings.flush(self.state, |takings| *takings == Default::default())?;
        self.write_blocks()?;
        self.cached.segments.flush(self.state, |_| false)?;
        self.cached.categories.flush(self.state, |_| false)?;
        self.cached.shows.flush(self.state, |_| false).map(drop)
    }

    /// Lists an open show for the seller of a new or deleted lot, as long as they have any lot in it.
    fn list_seller(&mut self, lot: &LotKey) -> Result<(), StoreError> {
        let (show, (seller, _)) = keys::id_at(lot, 0).zip(keys::lot_parts(lot)).expect("a lot has a show and seller");
        let key = keys::show_of_seller(seller, self.show_required(ShowId(show))?.details.starts_ms, ShowId(show));
        let sells = !self.state.keys(Table::Lots, &keys::pair(show, seller.0), 1)?.is_empty();
        self.state.set_mark(Table::ShowsBySeller, &key, sells).map(drop)
    }
}

/// Begins the key in `ShowsSellingLate` of a day with slots that sells for at most [`TIMED_DAY_MS`] after its start. So
/// the list of running shows need not pass over all coming days of a museum.
pub(crate) const TIMED_DAY: [u8; 1] = [u8::MAX];
/// The longest day on a clock.
pub(crate) const TIMED_DAY_MS: u64 = 25 * 3_600_000;

/// Returns the index rows that follow from a show's own row.
pub(crate) fn index_keys(id: ShowId, show: &Show) -> Vec<(Table, Vec<u8>)> {
    let starts_ms = show.details.starts_ms;
    let mut rows = show_rows(id, show);
    if show.past.is_deleted {
        return rows;
    }
    rows.extend(show.stored_production.map(|it| (Table::ShowsByProduction, productions::date_key(it, starts_ms, id))));
    rows.extend(show.organiser.map(|user| (Table::ShowsBySeller, keys::show_of_seller(user, starts_ms, id))));
    rows.extend(show.reminder_ms.map(|at_ms| (Table::ShowReminders, keys::deadline(at_ms, id.0).to_vec())));
    rows.extend(show.suspended.then(|| (Table::ShowsSuspended, id.as_bytes().to_vec())));
    // A cancelled open show keeps its key, so that nobody lists tickets for it again. An organiser may start anew.
    if show.status == ShowStatus::Published || show.organiser.is_none() {
        rows.push((Table::ShowsByKey, [&identity::key_of_show(&show.details)[..], id.as_bytes()].concat()));
    }
    if !show.is_listed() {
        return rows;
    }
    let start = keys::deadline(starts_ms, id.0);
    rows.push((Table::ShowsByStart, start.to_vec()));
    for word in show_index_words(&show.details) {
        rows.push((Table::ShowsByWord, keys::show_word(word.as_bytes(), starts_ms, id)));
    }
    if show.sale_ends_ms() > starts_ms {
        let is_timed_day = show.is_timed() && show.sale_ends_ms() - starts_ms <= TIMED_DAY_MS;
        let prefix: &[u8] = if is_timed_day { &TIMED_DAY } else { &[] };
        rows.push((Table::ShowsSellingLate, [prefix, &keys::deadline(show.sale_ends_ms(), id.0)[..]].concat()));
    }
    rows
}

/// Returns why a show sells nothing at `now_ms`.
pub(crate) fn why_closed(show: &Show, organiser_stands: bool, now_ms: u64) -> Option<Closed> {
    match show.details.sale_starts_ms.max(show.renewals_end_ms(now_ms)) {
        _ if show.status == ShowStatus::Draft => Some(Closed::Draft),
        _ if show.is_cancelled() => Some(Closed::Cancelled),
        _ if show.suspended => Some(Closed::Suspended),
        _ if now_ms >= show.sale_ends_ms() => Some(Closed::Ended),
        _ if !organiser_stands => Some(Closed::Organiser),
        Some(sale_starts_ms) if now_ms < sale_starts_ms => Some(Closed::NotStarted { sale_starts_ms }),
        _ => None,
    }
}

/// Copies a show's name, venue and times into one of its tickets.
pub(crate) fn describe(ticket: &mut Ticket, show: &Show) {
    if let Some(title) = show.retitled(&ticket.title) {
        ticket.title = title;
    }
    ticket.details.event_name = Some(show.details.name.clone());
    ticket.details.venue = Some(show.details.venue.clone());
    ticket.details.starts_ms = Some(show.details.starts_ms);
    ticket.details.sale_ends_ms = show.details.sale_ends_ms.or_else(|| show.last_entry_ends_ms());
    ticket.lasts_until_ms = Some(show.lasts_until_ms()).filter(|until_ms| *until_ms > show.details.starts_ms);
    ticket.timing.zone.clone_from(&show.details.zone);
    ticket.day_spans = ticket.tagged.days.map_or(Vec::new(), |days| show.day_spans(days));
    ticket.slot = ticket.allocation.and_then(|it| show.slot_of(it.category)).map(|slot| (slot, show.slot_span(slot)));
}

/// Returns the title of a category's tickets: `Winter Gala, Stalls (Reduced)`.
pub(crate) fn title(show: &Show, category: &Category, price_name: Option<&str>) -> String {
    match price_name {
        Some(price_name) => format!("{}, {} ({price_name})", show.details.name, category.name),
        None => format!("{}, {}", show.details.name, category.name),
    }
}
