//! Checks shows: every counter is counted again from the tickets, and every index is derived again.

use std::collections::{BTreeMap, BTreeSet};

use super::Scan;
use crate::best_available::runs;
use crate::entities::{
    Allocation, Category, CategoryKind, Organiser, Picture, PictureSize, PriceId, Segment, SegmentSeats, Show, Stock,
    StockClass, Ticket, User, WaitingParty,
};
use crate::entry::shows::index_keys;
use crate::entry::shows::open_shows::indexed_seat;
use crate::entry::shows::section_words::indexed_section;
use crate::entry::shows::stock::{Footprint, kept_sold_key};
use crate::entry::tickets::search_words::section_index_words;
use crate::id::{CategoryId, ID_BYTES, ProductionId, ShowId, TicketId, UserId};
use crate::identity;
use crate::limits::{PARTY_MAX, RUN_CLASSES};
use crate::meta::Migration;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// The counters of shows, recounted.
#[derive(Default)]
pub(super) struct Recount {
    open_shows: BTreeMap<ShowId, Stock>,
    lots: BTreeMap<(ShowId, UserId, u64), Stock>,
    categories: BTreeMap<CategoryId, Stock>,
    awaiting_transfer: BTreeMap<CategoryId, u32>,
    /// The number of free runs in each length class, and the lowest rank and segment among them.
    runs: BTreeMap<(CategoryId, usize), (u32, (u32, u32))>,
    prices: BTreeMap<(CategoryId, PriceId), u32>,
    best_ranks: BTreeMap<CategoryId, u32>,
    waiting: BTreeMap<CategoryId, [u32; PARTY_MAX]>,
    buyers: BTreeMap<Vec<u8>, u32>,
    organisers: BTreeMap<UserId, u32>,
    productions: BTreeMap<ProductionId, UserId>,
    deleted_categories: BTreeMap<ShowId, Vec<CategoryId>>,
    duplicates: BTreeSet<Vec<u8>>,
    section_words: BTreeMap<(ShowId, String), u32>,
}

impl Recount {
    fn count_section(&mut self, show: ShowId, name: &str) {
        for word in section_index_words(name) {
            *self.section_words.entry((show, word)).or_default() += 1;
        }
    }
}

impl<S: Read> Scan<'_, S> {
    /// Checks that a ticket is in the show of its details, and counts it there.
    pub(super) fn check_ticket_in_show(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        if let Some((show, section)) = indexed_section(ticket) {
            self.recount.count_section(show, section);
        }
        let Some(footprint) = Footprint::of(id, ticket) else {
            let is_migrated = match self.state.meta().shows.migration {
                Migration::NotStarted => false,
                Migration::Tickets { upto } => id <= upto,
                Migration::Orders { .. } | Migration::Done => true,
            };
            let has_none = !is_migrated || identity::show_key(&ticket.details).is_none();
            let fits = !ticket.is_in_stock() || (has_none && ticket.allocation.is_none());
            self.holds(fits, || format!("ticket {id} is in no show"));
            return Ok(());
        };
        let (key, (table, index_key)) = (footprint.key, footprint.index_row());
        if self.state.has_index_row(&footprint)? {
            self.index(table, &index_key, &())?;
        }
        if let Some(buyer_key) = footprint.buyer_key() {
            *self.recount.buyers.entry(buyer_key.to_vec()).or_default() += 1;
        }
        if let Some(price) = ticket.price_id {
            let held = ticket.allocation.filter(|allocation| allocation.buyer.is_some());
            self.holds(held.is_some(), || format!("ticket {id} has {price:?} and no buyer"));
            held.into_iter().for_each(|held| *self.recount.prices.entry((held.category, price)).or_default() += 1);
        }
        if !footprint.in_stock {
            return Ok(());
        }
        if let Some((show, seat)) = indexed_seat(ticket) {
            self.index(Table::TicketsBySeat, &keys::seat_ticket(show, &seat, id), &())?;
            if self.state.tickets_at_seat(show, &seat, 2)?.len() > 1
                && self
                    .state
                    .tickets_in_plan(show, &self.state.row_required(Table::Shows, show.as_bytes())?, &seat)?
                    .len()
                    > 1
            {
                self.recount.duplicates.insert(keys::seat(show, &seat));
            }
        }
        if let Some(allocation) = ticket.allocation {
            return self.check_allocation(id, ticket, key.show, &allocation);
        }
        let show: Show = self.state.row_required(Table::Shows, key.show.as_bytes())?;
        let is_its = identity::show_key(&ticket.details) == Some(identity::key_of_show(&show.details));
        self.holds(is_its && show.organiser.is_none() && key.sale_ends_ms <= show.sale_ends_ms(), || {
            format!("ticket {id} is in another show than its details: {show:?}")
        });
        *self.recount.open_shows.entry(key.show).or_default().of(key.class) += 1;
        *self.recount.lots.entry((key.show, key.seller, key.sale_ends_ms)).or_default().of(key.class) += 1;
        Ok(())
    }

    fn check_allocation(
        &mut self,
        id: TicketId,
        ticket: &Ticket,
        show: ShowId,
        it: &Allocation,
    ) -> Result<(), StoreError> {
        let class = ticket.stock_class();
        *self.recount.categories.entry(it.category).or_default().of(class) += 1;
        if ticket.tagged.awaits_transfer.is_some() {
            *self.recount.awaiting_transfer.entry(it.category).or_default() += 1;
            self.holds(class == StockClass::Locked, || format!("ticket {id} is {class:?}, and awaits a bank transfer"));
        }
        let category: Category = self.state.row_required(Table::Categories, it.category.as_bytes())?;
        let fits = category.show == show && category.capacity().is_some() == it.seat.is_none();
        let is_held = matches!(class, StockClass::Locked | StockClass::Sold);
        self.holds(fits && is_held == it.buyer.is_some(), || format!("ticket {id} is {class:?} with {it:?}"));
        self.holds(!is_held || ticket.tagged.days == category.days, || {
            format!("ticket {id} is for {:?}, its category for {:?}", ticket.tagged.days, category.days)
        });
        let Some(seat) = it.seat else { return Ok(()) };
        kept_sold_key(id, ticket).map_or(Ok(()), |key| self.index(Table::KeptSoldSeats, &key, &()))?;
        let key = keys::segment(show, seat.segment);
        let segment: Segment = self.state.row_required(Table::Segments, &key)?;
        let seats: SegmentSeats = self.state.row_required(Table::Seats, &key)?;
        let is_there = seats.seats.get(usize::from(seat.position)).is_some_and(|(_, ticket)| *ticket == id);
        let is_free = is_there && segment.free >> seat.position & 1 == 1;
        self.holds(is_there && segment.category == it.category && is_free == (class == StockClass::Free), || {
            format!("ticket {id} is {class:?} at {seat:?} of {segment:?}")
        });
        Ok(())
    }

    /// Checks all rows about shows. The tickets were counted before.
    pub(super) fn check_shows(&mut self) -> Result<(), StoreError> {
        self.each(Table::WaitingByUser, Scan::check_party)?;
        self.each(Table::Categories, Scan::note_deleted_category)?;
        self.each(Table::Shows, Scan::check_show)?;
        self.each(Table::ShowJobs, Scan::check_job)?;
        self.each(Table::Organisers, Scan::check_organiser)?;
        let Recount { lots, buyers, duplicates, organisers, section_words, .. } = std::mem::take(&mut self.recount);
        self.holds(organisers.is_empty(), || format!("organisers without a row: {organisers:?}"));
        let mut sellers = BTreeSet::new();
        for ((show, seller, ends_ms), stock) in lots {
            self.index(Table::Lots, &keys::lot(show, seller, ends_ms), &stock)?;
            if sellers.insert((show, seller)) {
                let starts_ms = self.state.row_required::<Show>(Table::Shows, show.as_bytes())?.details.starts_ms;
                self.index(Table::ShowsBySeller, &keys::show_of_seller(seller, starts_ms, show), &())?;
            }
        }
        for (key, tickets) in buyers {
            self.index(Table::Buyers, &key, &tickets)?;
        }
        for ((show, word), count) in section_words {
            let starts_ms = self.state.row_required::<Show>(Table::Shows, show.as_bytes())?.details.starts_ms;
            self.index(Table::SectionWords, &keys::text(show.0, &word), &count)?;
            self.index(Table::ShowsBySection, &keys::show_word(word.as_bytes(), starts_ms, show), &())?;
        }
        duplicates.iter().try_for_each(|key| self.index(Table::DuplicateSeats, key, &()))?;
        let meta = &self.state.meta().shows;
        for (table, recorded) in [
            (Table::Shows, meta.count),
            (Table::DuplicateSeats, meta.duplicate_seats),
            (Table::ShowJobsDue, meta.jobs_due),
            (Table::WaitingDue, meta.waiting_due),
        ] {
            let rows = self.count(table, &[])?;
            self.holds(rows == recorded, || format!("{table:?} has {rows} rows, the meta row counts {recorded}"));
        }
        Ok(())
    }

    fn note_deleted_category(&mut self, key: &[u8], category: &Category) -> Result<(), StoreError> {
        let id = CategoryId(self.id(Table::Categories, key, 0)?);
        if !self.state.row_required::<Show>(Table::Shows, category.show.as_bytes())?.categories.contains(&id) {
            self.recount.deleted_categories.entry(category.show).or_default().push(id);
            self.holds(category.stock.locked + category.stock.sold == 0, || format!("deleted category {id} has sales"));
        }
        Ok(())
    }

    fn check_party(&mut self, key: &[u8], party: &WaitingParty) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::WaitingByUser, key, 0)?);
        let category = CategoryId(self.id(Table::WaitingByUser, key, ID_BYTES)?);
        let user: User = self.state.row_required(Table::Users, id.as_bytes())?;
        self.holds(user.in_good_standing(), || format!("user {id} is banned or erased, and waits for {category}"));
        let counts = self.recount.waiting.entry(category).or_default();
        if let Some(count) = counts.get_mut((party.quantity as usize).wrapping_sub(1)) {
            *count += 1;
        }
        self.index(Table::WaitingLists, &keys::waiting(category, party.quantity, party.place), &id)
    }

    fn check_organiser(&mut self, key: &[u8], organiser: &Organiser) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::Organisers, key, 0)?);
        let shows = self.recount.organisers.remove(&id).unwrap_or(0);
        self.holds(shows == organiser.shows, || format!("user {id} has {shows} shows: {organiser:?}"));
        Ok(())
    }

    fn check_show(&mut self, key: &[u8], show: &Show) -> Result<(), StoreError> {
        let id = ShowId(self.id(Table::Shows, key, 0)?);
        for (table, key) in index_keys(id, show) {
            if !self.state.awaits_fill(table, &key)? {
                self.index(table, &key, &())?;
            }
        }
        self.check_seasons_of_show(id, show)?;
        let stock = self.recount.open_shows.remove(&id).unwrap_or_default();
        self.holds(stock == show.stock, || format!("show {id} has {:?}, a scan {stock:?}", show.stock));
        if show.is_cancelled() {
            self.check_cancelled(id, show)?;
        }
        for size in [PictureSize::Large, PictureSize::Small].into_iter().filter(|_| show.picture_version.is_some()) {
            self.state.row_required::<Picture>(Table::Pictures, &keys::picture(id, size))?;
            *self.indexed.entry(Table::Pictures).or_default() += 1;
        }
        self.check_merged_show(id, show)?;
        let Some(organiser) = show.organiser else { return Ok(()) };
        *self.recount.organisers.entry(organiser).or_default() += 1;
        let owner = show.stored_production.map(|it| *self.recount.productions.entry(it).or_insert(organiser));
        self.holds(owner.map_or(!self.state.productions_are_indexed(), |owner| owner == organiser), || {
            format!("show {id} of {organiser} is in a production of {owner:?}")
        });
        self.check_versions(id.0, show.version, &[])?;
        let mut seats = 0;
        for number in 0..show.segments {
            seats += self.check_segment(id, number)?;
        }
        self.check_days(id, show)?;
        self.check_slots(id, show)?;
        let mut tickets = 0;
        let deleted = self.recount.deleted_categories.remove(&id).unwrap_or_default();
        self.holds(deleted.len() == show.past.categories_deleted as usize, || format!("show {id} lacks {deleted:?}"));
        for category in show.categories.iter().chain(&deleted) {
            tickets += self.check_category(id, *category, deleted.contains(category))?;
        }
        self.holds(seats == show.seats && tickets == seats, || {
            format!("show {id} counts {} seats, its segments have {seats}, with {tickets} tickets", show.seats)
        });
        Ok(())
    }

    /// Checks the runs of a segment, and returns the number of its seats.
    fn check_segment(&mut self, show: ShowId, number: u32) -> Result<u32, StoreError> {
        let key = keys::segment(show, number);
        let Segment { category, rank, best, free } = self.state.row_required(Table::Segments, &key)?;
        let seats = self.state.row_required::<SegmentSeats>(Table::Seats, &key)?.seats.len() as u32;
        for table in [Table::Segments, Table::Seats] {
            *self.indexed.entry(table).or_default() += 1;
        }
        self.holds(free.checked_shr(seats).unwrap_or(0) == 0 && u32::from(best) < seats, || {
            format!("segment {number} of show {show} has {seats} seats, the best at {best}, and the bitmap {free:b}")
        });
        let best_rank = self.recount.best_ranks.entry(category).or_insert(rank);
        *best_rank = rank.min(*best_rank);
        for run in runs(free) {
            self.index(Table::FreeRuns, &keys::run(category, run.class(), (rank, number), run.start), &())?;
            let (count, first) = self.recount.runs.entry((category, run.class())).or_insert((0, (rank, number)));
            (*count, *first) = (*count + 1, (rank, number).min(*first));
        }
        Ok(seats)
    }

    /// Checks the counters of a category, and returns the number of its seats.
    fn check_category(&mut self, show: ShowId, id: CategoryId, is_deleted: bool) -> Result<u32, StoreError> {
        let category: Category = self.state.row_required(Table::Categories, id.as_bytes())?;
        *self.indexed.entry(Table::Categories).or_default() += 1;
        self.check_versions(id.0, category.version, &[])?;
        if !is_deleted {
            self.recount.count_section(show, &category.name);
        }
        let stock = self.recount.categories.remove(&id).unwrap_or_default();
        let rows = stock.live() + stock.withdrawn;
        let counted = match &category.kind {
            CategoryKind::Standing { capacity, minted } => {
                // `check_days` checks the number of free tickets.
                let counted = Stock { free: category.stock.free, withdrawn: 0, ..stock };
                *minted == rows && stock.locked + stock.sold <= *capacity && category.stock == counted
            }
            CategoryKind::Seated { runs, best_rank } => {
                let fits = |class: usize| match self.recount.runs.get(&(id, class)) {
                    Some((count, first)) => runs[class].count == *count && runs[class].from <= *first,
                    None => runs[class].count == 0,
                };
                let is_best = *best_rank == self.recount.best_ranks.get(&id).copied().unwrap_or(u32::MAX);
                category.stock == stock && (0..RUN_CLASSES).all(fits) && is_best
            }
        };
        let waiting = self.recount.waiting.remove(&id).unwrap_or_default();
        self.holds(counted && category.show == show && category.waiting == waiting, || {
            format!("category {id} is {category:?}, a scan finds {stock:?} and the parties {waiting:?}")
        });
        let awaiting = self.recount.awaiting_transfer.remove(&id).unwrap_or_default();
        self.holds(category.awaiting_transfer == awaiting, || {
            format!("category {id} is {category:?}, a scan finds {awaiting} tickets that await a bank transfer")
        });
        for price in &category.prices {
            let taken = self.recount.prices.remove(&(id, price.id)).unwrap_or(0);
            self.holds(taken == price.taken && price.rules.limit.is_none_or(|limit| taken <= limit), || {
                format!("category {id} has {price:?}, a scan finds {taken} tickets")
            });
        }
        let is_due = self.state.store().get(Table::WaitingDue, id.as_bytes())?.is_some();
        self.holds(is_due || !category.has_fitting_party(), || {
            format!("category {id} fits a waiting party, and is not due")
        });
        Ok(if category.capacity().is_some() { 0 } else { rows })
    }
}
