//! A data directory under another address: a node that has moved, or a copy next to its original.
//!
//! The copy runs on the spare machine, which clients call and faults strike like any other. A move changes the port of a
//! machine's peer address, because an address is all that identifies a process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::World;
use super::hard_states::HardState;

impl World {
    pub(super) fn spare(&self) -> u32 {
        self.env.machines.len() as u32
    }

    /// Starts a copy of a machine's directory, unless the cluster has to do without a node already. Where
    /// only safety is judged, a newer copy may replace one of the same machine.
    pub(super) fn start_copy(&self, number: u32, fault: u32) -> bool {
        let is_renewed = self.safety_only && self.is_twin(number);
        if !is_renewed && !self.take_loss(fault) {
            return false;
        }
        let (original, spare) = (&self.env.machines[&number], &self.env.machines[&self.spare()]);
        self.kill(self.spare(), false);
        spare.disk().restore(&original.disk().copy());
        // An outdated directory under the address of an earlier copy would be a disk that has lost what it had synced.
        spare.peer_port.fetch_add(1, Ordering::Relaxed);
        spare.is_upgraded.store(original.is_upgraded.load(Ordering::Relaxed), Ordering::Relaxed);
        {
            let mut records = self.records.lock();
            records.stale.extend([number, self.spare()]);
            records.copied = Some((number, fault));
        }
        self.env.trace.note(format_args!("a copy of n{number} starts"));
        self.env.members.arrive(self.spare());
        self.start_unless_down(self.spare());
        self.env.triggers.reach("copy_starts", number);
        true
    }

    /// Stops the copy for good. Returns its original, which may be outdated now.
    pub(super) fn stop_copy(&self) -> Option<u32> {
        let (original, _) = self.records.lock().copied.take()?;
        self.env.members.depart(self.spare());
        self.kill(self.spare(), false);
        self.wipe(self.spare());
        Some(original)
    }

    /// Stops the copy that a fault has started, and replaces its original.
    pub(super) fn end_copy(self: &Arc<World>, fault: u32) {
        let is_own = self.records.lock().copied.is_some_and(|(_, by)| by == fault);
        if is_own && let Some(original) = self.stop_copy() {
            self.maintain(self.clone().replace(original));
        }
    }

    /// Returns whether a machine runs a copy or its original. Either may stop when it learns of the other.
    pub(super) fn is_twin(&self, number: u32) -> bool {
        self.records.lock().copied.is_some_and(|(original, _)| number == original || number == self.spare())
    }

    /// Counts a partition that begins while the move to a copy may be uncommitted.
    pub(super) fn note_partition(&self) {
        if self.is_twin(self.spare()) && self.consensus.lock().is_changing() {
            self.env.hard_states.lock().reached.insert(HardState::UncommittedCopy);
        }
    }

    /// Stops a node, which gets another address. A move may need all voters, so no voter must be lost meanwhile.
    pub(super) fn move_node(&self, number: u32, fault: u32) {
        {
            let mut records = self.records.lock();
            if !self.safety_only && !records.is_whole && records.moves.is_empty() {
                return self.env.trace.note(format_args!("fault {fault} would be one loss too many"));
            }
            records.is_whole = false;
            records.moves.push(number);
        }
        self.crash(number, fault, false);
        self.env.machines[&number].peer_port.fetch_add(1, Ordering::Relaxed);
        self.env.observed.lock().judge("moves", None);
    }

    /// Runs `holdfast cluster meet` if several nodes have moved, because one may know no current address. A single move
    /// needs no help.
    pub(super) fn meet(&self) {
        let moved = self.records.lock().moves.clone();
        if moved.iter().any(|number| *number != moved[0]) {
            let live = self.env.live.lock();
            let addresses: BTreeMap<_, _> =
                live.iter().map(|(number, node)| (node.status().node_id, self.env.peer_addr(*number))).collect();
            live.values().for_each(|node| node.learn_addresses(addresses.clone()));
        }
    }
}
