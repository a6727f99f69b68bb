//! The waiting lists of categories. Since version 6 of the cluster.
//!
//! Freed stock goes to the oldest party that it fits, as an order. Its lock lasts hours while the show is far off,
//! and at least `offer_ttl_ms`. The sweep serves a bounded number of parties in each entry, and nobody else can buy in
//! the category while one fits. A party whose order would be rejected loses its place.
//! Categories that share a capacity are served together, so the oldest party of all their lists goes first.
//!
//! The party gets the current prices, like any other. Below version 9, it gets one price for all its tickets.

use crate::best_available::price_names;
use crate::entities::{PriceAccess, Ticket, WaitingParty};
use crate::entry::{Entry, settle};
use crate::event::{EventType, More};
use crate::id::{CategoryId, ID_BYTES, Id, PlaceId, ShowId, UserId};
use crate::limits::{PARTIES_PER_SWEEP_MAX, WAITING_LISTS_PER_USER_MAX};
use crate::outcome::Reply;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

/// An offer lasts this part of the time that is left: an hour on the day before the show.
const OFFER_DIVISOR: u64 = 24;
/// The longest offer, in milliseconds, unless the policy's own is longer. It outlasts a night.
const OFFER_MS_MAX: u64 = 12 * 3_600_000;
/// The most parties that one listing is announced to.
const TOLD_PER_LISTING_MAX: usize = 20;
/// The number of a show's cheapest listings that are counted for that.
const LISTINGS_COUNTED_MAX: usize = 100;

impl<S: Read> State<S> {
    /// Returns the categories on whose waiting lists a user is.
    pub(crate) fn categories_awaited(&self, user: UserId) -> Result<Vec<CategoryId>, StoreError> {
        let ids = self.ids_under(Table::WaitingByUser, user.as_bytes(), WAITING_LISTS_PER_USER_MAX)?;
        Ok(ids.into_iter().map(CategoryId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Adds a party to the end of a waiting list that its user is not on.
    pub fn add_party(&mut self, user: UserId, category: CategoryId, quantity: u32) -> Result<(), StoreError> {
        let party = WaitingParty { place: PlaceId(self.mint()), quantity, joined_ms: self.now_ms() };
        self.state.insert(Table::WaitingByUser, &keys::pair(user.0, category.0), &party)?;
        self.state.insert(Table::WaitingLists, &keys::waiting(category, quantity, party.place), &user)?;
        self.category_counters(category)?.waiting[quantity as usize - 1] += 1;
        self.follow_share(category)
    }

    /// Takes a user off a waiting list that they are on, and returns the size of their party.
    pub fn remove_party(&mut self, user: UserId, category: CategoryId) -> Result<u32, StoreError> {
        let key = keys::pair(user.0, category.0);
        let WaitingParty { place, quantity, .. } = self.state.row_required(Table::WaitingByUser, &key)?;
        self.state.remove(Table::WaitingByUser, &key)?;
        self.state.remove(Table::WaitingLists, &keys::waiting(category, quantity, place))?;
        self.category_counters(category)?.waiting[quantity as usize - 1] -= 1;
        self.follow_share(category)?;
        Ok(quantity)
    }

    pub fn leave_waiting_lists(&mut self, user: UserId) -> Result<(), StoreError> {
        self.state.categories_awaited(user)?.into_iter().try_for_each(|id| self.remove_party(user, id).map(drop))
    }

    /// Tells the oldest parties for which a category's listings are enough, the largest first. Each is told once.
    pub fn announce_resale(&mut self, id: CategoryId) -> Result<(), StoreError> {
        if !self.has(Feature::WaitingNews) {
            return Ok(());
        }
        let category = self.category_required(id)?;
        let (show, waiting, mut listed) = (category.show, category.waiting, 0);
        if waiting.iter().all(|parties| *parties == 0) {
            return Ok(());
        }
        for key in self.state.keys(Table::ResaleOffers, show.as_bytes(), LISTINGS_COUNTED_MAX)? {
            let listing: Ticket = self.state.row_required(Table::Tickets, &key[key.len() - ID_BYTES..])?;
            listed += usize::from(listing.allocation.is_some_and(|it| it.category == id));
        }
        let (table, mut left) = (Table::WaitingLists, TOLD_PER_LISTING_MAX);
        for quantity in (1..=listed.min(waiting.len()) as u32).rev() {
            let last = self.category_required(id)?.told_of_resale.get(&quantity).copied().unwrap_or_default();
            let from = [&keys::waiting(id, quantity, last)[..], &[0]].concat();
            let to = prefix_end(&from[..=ID_BYTES]);
            for (key, user) in self.state.store.range(table, &from, to.as_deref(), Direction::Ascending, left)? {
                let place = keys::id_at(&key, ID_BYTES + 1).ok_or_else(|| corrupt(table, &key, "short key"))?;
                self.category_counters(id)?.told_of_resale.insert(quantity, PlaceId(place));
                self.tell_user(decode(table, &key, &user)?, EventType::UserResaleOffered, More::AwaitedShow { show })?;
                left -= 1;
            }
            if left == 0 {
                break;
            }
        }
        Ok(())
    }

    /// Serves waiting parties that the free stock fits, at most `max`.
    pub fn sweep_waiting_lists(&mut self, max: usize) -> Result<(), StoreError> {
        self.list_promised()?;
        for _ in 0..max.min(PARTIES_PER_SWEEP_MAX) {
            if self.state.meta.shows.waiting_due == 0 {
                break;
            }
            let id = self.state.ids_under(Table::WaitingDue, &[], 1)?.pop();
            let id = CategoryId(id.ok_or_else(|| corrupt(Table::WaitingDue, &[], "no category is due"))?);
            if let Some((user, category)) = self.next_party(id)? {
                self.serve(user, category)?;
            }
            if !self.category_required(id)?.has_fitting_party() {
                self.state.unmark(Table::WaitingDue, id.as_bytes())?;
                self.meta().shows.waiting_due -= 1;
            }
            self.list_promised()?;
        }
        Ok(())
    }

    /// Lists the categories that this entry has changed so that a waiting party fits.
    fn list_promised(&mut self) -> Result<(), StoreError> {
        self.index_runs()?;
        for (key, _) in self.cached.categories.changed().filter(|(_, category)| category.has_fitting_party()) {
            if !self.state.set_mark(Table::WaitingDue, &key, true)? {
                self.state.meta.shows.waiting_due += 1;
            }
        }
        Ok(())
    }

    /// Returns the oldest party that fits a category, or any that shares its show's capacity with it.
    fn next_party(&mut self, id: CategoryId) -> Result<Option<(UserId, CategoryId)>, StoreError> {
        let category = self.category_required(id)?;
        let mut ids = vec![id];
        if let Some(show) = category.share.map(|_| category.show) {
            let sharing = self.standing_categories(show)?.into_iter().filter(|(_, it)| it.share.is_some());
            ids = sharing.map(|(id, _)| id).collect();
        }
        let mut firsts = Vec::new();
        for id in ids {
            firsts.extend(self.oldest_fitting(id)?.map(|(place, quantity)| (place, quantity, id)));
        }
        let Some((place, quantity, id)) = firsts.into_iter().min() else { return Ok(None) };
        Ok(Some((self.state.row_required(Table::WaitingLists, &keys::waiting(id, quantity, PlaceId(place)))?, id)))
    }

    /// Returns the place and the size of the oldest party that fits a category.
    fn oldest_fitting(&mut self, id: CategoryId) -> Result<Option<(Id, u32)>, StoreError> {
        let category = self.category_required(id)?;
        let (largest, waiting) = (category.largest_party(), category.waiting);
        let mut firsts: Vec<(Id, u32)> = Vec::new();
        for quantity in (1..=largest).filter(|quantity| waiting[*quantity as usize - 1] > 0) {
            let prefix = &keys::waiting(id, quantity, PlaceId::default())[..=ID_BYTES];
            firsts.extend(self.state.ids_under(Table::WaitingLists, prefix, 1)?.pop().map(|place| (place, quantity)));
        }
        if at_work(Bug::PassOverParty) {
            firsts.truncate(1);
        }
        Ok(firsts.into_iter().min())
    }

    /// Returns how long an offer that begins now lasts.
    fn offer_ms(&mut self, id: ShowId) -> Result<u64, StoreError> {
        let (shortest_ms, now_ms) = (self.state.meta.policy.offer_ttl_ms, self.now_ms());
        if !Feature::LongOffers.enabled(self.state.meta.version) {
            return Ok(shortest_ms);
        }
        let show = self.show_required(id)?;
        let left_ms = show.details.starts_ms.min(show.sale_ends_ms()).saturating_sub(now_ms);
        Ok((left_ms / OFFER_DIVISOR).min(OFFER_MS_MAX).max(shortest_ms))
    }

    fn serve(&mut self, user: UserId, id: CategoryId) -> Result<(), StoreError> {
        self.reclaim_user(user)?;
        let (quantity, now_ms) = (self.remove_party(user, id)?, self.now_ms());
        let version = self.state.meta.version;
        let category = self.category_required(id)?;
        let show = category.show;
        let prices = if Feature::CurrentPrices.enabled(version) {
            price_names(category, quantity, &[], now_ms, true)
        } else {
            let price = category.price_for_whole_party(quantity, now_ms, !Feature::PriceMeanings.enabled(version));
            vec![price.map(|price| price.name.clone()); quantity as usize]
        };
        let ttl_ms = self.offer_ms(show)?;
        let access = PriceAccess::Buyer { now_ms, code: None };
        let checked = self.check_on_sale(show, user).and_then(|()| self.check_days_ahead(id));
        let checked = checked.and_then(|()| self.check_prices(id, &prices, access, None));
        self.is_serving = true;
        let locked = checked.and_then(|()| self.lock_parties(user, show, &[(id, prices)], None, ttl_ms));
        self.is_serving = false;
        match settle(locked)? {
            Ok(Reply::Order { order, .. }) => self.state.mark(Table::WaitingListOrders, order.as_bytes()),
            _ => Ok(()),
        }
    }
}
