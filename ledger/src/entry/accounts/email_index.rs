//! The index that finds users, guests included, by any part of their address. Since version 6 of the cluster.
//!
//! It has a row for every second suffix of an address. So a part is the prefix of a row, or becomes one with the
//! character before it, and a search tries each such character. An address that was indexed below version 9 also has
//! rows for its other suffixes, which no search needs.
//!
//! Since version 12, the addresses at one [`Domain`] share the rows of its suffixes, and only every third suffix before
//! it has a row. So a search also tries the part without its first character. Older addresses keep their rows.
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

/// The beginning of a domain label that is stored in Punycode (RFC 5890, 2.3.2.1).
pub(crate) const ACE_PREFIX: &str = "xn--";

pub(crate) fn truncated(text: &[u8]) -> &[u8] {
    &text[..text.len().min(SUFFIX_BYTES_MAX)]
}

/// Returns the suffixes that are long enough for a row, each with its position.
fn suffixes(text: &str) -> impl Iterator<Item = (usize, &[u8])> {
    let all = text.char_indices().map(|(at, _)| (at, &text.as_bytes()[at..]));
    all.filter(|(_, suffix)| suffix.len() >= SUFFIX_BYTES_MIN)
}

fn suffix_key(suffix: &[u8], owner: &[u8]) -> Vec<u8> {
    [truncated(suffix), &[0], owner].concat()
}

/// Returns a text without its first character, unless that would match a whole domain, or leave hardly anything.
fn tail(text: &[u8]) -> Option<&[u8]> {
    text.split_first().filter(|(first, rest)| first.is_ascii() && !rest.starts_with(b"@")).map(|(_, rest)| rest)
}

/// The keys of the suffixes of a text.
#[derive(Default)]
struct SuffixKeys {
    needed: Keys,
    /// The further keys that an address gets below version 9.
    redundant: Keys,
}

impl SuffixKeys {
    fn of(folded: &str, owner: &[u8]) -> SuffixKeys {
        let mut keys = SuffixKeys::default();
        let mut is_covered = false;
        for (_, suffix) in suffixes(folded) {
            let key = suffix_key(suffix, owner);
            if is_covered { &mut keys.redundant } else { &mut keys.needed }.insert(key);
            is_covered = !is_covered && GUESSED.contains(&suffix[0]);
        }
        keys.redundant.retain(|key| !keys.needed.contains(key));
        keys
    }

    fn of_address(user: UserId, address: &str) -> SuffixKeys {
        SuffixKeys::of(&email::folded(address), user.as_bytes())
    }

    fn into_keys(mut self, with_redundant: bool) -> Keys {
        if with_redundant {
            self.needed.append(&mut self.redundant);
        }
        self.needed
    }
}

/// The folded end of an address, from its `@`. Its suffixes have rows in `DomainsByPart` while it has a member.
pub(crate) struct Domain(String);

impl Domain {
    /// Returns `None` for an address with Punycode, which every search has to read.
    pub fn of(address: &str) -> Option<Domain> {
        let folded = email::folded(address);
        folded.rfind('@').filter(|_| !folded.contains(ACE_PREFIX)).map(|at| Domain(folded[at..].into()))
    }

    /// Returns the domain that a key of `DomainsByPart` ends with.
    pub fn in_key(key: &[u8]) -> Domain {
        Domain(String::from_utf8_lossy(key.rsplit(|byte| *byte == 0).next().unwrap_or_default()).into())
    }

    /// Returns its keys in `DomainsByPart`, one for every suffix.
    pub fn keys(&self) -> Keys {
        self.each_key().collect()
    }

    fn each_key(&self) -> impl Iterator<Item = Vec<u8>> {
        suffixes(self.0.trim_start_matches('@')).map(|(_, suffix)| suffix_key(suffix, self.0.as_bytes()))
    }

    /// Returns the prefix of its members' keys in `UsersByEmailPart`.
    pub fn members(&self) -> Vec<u8> {
        [self.0.as_bytes(), &[1]].concat()
    }

    pub fn member_key(&self, user: UserId) -> Vec<u8> {
        [&self.members()[..], user.as_bytes()].concat()
    }

    /// Returns all keys of a member in `UsersByEmailPart`.
    fn keys_of_member(&self, user: UserId, address: &str) -> Keys {
        let folded = email::folded(address);
        let mut keys = Keys::from([self.member_key(user)]);
        // The suffixes before this position are found by the rows so far.
        let mut covered = 0;
        for (at, suffix) in suffixes(&folded).take_while(|(at, _)| at + self.0.len() < folded.len()) {
            if at >= covered {
                let (skipped, indexed) = tail(suffix).map_or((0, suffix), |tail| (1, tail));
                keys.insert(suffix_key(indexed, user.as_bytes()));
                covered = at + skipped + 1 + usize::from(GUESSED.contains(&indexed[0]));
            }
        }
        keys
    }
}

/// Returns prefixes of keys. Each address that contains `part` has a key with one of them, or is a member of a
/// domain that contains it.
pub(crate) fn search_prefixes(part: &str) -> impl Iterator<Item = Vec<u8>> {
    let guesses = GUESSED.iter().map(std::slice::from_ref).chain([&[][..]]);
    let guessed = guesses.map(|before| truncated(&[before, part.as_bytes()].concat()).to_vec());
    guessed.chain(tail(part.as_bytes()).map(|tail| truncated(tail).to_vec()))
}

impl<S: Read> State<S> {
    /// Returns the keys that the index has for a user's current address.
    pub(crate) fn stored_email_keys(&self, user: UserId, address: &str) -> Result<Keys, StoreError> {
        if let Some(domain) = self.shared_domain(address)
            && self.store.get(Table::UsersByEmailPart, &domain.member_key(user))?.is_some()
        {
            return Ok(domain.keys_of_member(user, address));
        }
        let keys = SuffixKeys::of_address(user, address);
        let has_redundant = match keys.redundant.first() {
            Some(key) if Feature::SparseEmailIndex.enabled(self.meta.version) => {
                self.store.get(Table::UsersByEmailPart, key)?.is_some()
            }
            _ => true,
        };
        Ok(keys.into_keys(has_redundant))
    }

    /// Returns the domain of which a new address becomes a member.
    pub(crate) fn shared_domain(&self, address: &str) -> Option<Domain> {
        Feature::SharedDomains.enabled(self.meta.version).then(|| Domain::of(address)).flatten()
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
        if self.state.email_is_indexed(user) { self.move_email_keys(user, before, after) } else { Ok(()) }
    }

    fn move_email_keys(&mut self, user: UserId, before: &str, after: &str) -> Result<(), StoreError> {
        let old = self.state.stored_email_keys(user, before)?;
        let new = match self.state.shared_domain(after) {
            Some(domain) => {
                self.list_domain(&domain, true)?;
                domain.keys_of_member(user, after)
            }
            None => SuffixKeys::of_address(user, after).into_keys(!self.has(Feature::SparseEmailIndex)),
        };
        old.difference(&new).try_for_each(|key| self.state.unmark(Table::UsersByEmailPart, key))?;
        new.difference(&old).try_for_each(|key| self.state.mark(Table::UsersByEmailPart, key))?;
        if let Some(domain) = self.state.shared_domain(before)
            && self.state.keys(Table::UsersByEmailPart, &domain.members(), 1)?.is_empty()
        {
            self.list_domain(&domain, false)?;
        }
        Ok(())
    }

    /// Writes or deletes the rows of a domain, unless that is done.
    fn list_domain(&mut self, domain: &Domain, is_listed: bool) -> Result<(), StoreError> {
        let Some(first) = domain.each_key().next() else { return Ok(()) };
        if self.state.store.get(Table::DomainsByPart, &first)?.is_some() == is_listed {
            return Ok(());
        }
        domain.keys().iter().try_for_each(|key| self.state.set_mark(Table::DomainsByPart, key, is_listed).map(drop))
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
            self.move_email_keys(last, "", &personal.email)?;
        }
        self.meta().shows.emails_upto = (rows.len() == limit).then_some(last);
        Ok(())
    }
}
