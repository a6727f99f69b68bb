//! The addresses of members that have moved, until the membership contains them.
//!
//! An address is a setting of its node. The membership's record of it changes by an entry of the log, which needs a
//! leader. If most members have moved, nobody can be elected by the old addresses. So a node that has moved, or hears
//! of no leader, sends its address to every member that it can reach. In return it learns the addresses of the others.
//! If all members have moved at once, an operator enters the addresses once. Addresses are hints: the handshake checks
//! the peer's identity on every connection.
//!
//! A node has moved only if it no longer runs at its old address. Otherwise it was started twice, and the process at the
//! new address stops.

use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::version::Feature;
use openraft_rt::WatchReceiver as _;

use super::{Core, JoinRequest, ManageError, Node};
use crate::format;
use crate::membership_plan::ChangeRefusal;
use crate::network::message::{Addresses, ManageMessage, method};
use crate::session::Lane;
use crate::types::{NodeId, NodeRecord};

/// Interval between two exchanges of addresses.
const INTERVAL: Duration = Duration::from_millis(500);
/// Interval between attempts to announce an address.
const ANNOUNCE_INTERVAL: Duration = Duration::from_millis(200);
/// Length limit of an address, in bytes.
const ADDRESS_BYTES_MAX: usize = 300;

impl Node {
    /// Records the addresses of other members that have moved. This node passes them on.
    pub fn learn_addresses(&self, addresses: Addresses) {
        self.core().learn_addresses(None, addresses);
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

    /// Checks, as the leader, that the member `id` has left the address in its record for the one in `request`.
    pub(super) async fn check_moved(
        &self,
        id: NodeId,
        known: &NodeRecord,
        request: &JoinRequest,
    ) -> Result<(), ChangeRefusal> {
        if !self.links.runs_elsewhere(id, known, &request.peer_addr).await {
            return Ok(());
        }
        let (running, second) = (known.peer_addr.clone(), request.peer_addr.clone());
        let refusal = ChangeRefusal::StartedTwice { node_id: id, running, second };
        tracing::warn!("{refusal}");
        Err(if Feature::StartedTwiceRejections.enabled(request.versions.max) {
            refusal
        } else {
            ChangeRefusal::InProgress
        })
    }

    pub(super) fn others(&self) -> Vec<(NodeId, NodeRecord)> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        membership.nodes().filter(|(id, _)| **id != self.node_id()).map(|(id, record)| (*id, record.clone())).collect()
    }
}

/// Exchanges addresses with the members, while that may help.
pub(super) async fn exchange(core: Arc<Core>) {
    while core.sleep(INTERVAL).await {
        let is_known = core.record_of(core.node_id()).is_none_or(|known| known.peer_addr == core.record.peer_addr);
        if is_known && core.recent_leader().is_some() || core.fatal.latched().is_some() {
            continue;
        }
        let (own, others) = (format::encode(&core.addresses()), core.others());
        let (core, own) = (&core, &own);
        let mut asked: FuturesUnordered<_> = others
            .iter()
            .map(|(id, record)| async move {
                let timeout = core.settings.election_max();
                let response =
                    core.links.call(*id, record, Lane::Control, method::ADDRESSES, own, timeout).await.ok()?;
                core.learn_addresses(Some(*id), format::decode(&response).ok()?);
                Some(())
            })
            .collect();
        while asked.next().await.is_some() {}
    }
}

/// Announces this node's addresses to the cluster if the membership has others.
pub(super) async fn announce(core: Arc<Core>) {
    while core.sleep(ANNOUNCE_INTERVAL).await && core.fatal.latched().is_none() {
        let Some(known) = core.record_of(core.node_id()) else { continue };
        if (&known.peer_addr, &known.http_addr) == (&core.record.peer_addr, &core.record.http_addr) {
            return;
        }
        let request = JoinRequest {
            instance: core.instance,
            peer_addr: core.record.peer_addr.clone(),
            http_addr: core.record.http_addr.clone(),
            intent: known.intent,
            versions: core.versions,
        };
        match core.manage(ManageMessage::Admit(request)).await {
            Ok(_) => {}
            Err(ManageError::Refused(ChangeRefusal::StartedTwice { running, .. })) => {
                core.links.started_twice(&running)
            }
            Err(error) => tracing::info!(%error, "this node's new address is not known to the cluster yet"),
        }
    }
}
