//! The names of orders' buyers, and the index of their words.
//!
//! A name is personal data. So its row is under its user, and no event has it. A ticket that its payer has transferred
//! has no name, because its new holder has no row for the order.

use std::collections::BTreeSet;

use crate::entities::{Order, OrderStatus, User};
use crate::entry::Entry;
use crate::folding::folded;
use crate::id::{ID_BYTES, Id, OrderId, ShowId, UserId};
use crate::limits::{BUYER_NAME_CHARS_MAX, NAMED_ORDERS_PER_USER_MAX, WORD_BYTES_MAX, WORDS_PER_NAME_MAX};
use crate::outcome::{Field, Refusal};
use crate::show_times::USUAL_LENGTH_MS;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::unicode;
use crate::validate::in_one_line;
use crate::version::Feature;

/// Returns a typed name in one line. It may be empty.
pub(crate) fn checked_name(name: &str) -> Result<String, Refusal> {
    in_one_line(name, BUYER_NAME_CHARS_MAX).map_err(|_| Refusal::Invalid { field: Field::Name })
}

/// Returns the words by which a name is found. `O'Brien-Müller` has `obrien` and `muller`.
pub(crate) fn name_words(name: &str) -> BTreeSet<Vec<u8>> {
    let name = folded(name).replace(['\'', '’'], "");
    let words =
        name.split(|c: char| !unicode::is_alphanumeric(c)).filter(|word| !word.is_empty()).take(WORDS_PER_NAME_MAX);
    words.map(|word| word.as_bytes()[..word.len().min(WORD_BYTES_MAX)].to_vec()).collect()
}

/// Returns a searched word in its other German spelling, if it has one: `Mueller` for `Müller`, and the other way round.
/// Short words such as `Sue` and `Joel` have none.
pub(crate) fn other_spelling(word: &str) -> Option<String> {
    const PAIRS: [(&str, &str); 3] = [("ä", "ae"), ("ö", "oe"), ("ü", "ue")];
    let word = unicode::lowercase(word);
    let expanded = PAIRS.iter().fold(word.clone(), |word, (umlaut, pair)| word.replace(umlaut, pair));
    let contracted = PAIRS.iter().fold(word.clone(), |word, (umlaut, pair)| word.replace(pair, umlaut));
    [Some(expanded), (word.len() > 4).then_some(contracted)].into_iter().flatten().find(|other| *other != word)
}

/// Returns the owner under which the names of all orders are indexed, as if it organised every show.
pub(crate) fn whole_shop() -> UserId {
    UserId::default()
}

/// Returns the beginning of the keys of a show's or an organiser's names with a word that begins so.
pub(crate) fn word_prefix(owner: Id, word: &[u8]) -> Vec<u8> {
    [&owner.as_bytes()[..], word].concat()
}

/// Returns the keys of `OrdersByName` for an order with this name, under its shows and under `organisers`.
pub(crate) fn name_keys(id: OrderId, order: &Order, name: &str, organisers: &BTreeSet<UserId>) -> Vec<Vec<u8>> {
    let words = name_words(name);
    let key = |owner: Id, word: &[u8]| [&word_prefix(owner, word)[..], &[0], id.as_bytes()].concat();
    let owners = order.shows.iter().map(|show| show.0).chain(organisers.iter().map(|user| user.0));
    owners.flat_map(|owner| words.iter().map(move |word| key(owner, word))).collect()
}

impl<S: Read> State<S> {
    /// Returns the stored name that a user has in an order. Queries use [`State::shown_name`].
    pub(crate) fn buyer_name(&self, user: UserId, order: OrderId) -> Result<Option<String>, StoreError> {
        self.row(Table::BuyerNames, &keys::pair(user.0, order.0))
    }

    /// Returns the name that queries show. Below version 10, staff could name the order of an erased buyer.
    pub(crate) fn shown_name(&self, user: UserId, order: OrderId) -> Result<Option<String>, StoreError> {
        let Some(name) = self.buyer_name(user, order)? else { return Ok(None) };
        let user: User = self.row_required(Table::Users, user.as_bytes())?;
        Ok((!user.erased).then_some(name))
    }

    /// Returns the orders in which a user has a name, the oldest first.
    pub(crate) fn named_orders(&self, user: UserId) -> Result<Vec<OrderId>, StoreError> {
        Ok(self.ids_under(Table::BuyerNames, user.as_bytes(), usize::MAX)?.into_iter().map(OrderId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns whether a name can be stored for a user. Since version 10, none is for an erased one.
    pub fn may_have_name(&mut self, user: UserId) -> Result<bool, StoreError> {
        Ok(!self.has(Feature::ErasedNames) || !self.user_required(user)?.erased)
    }

    /// Sets the name that a user has in an order, or removes it if `name` is empty. It may replace that of an
    /// [old order](Entry::order_to_forget).
    pub fn set_buyer_name(&mut self, user: UserId, id: OrderId, name: &str) -> Result<(), StoreError> {
        self.remove_buyer_name(user, id)?;
        if name.is_empty() || !self.may_have_name(user)? {
            return Ok(());
        }
        if let Some(old) = self.order_to_forget(Table::BuyerNames, user)? {
            self.remove_buyer_name(user, old)?;
        }
        self.index_buyer_name(user, id, name, true)?;
        self.state.insert(Table::BuyerNames, &keys::pair(user.0, id.0), &name.to_string())
    }

    fn index_buyer_name(&mut self, user: UserId, id: OrderId, name: &str, is_set: bool) -> Result<(), StoreError> {
        let order = self.order_required(id)?;
        let organisers = self.indexed_organisers(Table::BuyerNames, &keys::pair(user.0, id.0), &order.shows)?;
        self.set_words(&name_keys(id, &order, name, &organisers), is_set).map(drop)
    }

    /// Indexes a name under its organisers, or removes one that an erased buyer got below version 10.
    pub(in crate::entry) fn fill_buyer_name(&mut self, key: &[u8], name: &str) -> Result<usize, StoreError> {
        let user = UserId(id_in(Table::BuyerNames, key, 0)?);
        let id = OrderId(id_in(Table::BuyerNames, key, ID_BYTES)?);
        if !self.may_have_name(user)? {
            return self.remove_buyer_name(user, id).map(|_| name_words(name).len());
        }
        let order = self.order_required(id)?;
        let organisers = self.organisers_of(&order.shows)?;
        self.set_words(&name_keys(id, &order, name, &organisers), true)
    }

    /// Writes or deletes rows of `OrdersByName`, and returns their number.
    pub(in crate::entry) fn set_words(&mut self, keys: &[Vec<u8>], is_set: bool) -> Result<usize, StoreError> {
        keys.iter().try_for_each(|key| self.state.set_mark(Table::OrdersByName, key, is_set).map(drop))?;
        Ok(keys.len())
    }

    /// Returns the organisers of these shows, and the [`whole_shop`].
    pub(in crate::entry) fn organisers_of(&mut self, shows: &[ShowId]) -> Result<BTreeSet<UserId>, StoreError> {
        let own = shows.iter().filter_map(|show| self.show_required(*show).map(|show| show.organiser).transpose());
        own.chain([Ok(whole_shop())]).collect()
    }

    /// Returns the organisers under whom a row of names or answers is indexed.
    pub(in crate::entry) fn indexed_organisers(
        &mut self,
        source: Table,
        key: &[u8],
        shows: &[ShowId],
    ) -> Result<BTreeSet<UserId>, StoreError> {
        if self.state.is_indexed(source, key)? { self.organisers_of(shows) } else { Ok(BTreeSet::new()) }
    }

    /// Returns the order that makes room if a user has too many rows in a table of names or answers: the oldest one. Since
    /// version 12, it must have ended or be for past shows, so that the rest is bounded only by the user's tickets.
    pub fn order_to_forget(&mut self, table: Table, user: UserId) -> Result<Option<OrderId>, StoreError> {
        let oldest = self.state.ids_under(table, user.as_bytes(), NAMED_ORDERS_PER_USER_MAX)?;
        if oldest.len() < NAMED_ORDERS_PER_USER_MAX {
            return Ok(None);
        }
        for id in oldest.into_iter().map(OrderId) {
            if !self.has(Feature::KeptNames) || !self.is_for_coming_show(id)? {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    fn is_for_coming_show(&mut self, id: OrderId) -> Result<bool, StoreError> {
        let (order, now_ms) = (self.order_required(id)?, self.now_ms());
        let mut is_coming = false;
        for show in order.shows.iter().filter(|_| !matches!(order.status, OrderStatus::Cancelled(_))) {
            is_coming |= self.show_required(*show)?.lasts_until_ms() + USUAL_LENGTH_MS > now_ms;
        }
        Ok(is_coming)
    }

    /// Removes the name that a user has in an order, and returns it.
    pub(super) fn remove_buyer_name(&mut self, user: UserId, id: OrderId) -> Result<Option<String>, StoreError> {
        let Some(name) = self.state.buyer_name(user, id)? else { return Ok(None) };
        self.index_buyer_name(user, id, &name, false)?;
        self.state.remove(Table::BuyerNames, &keys::pair(user.0, id.0))?;
        Ok(Some(name))
    }

    /// Lets a name follow its order from a guest to the user whom they join.
    pub fn move_buyer_name(&mut self, id: OrderId, from: UserId, to: UserId) -> Result<(), StoreError> {
        self.remove_buyer_name(from, id)?.map_or(Ok(()), |name| self.set_buyer_name(to, id, &name))
    }

    pub fn erase_buyer_names(&mut self, user: UserId) -> Result<(), StoreError> {
        self.state.named_orders(user)?.into_iter().try_for_each(|id| self.remove_buyer_name(user, id).map(drop))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_split_into_folded_words() {
        let words = |name| name_words(name).into_iter().map(|it| String::from_utf8(it).unwrap()).collect::<Vec<_>>();
        assert_eq!(words("Siobhán O’Brien-Müller, Jr."), ["jr", "muller", "obrien", "siobhan"]);
        assert!(words(" - ").is_empty());
    }
}
