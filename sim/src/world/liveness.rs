//! Liveness during faults: while a majority is connected and its disks work, writes go on.
//!
//! The operator proposes a command at every machine, once a second. If the faults stay the same for a bound and spare a
//! majority of the voters, a majority must have acknowledged a write within that bound. Which machines do is up to the
//! cluster, because a leader that still has a quorum may stay although another majority is better connected.
//!
//! The work behind those writes must go on too. Each healthy machine that reaches the leader must apply the entries of
//! one bound ago, and the broker must get their events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::node::Status;
use holdfast_raft::types::NodeId;
use madsim::net::Endpoint;
use parking_lot::Mutex;
use tokio::time::sleep;

use super::World;
use super::archive::peek;
use super::clocks::elapsed;
use super::environment::STALL_MS;
use super::members::http_addr;
use super::operator::RESPONSE_TIMEOUT;
use super::rpc::Propose;
use crate::finding::{Class, Finding};
use crate::schedule::FaultKind;

const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// The election timeouts of an outage: a lease, and an election that splits the vote and is repeated.
const ELECTIONS_MAX: u32 = 5;
/// The messages and syncs, one after the other, that the elections and the first write may take in addition.
const MESSAGES_MAX: u32 = 24;
const SYNCS_MAX: u32 = 16;
/// The election timeouts within which a leader without the time hands over, after an attempt that has just failed.
const HAND_OVER_ELECTIONS: u32 = 12;
/// The election timeouts, of a second or more, after which a leader whose entries do not arrive steps down.
const STALLED_ELECTIONS: u32 = 5;

/// Everything whose change may interrupt writes anew.
#[derive(PartialEq, Eq)]
struct Situation {
    /// The numbers of faults that have begun, and that are running.
    faults: (u32, usize),
    /// The machines that are up, each with its node id and the voters that it knows.
    machines: Vec<(u32, NodeId, BTreeSet<NodeId>)>,
    /// Whether the leader must reject writes, because wrong clocks keep it from learning the time.
    lacks_time: bool,
    /// Whether the leader applies slowly. It may keep its place while its lag is a few seconds.
    is_slow: bool,
    /// Whether a change of the members is uncommitted. It may need a new voter that has failed meanwhile.
    is_changing: bool,
}

/// The leader's position at one time.
#[derive(Clone, Copy)]
struct Position {
    at: Duration,
    leader: u32,
    index: u64,
    lineage: u16,
    event_seq: u64,
}

/// What the faults leave of the cluster.
struct Health {
    /// How long writes may pause.
    bound: Duration,
    fit: Vec<u32>,
    /// The links that pass nothing.
    cut: BTreeSet<(u32, u32)>,
    /// The machines that vote and store entries, but cannot open the connection that forwards a write.
    firewalled: BTreeSet<u32>,
}

fn voters(status: &Status) -> BTreeSet<NodeId> {
    status.members.iter().filter(|(_, _, votes)| *votes).map(|(id, _, _)| *id).collect()
}

/// Returns whether `size` of the machines can all reach each other. `cut` has the links that pass nothing.
fn has_clique(machines: &[u32], size: usize, cut: &BTreeSet<(u32, u32)>) -> bool {
    let Some((first, others)) = machines.split_first().filter(|_| size > 0) else { return size == 0 };
    let is_linked = |other: &u32| !cut.contains(&(*first, *other)) && !cut.contains(&(*other, *first));
    let linked: Vec<u32> = others.iter().copied().filter(is_linked).collect();
    has_clique(&linked, size - 1, cut) || has_clique(others, size, cut)
}

/// Returns a command of about this size, which the ledger rejects. It is in the log all the same.
pub(super) fn ballast(bytes: u64) -> Submitted {
    let command = Command::SignUp { email: String::new(), password_hash: "".into(), agent: "x".repeat(bytes as usize) };
    Submitted { actor: Actor::Anonymous, idempotency: None, command }
}

impl World {
    /// Proposes a command once, and returns the index of its entry if it is acknowledged before `ends`.
    pub(super) async fn write(&self, number: u32, submitted: Submitted, ends: Duration) -> Option<u64> {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let timeout = RESPONSE_TIMEOUT.min(ends.saturating_sub(elapsed()));
        Some(endpoint.call_timeout(http_addr(number), Propose(submitted), timeout).await.ok()?.ok()?.index)
    }

    /// Checks that writes go on, until `ends`.
    pub fn expect_writes(self: &Arc<World>, ends: Duration) {
        let world = self.clone();
        // No partition cuts this machine off from a node that its peers can reach.
        self.operate(async move {
            let acknowledged: Arc<Mutex<BTreeMap<u32, Duration>>> = Arc::default();
            let (mut situation, mut since, mut is_noted) = (world.situation(), elapsed(), false);
            // The voters when the cluster was last whole. Others may be those of a joint configuration.
            let mut settled = BTreeSet::new();
            let mut positions: Vec<Position> = Vec::new();
            while elapsed() < ends {
                let now = world.situation();
                if now != situation {
                    (situation, since, is_noted) = (now, elapsed(), false);
                    positions.clear();
                } else if situation.faults.1 == 0 && world.has_expected_members() {
                    settled = situation.machines.iter().map(|(_, id, _)| *id).collect();
                }
                positions.extend(world.position());
                if let Some(health) = world.health(&situation, &settled).filter(|it| since + it.bound < elapsed()) {
                    let bound = health.bound;
                    let times = acknowledged.lock();
                    let lately = times.iter().filter(|(_, at)| **at + bound >= elapsed());
                    let writing = lately.filter(|(number, _)| !health.firewalled.contains(number)).count();
                    if writing + health.firewalled.len() <= settled.len() / 2 {
                        let (ms, all) = (bound.as_millis(), settled.len());
                        let text = format!("{writing} of {all} voters wrote within {ms} ms, with a healthy majority");
                        return world.find_stuck(text);
                    }
                    if let Some(text) = world.lack_of_progress(&health, &positions) {
                        return world.find_stuck(text);
                    }
                    if situation.faults.1 > 0 && !std::mem::replace(&mut is_noted, true) {
                        world.env.trace.note(format_args!("writes go on under faults"));
                        world.env.observed.lock().judge("writes", None);
                    }
                }
                for number in situation.machines.iter().map(|(number, _, _)| *number) {
                    let (prober, acknowledged) = (world.clone(), acknowledged.clone());
                    world.operate(async move {
                        let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
                        if prober.write(number, tick, ends).await.is_some() {
                            acknowledged.lock().insert(number, elapsed());
                        }
                    });
                }
                sleep(PROBE_INTERVAL).await;
            }
        });
    }

    fn find_stuck(&self, text: String) {
        self.env.trace.note(format_args!("{text}"));
        self.env.observed.lock().violations.insert(Finding::new(Class::Liveness, text));
    }

    fn situation(&self) -> Situation {
        let machines = self.statuses().into_iter().map(|(number, status)| (number, status.node_id, voters(&status)));
        let leader = self.leader();
        let lacks_time = leader.is_some_and(|leader| self.lacks_time(leader));
        let is_changing = self.consensus.lock().is_changing();
        let faults = self.active_faults.lock();
        let mut running = faults.running.values();
        let is_slow = running.any(|(what, target)| matches!(what, FaultKind::SlowApply { .. }) && *target == leader);
        Situation {
            faults: (faults.begun, faults.running.len()),
            machines: machines.collect(),
            lacks_time,
            is_slow,
            is_changing,
        }
    }

    fn position(&self) -> Option<Position> {
        let leader = self.leader()?;
        let node = self.env.live.lock().get(&leader)?.clone();
        peek(&node, |state| {
            let meta = state.meta();
            Ok(Position { at: elapsed(), leader, index: meta.index, lineage: meta.lineage, event_seq: meta.event_seq })
        })
    }

    /// Describes work that has not reached the position of one bound ago, if one healthy leader has led since then.
    fn lack_of_progress(&self, health: &Health, positions: &[Position]) -> Option<String> {
        let from = positions.iter().rposition(|position| position.at + health.bound < elapsed())?;
        let Position { leader, index, lineage, event_seq, .. } = positions[from];
        if !health.fit.contains(&leader) || positions[from..].iter().any(|position| position.leader != leader) {
            return None;
        }
        self.env.observed.lock().judge("progress", None);
        let is_linked = |number: u32| has_clique(&[leader, number], 2, &health.cut);
        let mut fit = self.statuses().into_iter().filter(|(number, _)| health.fit.contains(number));
        let ms = health.bound.as_millis();
        if let Some((number, _)) = fit.find(|(number, status)| is_linked(*number) && status.applied_index < index) {
            return Some(format!("n{number} is healthy, and has not applied entry {index} within {ms} ms"));
        }
        let is_unpublished = self.has_sound_broker && self.env.broker.published(lineage) < event_seq;
        is_unpublished.then(|| format!("event {event_seq} was not published within {ms} ms, with a healthy majority"))
    }

    /// Returns `None` if the faults spare no majority of the `settled` voters.
    fn health(&self, situation: &Situation, settled: &BTreeSet<NodeId>) -> Option<Health> {
        if situation.is_slow || situation.is_changing {
            return None;
        }
        let faults = self.active_faults.lock();
        let election = Duration::from_millis(self.env.settings.election_max_ms);
        let (mut sync, mut unnoticed) = (self.cluster.sync_max(), Duration::ZERO);
        let mut cut: BTreeSet<(u32, u32)> = faults.cut.keys().copied().collect();
        let mut unfit: BTreeSet<u32> = faults.paused.keys().chain(faults.broken.keys()).copied().collect();
        // A node that has moved counts only once all voters, or a majority without it, have agreed.
        unfit.extend(&self.records.lock().moves);
        let mut firewalled = BTreeSet::new();
        for (what, target) in faults.running.values() {
            match *what {
                FaultKind::Disconnects { .. }
                | FaultKind::Loss { .. }
                | FaultKind::LossAbove { .. }
                | FaultKind::Delays { .. }
                | FaultKind::Damaged { .. }
                | FaultKind::Bandwidth { .. }
                | FaultKind::SlowPeer { .. }
                | FaultKind::Swizzle { .. }
                | FaultKind::Overload { .. }
                | FaultKind::Undo { .. }
                | FaultKind::Demote { .. }
                | FaultKind::Copy { .. }
                | FaultKind::CopyBehindPartition { .. } => return None,
                FaultKind::SlowDisk { max_ms, .. } | FaultKind::SlowFailover { sync_ms: max_ms } => {
                    sync = sync.max(Duration::from_millis(max_ms));
                }
                FaultKind::HungDisk { .. } => {
                    unfit.extend(*target);
                    unnoticed += Duration::from_millis(STALL_MS);
                }
                FaultKind::LargeFramesLost { .. } => {
                    unfit.extend(*target);
                    unnoticed += election.max(Duration::from_secs(1)) * STALLED_ELECTIONS;
                }
                FaultKind::Stop { .. }
                | FaultKind::SlowApply { .. }
                | FaultKind::SlowCatchUp { .. }
                | FaultKind::StartTwice { .. } => unfit.extend(*target),
                FaultKind::Firewall { .. } => firewalled.extend(*target),
                FaultKind::WrongPeer { at, .. } => _ = unfit.insert(at),
                FaultKind::FalseEvidence { .. } => cut.extend(self.env.network.severed(self.env.members.all())),
                _ => {}
            }
        }
        let firewalls = self.firewalls.lock();
        if firewalled.iter().any(|number| firewalls.get(number).is_some_and(|it| it.is_excused == Some(true))) {
            return None;
        }
        let is_fit = |(number, id, voters): &&(u32, NodeId, BTreeSet<NodeId>)| {
            !unfit.contains(number) && settled.contains(id) && voters == settled
        };
        let fit: Vec<u32> = situation.machines.iter().filter(is_fit).map(|(number, _, _)| *number).collect();
        let work = self.cluster.message_max() * MESSAGES_MAX + sync * SYNCS_MAX;
        if situation.lacks_time {
            let has_successor = cut.is_empty() && fit.iter().any(|number| !self.lacks_time(*number));
            unnoticed += has_successor.then_some(election * HAND_OVER_ELECTIONS)?;
        }
        let bound = unnoticed + election * ELECTIONS_MAX + work + PROBE_INTERVAL;
        has_clique(&fit, settled.len() / 2 + 1, &cut).then_some(Health { bound, fit, cut, firewalled })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_needs_both_directions_of_all_its_links() {
        let has = |size, cut: &[(u32, u32)]| has_clique(&[1, 2, 3, 4, 5], size, &cut.iter().copied().collect());
        assert!(has(5, &[]) && has(4, &[(2, 1)]) && !has(5, &[(2, 1)]));
        let ring = [(1, 3), (3, 5), (5, 2), (2, 4), (4, 1)];
        assert!(has(2, &ring) && !has(3, &ring));
    }
}
