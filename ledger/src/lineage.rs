//! Numbers that a restore must not issue again: log indexes, the versions of entities, and the issues of tickets.
//!
//! A restored ledger cannot know how far these numbers had come. So their upper bits are the lineage under which they
//! were issued, and their lower bits count. Every restore takes a higher lineage, so its numbers are higher than all
//! lost ones. In a ledger that was never restored they are plain counts. Indexes and versions stay below 2^48, so they
//! are exact in every JSON reader.

use crate::id::Id;
use crate::meta::Meta;
use crate::version::Feature;

/// The number of bits that count, in a log index or a version.
const COUNT_BITS: u32 = 32;
/// The same in a ticket's issue.
const ISSUE_COUNT_BITS: u32 = 16;

/// Returns the upper part of a log index or a version, which a restore raises.
fn upper(number: u64) -> u64 {
    number >> COUNT_BITS
}

/// Returns the index after which the log of `lineage` begins. The log that it continues ends at `last`.
pub fn log_start(lineage: u16, last: u64) -> u64 {
    u64::from(lineage).max(upper(last) + 1) << COUNT_BITS
}

/// Returns whether a restore lies between the log index or version `seen` and the later one, `current`.
pub fn is_before_restore(seen: u64, current: u64) -> bool {
    upper(seen) < upper(current)
}

/// Returns how many changes have led to a version.
pub fn changes(version: u64) -> u64 {
    version & ((1 << COUNT_BITS) - 1)
}

/// Returns whether `version` is that of the change after `previous`.
pub fn follows(version: u64, previous: u64) -> bool {
    version > previous && changes(version) == changes(previous.wrapping_add(1))
}

/// Returns how many transfers have led to an issue.
pub fn transfers(issue: u32) -> u32 {
    issue & ((1 << ISSUE_COUNT_BITS) - 1)
}

impl Meta {
    /// Returns whether a restore may have lost versions and issues of an entity. One that was created since has a new
    /// id, so its numbers stay small.
    pub(crate) fn may_have_lost_changes_of(&self, entity: Id) -> bool {
        Feature::NumbersAfterRestores.enabled(self.version) && entity.lineage() < self.lineage
    }

    /// Returns the version that an entity at `version` gets with its next change.
    pub(crate) fn next_version(&self, entity: Id, version: u64) -> u64 {
        let lineage = if self.may_have_lost_changes_of(entity) { self.lineage } else { 0 };
        (version + 1).max(u64::from(lineage) << COUNT_BITS | changes(version + 1))
    }

    /// Returns the issue that a ticket at `issue` gets with its next transfer.
    pub(crate) fn next_issue(&self, ticket: Id, issue: u32) -> u32 {
        let lineage = if self.may_have_lost_changes_of(ticket) { self.lineage } else { 0 };
        (issue + 1).max(u32::from(lineage) << ISSUE_COUNT_BITS | transfers(issue + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_after_a_restore_are_above_all_lost_ones_and_count_on() {
        let meta = Meta { lineage: 3, version: Feature::NumbersAfterRestores.since(), ..Meta::default() };
        let (old, new) = (Id::mint(1, 9, 0), Id::mint(3, 9, 0));
        let next = meta.next_version(old, (2 << 32) + 5);
        assert_eq!([next, meta.next_version(old, next)], [(3 << 32) + 6, (3 << 32) + 7]);
        assert!(follows(next, (2 << 32) + 5) && !follows(next, 4) && !follows(7, next));
        assert_eq!([meta.next_version(new, 5), meta.next_issue(new, 0).into()], [6, 1]);
        assert_eq!(meta.next_issue(old, 1), (3 << 16) + 2);
        assert_eq!(Meta { version: meta.version - 1, ..meta }.next_version(old, 5), 6);
    }

    #[test]
    fn a_log_begins_beyond_one_that_has_outgrown_its_lineage() {
        assert_eq!(log_start(700, 12), 700 << 32);
        assert_eq!(log_start(1, (1 << 32) + 12), 2 << 32);
    }
}
