//! An operator makes random changes of the members at any node, until one member is left. Then its clock steps.

use std::time::Duration;

use holdfast_raft::clock::Clock;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::{ClockStep, ManageError, Node, ProblemKind, Unavailable};
use holdfast_raft::types::NodeId;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;
use tokio::time::sleep;

use super::plans::{any_change, check_change, check_plan, goal};
use super::rest::tick;
use super::{Verdict, World, elapsed, ensure, eventually};
use crate::world::operator::{OPERATORS_HOLD, RETRY_INTERVAL};

/// The number of random changes before the remaining members are removed.
const CHANGES: usize = 12;
/// A lone node follows the first step of its clock after ten seconds, and holds the second, in milliseconds.
const SMALL_STEP_MS: u64 = 60_000;
const LARGE_STEP_MS: u64 = 2 * 3_600_000;
/// The error of a node's time, in milliseconds.
const ERROR_MS: u64 = 100;

impl World {
    pub(super) async fn shrink(&self, rng: &mut SmallRng) -> Verdict {
        let ids = || self.members().map(|(_, members)| Vec::from_iter(members.iter().map(|(id, _)| *id)));
        for _ in 0..CHANGES {
            let Some(ids) = ids() else { break };
            let change = any_change(rng, &ids);
            self.request(rng, &ids, change).await?;
        }
        for _ in 1..self.env.members.count() {
            let remove_one = async || {
                let ids = ids().ok_or("there is no leader")?;
                let change = Change::Remove { node_id: *ids.choose(rng).ok_or("there is no member")? };
                ensure!(ids.len() == 1 || self.request(rng, &ids, change).await?, "none of {ids:?} can be removed");
                Ok(())
            };
            eventually(remove_one).await?;
        }
        let lone = self.leader().ok_or("the last member does not lead")?;
        let removed = Vec::from_iter(self.statuses().into_iter().filter(|(number, _)| *number != lone));
        let are_known = async || {
            let former = self.ask(lone, |node| async move { node.running_former_members() }).await?;
            ensure!(former.len() == removed.len(), "n{lone} finds the former members {former:?}");
            for (number, status) in &removed {
                let asked = self.ask(*number, |node| async move { (node.propose(tick()).await, node.readiness()) });
                let (response, readiness) = asked.await?;
                let is_out = response == Err(Unavailable::Removed) && !readiness.member;
                ensure!(is_out && former.contains_key(&status.node_id), "the removed n{number} has {response:?}");
            }
            Ok(())
        };
        eventually(are_known).await?;
        removed.iter().for_each(|(number, _)| self.crash(*number, OPERATORS_HOLD, false));
        Ok(())
    }

    /// Plans a change at one of the `members`, requests it, and returns whether it was made.
    async fn request(&self, rng: &mut SmallRng, members: &[NodeId], change: Change) -> Result<bool, String> {
        let numbers = Vec::from_iter(self.statuses().into_iter().filter(|(_, it)| members.contains(&it.node_id)));
        let (number, is_outdated) = (numbers.choose(rng).ok_or("no member runs")?.0, rng.random_ratio(1, 8));
        let (asked, from) = (change.clone(), self.consensus.lock().last_committed_membership());
        let request = |node: Node| async move {
            let plan = node.plan(Some(asked.clone())).await.ok()?;
            let basis = Some(if is_outdated { plan.basis.wrapping_sub(1) } else { plan.basis });
            let mut drained = None;
            if let Change::Remove { node_id } = asked
                && plan.refusal.is_none()
                && !is_outdated
            {
                let wait = node.drain_member(node_id).await;
                let problems = node.health().await.problems;
                let is_listed = problems.iter().any(|it| (it.node_id, it.kind) == (node_id, ProblemKind::Draining));
                drained = Some(is_listed && wait.as_millis() == u128::from(node.settings().drain_ms));
            }
            Some((node.change(asked, basis).await, plan, drained))
        };
        let Ok(Some((response, plan, drained))) = self.ask(number, request).await else {
            sleep(RETRY_INTERVAL).await;
            return Ok(false);
        };
        self.env.trace.note(format_args!("operator requests {change:?} at n{number}: {response:?}"));
        self.judge("changes", check_plan(&plan));
        ensure!(drained != Some(false), "the member does not drain before {change:?}");
        // A transfer does not depend on the members' entry.
        if let Change::Transfer { to } = change {
            let leads = self.env.live.lock().values().any(|node| node.status().node_id == to && node.stats().leads);
            ensure!(leads || response.is_err(), "{change:?} is acknowledged, and that node does not lead");
            return Ok(response.is_ok());
        }
        let is_right = match &response {
            Ok(()) => !is_outdated && goal(&plan).is_some(),
            Err(ManageError::Refused(refusal)) if is_outdated => {
                matches!(refusal, ChangeRefusal::Outdated | ChangeRefusal::InProgress)
            }
            Err(_) => true,
        };
        self.judge("changes", is_right.then_some(()).ok_or_else(|| format!("{response:?} responds to {plan:?}")));
        if response.is_ok() {
            let committed = self.consensus.lock().memberships_since(from);
            self.judge("changes", check_change(&change, &committed));
        }
        Ok(response.is_ok())
    }

    /// Checks that the last node follows a small step of its clock late, and a large one only once it is accepted.
    pub(super) async fn step_lone_clock(&self, is_large: bool) -> Verdict {
        let number = self.leader().ok_or("the last member does not lead")?;
        let (clock, interval) = (&self.env.machines[&number].clock, self.env.settings.clock_interval_ms);
        let look =
            async || self.ask(number, |node| async move { (node.agreed_time_ms(), node.held_clock_step()) }).await;
        let (began_ms, began) = (look().await?.0, elapsed());
        if self.ledger_ms() > began_ms {
            // Wrong clocks have taken ledger time ahead, and a restart continues from there.
            return Ok(());
        }
        let expect = async |ahead_ms: u64, is_held: bool, when: &str| {
            let (time_ms, held) = look().await?;
            let expected_ms = began_ms + (elapsed() - began).as_millis() as u64 + ahead_ms;
            let is_right = time_ms.abs_diff(expected_ms) <= ERROR_MS && held.is_some() == is_held;
            ensure!(is_right, "{when}, the lone n{number} has the time {time_ms}, not {expected_ms}, and {held:?}");
            Ok::<_, String>(held)
        };
        clock.jump(began_ms as i64 - clock.wall_ms() as i64);
        sleep(Duration::from_millis(2 * interval)).await;
        clock.jump(if is_large { LARGE_STEP_MS } else { SMALL_STEP_MS } as i64);
        sleep(Duration::from_millis(if is_large { 2 * interval } else { 9_000 })).await;
        expect(0, is_large, "after a step of its clock").await?;
        if !is_large {
            sleep(Duration::from_secs(2)).await;
            return expect(SMALL_STEP_MS, false, "long after a small step").await.map(drop);
        }
        self.crash(number, OPERATORS_HOLD, true);
        self.recover(number, OPERATORS_HOLD);
        eventually(async || expect(0, true, "after a restart").await.map(drop)).await?;
        let step = expect(0, true, "after a restart").await?.ok_or("no step is held")?;
        for (wall_ms, is_meant) in [(step.wall_ms + SMALL_STEP_MS, false), (step.wall_ms, true)] {
            let accept = |node: Node| async move { node.accept_clock_step(ClockStep { wall_ms, ..step }).await };
            ensure!(self.ask(number, accept).await? == is_meant, "n{number} takes {wall_ms} wrongly for {step:?}");
        }
        expect(LARGE_STEP_MS, false, "once the step is accepted").await.map(drop)
    }
}
