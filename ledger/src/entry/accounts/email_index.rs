//! The index that finds users, guests included, by any part of their address. Since version 6 of the cluster.
//!
//! It has a row for every second suffix of an address. So a part is the prefix of a row, or becomes one with the
//! character before it, and a search tries each such character. An address that was indexed below version 9 also has
//! rows for its other suffixes, which no search needs.
//!
//! After the raise to version 6, the sweep indexes the existing users in the order of their ids, and commands leave the
//! users beyond its cursor to it.

use std::collections::BTreeSet;

use crate::email;
use crate::entities::Personal;
use crate::entry::Entry;
use crate::id::UserId;
use crate::limits::EMAILS_INDEXED_PER_ENTRY_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The shortest indexed suffix, in bytes. A shorter part matches so many addresses that a scan fills a page sooner.
pub(crate) const SUFFIX_BYTES_MIN: usize = 3;
/// Suffixes are truncated to this many bytes. A longer part is checked against the address.
const SUFFIX_BYTES_MAX: usize = 16;
/// The characters after which a suffix may lack its row.
const GUESSED: &[u8] = b".0123456789@abcdefghijklmnopqrstuvwxyz";

type Keys = BTreeSet<Vec<u8>>;

fn truncated(text: &[u8]) -> &[u8] {
    &text[..text.len().min(SUFFIX_BYTES_MAX)]
}

/// The keys of a user with an address.
#[derive(Default)]
pub(crate) struct AddressKeys {
    pub needed: Keys,
    /// The further keys that an address gets below version 9.
    pub redundant: Keys,
}

impl AddressKeys {
    pub fn of(user: UserId, address: &str) -> AddressKeys {
        let (folded, mut keys, mut is_covered) = (email::folded(address), AddressKeys::default(), false);
        let suffixes = folded.char_indices().map(|(at, _)| &folded.as_bytes()[at..]);
        for suffix in suffixes.filter(|suffix| suffix.len() >= SUFFIX_BYTES_MIN) {
            let key = [truncated(suffix), &[0], user.as_bytes()].concat();
            if is_covered { &mut keys.redundant } else { &mut keys.needed }.insert(key);
            is_covered = !is_covered && GUESSED.contains(&suffix[0]);
        }
        keys.redundant.retain(|key| !keys.needed.contains(key));
        keys
    }

    fn into_keys(mut self, with_redundant: bool) -> Keys {
        if with_redundant {
            self.needed.append(&mut self.redundant);
        }
        self.needed
    }
}

/// Returns prefixes of keys. Each address that contains `part` has a needed key with one of them.
pub(crate) fn search_prefixes(part: &str) -> impl Iterator<Item = Vec<u8>> {
    let guesses = GUESSED.iter().map(std::slice::from_ref).chain([&[][..]]);
    guesses.map(|before| truncated(&[before, part.as_bytes()].concat()).to_vec())
}

impl<S: Read> State<S> {
    /// Returns the keys that the index has for a user's current address.
    pub(crate) fn stored_email_keys(&self, user: UserId, address: &str) -> Result<Keys, StoreError> {
        let keys = AddressKeys::of(user, address);
        let has_redundant = match keys.redundant.first() {
            Some(key) if Feature::SparseEmailIndex.enabled(self.meta.version) => {
                self.store.get(Table::UsersByEmailPart, key)?.is_some()
            }
            _ => true,
        };
        Ok(keys.into_keys(has_redundant))
    }

    /// Returns whether the index has this user's address.
    pub(crate) fn email_is_indexed(&self, user: UserId) -> bool {
        Feature::EmailIndex.enabled(self.meta.version) && self.meta.shows.emails_upto.is_none_or(|upto| user <= upto)
    }

    /// Returns whether the index has every address.
    pub(crate) fn emails_are_indexed(&self) -> bool {
        Feature::EmailIndex.enabled(self.meta.version) && self.meta.shows.emails_upto.is_none()
    }
}

impl<S: Write> Entry<'_, S> {
    /// Follows a change of a user's address. The empty string stands for no address.
    pub fn index_email(&mut self, user: UserId, before: &str, after: &str) -> Result<(), StoreError> {
        if !self.state.email_is_indexed(user) {
            return Ok(());
        }
        let (before, after) = (self.state.stored_email_keys(user, before)?, self.new_email_keys(user, after));
        before.difference(&after).try_for_each(|key| self.state.unmark(Table::UsersByEmailPart, key))?;
        after.difference(&before).try_for_each(|key| self.state.mark(Table::UsersByEmailPart, key))
    }

    fn new_email_keys(&self, user: UserId, address: &str) -> Keys {
        AddressKeys::of(user, address).into_keys(!self.has(Feature::SparseEmailIndex))
    }

    /// Indexes the next users from before version 6.
    pub fn sweep_emails(&mut self) -> Result<(), StoreError> {
        let Some(upto) = self.state.meta.shows.emails_upto else { return Ok(()) };
        let (from, limit) = ([upto.as_bytes(), &[0][..]].concat(), EMAILS_INDEXED_PER_ENTRY_MAX);
        let rows = self.state.store.range(Table::Personal, &from, None, Direction::Ascending, limit)?;
        let mut last = upto;
        for (key, row) in &rows {
            last = UserId(keys::id_at(key, 0).ok_or_else(|| corrupt(Table::Personal, key, "short key"))?);
            let personal: Personal = decode(Table::Personal, key, row)?;
            self.new_email_keys(last, &personal.email)
                .iter()
                .try_for_each(|key| self.state.mark(Table::UsersByEmailPart, key))?;
        }
        self.meta().shows.emails_upto = (rows.len() == limit).then_some(last);
        Ok(())
    }
}
