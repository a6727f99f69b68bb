//! The archive of a run: every event that was ever applied on some machine, in order.
//!
//! It is filled during the run, because the ledger drops events some time after the broker has received them.

use std::collections::BTreeMap;

use futures_util::FutureExt;
use holdfast_ledger::State;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::{Consistency, Node, Status};
use holdfast_raft::state::StateStore;
use parking_lot::Mutex;

use super::event_rows::row;
use super::probe::Prober;
use crate::checks::evidence::{Journals, Probe, Row, Subject};
use crate::checks::payout_evidence::PayoutEvidence;

/// Reads the current state of a machine.
pub fn peek<T>(node: &Node, query: impl FnOnce(&State<StateStore>) -> Result<T, StoreError>) -> Option<T> {
    node.read(Consistency::Stale, query).now_or_never()?.ok()
}

/// The archive of events.
#[derive(Default)]
pub struct Archive(Mutex<Archived>);

#[derive(Default)]
struct Archived {
    rows: Vec<Row>,
    /// Events that restores have undone.
    lost: Vec<Row>,
    /// The last index that was read.
    index: u64,
    /// The cluster of each lineage, as events' ids name it.
    clusters: BTreeMap<u16, String>,
    prober: Prober,
    journals: Journals,
    payouts: PayoutEvidence,
}

impl Archive {
    /// Adds the events that `node` has applied since the last call.
    pub fn update(&self, node: &Node, status: &Status) {
        let mut archived = self.0.lock();
        if status.applied_index <= archived.index {
            return;
        }
        let after = archived.rows.last().map_or(0, |row| row.seq);
        if let Some(lineage) = peek(node, |state| Ok(state.meta().lineage)) {
            archived.clusters.entry(lineage).or_insert_with(|| format!("{:032x}", status.cluster_id));
        }
        let Archived { clusters, prober, journals, payouts, .. } = &mut *archived;
        let read = |state: &State<StateStore>| {
            let rows = rows(state, after, clusters)?;
            for row in rows.iter().filter(|row| matches!(row.subject, Subject::Payment { .. })) {
                let payment = query::payment(state, row.entity.parse().expect("an event names an id"))?;
                let states = journals.entry((row.entity.clone(), state.meta().lineage)).or_default();
                states.extend(payment.and_then(|payment| payment.journal().cloned()));
            }
            payouts.follow(state, after)?;
            prober.follow(state, &rows).map(|()| rows)
        };
        if let Some(rows) = peek(node, read) {
            archived.rows.extend(rows);
            archived.index = status.applied_index;
        }
    }

    /// Returns the current events, those that restores have undone, and the cluster id of each lineage.
    pub fn all(&self) -> (Vec<Row>, Vec<Row>, BTreeMap<u16, String>) {
        let archived = self.0.lock();
        (archived.rows.clone(), archived.lost.clone(), archived.clusters.clone())
    }

    /// Returns the last entry and the last event that any machine has applied.
    pub fn end(&self) -> (u64, u64) {
        let archived = self.0.lock();
        (archived.index, archived.rows.last().map_or(0, |row| row.seq))
    }

    /// Returns the index of the entry that emitted the last event.
    pub fn last_event_index(&self) -> u64 {
        self.0.lock().rows.last().map_or(0, |row| row.index)
    }

    pub fn journals(&self) -> Journals {
        self.0.lock().journals.clone()
    }

    pub fn payouts(&self) -> PayoutEvidence {
        self.0.lock().payouts.clone()
    }

    pub fn probes(&self) -> Vec<Probe> {
        self.0.lock().prober.probes.clone()
    }

    /// Continues from this entry and event. Later events are lost.
    pub fn go_back(&self, index: u64, event_seq: u64) {
        let mut archived = self.0.lock();
        let (left, lost) = std::mem::take(&mut archived.rows).into_iter().partition(|row| row.seq <= event_seq);
        archived.rows = left;
        archived.lost.extend::<Vec<Row>>(lost);
        archived.index = index;
        archived.payouts.recorded.retain(|seq, _| *seq <= event_seq);
        archived.prober.probes.retain(|probe| probe.index <= index);
    }
}

/// Returns the rows of the outbox after this event.
pub fn rows(state: &State<StateStore>, after: u64, clusters: &BTreeMap<u16, String>) -> Result<Vec<Row>, StoreError> {
    let mut rows: Vec<Row> = Vec::new();
    loop {
        let after = rows.last().map_or(after, |row| row.seq);
        let page = query::events(state, after, PAGE_ROWS_MAX)?.events;
        if page.is_empty() {
            return Ok(rows);
        }
        rows.extend(page.into_iter().map(|event| row(event, clusters)));
    }
}
