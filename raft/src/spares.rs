//! Decides from what the members have tried whether the links, the brokers and the services survive a failure.
//!
//! A missing spare is no problem, because a shop may run one of everything on purpose.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::Service;
use serde::{Deserialize, Serialize};

use crate::types::NodeId;

/// An instance reports every five seconds. One report counts for this long, in milliseconds.
const REPORT_TTL_MS: u64 = 12_000;
/// Further instances of a service are not counted.
const INSTANCES_MAX: usize = 256;

/// Why a voter cannot make a new connection to another one, and what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkFailure {
    #[error("the lookup of {name} fails ({reason}). Repair DNS before you restart a node")]
    Lookup { name: String, reason: String },
    #[error("the connection to {addr} fails ({reason}). Check the network and the firewalls between them")]
    Connection { addr: String, reason: String },
    #[error("a certificate is rejected ({0}). Check --tls-cert and --tls-ca of both before you restart a node")]
    Certificate(String),
}

/// Whether a part of the shop survives a failure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spare {
    /// `links`, `brokers`, `payments` or `notifications`.
    pub part: String,
    pub has_spare: bool,
    /// What was tried, or what is missing.
    pub message: String,
}

/// The brokers that hold a replica of the events. Both numbers are 0 for a node that does not reach them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replicas {
    pub up: usize,
    pub all: usize,
}

/// What one member has tried. It is sent between nodes.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Trials {
    /// The voters to which its last new connection has succeeded.
    pub links: BTreeSet<NodeId>,
    /// Whether too many of those connections have failed for a quorum. A failed lookup leaves a remembered address.
    pub lacks_quorum: bool,
    pub replicas: Option<Replicas>,
    pub services: [Instances; 2],
    /// The member's monotonic clock, in milliseconds.
    now_ms: u64,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Instances {
    pub is_needed: bool,
    /// The first and the last report of each ready instance, by the member's clock.
    reports_ms: BTreeMap<u32, [u64; 2]>,
}

impl Trials {
    /// Sets the time, and forgets the instances that have fallen silent.
    pub fn advance(&mut self, now_ms: u64) {
        self.now_ms = now_ms;
        for instances in &mut self.services {
            instances.reports_ms.retain(|_, [_, last_ms]| now_ms.saturating_sub(*last_ms) < REPORT_TTL_MS);
        }
    }

    pub fn note_instance(&mut self, service: Service, id: u32, now_ms: u64) {
        self.advance(now_ms);
        let reports_ms = &mut self.services[service as usize].reports_ms;
        if reports_ms.len() < INSTANCES_MAX || reports_ms.contains_key(&id) {
            reports_ms.entry(id).or_insert([now_ms; 2])[1] = now_ms;
        }
    }
}

/// Judges each part that the shop has, by the `trials` of the members that respond.
pub(crate) fn assess(voters: &BTreeSet<NodeId>, trials: &BTreeMap<NodeId, Trials>) -> Vec<Spare> {
    let runs = |id: &NodeId| trials.contains_key(id) || trials.values().any(|it| it.links.contains(id));
    let running: Vec<NodeId> = voters.iter().copied().filter(runs).collect();
    let parts = [
        ("links", (voters.len() > 1).then(|| links(&running, trials))),
        ("brokers", trials.values().any(|it| it.replicas.is_some()).then(|| brokers(&running, trials))),
        ("payments", instances(Service::Payments, trials)),
        ("notifications", instances(Service::Notifications, trials)),
    ];
    let spare = |part: &str, (has_spare, message)| Spare { part: part.into(), has_spare, message };
    parts.into_iter().filter_map(|(part, verdict)| Some(spare(part, verdict?))).collect()
}

fn links(running: &[NodeId], trials: &BTreeMap<NodeId, Trials>) -> (bool, String) {
    let mut pairs = running.iter().flat_map(|from| running.iter().map(move |to| (from, to)));
    match pairs.find(|(from, to)| from != to && !trials.get(from).is_some_and(|it| it.links.contains(to))) {
        Some((from, to)) => {
            (false, format!("A failover needs new connections, and node {from} reports none to node {to}."))
        }
        None if running.len() < 2 => (false, "No two voters are known to reach each other.".into()),
        None => (true, format!("New connections work between {} voters.", running.len())),
    }
}

fn brokers(running: &[NodeId], trials: &BTreeMap<NodeId, Trials>) -> (bool, String) {
    // Any voter may have to publish the events, so the worst result counts.
    let found = running.iter().map(|id| trials.get(id).and_then(|it| it.replicas).unwrap_or_default());
    match found.min_by_key(|replicas| replicas.up).unwrap_or_default() {
        Replicas { up: 0, .. } => (false, "Not every voter reports that it reaches the broker.".into()),
        Replicas { all: 1, .. } => (false, "Only one broker has the events. If it fails, emails stop.".into()),
        Replicas { up, all } if up - 1 > all / 2 => (true, format!("{up} of {all} brokers are up, so one may fail.")),
        Replicas { up, all } => (false, format!("{up} of {all} brokers are up. If one more fails, emails stop.")),
    }
}

fn instances(service: Service, trials: &BTreeMap<NodeId, Trials>) -> Option<(bool, String)> {
    let (name, effect) = match service {
        Service::Payments => ("the payments service", "nobody can pay"),
        Service::Notifications => ("the notifications service", "emails stop"),
    };
    let is_needed = trials.values().any(|it| it.services[service as usize].is_needed);
    is_needed.then(|| match count_ready(service, trials) {
        0 => (false, format!("No instance of {name} reports that it is ready.")),
        1 => (false, format!("Only one instance of {name} is ready. If it fails, {effect}.")),
        ready => (true, format!("{ready} instances of {name} are ready, so one may fail.")),
    })
}

/// Returns the most instances that were ready at the same time, so that one that has restarted is not its own spare.
fn count_ready(service: Service, trials: &BTreeMap<NodeId, Trials>) -> usize {
    let mut ages_ms = BTreeMap::new();
    for member in trials.values() {
        for (id, reports_ms) in &member.services[service as usize].reports_ms {
            let [first, last] = reports_ms.map(|at_ms| member.now_ms.saturating_sub(at_ms));
            let known = ages_ms.entry(id).or_insert(last..=first);
            *known = last.min(*known.start())..=first.max(*known.end());
        }
    }
    let ready_at = |age_ms: &u64| ages_ms.values().filter(|ages| ages.contains(age_ms)).count();
    ages_ms.values().map(|ages| ready_at(ages.start())).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instance_counts_once_although_it_restarts_or_changes_its_node() {
        let mut trials = BTreeMap::from([1, 2].map(|node| (node, Trials::default())));
        for (node, instance, second, ready) in [(1, 7, 0, 1), (2, 7, 5, 1), (1, 8, 7, 1), (2, 7, 10, 2), (2, 7, 20, 1)]
        {
            // The nodes' monotonic clocks have nothing in common.
            let clock = |node: NodeId| node * 100_000 + second * 1_000;
            trials.iter_mut().for_each(|(node, trials)| trials.advance(clock(*node)));
            trials.get_mut(&node).unwrap().note_instance(Service::Payments, instance, clock(node));
            assert_eq!(count_ready(Service::Payments, &trials), ready, "after {second} s");
        }
    }

    #[test]
    fn a_broker_may_fail_if_every_voter_finds_more_than_a_majority() {
        let finds = |up, all| Trials { replicas: Some(Replicas { up, all }), ..Trials::default() };
        let has_spare = |(up, all)| brokers(&[1, 2], &[(1, finds(5, 5)), (2, finds(up, all))].into()).0;
        assert_eq!([(0, 0), (1, 1), (2, 3), (3, 5)].map(has_spare), [false; 4]);
        assert_eq!([(3, 3), (4, 5)].map(has_spare), [true; 2]);
    }

    #[test]
    fn a_silent_voter_needs_links_only_if_another_one_reaches_it() {
        let reaches = |ids: &[NodeId]| Trials { links: ids.iter().copied().collect(), ..Trials::default() };
        let has_spare = |ids| assess(&[1, 2, 3].into(), &[(1, reaches(&[2])), (2, reaches(ids))].into())[0].has_spare;
        assert_eq!([&[1][..], &[1, 3], &[]].map(has_spare), [true, false, false]);
    }
}
