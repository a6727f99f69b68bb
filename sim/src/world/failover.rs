//! False evidence against the leader, and the checks of failover that are made during a run.
//!
//! Both checks need a healthy cluster, so they apply only while no other fault has happened.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::node::Evidence;
use madsim::net::Endpoint;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::members::{http_addr, ip};
use super::rpc::Propose;
use super::{POLL_INTERVAL, World};
use crate::finding::{Class, Finding};
use crate::schedule::{HEARTBEAT_MS, LOSING_NODES_MIN};

/// The longest failover on an instant network and disk, after a kill and after silence. The election timeout alone takes
/// more than a second with the usual heartbeat, and all three grow with a longer one.
const REFUSED_MAX: Duration = Duration::from_millis(200);
const SILENT_MAX: Duration = Duration::from_millis(650);
/// The messages and syncs, one after the other, that a failover and its first write may take in addition.
const MESSAGES_MAX: u32 = 24;
const SYNCS_MAX: u32 = 12;
/// The time after a broken link in which its follower may not hear the leader yet, and so agrees with another one.
const RECONNECT_MAX: Duration = Duration::from_millis(800);

impl World {
    /// Breaks the link between a follower and the leader, which must keep leading until `ends`.
    pub(super) fn give_false_evidence(self: &Arc<World>, number: u32, fault: u32, rejected: bool, ends: Duration) {
        self.active_faults.lock().false_evidence += 1;
        let Some(leader) = self.leader().filter(|leader| *leader != number) else {
            return self.env.trace.note(format_args!("fault {fault} has no target"));
        };
        self.env.network.sever(fault, (ip(number), ip(leader)), rejected);
        let is_alone = {
            let mut faults = self.active_faults.lock();
            let earlier_ends = faults.false_evidence_ends.replace(ends);
            faults.begun == faults.false_evidence && earlier_ends.is_none_or(|at| at + RECONNECT_MAX <= elapsed())
        };
        let quiet = self.begin_quiet().filter(|_| is_alone && self.env.members.count() >= LOSING_NODES_MIN as usize);
        let (world, term) = (self.clone(), self.highest_term());
        self.operate(async move {
            while elapsed() < ends && world.is_still_quiet(quiet) {
                if world.highest_term() > term {
                    return world
                        .env
                        .observed
                        .lock()
                        .violate(format!("n{number} alone has deposed the healthy n{leader}"));
                }
                sleep(POLL_INTERVAL).await;
            }
        });
    }

    fn highest_term(&self) -> u64 {
        self.statuses().iter().map(|(_, status)| status.term).max().unwrap_or(0)
    }

    /// Checks that a write is acknowledged soon, if the machine that is about to fail until `ends` is the leader.
    pub(super) fn expect_failover(self: &Arc<World>, number: u32, evidence: Evidence, ends: Duration) {
        let (limit, began) = (self.failover_max(evidence), elapsed());
        // Five voters can still split their votes, and then wait for the election timeout.
        let applies = self.leader() == Some(number) && self.env.members.count() == 3 && began + limit < ends;
        let quiet = self.begin_quiet();
        if !applies || quiet != Some(1) {
            return;
        }
        self.env.observed.lock().judge("failover", None);
        let (world, follower) = (self.clone(), http_addr(self.env.members.next(number)));
        self.operate(async move {
            let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
            while let Some(left) = (began + limit).checked_sub(elapsed()) {
                let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
                if matches!(endpoint.call_timeout(follower, Propose(tick), left).await, Ok(Ok(_))) {
                    let (evidence, took) = (evidence.name(), elapsed() - began);
                    return world.env.trace.note(format_args!("failover ({evidence}) took {} ms", took.as_millis()));
                }
                sleep(Duration::from_millis(1)).await;
            }
            if world.is_still_quiet(quiet) {
                let text = format!("no write was acknowledged within {limit:?} after the leader n{number} had failed");
                world.env.observed.lock().violations.insert(Finding::new(Class::Liveness, text));
            }
        });
    }

    fn failover_max(&self, evidence: Evidence) -> Duration {
        let detection = match evidence {
            Evidence::Refused => REFUSED_MAX * self.cluster.heartbeat_ms() as u32 / HEARTBEAT_MS as u32,
            Evidence::Silent => SILENT_MAX * self.cluster.heartbeat_ms() as u32 / HEARTBEAT_MS as u32,
        };
        detection + self.cluster.message_max() * MESSAGES_MAX + self.cluster.sync_max() * SYNCS_MAX
    }
}
