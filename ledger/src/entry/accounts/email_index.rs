//! The index that finds users, guests included, by any part of their address. Since version 6 of the cluster.
//!
//! It has one row for each suffix of an address, so a part is the prefix of a row. After the raise, the sweep indexes
//! the existing users in the order of their ids, and commands leave the users beyond its cursor to it.

use std::collections::BTreeSet;

use crate::email;
use crate::entities::Personal;
use crate::entry::Entry;
use crate::id::UserId;
use crate::limits::EMAILS_INDEXED_PER_ENTRY_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The shortest indexed suffix, in bytes. A shorter part matches so many addresses that a scan fills a page sooner.
pub(crate) const SUFFIX_BYTES_MIN: usize = 3;
/// Suffixes are truncated to this many bytes. A longer part is checked against the address.
pub(crate) const SUFFIX_BYTES_MAX: usize = 16;

/// Returns the keys of a user with this address.
pub(crate) fn index_keys(user: UserId, address: &str) -> BTreeSet<Vec<u8>> {
    let folded = email::folded(address);
    let suffixes = folded.char_indices().map(|(at, _)| &folded.as_bytes()[at..]);
    let key = |suffix: &[u8]| [&suffix[..suffix.len().min(SUFFIX_BYTES_MAX)], &[0], user.as_bytes()].concat();
    suffixes.filter(|suffix| suffix.len() >= SUFFIX_BYTES_MIN).map(key).collect()
}

impl<S> State<S> {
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
        let (before, after) = (index_keys(user, before), index_keys(user, after));
        before.difference(&after).try_for_each(|key| self.state.unmark(Table::UsersByEmailPart, key))?;
        after.difference(&before).try_for_each(|key| self.state.mark(Table::UsersByEmailPart, key))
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
            index_keys(last, &personal.email)
                .iter()
                .try_for_each(|key| self.state.mark(Table::UsersByEmailPart, key))?;
        }
        self.meta().shows.emails_upto = (rows.len() == limit).then_some(last);
        Ok(())
    }
}
