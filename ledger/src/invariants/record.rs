//! Checks the records: the outbox is dense, and no entity's versions have a gap in events or history.

use super::Scan;
use crate::entities::{AuditRow, Change};
use crate::entry::cluster::audit::row_digest;
use crate::event::{Event, EventType};
use crate::id::{ID_BYTES, Id};
use crate::lineage::follows;
use crate::storage::event_row::EventRow;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_outbox(&mut self) -> Result<(), StoreError> {
        let meta = self.state.meta();
        let (first, last, acked) = (meta.outbox_first, meta.event_seq, meta.outbox_acked);
        self.holds(first <= acked + 1 && acked <= last, || {
            format!("outbox: first {first}, acknowledged {acked}, last {last}")
        });
        self.each(Table::Outbox, Scan::check_event_row)?;
        let count = self.events;
        self.holds(first + count == last + 1, || format!("outbox: {count} events from {first} to {last}"));
        Ok(())
    }

    /// Checks the numbers of a row's events. The last number equals the key, and all lie within the bounds. Together
    /// with their count, this shows that there is no gap.
    fn check_event_row(&mut self, key: &[u8], row: &EventRow) -> Result<(), StoreError> {
        let numbered = key == row.last_seq().to_be_bytes() && row.first_seq >= self.state.meta().outbox_first;
        self.holds(numbered, || corrupt(Table::Outbox, key, "not the event of this number").to_string());
        self.events += row.events.len() as u64;
        row.clone().into_events().try_for_each(|event| self.check_event(&event))
    }

    fn check_event(&mut self, event: &Event) -> Result<(), StoreError> {
        let meta = self.state.meta();
        let (first, now_ms, index) = (meta.outbox_first, meta.now_ms, meta.index);
        let in_the_past = event.time_ms <= now_ms && event.index <= index;
        self.holds(in_the_past, || format!("event {} is from the future", event.seq));
        let (seq, entity, version) = (event.seq, event.entity, event.version);
        let before = self.last.insert(entity, version);
        // The event that accompanies `order:cancelled` comes from the original application, and repeats the order's version.
        let repeats = event.event_type == EventType::ExpirationComplete;
        let is_next = |before| follows(version, before) && (event.lineage > 0 || version == before + 1);
        self.holds(before.is_none_or(|before| if repeats { version == before } else { is_next(before) }), || {
            format!("event {seq}: version {version} of {entity} after {before:?}")
        });
        self.holds(before.is_some() || first > 1 || version == 0, || {
            format!("event {seq}: {entity} begins at {version}")
        });
        Ok(())
    }

    /// Checks that the audit has all rows after its anchor, and each contains the hash of the one before.
    pub(super) fn check_audit(&mut self) -> Result<(), StoreError> {
        let meta = self.state.meta();
        let (last, hash) = (meta.audit_seq, meta.audit_hash);
        self.chain = (meta.audit_dropped, meta.audit_anchor);
        self.each(Table::Audit, Scan::check_audit_row)?;
        let chain = self.chain;
        self.holds(chain == (last, hash), || {
            format!("the audit ends with row {}, not with {last} and its hash", chain.0)
        });
        Ok(())
    }

    fn check_audit_row(&mut self, key: &[u8], row: &AuditRow) -> Result<(), StoreError> {
        let (before, previous_hash) = self.chain;
        let seq = before + 1;
        let follows = key == seq.to_be_bytes() && row.previous_hash == previous_hash;
        self.holds(follows && row.hash == row_digest(seq, row), || format!("row {seq} of the audit was changed"));
        self.chain = (seq, row.hash);
        Ok(())
    }

    /// Checks that the entity's last event and last change have its version, and that the stored ones have no gap.
    /// `last_changes` are those in the entity's row.
    pub(super) fn check_versions(
        &mut self,
        entity: Id,
        version: u64,
        last_changes: &[Change],
    ) -> Result<(), StoreError> {
        let last = self.last.get(&entity).copied();
        let emitted = last == Some(version) || (last.is_none() && self.state.meta().outbox_first > 1);
        self.holds(emitted, || format!("{entity} has version {version}, its last event {last:?}"));
        let to = prefix_end(entity.as_bytes());
        let store = self.state.store();
        let rows = store.range(Table::History, entity.as_bytes(), to.as_deref(), Direction::Ascending, usize::MAX)?;
        *self.indexed.entry(Table::History).or_default() += rows.len() as u64;
        let stored = rows.len() + last_changes.len();
        let in_rows = rows.iter().map(|(key, _)| key.last_chunk().map_or(0, |version| u64::from_be_bytes(*version)));
        let first_in_row = (version + 1).checked_sub(last_changes.len() as u64);
        let dense = first_in_row.is_some_and(|first_in_row| {
            let versions: Vec<u64> = in_rows.chain(first_in_row..=version).collect();
            versions.last() == Some(&version) && versions.windows(2).all(|pair| follows(pair[1], pair[0]))
        });
        self.holds(dense && stored > 0, || format!("the history of {entity} up to version {version} has a gap"));
        let now = self.state.meta().index;
        for (key, row) in &rows {
            let change: Change = crate::storage::rows::decode(Table::History, key, row)?;
            self.holds(change.index <= now && key.len() == ID_BYTES + 8, || {
                corrupt(Table::History, key, "from the future").to_string()
            });
        }
        let in_the_past = last_changes.iter().all(|change| change.index <= now);
        self.holds(in_the_past, || format!("the last changes of {entity} are from the future"));
        Ok(())
    }
}
