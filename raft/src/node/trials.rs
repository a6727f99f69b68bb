//! Tries what a failover will need, and collects what all members have tried. The node's owner decides when.

use std::collections::BTreeMap;
use std::sync::MutexGuard;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_ledger::command::Service;
use openraft::type_config::TypeConfigExt;

use super::problem::ProblemKind;
use super::{Core, Node};
use crate::format;
use crate::network::message::method;
use crate::session::{Lane, OpenError, SessionRefusal};
use crate::spares::{self, LinkFailure, Replicas, Spare, Trials};
use crate::transport::CertificateRejected;
use crate::types::{NodeId, TypeConfig};

/// Far longer than the timeout of other connections, so that a busy machine fails no probe.
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);

impl Core {
    fn trials(&self) -> MutexGuard<'_, Trials> {
        self.trials.lock().expect("nothing panics while it holds the trials")
    }

    /// Returns whether new connections reach no quorum, and have failed for long enough to be a problem.
    pub(super) fn lacks_links(&self) -> bool {
        let lacks_quorum = self.trials().lacks_quorum;
        let reported = self.reported.lock().expect("no holder of this panics");
        lacks_quorum && reported.iter().any(|problem| problem.kind == ProblemKind::LinkFails)
    }

    pub(super) fn own_trials(&self) -> Trials {
        let mut trials = self.trials();
        trials.advance(self.guard.monotonic_ms());
        trials.clone()
    }
}

impl Node {
    /// Makes a new connection to every other voter, if this node votes. Returns those that have failed.
    pub async fn probe_links(&self) -> BTreeMap<NodeId, LinkFailure> {
        let core = self.core();
        let votes = core.raft.voter_ids().any(|id| id == core.node_id()) && !core.links.is_removed();
        let voters = if votes { core.links.other_voters() } else { Vec::new() };
        core.trials().links.retain(|id| voters.iter().any(|(voter, _)| voter == id));
        let timeout = PROBE_TIMEOUT.max(core.settings.connect_timeout());
        let probes = voters.iter().map(|(id, record)| async move {
            let result = core.links.probe(*id, record, timeout).await;
            match result {
                Some(Ok(())) => core.trials().links.insert(*id),
                _ => core.trials().links.remove(id),
            };
            Some((*id, link_failure(result?.err()?, &record.peer_addr)))
        });
        let failures: BTreeMap<_, _> = join_all(probes).await.into_iter().flatten().collect();
        let unreachable = failures.values().filter(|it| !matches!(it, LinkFailure::Lookup { .. })).count();
        core.trials().lacks_quorum = unreachable > voters.len() / 2;
        failures
    }

    /// Returns how often this node's certificates have been replaced.
    pub fn certificate_reloads(&self) -> u64 {
        self.core().links.certificate_reloads()
    }

    /// Records the replicas of the events that this node finds. `None`: the cluster has no broker.
    pub fn note_replicas(&self, replicas: Option<Replicas>) {
        self.core().trials().replicas = replicas;
    }

    /// Records whether the shop needs a service in processes of its own.
    pub fn note_service_needed(&self, service: Service, is_needed: bool) {
        self.core().trials().services[service as usize].is_needed = is_needed;
    }

    /// Records the report of a service's instance that it is ready.
    pub fn note_ready_instance(&self, service: Service, id: u32) {
        self.core().trials().note_instance(service, id, self.core().guard.monotonic_ms());
    }

    /// Returns which parts of the shop have a spare that was tried. It needs no leader.
    pub async fn spares(&self) -> Vec<Spare> {
        let core = self.core();
        let others = core.others();
        let timeout = core.settings.election_max();
        let calls = others.iter().map(|(id, record)| async move {
            let call = core.links.call(*id, record, Lane::Control, method::TRIALS, &[], timeout);
            let response = TypeConfig::timeout(timeout, call).await.ok()?.ok()?;
            Some((*id, format::decode::<Trials>(&response).ok()?))
        });
        let own = core.own_trials();
        let mut trials: BTreeMap<_, _> = join_all(calls).await.into_iter().flatten().collect();
        trials.insert(core.node_id(), own);
        spares::assess(&core.raft.voter_ids().collect(), &trials)
    }
}

fn link_failure(error: OpenError, addr: &str) -> LinkFailure {
    match error {
        OpenError::Lookup { name, reason } => LinkFailure::Lookup { name, reason },
        OpenError::Connect(error) if CertificateRejected::is_cause_of(&error) => {
            LinkFailure::Certificate(error.to_string())
        }
        OpenError::Refused(refusal @ SessionRefusal::Certificate { .. }) => {
            LinkFailure::Certificate(refusal.to_string())
        }
        error => LinkFailure::Connection { addr: addr.into(), reason: error.to_string() },
    }
}
