//! The watch over the machines during a run: it records the leader, and handles machines that stop by themselves.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_raft::clock::Clock as _;
use holdfast_raft::node::Status;
use madsim::runtime::Handle;
use tokio::time::sleep;

use super::clocks::{EPOCH_MS, elapsed, skipped_ms};
use super::health::leader_of;
use super::observer::{FAR_AHEAD_MS, Stop};
use super::{LastPoll, POLL_INTERVAL, World};
use crate::checks::relay::contradiction;
use crate::finding::{Class, Finding};

/// CPU time limit of a run, in seconds, beyond one for each second of virtual time. A run that exceeds it is
/// busy-looping. The only limit that is not deterministic.
const CPU_TIME_MAX_S: u64 = 120;

/// The pause before a machine that stopped by itself is started again.
const RESTART_AFTER: Duration = Duration::from_millis(500);

impl World {
    /// Updates node ids and watermarks. A machine that has lost its durable Raft state must not take part in the
    /// cluster.
    fn update_records(&self, statuses: &[(u32, Status)]) {
        let last_membership = self.consensus.lock().last_membership;
        let knows_all =
            |(_, it): &(u32, Status)| it.applied_index >= last_membership && self.names_all_machines(it, statuses);
        let mut records = self.records.lock();
        if !records.is_whole && !statuses.is_empty() && statuses.iter().all(knows_all) {
            records.moves.clear();
            records.is_whole = !records.is_busy();
        }
        for (number, machine) in &self.env.machines {
            records.covered.entry(*number).or_default().look(&machine.disk());
        }
        let mut observed = self.env.observed.lock();
        for (number, status) in statuses {
            let old = records.ids.insert(*number, status.node_id);
            if records.has_lost_raft_state(*number) && old == Some(status.node_id) {
                observed.violate(format!("n{number} has lost its promises, and still takes part"));
            }
            status.members.iter().for_each(|(id, record, _)| observed.member(*id, record.instance));
        }
    }

    fn check_clocks(&self, statuses: &[(u32, Status)]) {
        let true_ms = (EPOCH_MS + elapsed().as_millis() as u64) as i64;
        let ahead_ms = |number: &u32| self.env.machines[number].clock.wall_ms() as i64 - true_ms;
        let ahead_ms: Vec<i64> = self.env.members.all().iter().map(ahead_ms).collect();
        let leader = leader_of(statuses).and_then(|leader| statuses.iter().find(|(number, _)| *number == leader));
        let voters = leader.map_or(0, |(_, status)| status.members.iter().filter(|(_, _, votes)| *votes).count());
        let voters = if voters == 0 { ahead_ms.len() } else { voters };
        let off = ahead_ms.iter().filter(|ahead_ms| ahead_ms.unsigned_abs() > self.cluster.clock_offset_ms + 1).count();
        let has_time = self.env.live.lock().values().any(|node| node.agreed_time_ms() > 0);
        let holds_step = has_time && skipped_ms(u64::MAX) == 0 && matches!(ahead_ms[..], [ms] if ms >= FAR_AHEAD_MS);
        let mut observed = self.env.observed.lock();
        if !holds_step {
            observed.clocks(&ahead_ms, voters);
        }
        observed.clocks_off |= !observed.clocks_set && 2 * off >= voters;
    }

    /// Watches the machines until the run ends.
    pub async fn watch(self: Arc<World>) {
        let (mut leader, mut has_leader) = (None, false);
        loop {
            sleep(POLL_INTERVAL).await;
            let cpu_s = crate::report::cpu_time().as_secs();
            let is_spinning = cpu_s >= CPU_TIME_MAX_S + elapsed().as_secs();
            self.env.given_up.store(is_spinning, Ordering::Relaxed);
            assert!(!is_spinning, "only {:?} of virtual time in {cpu_s} s: the run is busy-looping", elapsed());
            let statuses = self.statuses();
            self.update_records(&statuses);
            self.check_clocks(&statuses);
            self.archive_events(&statuses);
            self.check_relays();
            let had_leader = std::mem::replace(&mut has_leader, self.has_working_leader(&statuses));
            if !has_leader && self.clients.are_working() {
                let outages = &mut self.env.observed.lock().outages;
                let so_far = outages.pop_if(|_| !had_leader).unwrap_or_default();
                outages.push(so_far + POLL_INTERVAL);
            }
            let leads = leader_of(&statuses);
            *self.looked.lock() = LastPoll { leader: leads, phase: self.phase(&statuses) };
            if leads != leader {
                leader = leads;
                self.env.trace.note(format_args!("leader {leader:?}"));
            }
            self.dead_nodes.lock().clear();
            let stops = std::mem::take(&mut self.env.observed.lock().stops);
            stops.into_iter().for_each(|stop| self.clone().handle_stop(stop));
            for stream in self.streams_to_remove() {
                self.operate(self.clone().remove_stream(stream));
            }
        }
    }

    /// Returns streams whose relay has stopped and asks for their removal, unless the operator already works on them.
    fn streams_to_remove(&self) -> Vec<String> {
        let live = self.env.live.lock();
        let relays = self.env.relays.lock();
        let troubles = live.keys().filter_map(|number| relays.get(number)?.status().trouble);
        // The operator removes no stream that differs from the ledger, because that would hide a violation.
        let named = |trouble: String| {
            Some(trouble.split_once("are no longer stored: run `nats stream rm ")?.1.split_once('`')?.0.to_string())
        };
        let streams = troubles.filter_map(named);
        let mut records = self.records.lock();
        streams.filter(|stream| records.streams.insert(stream.clone())).collect()
    }

    pub(super) fn end_removing(&self, stream: &str) {
        self.records.lock().streams.remove(stream);
    }

    /// Returns whether the machine stopped because its older build does not know the cluster's version.
    fn runs_too_old_a_build(&self, stop: &Stop) -> bool {
        let is_older = !self.env.machines[&stop.number].is_upgraded.load(Ordering::Relaxed);
        is_older && stop.reason.contains("start a build that knows it")
    }

    /// Handles a machine that stopped by itself. This is expected if its disk fails, and otherwise a violation. It is
    /// started again, like a service.
    fn handle_stop(self: Arc<World>, stop: Stop) {
        let number = stop.number;
        let (broken, is_down) = {
            let holds = self.active_faults.lock();
            (holds.broken.contains_key(&number), holds.down.contains_key(&number))
        };
        if is_down {
            return;
        }
        Handle::current().kill(self.handles[&number].id());
        if broken {
            return;
        }
        if self.runs_too_old_a_build(&stop) {
            self.env.trace.note(format_args!("operator puts the newer build back on n{number}"));
            self.env.machines[&number].is_upgraded.store(true, Ordering::Relaxed);
            self.kill(number, false);
            return self.start(number);
        }
        let may_stop = self.records.lock().may_stop(number);
        if self.is_twin(number) {
            self.records.lock().rejected.insert(number);
        } else if may_stop {
            return self.maintain(self.clone().replace(number));
        } else {
            let stopped = Finding::new(Class::Crash, format!("n{number} stopped by itself: {}", stop.reason));
            self.env.observed.lock().violations.insert(stopped);
        }
        let world = self.clone();
        self.maintain(async move {
            sleep(RESTART_AFTER).await;
            let is_down = world.active_faults.lock().down.contains_key(&number);
            if !is_down && !world.env.live.lock().contains_key(&number) {
                world.kill(number, false);
                world.start(number);
            }
        });
    }

    /// Judges the status of each relay, and its steps since the last call.
    fn check_relays(&self) {
        for (number, witness) in self.env.relays.lock().iter() {
            let mut conduct = witness.conduct.lock();
            if self.active_faults.lock().paused.contains_key(number) {
                conduct.halts();
            }
            let violation = conduct.violations.drain(..).next().or_else(|| contradiction(&witness.status()));
            self.env.observed.lock().judge("relay", violation.map(|text| format!("the relay of n{number} {text}")));
        }
    }
}
