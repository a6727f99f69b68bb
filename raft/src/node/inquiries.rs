//! Requests to the other members that a problem and its advice depend on.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;

use futures_util::future::{join, join_all};

use super::{Core, Node};
use crate::format;
use crate::network::message::method;
use crate::session::Lane;
use crate::types::{NodeId, NodeRecord};

impl Node {
    /// Returns the members that reach the member `id`, as far as this node reaches them. A member reaches itself.
    pub async fn members_that_reach(&self, id: NodeId) -> BTreeSet<NodeId> {
        let core = self.core();
        let mut others = core.others();
        others.retain(|(other, _)| *other != id);
        let (own, mut reach) =
            join(core.reaches(id), core.inquire(&others, method::REACHES, &format::encode(&id))).await;
        reach.insert(core.node_id(), own);
        reach.into_iter().filter_map(|(member, reaches)| reaches.then_some(member)).collect()
    }

    /// Tells the other members from now on that this node has a backup store.
    pub fn note_backup_store(&self) {
        self.core().has_backup_store.store(true, Relaxed);
    }

    /// Returns for each other member that responds whether it has a backup store.
    pub async fn backup_stores(&self) -> BTreeMap<NodeId, bool> {
        self.core().inquire(&self.core().others(), method::HAS_BACKUP_STORE, &[]).await
    }
}

impl Core {
    /// Returns whether a member responds to this node now.
    pub(super) async fn reaches(&self, id: NodeId) -> bool {
        let Some(record) = self.record_of(id) else { return false };
        let timeout = self.settings.election_max() / 2;
        id == self.node_id() || self.links.call(id, &record, Lane::Control, method::CLOCK, &[], timeout).await.is_ok()
    }

    /// Returns whether one of the `witnesses` reaches the member `id`, or cannot be asked.
    pub(super) async fn may_be_reached(&self, id: NodeId, witnesses: &[(NodeId, NodeRecord)]) -> bool {
        let responses = self.inquire(witnesses, method::REACHES, &format::encode(&id)).await;
        responses.len() < witnesses.len() || responses.into_values().any(|reaches| reaches)
    }

    async fn inquire(&self, members: &[(NodeId, NodeRecord)], method: u8, body: &[u8]) -> BTreeMap<NodeId, bool> {
        let timeout = self.settings.election_max() * 2;
        let calls = members.iter().map(|(id, record)| async move {
            let response = self.links.call(*id, record, Lane::Control, method, body, timeout).await.ok()?;
            Some((*id, format::decode::<bool>(&response).ok()?))
        });
        join_all(calls).await.into_iter().flatten().collect()
    }
}
