//! The orderly stop of a node, as by SIGTERM: it drains, hands over, finishes its requests, and stores its state.

use std::sync::Arc;

use holdfast_raft::node::{Consistency, Node, ProblemKind, Unavailable};
use rand::rngs::SmallRng;
use rand::seq::SliceRandom;

use super::directories::check_stopped;
use super::rest::tick;
use super::{Verdict, World, ensure, eventually};
use crate::world::operator::OPERATORS_HOLD;

impl World {
    /// Stops a machine's node. If the cluster has met no other fault, that must interrupt no write.
    pub(in crate::world) async fn stop_in_order(self: Arc<World>, number: u32, fault: u32) {
        let is_first = self.active_faults.lock().kinds.len() == 1 && self.cluster.is_fast();
        let (quiet, unknown) = (self.begin_quiet().filter(|_| is_first), self.env.witness.witnessed().unknown);
        let has_majority = self.statuses().iter().filter(|(_, status)| status.ready).count() > 2;
        let verdict = self.stop(number, has_majority).await;
        if self.is_still_quiet(quiet) && has_majority && self.active_faults.lock().running.contains_key(&fault) {
            let unknown = self.env.witness.witnessed().unknown - unknown;
            let interrupted = (unknown > 0).then(|| format!("the stop of n{number} interrupts {unknown} writes"));
            self.judge("stops", interrupted.map_or(verdict, Err));
        }
        // At the fault's end, a process that has not stopped yet is killed.
        if self.active_faults.lock().running.contains_key(&fault) {
            self.crash(number, fault, true);
        }
    }

    /// Stops a node as its owner does, and checks each step. With `has_heir`, another voter can take over.
    async fn stop(&self, number: u32, has_heir: bool) -> Verdict {
        let stop = |node: Node| async move {
            node.drain_for_stop();
            let drains = !node.status().ready && node.problems().iter().any(|it| it.kind == ProblemKind::Draining);
            let before = node.status();
            node.shutdown().await;
            (drains, before, node.stats().leads, node.propose(tick()).await)
        };
        let (drains, before, leads, response) = self.ask(number, stop).await?;
        ensure!(drains, "n{number} does not report that it drains");
        ensure!(response == Err(Unavailable::Stopping), "n{number} has stopped, and responds with {response:?}");
        let has_led = before.leader == Some(before.node_id);
        let is_followed = self.statuses().iter().any(|(_, it)| it.term > before.term);
        ensure!(!leads && (!has_led || !has_heir || is_followed), "n{number} has stopped without handing over");
        check_stopped(self.env.machines[&number].disk().synced_copy(), before.applied_index).await
    }

    /// Stops one node after the other. A majority must report who is missing, and a minority must not be ready.
    pub(super) async fn stop_all(&self, rng: &mut SmallRng) -> Verdict {
        let mut up = self.env.members.all();
        let quorum = up.len() / 2 + 1;
        up.shuffle(rng);
        while let Some(number) = up.pop() {
            self.stop(number, up.len() >= quorum).await?;
            self.inspect(number);
            self.crash(number, OPERATORS_HOLD, true);
            if up.len() >= quorum {
                eventually(async || self.reports_are_true().await).await?;
            } else if up.len() + 1 == quorum && !up.is_empty() {
                eventually(async || self.lacks_quorum(up[0]).await).await?;
            }
        }
        Ok(())
    }

    async fn lacks_quorum(&self, number: u32) -> Verdict {
        let (status, readiness) = self.ask(number, |node| async move { (node.status(), node.readiness()) }).await?;
        let works = status.ready || readiness.commits || readiness.caught_up;
        // A leader without a quorum still sends heartbeats now and then.
        let is_led = self.statuses().len() == 1 && (readiness.leader || status.leader.is_some());
        ensure!(!works && !is_led, "n{number} has no quorum, and reports {readiness:?}");
        let read = self.ask(number, |node| async move { node.catch_up(Consistency::Linearizable).await }).await?;
        ensure!(read == Err(Unavailable::NoLeader), "n{number} has no quorum, and its read has {read:?}");
        Ok(())
    }
}
