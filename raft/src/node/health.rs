//! The list of problems: what an operator has to know of until it ends.
//!
//! Each node knows its own. Any member collects those of all for `cluster status`, the pages and `/healthz`.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use openraft::type_config::TypeConfigExt;

use super::condition::Fitness;
use super::problem::{Health, MisdirectedCall, Problem, ProblemKind};
use super::start::{self, FIRST_NODE_ID};
use super::{Core, Node, Unavailable};
use crate::format;
use crate::membership_plan::View;
use crate::network::message::method;
use crate::session::{Hello, Lane};
use crate::types::{NodeId, NodeRecord, TypeConfig};

/// Another cluster's leader calls several times a second. After this silence it has given up, in milliseconds.
const MISDIRECTED_FOR_MS: u64 = 10_000;
/// The body of a request for the problems. Without one, release 0.7.0 leaves out the node's fitness.
const WITH_FITNESS: &[u8] = &[1];

/// A member's response to the request for its problems.
struct Report {
    problems: Vec<Problem>,
    fitness: Fitness,
    round_trip: Duration,
}

impl Node {
    /// Returns the problems that this node knows of.
    pub fn problems(&self) -> Vec<Problem> {
        self.core().problems()
    }

    /// Sets or clears a problem that the node's owner has found. With [`ProblemKind::RolledBack`], it takes no writes.
    pub fn report_problem(&self, kind: ProblemKind, message: Option<String>) {
        let mut reported = self.core().reported.lock().expect("no holder of this panics");
        reported.retain(|problem| problem.kind != kind);
        reported.extend(message.map(|message| Problem { node_id: self.core().node_id(), kind, message }));
    }

    /// Queries all members for their problems. It needs no leader.
    pub async fn health(&self) -> Health {
        let core = self.core();
        let (others, timeout) = (core.others(), core.settings.election_max() * 2);
        let reports = others.iter().map(|(id, record)| core.report_of(*id, record, timeout));
        let mut health = Health { problems: core.problems(), ..Health::default() };
        for ((id, _), report) in others.iter().zip(join_all(reports).await) {
            if let Some(Report { problems, round_trip, .. }) = report {
                health.problems.extend(problems);
                health.round_trip_ms.insert(*id, round_trip.as_millis() as u64);
            }
        }
        // A disk that hangs explains why its node receives no entries.
        let hung: Vec<_> =
            health.problems.iter().filter(|it| it.kind == ProblemKind::DiskHangs).map(|it| it.node_id).collect();
        health.problems.retain(|it| it.kind != ProblemKind::ReplicationStalls || !hung.contains(&it.node_id));
        // A rollback concerns the whole cluster, and its advice must be followed only once.
        let first = health.problems.iter().filter(|it| it.kind == ProblemKind::RolledBack).map(|it| it.node_id).min();
        health.problems.retain(|it| it.kind != ProblemKind::RolledBack || Some(it.node_id) == first);
        let listed: Vec<_> = health.problems.iter().map(|it| it.kind).collect();
        health.problems.retain(|it| !it.kind.causes().iter().any(|cause| listed.contains(cause)));
        health
    }
}

impl Core {
    /// Fails like [`check_running`](Core::check_running), and also where a client is better off at another node.
    pub(super) fn check_serving(&self) -> Result<(), Unavailable> {
        self.check_running()?;
        let has_others = || !self.others().is_empty();
        match self.is_rolled_back() || self.misdirected().is_some() || self.watchdog.stall().is_some() && has_others() {
            true => Err(Unavailable::NoLeader),
            false => Ok(()),
        }
    }

    /// Returns whether the node's owner has found that it lacks committed writes.
    pub(crate) fn is_rolled_back(&self) -> bool {
        self.reported.lock().expect("no holder of this panics").iter().any(|it| it.kind == ProblemKind::RolledBack)
    }

    /// Notes a greeting that is meant for another data directory at this address.
    ///
    /// It matters only to a cluster that has just begun: a lone founder without an order. That is what `--bootstrap`
    /// makes of a member whose disk was emptied. No stranger can take an established shop out of service.
    pub(super) fn note_misdirected(&self, hello: &Hello) {
        // A node that looks for itself, such as a restored one at its backup's address, misses no member.
        if hello.node_id == hello.expected_node_id {
            return;
        }
        let has_no_orders = || self.state().is_ok_and(|state| state.with_state(|state| state.meta().orders == 0));
        if self.misdirected().is_some()
            || self.node_id() == FIRST_NODE_ID && self.others().is_empty() && has_no_orders()
        {
            let (cluster_id, node_id, at_ms) = (hello.cluster_id, hello.expected_node_id, self.guard.monotonic_ms());
            *self.misdirected.lock().expect("no holder of this panics") =
                Some(MisdirectedCall { cluster_id, node_id, at_ms });
        }
    }

    pub(super) fn misdirected(&self) -> Option<MisdirectedCall> {
        let misdirected = *self.misdirected.lock().expect("no holder of this panics");
        misdirected
            .filter(|misdirected| self.guard.monotonic_ms().saturating_sub(misdirected.at_ms) < MISDIRECTED_FOR_MS)
    }

    pub(super) fn problems(&self) -> Vec<Problem> {
        let own = self.node_id();
        let mut problems = self.reported.lock().expect("no holder of this panics").clone();
        if let Some(stall) = self.watchdog.stall() {
            let message = format!("its disk hangs: {stall}; check the device");
            problems.push(Problem { node_id: own, kind: ProblemKind::DiskHangs, message });
        }
        if let Some(MisdirectedCall { cluster_id, node_id, .. }) = self.misdirected() {
            let message = format!(
                "it has begun a new cluster at {}, where cluster {cluster_id:032x} looks for its node {node_id}, and \
                 does not serve. If this is that node on an emptied disk: stop it, empty its data directory, start it \
                 without --bootstrap, and run `holdfast cluster add ADDR --in-place-of {node_id}`. Otherwise remove \
                 node {node_id} from that cluster",
                self.record.peer_addr
            );
            problems.push(Problem { node_id: own, kind: ProblemKind::SecondCluster, message });
        }
        for (node_id, failure) in self.links.snapshot_failures.all() {
            if self.leads() && failure.term == self.metrics().current_term && self.record_of(node_id).is_some() {
                let (attempts, reason) = (failure.attempts, failure.reason);
                let message = format!("the leader's snapshot has not arrived (attempt {attempts}): {reason}");
                problems.push(Problem { node_id, kind: ProblemKind::SnapshotFails, message });
            }
        }
        for (node_id, _) in self.laggards().into_iter().filter(|(_, condition)| condition.is_stalled) {
            if !problems.iter().any(|problem| problem.node_id == node_id) {
                let message = format!(
                    "it responds to the leader, node {own}, but receives no entries, and is no spare; check its disk, \
                     and that the link between them carries large packets (MTU)"
                );
                problems.push(Problem { node_id, kind: ProblemKind::ReplicationStalls, message });
            }
        }
        let draining = (self.is_draining() && !self.links.is_removed())
            .then(|| "it is stopping, or about to be removed, and is no spare".to_string());
        let stepped_down = self.stalls.stepped_down().map(|(ago, _)| {
            format!(
                "it stepped down as leader {} s ago, because its heartbeats passed and its entries did not; check that \
                 its links carry large packets (MTU), and the disks of the others",
                ago.as_secs()
            )
        });
        let of_this_node = [
            (ProblemKind::Draining, draining),
            (ProblemKind::SteppedDown, stepped_down),
            (ProblemKind::ElectionsFail, self.links.elections.failures()),
            (ProblemKind::MoveUnconfirmed, self.unconfirmed_move()),
            (ProblemKind::ClockOff, self.disagreeing_clocks()),
        ];
        for (kind, message) in of_this_node {
            problems.extend(message.map(|message| Problem { node_id: own, kind, message }));
        }
        problems
    }

    /// Requests a member's report.
    async fn report_of(&self, id: NodeId, record: &NodeRecord, timeout: Duration) -> Option<Report> {
        let query = async {
            let session = self.links.session(id, record, Lane::Control).await.ok()?;
            let sent = TypeConfig::now();
            let response = self.links.within(&session, timeout, session.call(method::PROBLEMS, WITH_FITNESS)).await;
            let (problems, fitness) = format::decode(&response.ok()?).ok()?;
            Some(Report { problems, fitness, round_trip: TypeConfig::now() - sent })
        };
        TypeConfig::timeout(timeout, query).await.ok()?
    }

    /// Adds what the members report of themselves: their problems, and whether they could serve as the leader. One whose
    /// disk hangs is not live: it may respond to heartbeats, but stores nothing.
    pub(super) async fn with_reports(&self, mut view: View) -> View {
        let (own, reference) = (self.node_id(), self.reference());
        let timeout = Duration::from_millis(self.settings.election_min_ms);
        let others = view.nodes.iter().filter(|(id, _)| **id != own && view.live.contains(id));
        let reports = others.map(|(id, record)| async move { (*id, self.report_of(*id, record, timeout).await) });
        let reports = join_all(reports).await;
        let mut problems = self.problems();
        view.conditions.insert(own, self.own_condition());
        for (id, report) in reports {
            let known = view.conditions.entry(id).or_default();
            known.is_silent = report.is_none();
            let Some(report) = report else { continue };
            problems.extend(report.problems);
            *known = report.fitness.added_to(*known, reference);
        }
        for Problem { node_id, kind, .. } in problems {
            if kind == ProblemKind::DiskHangs {
                view.live.remove(&node_id);
            } else if kind == ProblemKind::Draining {
                view.conditions.entry(node_id).or_default().is_draining = true;
            }
        }
        view
    }
}

/// Keeps the metric of the problems and the delay of campaigns current, and transfers leadership away from a disk that hangs.
pub(super) async fn watch(core: Arc<Core>) {
    let (mut was_sought, mut stalled) = (false, Vec::new());
    let mut lacked_time = false;
    loop {
        core.note_arrears();
        core.pace_campaigns();
        let problems = core.problems();
        let of_kind = |kind: ProblemKind| problems.iter().filter(move |problem| problem.kind == kind);
        for kind in ProblemKind::ALL {
            metrics::gauge!("holdfast_problems", "kind" => kind.name()).set(of_kind(kind).count() as f64);
        }
        for problem in of_kind(ProblemKind::ReplicationStalls).filter(|problem| !stalled.contains(&problem.node_id)) {
            tracing::warn!(node_id = problem.node_id, "a member makes no progress: {}", problem.message);
        }
        stalled = of_kind(ProblemKind::ReplicationStalls).map(|problem| problem.node_id).collect();
        let clocks = of_kind(ProblemKind::ClockOff).next().filter(|_| !core.guard.has_time());
        if let Some(problem) = clocks.filter(|_| !lacked_time) {
            tracing::error!("{}", problem.message);
        }
        lacked_time = clocks.is_some();
        // The other kinds are logged where they occur.
        let misdirected = of_kind(ProblemKind::SecondCluster).next();
        match (was_sought, misdirected) {
            (false, Some(problem)) => tracing::error!("this node is not ready: {}", problem.message),
            (true, None) => tracing::info!("no other cluster looks for a member at this address any more"),
            _ => {}
        }
        was_sought = misdirected.is_some();
        if core.watchdog.stall().is_some() && core.recent_leader() == Some(core.node_id()) {
            start::yield_leadership(&core).await;
        }
        if !core.sleep(Duration::from_millis(core.settings.housekeeping_interval_ms)).await {
            return;
        }
    }
}
