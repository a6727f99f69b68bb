//! The outbox: the stored events, several in a row.
//!
//! A lock causes two events. In separate rows, they would cost each node as much as the order and the ticket. So since
//! version 4 of the cluster, the events of an entry share rows. A row's key is the number of its last event. The first
//! row at or after a number is then the one that contains it. An older row has one event, so it follows the same rule.

use crate::entities::{ConsumerId, ProgressRow};
use crate::entry::Entry;
use crate::event::{EventBody, More};
use crate::state::State;
use crate::storage::event_row::{Emitted, EventRow, Front, ROW_EVENTS_MAX};
use crate::storage::store::{Order, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// How many times its retention an event is kept while its email may wait. By default, that is as long as the stream keeps it.
const WAITING_RETENTIONS: u64 = 14;

impl<S: Read> State<S> {
    /// Returns at most `max` rows from the one with event `from_seq` to the last that ends before `to_seq`.
    pub(crate) fn event_rows(
        &self,
        from_seq: u64,
        to_seq: Option<u64>,
        max: usize,
    ) -> Result<Vec<EventRow>, StoreError> {
        let (from, to) = (from_seq.to_be_bytes(), to_seq.map(u64::to_be_bytes));
        let to = to.as_ref().map(|to| &to[..]);
        let rows = self.store.range(Table::Outbox, &from, to, Order::Ascending, max)?;
        rows.iter().map(|(key, row)| crate::storage::rows::decode(Table::Outbox, key, row)).collect()
    }

    pub(crate) fn read_outbox_front(&mut self) -> Result<(), StoreError> {
        let first = self.event_rows(self.meta.outbox_first, None, 1)?;
        self.fronts.outbox = first.first().map(Front::from);
        self.fronts.restored_ms = if self.meta.lineage > 0 { self.deployment()?.restored_ms } else { 0 };
        Ok(())
    }

    pub(crate) fn read_emails_front(&mut self) -> Result<(), StoreError> {
        let mut ends = Vec::new();
        for consumer in [ConsumerId::Emails, ConsumerId::LockEmails, ConsumerId::Notices] {
            let row: Option<ProgressRow> = self.row(Table::Progress, consumer.key())?;
            ends.extend(row.map(|row| row.progress.done.first().map_or(0, |(_, last)| *last)));
        }
        self.fronts.emails_upto = ends.into_iter().min();
        Ok(())
    }

    /// Returns whether a sweep would drop events. The stream must have them, and their retention must have ended.
    pub(crate) fn outbox_is_due(&self) -> bool {
        self.fronts.outbox.is_some_and(|first| first.last_seq <= self.meta.outbox_acked && self.has_expired(first))
    }

    /// Returns whether the retention of a row has ended. Since version 12, it begins again at a restore, which may come days
    /// after the backup, and it is longer while emails wait. A restored shop has no other copy of their events.
    fn has_expired(&self, row: Front) -> bool {
        let (mut begun_ms, mut retention_ms) = (row.time_ms, self.meta.policy.outbox_retention_ms);
        if Feature::RestoredEvents.enabled(self.meta.version) {
            begun_ms = begun_ms.max(self.fronts.restored_ms);
            if self.fronts.emails_upto.is_some_and(|upto| upto < row.last_seq) {
                retention_ms = retention_ms.saturating_mul(WAITING_RETENTIONS);
            }
        }
        begun_ms.saturating_add(retention_ms) <= self.meta.now_ms
    }

    /// Returns the number of events that the stream does not have yet.
    pub(crate) fn outbox_waiting(&self) -> u64 {
        self.meta.event_seq - self.meta.outbox_acked
    }
}

impl<S: Write> Entry<'_, S> {
    /// Adds an event to the outbox, under the next number.
    pub fn add_event(&mut self, mut emitted: Emitted) -> Result<(), StoreError> {
        if self.is_silent && matches!(emitted.body, EventBody::Order { .. } | EventBody::Refund { .. }) {
            emitted.more = More::Silent(Box::new(emitted.more));
        }
        let meta = &mut self.state.meta;
        assert!(emitted.event_type.since() <= meta.version, "every node can decode {:?}", emitted.event_type);
        meta.event_seq += 1;
        let (first_seq, time_ms) = (meta.event_seq, meta.now_ms);
        let (lineage, index, version) = (meta.lineage, meta.index, meta.version);
        let begin = || EventRow { first_seq, lineage, index, time_ms, events: Vec::new() };
        let row = self.events.get_or_insert_with(begin);
        row.events.push(emitted);
        let is_full = row.events.len() >= ROW_EVENTS_MAX || !Feature::BatchedOutboxRows.enabled(version);
        if is_full { self.write_events() } else { Ok(()) }
    }

    /// Writes the events that are not yet in a row.
    pub fn write_events(&mut self) -> Result<(), StoreError> {
        let Some(row) = self.events.take() else { return Ok(()) };
        self.state.fronts.outbox.get_or_insert(Front::from(&row));
        let key = row.last_seq().to_be_bytes();
        if Feature::BatchedOutboxRows.enabled(self.state.meta.version) {
            return self.state.insert(Table::Outbox, &key, &row);
        }
        row.into_events().try_for_each(|event| self.state.insert(Table::Outbox, &key, &event))
    }

    /// Drops the oldest rows whose events the stream has, once their retention has ended; at most `max`.
    pub fn sweep_outbox(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.outbox_is_due() {
            return Ok(());
        }
        let (first, acked) = (self.state.meta.outbox_first, self.state.meta.outbox_acked);
        for row in self.state.event_rows(first, Some(acked + 1), max)? {
            if !self.state.has_expired(Front::from(&row)) {
                break;
            }
            self.state.remove(Table::Outbox, &row.last_seq().to_be_bytes())?;
            self.meta().outbox_first = row.last_seq() + 1;
        }
        self.state.read_outbox_front()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Batch, Command, Submitted};
    use crate::entities::Progress;
    use crate::invariants::check_invariants;
    use crate::limits::PAGE_ROWS_MAX;
    use crate::market::{Market, OPENING_MS};
    use crate::query;

    /// Opens a market whose first events are in separate rows, and sells 40 more tickets in one entry.
    fn market() -> (Market, u64) {
        let mut market = Market::open();
        market.ask(&Actor::System, Command::RaiseVersion { to: Feature::BatchedOutboxRows.since(), certificate: None });
        let before = market.state.meta().event_seq;
        let sold = Command::CreateTickets((100..140).map(|seat| Market::seat("Row 9", seat)).collect());
        let commands = vec![Submitted { actor: market.seller.clone(), idempotency: None, command: sold }];
        let applied = market.state.apply(market.state.meta().index + 1, &Batch { time_ms: OPENING_MS, commands });
        assert_eq!(applied.expect("a store in memory").events, 40);
        (market, before)
    }

    fn seqs(market: &Market, after_seq: u64, limit: usize) -> Vec<u64> {
        let found = query::events(&market.state, after_seq, limit).expect("a store in memory");
        found.events.iter().map(|event| event.seq).collect()
    }

    #[test]
    fn events_of_an_entry_share_rows_and_are_read_from_any_number() {
        let (market, before) = market();
        let rows = market.state.event_rows(before + 1, None, 100).expect("a store in memory");
        assert_eq!(rows.iter().map(|row| row.events.len()).collect::<Vec<_>>(), [ROW_EVENTS_MAX, 40 - ROW_EVENTS_MAX]);
        let last = before + 40;
        for after_seq in 0..=last {
            assert_eq!(seqs(&market, after_seq, PAGE_ROWS_MAX), (after_seq + 1..=last).collect::<Vec<_>>());
            let few: Vec<u64> = (after_seq + 1..=last).take(3).collect();
            assert_eq!(seqs(&market, after_seq, 3), few);
        }
        assert_eq!(check_invariants(&market.state), Ok(()));
    }

    #[test]
    fn a_late_restore_keeps_the_events_for_another_retention_from_version_12() {
        let since = Feature::RestoredEvents.since();
        for (version, is_kept) in [(since - 1, false), (since, true)] {
            let (mut market, _) = market();
            market.ask(&Actor::System, Command::RaiseVersion { to: version, certificate: None });
            market.ask(&Actor::System, Command::AckOutbox { upto: market.state.meta().event_seq, losses: 0 });
            let retention_ms = market.state.meta().policy.outbox_retention_ms;
            let restored_ms = OPENING_MS + 3 * retention_ms;
            market.ask_at(restored_ms, &Actor::System, None, Command::RaiseLineage { lineage: 1 });
            market.state.reload().expect("a store in memory");
            market.ask_at(restored_ms + retention_ms - 1, &Actor::System, None, Command::Tick);
            assert_eq!(market.state.meta().outbox_first == 1, is_kept, "version {version}");
            market.ask_at(restored_ms + retention_ms, &Actor::System, None, Command::Tick);
            assert!(market.state.meta().outbox_first > 1);
        }
    }

    #[test]
    fn events_stay_longer_while_their_emails_wait_from_version_12() {
        let since = Feature::RestoredEvents.since();
        for (version, retentions, is_sent, is_kept) in
            [(since - 1, 1, false, false), (since, 13, false, true), (since, 14, false, false), (since, 1, true, false)]
        {
            let (mut market, before) = market();
            market.ask(&Actor::System, Command::RaiseVersion { to: version, certificate: None });
            let last = market.state.meta().event_seq;
            market.ask(&Actor::System, Command::AckOutbox { upto: last, losses: 0 });
            let done = Progress::of_events(1, if is_sent { last } else { before });
            let reports = vec![(ConsumerId::Emails, done), (ConsumerId::Notices, Progress::of_events(1, last))];
            market.ask(&Actor::System, Command::RecordProgress { lineage: 0, reports, tagged: Default::default() });
            let now_ms = market.state.meta().now_ms + retentions * market.state.meta().policy.outbox_retention_ms;
            market.ask_at(now_ms, &Actor::System, None, Command::Tick);
            let first = if is_kept { before + 1 } else { last + 1 };
            assert_eq!(market.state.meta().outbox_first, first, "{version} {retentions} {is_sent}");
            assert_eq!(check_invariants(&market.state), Ok(()));
        }
    }

    #[test]
    fn a_row_is_dropped_when_the_stream_has_all_its_events() {
        let (mut market, before) = market();
        let old_ms = OPENING_MS + market.state.meta().policy.outbox_retention_ms;
        let mut first_kept = |upto: u64| {
            market.ask(&Actor::System, Command::AckOutbox { upto, losses: 0 });
            market.ask_at(old_ms, &Actor::System, None, Command::Tick);
            assert!(!market.state.outbox_is_due(), "no tick is proposed in vain");
            assert_eq!(check_invariants(&market.state), Ok(()));
            market.state.meta().outbox_first
        };
        let first_row = ROW_EVENTS_MAX as u64;
        assert_eq!(first_kept(before + first_row - 1), before + 1);
        assert_eq!(first_kept(before + first_row), before + first_row + 1);
    }
}
