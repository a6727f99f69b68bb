//! The addresses of members that have moved, until the membership contains them.
//!
//! An address is a setting of its node. The membership's record of it changes by an entry of the log, which needs a
//! leader. If most members have moved, nobody can be elected by the old addresses. So a node that has moved, or hears
//! of no leader, sends its address to every member that it can reach. In return it learns the addresses of the others.
//! If all members have moved at once, an operator enters the addresses once. Addresses are hints: the handshake checks
//! the peer's identity on every connection.
//!
//! A node has moved only if it no longer runs at its old address. Otherwise it was started twice, and the process at the
//! new address stops. If nobody could reach the old process, it stops as soon as a member reaches both. Safety depends
//! on neither: `network::counting` keeps the two out of each other's quorums.

use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::planted::{Bug, at_work};
use openraft_rt::WatchReceiver as _;

use super::{Core, JoinRequest, ManageError, Node};
use crate::format;
use crate::membership_plan::{ChangeRefusal, View};
use crate::network::message::{Addresses, LocateMessage, ManageMessage, Relocation, method};
use crate::session::Lane;
use crate::types::{NodeId, NodeRecord};

/// Interval between two exchanges of addresses.
const INTERVAL: Duration = Duration::from_millis(500);
/// Interval between attempts to announce an address.
const ANNOUNCE_INTERVAL: Duration = Duration::from_millis(200);
/// Length limit of an address, in bytes.
pub(super) const ADDRESS_BYTES_MAX: usize = 300;

impl Node {
    /// Records the addresses of other members that have moved. This node passes them on.
    pub fn learn_addresses(&self, addresses: Addresses) {
        self.core().learn_addresses(None, addresses);
    }

    /// Records an operator's word that these members run nowhere else. Their votes and acknowledgements then count at
    /// this node before the new addresses are committed. Writes can be lost if an earlier process still runs, or if a
    /// directory was copied before its process stopped.
    ///
    /// Returns `false` and records nothing if `addresses` has all voters, because those elect the newest log anyway.
    pub fn vouch_for_addresses(&self, addresses: Addresses) -> bool {
        if self.core().raft.voter_ids().all(|id| addresses.contains_key(&id)) {
            return false;
        }
        for (id, addr) in addresses {
            if let Some((_, record)) = self.core().committed_record(id).filter(|(_, record)| record.peer_addr != addr) {
                tracing::warn!(node_id = id, addr, "an operator vouches that a member has left {}", record.peer_addr);
                self.core().links.moved.vouch(id, addr, record.peer_addr);
            }
        }
        true
    }

    /// Returns the address that this node advertises to its peers.
    pub fn advertised_addr(&self) -> &str {
        &self.core().record.peer_addr
    }
}

impl Core {
    /// Returns this node's address, and those of members that have moved.
    pub fn addresses(&self) -> Addresses {
        let mut known = self.links.moved.addresses();
        known.insert(self.node_id(), self.record.peer_addr.clone());
        known
    }

    /// Records the addresses of members. A `peer` is trusted about its own address, and gives only hearsay about
    /// others. `None` is an operator, who is trusted about all.
    pub fn learn_addresses(&self, peer: Option<NodeId>, addresses: Addresses) {
        for (id, addr) in addresses {
            let Some(record) = self.record_of(id).filter(|_| id != self.node_id()) else { continue };
            if !addr.is_empty() && addr.len() <= ADDRESS_BYTES_MAX {
                self.links.moved.note(id, addr, &record.peer_addr, peer.is_none_or(|peer| peer == id));
            }
        }
    }

    /// Returns the log index of the committed membership, and a member's record in it.
    fn committed_record(&self, id: NodeId) -> Option<(u64, NodeRecord)> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let committed = &metrics.committed_membership_config;
        Some((committed.log_id().as_ref()?.index(), committed.membership().get_node(&id)?.clone()))
    }

    /// Returns where the cluster has moved the member `id`, if the process that asks does not know of it.
    pub(super) async fn locate(&self, id: NodeId, caller: LocateMessage) -> Option<Relocation> {
        let (index, record) = self.committed_record(id)?;
        if index <= caller.membership_index || record.peer_addr == caller.peer_addr {
            return None;
        }
        let is_taken = self.links.runs_elsewhere(id, &record, &caller.peer_addr).await;
        Some(Relocation { peer_addr: record.peer_addr, is_taken })
    }

    /// Describes this node's move, while it is not committed and this node cannot work.
    pub(super) fn unconfirmed_move(&self) -> Option<String> {
        (!self.links.is_self_confirmed() && !self.commits()).then(|| {
            format!(
                "it has moved to {}, and counts only once all voters, or a majority without it, have agreed. Start the \
                 missing voters. If they are lost, run `holdfast cluster meet --old-processes-stopped`, but only if \
                 each moved node's earlier process has stopped for good, and its data directory is from after that stop",
                self.record.peer_addr
            )
        })
    }

    /// Checks, as the leader, that the member `id` has left the address in its record for the one in `request`, and that
    /// the move can be committed. Until it is, the member does not count at either address.
    pub(super) async fn check_move(&self, view: &View, id: NodeId, request: &JoinRequest) -> Result<(), ChangeRefusal> {
        let known = &view.nodes[&id];
        let is_this_process = id == self.node_id() && known.peer_addr == self.record.peer_addr;
        let is_twice = is_this_process && !at_work(Bug::AcceptSecondProcess)
            || self.links.runs_elsewhere(id, known, &request.peer_addr).await;
        if !is_twice {
            let view = self.probe_members(view.clone()).await;
            let can_commit = view.has_quorum_without(id)
                || view.voters().iter().all(|voter| *voter == id || view.live.contains(voter))
                || self.links.is_confirmed(id, &request.peer_addr);
            return if can_commit { Ok(()) } else { Err(ChangeRefusal::InProgress) };
        }
        let (running, second) = (known.peer_addr.clone(), request.peer_addr.clone());
        let refusal = ChangeRefusal::StartedTwice { node_id: id, running, second };
        tracing::warn!("{refusal}");
        Err(refusal)
    }

    pub(super) fn others(&self) -> Vec<(NodeId, NodeRecord)> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        membership.nodes().filter(|(id, _)| **id != self.node_id()).map(|(id, record)| (*id, record.clone())).collect()
    }
}

/// Exchanges addresses with the members while that may help, and asks them whether this node was moved.
pub(super) async fn exchange(core: Arc<Core>) {
    let mut is_misplaced = false;
    while core.sleep(INTERVAL).await {
        let is_known = core.record_of(core.node_id()).is_none_or(|known| known.peer_addr == core.record.peer_addr);
        if is_known && !is_misplaced && core.recent_leader().is_some() || core.fatal.latched().is_some() {
            continue;
        }
        let others = core.others();
        let mut asked: FuturesUnordered<_> = others.iter().map(|(id, record)| ask(&core, *id, record)).collect();
        is_misplaced = false;
        while let Some(relocation) = asked.next().await {
            match relocation {
                Some(Relocation { peer_addr, is_taken: true }) => return core.links.started_twice(&peer_addr),
                // This node has come back from that address before it got the entry about it.
                Some(_) => is_misplaced = true,
                None => {}
            }
        }
        if is_misplaced {
            request_move(&core).await;
        }
    }
}

/// Exchanges addresses with one member, and returns where it has this node, if that is elsewhere.
async fn ask(core: &Core, id: NodeId, record: &NodeRecord) -> Option<Relocation> {
    let (own, timeout) = (format::encode(&core.addresses()), core.settings.election_max());
    let response = core.links.call(id, record, Lane::Control, method::ADDRESSES, &own, timeout).await.ok()?;
    core.learn_addresses(Some(id), format::decode(&response).ok()?);
    let membership_index = core.metrics().membership_config.log_id().as_ref()?.index();
    let own = format::encode(&LocateMessage { peer_addr: core.record.peer_addr.clone(), membership_index });
    // The member first tries to reach the other process.
    let timeout = timeout + core.settings.connect_timeout() * 2;
    let response = core.links.call(id, record, Lane::Control, method::LOCATE, &own, timeout).await.ok()?;
    format::decode::<Option<Relocation>>(&response).ok()?.filter(|_| !at_work(Bug::CountAnyProcess))
}

/// Announces this node's addresses to the cluster whenever the membership has others.
pub(super) async fn announce(core: Arc<Core>) {
    while core.sleep(ANNOUNCE_INTERVAL).await && core.fatal.latched().is_none() {
        let Some(known) = core.record_of(core.node_id()) else { continue };
        if (&known.peer_addr, &known.http_addr) != (&core.record.peer_addr, &core.record.http_addr) {
            request_move(&core).await;
        }
    }
}

/// Asks the leader to record this node's addresses. Stops this process if another one runs as its member.
async fn request_move(core: &Core) {
    let Some(known) = core.record_of(core.node_id()).filter(|_| !core.links.is_removed()) else { return };
    let request = JoinRequest {
        instance: core.instance,
        peer_addr: core.record.peer_addr.clone(),
        http_addr: core.record.http_addr.clone(),
        intent: known.intent,
        versions: core.versions,
    };
    match core.manage(ManageMessage::Admit(request)).await {
        Ok(_) => {}
        Err(ManageError::Refused(ChangeRefusal::StartedTwice { running, .. })) => core.links.started_twice(&running),
        Err(error) => match core.unconfirmed_move() {
            Some(problem) => tracing::warn!(%error, "this node is not ready: {problem}"),
            None => tracing::info!(%error, "this node's new address is not known to the cluster yet"),
        },
    }
}
