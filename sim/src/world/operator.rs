//! The operator replaces machines that have lost their data, and takes nodes out of the cluster.
//!
//! The operator works on a separate machine and asks the leader over the network, with retries, because responses get
//! lost. They read the result from the leader's list of members, not from the response.

use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::clock::Clock;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::ManageError;
use holdfast_raft::types::NodeId;
use madsim::net::Endpoint;
use tokio::time::sleep;

use super::clocks::{EPOCH_MS, elapsed};
use super::members::http_addr;
use super::plans::check_change;
use super::rpc::{Manage, RaiseVersion};
use super::{World, outside};

/// How long the operator waits for a response.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
pub(super) const RETRY_INTERVAL: Duration = Duration::from_millis(300);
/// How long the operator takes to notice that a machine has stopped.
pub(super) const NOTICED_AFTER: Duration = Duration::from_millis(1_000);
/// The time within which a stopped relay looks again.
const RELAY_LOOKED_AFTER: Duration = Duration::from_millis(4_000);
/// How long the operator watches a machine that came back with an old data directory.
const WATCHED_FOR: Duration = Duration::from_millis(2_000);
/// The id under which the operator keeps a machine down, in place of a fault's.
pub(super) const OPERATORS_HOLD: u32 = u32::MAX;

impl World {
    /// Starts work of the operator, without waiting for it.
    pub fn operate(self: &Arc<World>, doing: impl Future<Output = ()> + Send + 'static) {
        outside().spawn(doing);
    }

    /// The same for work on this cluster's data or members, which a restore ends.
    pub(super) fn maintain(&self, doing: impl Future<Output = ()> + Send + 'static) {
        let maintenance = &mut self.records.lock().maintenance;
        maintenance.retain(|task| !task.is_finished());
        maintenance.push(outside().spawn(doing));
    }

    /// Gives a machine that has lost its data an empty disk and lets it join again. Its former node is removed: under
    /// odd seeds by the leader, because the new one joins in its place.
    pub async fn replace(self: Arc<World>, number: u32) {
        let Some(old) = self.begin_replacing(number) else { return };
        sleep(NOTICED_AFTER).await;
        self.env.trace.note(format_args!("operator replaces n{number}, node {old}"));
        let is_left_to_leader = self.env.seed % 2 == 1;
        *self.env.machines[&number].in_place_of.lock() = is_left_to_leader.then_some(old);
        self.empty(number);
        let is_gone = |(_, members): (u32, Vec<(NodeId, bool)>)| members.iter().all(|(id, _)| *id != old);
        while is_left_to_leader && !self.members().is_some_and(is_gone) {
            sleep(RETRY_INTERVAL).await;
        }
        self.expel(old).await;
        self.end_replacing(number);
    }

    /// Takes a machine out of the cluster, and brings it back at `ends` with an empty disk. If it `returns`, it comes
    /// with its old data directory first.
    pub async fn take_out(self: Arc<World>, number: u32, fault: u32, returns: bool, ends: Duration) {
        let Some(old) = self.take_loss(fault).then(|| self.begin_replacing(number)).flatten() else { return };
        self.expel(old).await;
        self.env.trace.note(format_args!("operator has taken out n{number}, node {old}"));
        self.crash(number, OPERATORS_HOLD, false);
        if !returns {
            self.wipe(number);
        }
        sleep(ends.saturating_sub(elapsed())).await;
        self.bring_back(number, OPERATORS_HOLD);
        if returns {
            sleep(WATCHED_FOR).await;
            self.empty(number);
        }
        self.end_replacing(number);
    }

    /// Starts a new machine with an empty disk.
    pub fn arrive(&self, number: u32) {
        self.env.trace.note(format_args!("n{number} arrives"));
        self.env.members.arrive(number);
        self.records.lock().is_whole = false;
        self.empty(number);
    }

    /// Takes a machine out of the cluster for good, once all are up and enough remain.
    pub async fn depart(self: Arc<World>, number: u32) {
        while self.env.members.count() > 1 && !self.is_safe_to_lose() {
            sleep(RETRY_INTERVAL).await;
        }
        self.records.lock().is_whole = false;
        let Some(old) = self.begin_replacing(number) else { return };
        self.expel(old).await;
        self.env.trace.note(format_args!("operator has taken out n{number}, node {old}, for good"));
        self.env.members.depart(number);
        self.empty(number);
        self.end_replacing(number);
    }

    /// Does what the manual leaves to the operator of a healed cluster. All other work has to end by itself.
    /// Returns whether the cluster `is_done`.
    pub fn attend_until(self: &Arc<World>, is_done: impl Fn(&World) -> bool) -> bool {
        self.promote_last_learner();
        self.meet();
        if self.awaits_raise() && !std::mem::replace(&mut self.records.lock().is_changing, true) {
            let world = self.clone();
            self.maintain(async move {
                world.clone().raise_version(elapsed() + RETRY_INTERVAL).await;
                world.records.lock().is_changing = false;
            });
        }
        is_done(self)
    }

    /// Promotes the one learner of a cluster that has shrunk to an even number of machines, which the leader leaves to
    /// its operator.
    fn promote_last_learner(self: &Arc<World>) {
        let Some((leader, members)) = self.members() else { return };
        let (machines, learners) =
            (self.env.members.count(), Vec::from_iter(members.iter().filter(|(_, votes)| !votes)));
        let is_left = members.len() == machines && machines % 2 == 0 && machines < self.env.settings.voters_target;
        if let [&(node_id, _)] = learners[..]
            && is_left
            && !std::mem::replace(&mut self.records.lock().is_changing, true)
        {
            let world = self.clone();
            self.maintain(async move {
                let asked = world.manage(leader, Change::Promote { node_id }).await;
                world.env.trace.note(format_args!("operator promotes node {node_id}: {asked:?}"));
                sleep(RETRY_INTERVAL).await;
                world.records.lock().is_changing = false;
            });
        }
    }

    /// Watches a machine that runs on an old copy of its data directory, and replaces it if it does not rejoin the
    /// cluster.
    pub async fn watch_old(self: Arc<World>, number: u32) {
        sleep(WATCHED_FOR).await;
        if !self.is_in_place(number) {
            self.replace(number).await;
        }
    }

    /// Raises the cluster's version, with retries until `ends`.
    pub async fn raise_version(self: Arc<World>, ends: Duration) {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let to = self.cluster.founding_version() + 1;
        self.records.lock().wants_raise = true;
        while elapsed() < ends {
            if let Some(leader) = self.leader() {
                let asked = endpoint.call_timeout(http_addr(leader), RaiseVersion(to), RESPONSE_TIMEOUT).await;
                self.env.trace.note(format_args!("operator raises the version: {asked:?}"));
                match asked {
                    Ok(Ok(_)) | Ok(Err(ManageError::Refused(ChangeRefusal::VersionReached { .. }))) => {
                        return self.env.observed.lock().judge("raises", None);
                    }
                    _ => {}
                }
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Removes a stream that has lost events which the ledger has dropped, as its relay requests.
    pub async fn remove_stream(self: Arc<World>, stream: String) {
        sleep(NOTICED_AFTER).await;
        let removed = self.env.broker.remove(&stream).await;
        self.env.trace.note(format_args!("operator removes {stream}: {removed:?}"));
        // The relay repeats its old status until it has looked again.
        sleep(RELAY_LOOKED_AFTER).await;
        self.end_removing(&stream);
    }

    /// Sets clocks that are behind ledger time. If most clocks have gone back, ledger time does not move until they
    /// have caught up. If wrong clocks keep a node from learning the time, all clocks are synchronised.
    pub fn set_clocks(&self) {
        let ledger_ms = self.ledger_ms();
        self.env.observed.lock().clocks_set = true;
        self.env.machines.values().for_each(|machine| machine.clock.catch_up(ledger_ms));
        if self.env.machines.keys().any(|number| self.lacks_time(*number)) {
            let now_ms = ledger_ms.max(EPOCH_MS + elapsed().as_millis() as u64);
            for machine in self.env.machines.values() {
                machine.clock.jump(now_ms as i64 - machine.clock.wall_ms() as i64);
            }
        }
    }

    /// Returns whether a running node has not learned the cluster's time, while some clock disagrees with its own.
    pub(super) fn lacks_time(&self, number: u32) -> bool {
        let wall_ms = |number| self.env.machines[&number].clock.wall_ms();
        let disagrees = |other: &u32| wall_ms(*other).abs_diff(wall_ms(number)) > self.env.settings.clock_tolerance_ms;
        self.env.live.lock().get(&number).is_some_and(|node| node.agreed_time_ms() == 0)
            && self.env.machines.keys().any(disagrees)
    }

    /// Sends a change to a machine once, and returns the response if there is one.
    pub async fn manage(&self, number: u32, change: Change) -> Option<Result<(), ManageError>> {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let from = self.consensus.lock().last_committed_membership();
        let response = endpoint.call_timeout(http_addr(number), Manage(change.clone()), RESPONSE_TIMEOUT).await.ok()?;
        if response.is_ok() {
            let committed = self.consensus.lock().memberships_since(from);
            self.judge("changes", check_change(&change, &committed));
        }
        Some(response)
    }

    /// Asks until no leader has this node as a member. A leader first hands over its leadership.
    pub async fn expel(&self, node_id: NodeId) {
        loop {
            let (leader, members) = match self.members() {
                Some((leader, members)) if members.iter().any(|(id, _)| *id == node_id) => (leader, members),
                Some(_) => return,
                None => {
                    sleep(RETRY_INTERVAL).await;
                    continue;
                }
            };
            let leads = self.node_id(leader) == Some(node_id);
            let heir = members.iter().find(|(id, votes)| *votes && *id != node_id && self.is_live(*id));
            match (leads, heir) {
                (true, Some((heir, _))) => {
                    let asked = self.manage(leader, Change::Transfer { to: *heir }).await;
                    self.env.trace.note(format_args!("operator hands over to node {heir}: {asked:?}"));
                }
                (true, None) => {}
                (false, _) => {
                    let asked = self.manage(leader, Change::Remove { node_id }).await;
                    self.env.trace.note(format_args!("operator removes node {node_id}: {asked:?}"));
                }
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Begins an operator's work on a machine, and returns its node id. `None` if an operator already works on it.
    pub fn begin_replacing(&self, number: u32) -> Option<NodeId> {
        let mut records = self.records.lock();
        let old = records.ids.get(&number).copied()?;
        records.replaced.insert(number).then_some(old)
    }

    pub fn end_replacing(&self, number: u32) {
        self.records.lock().replaced.remove(&number);
    }

    /// Restarts the machine with an empty disk.
    pub fn empty(&self, number: u32) {
        self.kill(number, false);
        self.wipe(number);
        self.start_unless_down(number);
    }

    pub fn wipe(&self, number: u32) {
        self.env.machines[&number].disk().wipe(&[]);
        let mut records = self.records.lock();
        records.harmed.remove(&number);
        records.stale.remove(&number);
        records.rejected.remove(&number);
        records.purged.remove(&number);
    }

    /// Releases a machine that a fault took down. It continues with the current content of its disk.
    pub fn bring_back(&self, number: u32, fault: u32) {
        if !self.env.machines[&number].disk().paths().is_empty() {
            self.records.lock().stale.insert(number);
        }
        self.recover(number, fault);
    }
}
