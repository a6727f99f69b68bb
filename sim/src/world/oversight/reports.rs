//! The check that nodes report the truth: their problems during the faults, and the state of their members afterwards.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_raft::clock::Clock;
use holdfast_raft::membership_plan::{Change, ChangeRefusal, Plan};
use holdfast_raft::node::{Node, NodeStats, Problem, ProblemKind, Status};
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::plans::{any_change, check_plan, goal};
use super::{Verdict, World, elapsed, ensure};
use crate::random::stream;
use crate::schedule::FaultKind;

/// The interval at which the operator asks one node for the cluster's problems, and for a plan.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// The time within which a disk that hangs is listed, and a link that loses large frames, with the usual heartbeat.
const HUNG_LISTED_AFTER: Duration = Duration::from_secs(5);
const STALL_LISTED_AFTER: Duration = Duration::from_secs(9);

/// Checks that a problem has a cause among the kinds of faults that have `begun`.
fn check_cause(problem: &Problem, begun: &BTreeSet<&str>) -> Verdict {
    let causes: &[&str] = match problem.kind {
        ProblemKind::DiskHangs => &["hung_disk", "slow_disk", "slow_failover", "pause"],
        ProblemKind::Draining => &["stop"],
        ProblemKind::MoveUnconfirmed => &["move", "copy", "start_twice", "copy_behind_partition"],
        ProblemKind::SecondCluster => &[],
        _ if begun.is_empty() => &[],
        _ => return Ok(()),
    };
    ensure!(causes.iter().any(|kind| begun.contains(kind)), "no fault explains {problem:?}");
    Ok(())
}

impl World {
    /// Asks one node after the other until `ends`.
    pub fn look_at_nodes(self: &Arc<World>, ends: Duration) {
        let world = self.clone();
        self.operate(async move {
            let (mut rng, mut number, mut first_seen) = (stream(world.env.seed, "looks"), 0, None);
            while elapsed() + LOOK_INTERVAL < ends {
                sleep(LOOK_INTERVAL).await;
                number = world.env.members.next(number);
                let Some((leader, members)) = world.members() else { continue };
                let change = any_change(&mut rng, &Vec::from_iter(members.iter().map(|(id, _)| *id)));
                let troubled = world.first_trouble().and_then(|(id, kinds, after)| {
                    (*first_seen.get_or_insert_with(elapsed) + after < elapsed()).then_some((id, kinds))
                });
                // A forwarded plan can be a large frame.
                let is_narrow = world.active_faults.lock().kinds.contains("large_frames_lost");
                world.operate(world.clone().look_at(if is_narrow { leader } else { number }, change, troubled));
            }
        });
    }

    /// Returns the node that the run's only fault still harms, the problems that say so, and their delay.
    fn first_trouble(&self) -> Option<(NodeId, &'static [ProblemKind], Duration)> {
        use ProblemKind::{DiskHangs, ReplicationStalls, SnapshotFails, SteppedDown};
        let (what, target) = {
            let faults = self.active_faults.lock();
            faults.running.values().next().filter(|_| faults.begun == 1)?.clone()
        };
        let id = self.node_id(target?).filter(|_| self.cluster.is_fast() && self.env.members.count() == 3)?;
        match what {
            FaultKind::HungDisk { .. } => Some((id, &[DiskHangs], HUNG_LISTED_AFTER)),
            FaultKind::LargeFramesLost { .. } => {
                Some((id, &[ReplicationStalls, SnapshotFails, SteppedDown], STALL_LISTED_AFTER))
            }
            _ => None,
        }
    }

    async fn look_at(
        self: Arc<World>,
        number: u32,
        change: Change,
        troubled: Option<(NodeId, &'static [ProblemKind])>,
    ) {
        let change = troubled.map_or(change, |(to, _)| Change::Transfer { to });
        let asked = self.ask(number, |node| async move { (node.health().await, node.plan(Some(change)).await) });
        let Ok((health, plan)) = asked.await else { return };
        let begun = self.active_faults.lock().kinds.clone();
        self.judge("reports", health.problems.iter().try_for_each(|problem| check_cause(problem, &begun)));
        plan.iter().for_each(|plan| self.judge("changes", check_plan(plan)));
        let Some((id, kinds)) = troubled.filter(|_| self.first_trouble().is_some()) else { return };
        let judge = || {
            let mut own = health.problems.iter().filter(|it| it.node_id == id).peekable();
            ensure!(own.peek().is_some() && own.all(|it| kinds.contains(&it.kind)), "node {id} has {health:?}");
            // Its successor needs a while to find that a former leader gets no entries.
            let may_lead = health.problems.iter().any(|it| it.kind == ProblemKind::SteppedDown);
            ensure!(may_lead || !plan.is_ok_and(|plan| plan.refusal.is_none()), "the troubled node {id} may lead");
            Ok(())
        };
        self.judge("reports", judge());
    }

    /// Checks what each node reports of an idle cluster, in which a majority is up and has no fault.
    pub(super) async fn reports_are_true(&self) -> Verdict {
        let (leader, members) = self.members().ok_or("there is no leader")?;
        let all: BTreeSet<NodeId> = members.iter().map(|(id, _)| *id).collect();
        let statuses = self.statuses();
        let up: BTreeSet<NodeId> = statuses.iter().map(|(_, status)| status.node_id).collect();
        let leader = self.node_id(leader).ok_or("the leader has no id")?;
        let (rng, had_faults) = (&mut stream(self.env.seed, "plans"), self.active_faults.lock().begun > 0);
        // A spare depends on the probes of all nodes.
        for (number, _) in &statuses {
            let failures = self.ask(*number, |node| async move { node.probe_links().await }).await?;
            ensure!(failures.keys().eq(all.difference(&up)), "n{number} finds the broken links {failures:?}");
        }
        for (number, status) in &statuses {
            let (own, others) = (status.node_id, &up - &BTreeSet::from([status.node_id]));
            ensure!(status.ready && status.leader == Some(leader), "n{number} has {status:?}");
            let subject = *all.difference(&up).next().unwrap_or(&leader);
            let changes = [(); 4].map(|()| any_change(rng, &Vec::from_iter(all.iter().copied())));
            let ask = |node: Node| async move {
                let plans = join_all(changes.map(|change| node.plan(Some(change)))).await;
                let members = (node.health().await, node.progress().await, node.members_that_reach(subject).await);
                let links = (node.spares().await, node.backup_stores().await);
                (node.stats(), members, links, plans, node.plan_raise(None).await)
            };
            let (stats, (health, progress, reaching), (spares, stores), plans, raise) = self.ask(*number, ask).await?;
            // A leader that has stepped down lists that for five minutes.
            let is_well = health.problems.iter().all(|it| it.kind == ProblemKind::SteppedDown && had_faults);
            ensure!(is_well && health.round_trip_ms.keys().eq(&others), "n{number} finds {health:?}");
            // With frequent ticks and slow disks, an entry is nearly always on its way.
            let is_level = |lag: &u64| *lag <= u64::from(!self.ticks_rarely());
            let is_right = progress.as_ref().is_ok_and(|it| {
                (it.leader, &it.live) == (leader, &up)
                    && up.iter().all(|id| it.lag_entries.get(id).is_some_and(is_level))
            });
            ensure!(is_right, "n{number} finds {progress:?}");
            let reach = up.iter().filter(|id| all == up && (**id != subject || own == subject));
            ensure!(reaching.iter().eq(reach), "n{number} finds that {reaching:?} reach node {subject}");
            let links = spares.iter().map(|it| (it.part.as_str(), it.has_spare));
            ensure!(links.eq((all.len() > 1).then_some(("links", true))), "n{number} finds {spares:?}");
            let has_store = self.env.archive_interval.is_some();
            ensure!(stores.keys().eq(&others) && stores.values().all(|it| *it == has_store), "n{number}: {stores:?}");
            let followers = all.iter().filter(|id| own == leader && **id != own);
            let is_right = stats.leads == (own == leader) && stats.lag_entries.keys().eq(followers);
            ensure!(is_right && stats.fault.is_none() && stats.expiry_lag_ms == 0, "n{number} has {stats:?}");
            self.check_clocks_of(*number, &stats, &statuses).await?;
            let raise = raise.map_err(|error| format!("n{number} has no plan of a raise: {error}"))?;
            let knows = |(_, it): &(u32, Status)| it.build.versions.contains(raise.to);
            let may_raise = all == up && raise.to > status.version && statuses.iter().all(knows);
            ensure!(raise.refusal.is_none() == may_raise, "n{number} finds {raise:?}");
            for plan in plans {
                check_idle_plan(&plan.map_err(|error| format!("n{number} has no plan: {error}"))?, &up)?;
            }
        }
        Ok(())
    }

    /// Checks that a node knows the others' clocks, and follows a majority of them that agrees.
    async fn check_clocks_of(&self, number: u32, stats: &NodeStats, statuses: &[(u32, Status)]) -> Verdict {
        let (settings, message_ms) = (&self.env.settings, self.cluster.message_max().as_millis() as u64 + 5);
        if 2 * message_ms >= settings.clock_interval_ms {
            // The exchange of clocks gives up on so long a round trip.
            return Ok(());
        }
        let ask = |node: Node| async move { (node.agreed_time_ms() as i64, node.ledger_ahead_ms()) };
        let (agreed_ms, ahead_ms) = self.ask(number, ask).await?;
        let wall_ms = |number: u32| self.env.machines[&number].clock.wall_ms() as i64;
        let is_true = (agreed_ms.max(self.ledger_ms() as i64) - wall_ms(number)).abs_diff(ahead_ms) <= message_ms;
        ensure!(is_true, "n{number} finds ledger time {ahead_ms} ms ahead of its clock");
        for (other, status) in statuses.iter().filter(|(other, _)| *other != number) {
            let (found_ms, true_ms) = (stats.clock_offset_ms.get(&status.node_id), wall_ms(*other) - wall_ms(number));
            let is_true = found_ms.is_some_and(|ms| ms.abs_diff(true_ms) <= message_ms);
            ensure!(is_true, "n{number} finds the clock of n{other} {found_ms:?} ms ahead, not {true_ms}");
            let is_near =
                |(it, _): &&(u32, Status)| wall_ms(*it).abs_diff(wall_ms(*other)) < settings.clock_tolerance_ms;
            let is_majority = 2 * statuses.iter().filter(is_near).count() > status.members.len();
            let follows = agreed_ms.abs_diff(wall_ms(*other)) <= 2 * (settings.clock_tolerance_ms + message_ms);
            ensure!(!is_majority || follows && stats.clock_agreed, "n{number} does not follow most clocks: {stats:?}");
        }
        Ok(())
    }
}

/// Checks the plan of an idle cluster, whose members all vote. If all are `up`, it allows every possible change.
fn check_idle_plan(plan: &Plan, up: &BTreeSet<NodeId>) -> Verdict {
    let is_true = plan.members.iter().all(|it| it.voter && it.live == up.contains(&it.node_id));
    let (voters, quorum) = (plan.members.len(), plan.members.len() / 2 + 1);
    let tolerated = (plan.before.faults_tolerated, plan.before.faults_tolerated_now);
    ensure!(is_true && tolerated == (voters - quorum, up.len() - quorum), "the members are not those of {plan:?}");
    let is_allowed = match plan.refusal {
        None => true,
        Some(ChangeRefusal::InProgress) => false,
        Some(_) => up.len() < voters || goal(plan).is_none(),
    };
    ensure!(is_allowed, "a healthy cluster has {plan:?}");
    check_plan(plan)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_without_its_fault_is_rejected() {
        let problem = |kind| Problem { node_id: 1, kind, message: String::new() };
        assert_eq!(check_cause(&problem(ProblemKind::DiskHangs), &["hung_disk"].into()), Ok(()));
        assert!(check_cause(&problem(ProblemKind::DiskHangs), &["crash"].into()).is_err());
        assert!(check_cause(&problem(ProblemKind::ElectionsFail), &[].into()).is_err());
    }
}
