//! The witness of the steps inside all nodes. It only records; [`checks::inside`](crate::checks::inside) judges.

use std::collections::{BTreeMap, BTreeSet};

use bytes::BytesMut;
use holdfast_ledger::command::{Batch, Command, Submitted};
use holdfast_ledger::entities::CancelReason;
use holdfast_ledger::event::{Event, EventBody, EventType};
use holdfast_ledger::id::{CategoryId, OrderId, UserId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::outcome::{Applied, Reply};
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::{State, query};
use holdfast_raft::backup::StateSummary;
use holdfast_raft::format::{ENTRY_HEADER_BYTES, encode_entry};
use holdfast_raft::state::StateStore;
use holdfast_raft::types::{Entry, Payload};
use holdfast_raft::version::readable;
use holdfast_raft::witness::RequestNumber;
use parking_lot::{Mutex, MutexGuard};
use xxhash_rust::xxh3::xxh3_128;

use super::verdict::{Verdict, ensure};
use crate::checks::inside::evidence::{Committed, InsideEvidence, NewOrder, ProposalStep, WaitingList, kind_of};
use crate::reach::{Area, Reach};

/// The entries between two full scans of the state, at least.
const SCAN_GAP_ENTRIES_MIN: usize = 30;

/// The record of all steps so far.
#[derive(Default)]
pub struct Witness(Mutex<Witnessed>);

#[derive(Default)]
pub(super) struct Witnessed {
    pub evidence: InsideEvidence,
    /// The reads in progress, each with the lineage and the index of the last applied entry at its beginning.
    pub reads: BTreeMap<RequestNumber, (u16, u64)>,
    /// The proposals in progress, each with the hashes of its commands.
    pub proposals: BTreeMap<RequestNumber, Vec<u128>>,
    /// The term and the index of the entries that some log has had.
    logged: BTreeSet<(u64, u64)>,
    /// The end that each machine's log has last reported as synced, and the number of such reports.
    pub synced_ends: BTreeMap<u32, u64>,
    pub syncs: u64,
    /// The number of proposals whose outcome was reported as unknown.
    pub unknown: u64,
    /// The term of each committed entry with commands, and the state's hash after it, by lineage and index.
    pub states: BTreeMap<(u16, u64), (u64, u128)>,
    /// The number of entries after which the state is scanned again.
    next_scan: usize,
    /// The users who have ever asked to join the waiting list of each category. A restore may put them back on it.
    joiners: BTreeMap<CategoryId, BTreeSet<UserId>>,
}

impl Witness {
    pub(super) fn witnessed(&self) -> MutexGuard<'_, Witnessed> {
        self.0.lock()
    }

    /// Forgets the entries of lineages after this one. They are those of a restore that died before it served anybody.
    pub(super) fn forget_after(&self, lineage: u16) {
        self.witnessed().evidence.log.retain(|entry| entry.lineage <= lineage);
        self.witnessed().states.retain(|(of, _), _| *of <= lineage);
    }

    /// Checks the hash of the state after an entry, if that entry is committed and has commands.
    pub(super) fn check_entry(&self, place: (u16, u64), term: u64, hash: u128) -> Verdict {
        let known = self.witnessed().states.get(&place).copied().filter(|(known, _)| *known == term);
        ensure!(known.is_none_or(|(_, known)| known == hash), "the cluster had another state at {place:?}");
        Ok(())
    }

    /// Checks that the cluster had this state.
    pub(super) fn check_state(&self, state: StateSummary) -> Verdict {
        let places = (state.lineage, 0)..=(state.lineage, state.index);
        let known = self.witnessed().states.range(places).next_back().map(|(_, (_, hash))| *hash);
        ensure!(known == Some(state.state_hash), "the cluster never had {state:?}");
        Ok(())
    }

    pub fn evidence(&self) -> InsideEvidence {
        self.witnessed().evidence.clone()
    }

    /// Counts the commands that have changed the ledger.
    pub fn count_accepted(&self, reach: &mut Reach) {
        for (submitted, outcome) in self.witnessed().evidence.log.iter().flat_map(|entry| &entry.decisions) {
            if !outcome.replayed && outcome.settled.as_ref().is_ok_and(|reply| *reply != Reply::Unchanged) {
                reach.count(Area::Command, &kind_of(&submitted.command), 1);
            }
        }
    }

    /// Returns the number of committed entries with commands.
    pub fn entries(&self) -> usize {
        self.witnessed().evidence.log.len()
    }
}

impl Witnessed {
    pub(super) fn last_applied(&self) -> (u16, u64) {
        self.evidence.log.last().map_or((0, 0), |entry| (entry.lineage, entry.index))
    }

    pub(super) fn propose(&mut self, request: RequestNumber, payload: &Payload) {
        for (hash, submitted) in commands_of(payload) {
            let is_keyed = submitted.idempotency.is_some() && submitted.actor.signed_in().is_some();
            self.evidence.proposals.push(ProposalStep::Proposed { hash, kind: kind_of(&submitted.command), is_keyed });
            self.proposals.entry(request).or_default().push(hash);
        }
    }

    pub(super) fn log(&mut self, entry: &Entry) {
        if entry.payload.type_str() == "Normal"
            && self.logged.insert((entry.log_id.leader_id.term, entry.log_id.index()))
        {
            let mut stored = BytesMut::new();
            encode_entry(entry, &mut stored);
            let payload = Payload(stored.freeze().slice(ENTRY_HEADER_BYTES..));
            self.evidence.proposals.extend(commands_of(&payload).map(|(hash, _)| ProposalStep::Logged { hash }));
        }
    }

    /// Records an entry that the first node has applied.
    pub(super) fn commit(
        &mut self,
        batch: &Batch,
        applied: &Applied,
        state: &State<StateStore>,
    ) -> Result<(), StoreError> {
        for submitted in &batch.commands {
            if let Command::JoinWaitingList { category, .. } = submitted.command {
                self.joiners.entry(category).or_default().extend(submitted.actor.user());
            }
        }
        let mut entry = Committed {
            lineage: state.meta().lineage,
            index: applied.index,
            time_ms: applied.time_ms,
            decisions: batch.commands.iter().cloned().zip(applied.outcomes.iter().cloned()).collect(),
            places: Vec::new(),
            lists: self.lists(state)?,
            expired: Vec::new(),
            changed: changed_orders(applied, state)?,
        };
        for event in last_events(state, applied.events)? {
            match event.body {
                EventBody::Place { place, ticket, status, .. } => entry.places.push((ticket, place, status)),
                EventBody::Order { .. } if event.event_type == EventType::OrderCreated && !entry.lists.is_empty() => {
                    note_order(state, &event, &mut entry.lists)?;
                }
                EventBody::Order { user, reason: Some(CancelReason::Expired), .. } => entry.expired.push(user),
                // A later command of the entry may have shown a change, or taken it back.
                EventBody::Order { .. } if event.event_type == EventType::OrderUpdated && batch.commands.len() > 1 => {
                    entry.changed.push(OrderId(event.entity));
                }
                _ => {}
            }
        }
        self.evidence.log.push(entry);
        if self.evidence.log.len() >= self.next_scan {
            // A scan takes longer as the state grows, so the gaps grow too.
            self.next_scan = self.evidence.log.len() * 3 / 2 + SCAN_GAP_ENTRIES_MIN;
            let violations = check_invariants(state).err().unwrap_or_default();
            self.evidence.violations.extend(violations.into_iter().map(|violation| (applied.index, violation)));
        }
        Ok(())
    }

    /// Reads the waiting lists that somebody has asked to join.
    fn lists(&self, state: &State<StateStore>) -> Result<BTreeMap<CategoryId, WaitingList>, StoreError> {
        let mut lists = BTreeMap::new();
        for (&id, users) in &self.joiners {
            let Some(category) = query::category(state, id)? else { continue };
            let mut waiting = Vec::new();
            for &user in users {
                waiting.extend(query::waiting_party(state, user, id)?.map(|_| user));
            }
            let (room, is_standing) = (category.largest_party(), category.capacity().is_some());
            lists.insert(id, WaitingList { waiting, room, is_standing, orders: Vec::new() });
        }
        Ok(lists)
    }
}

/// Returns the commands of an entry, each with its hash.
fn commands_of(Payload(bytes): &Payload) -> impl Iterator<Item = (u128, Submitted)> + use<> {
    let batch: Batch = readable().read(bytes).expect("a node writes only entries that this build can read");
    batch.commands.into_iter().map(|submitted| (xxh3_128(&codec::encode(&submitted)), submitted))
}

/// Returns the locked orders of an entry's payments that have a change which their buyer has not seen.
fn changed_orders(applied: &Applied, state: &State<StateStore>) -> Result<Vec<OrderId>, StoreError> {
    let mut changed = Vec::new();
    for outcome in &applied.outcomes {
        if let Ok(Reply::Payment { order: id, .. }) = outcome.settled
            && let Some(order) = query::order(state, id)?.filter(|order| order.status.holds_tickets())
            && !query::unseen_changes(state, &query::OrderRows::read(state, id, &order)?)?.is_empty()
        {
            changed.push(id);
        }
    }
    Ok(changed)
}

fn last_events(state: &State<StateStore>, count: u32) -> Result<Vec<Event>, StoreError> {
    let mut events = Vec::new();
    for after in (state.meta().event_seq - u64::from(count)..state.meta().event_seq).step_by(PAGE_ROWS_MAX) {
        events.extend(query::events(state, after, PAGE_ROWS_MAX)?.events);
    }
    Ok(events)
}

/// Adds a new order to the lists of its tickets' categories.
fn note_order(
    state: &State<StateStore>,
    event: &Event,
    lists: &mut BTreeMap<CategoryId, WaitingList>,
) -> Result<(), StoreError> {
    let (id, EventBody::Order { user, tickets, .. }) = (OrderId(event.entity), &event.body) else { return Ok(()) };
    let mut quantities: BTreeMap<CategoryId, u32> = BTreeMap::new();
    for (ticket, _) in tickets {
        if let Some(allocation) = query::ticket(state, *ticket)?.and_then(|ticket| ticket.allocation) {
            *quantities.entry(allocation.category).or_default() += 1;
        }
    }
    let is_served = query::is_from_waiting_list(state, id)?;
    for (category, quantity) in quantities {
        if let Some(list) = lists.get_mut(&category) {
            list.orders.push(NewOrder { id, user: *user, quantity, is_served });
        }
    }
    Ok(())
}
