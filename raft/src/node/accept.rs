//! Decides which peers get a session.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use futures_util::future::{BoxFuture, FutureExt};

use super::core::Core;
use super::serve::Requests;
use crate::session::{Acceptor, Admission, Handler, Hello, SessionRefusal, Welcome};

/// A rejected peer retries several times a second. The same reason is logged once in this time, in milliseconds.
const LOG_INTERVAL_MS: u64 = 60_000;
/// Maximum number of reasons that are logged in that time.
const LOGGED_MAX: usize = 64;

/// Accepts peers of this cluster.
pub struct PeerAcceptor {
    core: Arc<Core>,
    /// When each reason for a rejection was last logged, by the monotonic clock, in milliseconds.
    logged_ms: Mutex<BTreeMap<String, u64>>,
}

impl PeerAcceptor {
    pub fn new(core: Arc<Core>) -> PeerAcceptor {
        PeerAcceptor { core, logged_ms: Mutex::default() }
    }

    /// Checks that the peer is the node that the membership records, and expects this node.
    fn check(&self, hello: &Hello) -> Result<(), SessionRefusal> {
        let core = &self.core;
        let member_id = core.links.member_id;
        if hello.expected_instance != core.instance {
            core.note_misdirected(hello);
        }
        if hello.cluster_id != member_id.cluster_id {
            return Err(SessionRefusal::OtherCluster { found: member_id.cluster_id });
        }
        if hello.expected_node_id != member_id.node_id {
            return Err(SessionRefusal::OtherNode { found: member_id.node_id });
        }
        if hello.expected_instance != core.instance {
            return Err(SessionRefusal::OtherInstance { node_id: member_id.node_id });
        }
        let known = core.record_of(hello.node_id);
        if known.as_ref().is_some_and(|record| record.instance != hello.instance) {
            return Err(SessionRefusal::OtherInstance { node_id: hello.node_id });
        }
        // `SessionRefusal::Version` could stop the peer, so that one upgraded node would stop the shop.
        if let Err(reason) = crate::version::check_peer(hello.node_id, &hello.build, core.versions) {
            core.links.note_build(hello.node_id, hello.build.clone());
            return Err(SessionRefusal::Protocol(reason));
        }
        // The floor may include acknowledgements that are newer than the greeting, so a refusal proves no loss. The
        // peer itself knows whether it has lost anything, and otherwise tries again.
        let floor = core.links.floors.of(hello.node_id);
        let Some(what) = floor.missed_by(&hello.reach) else { return Ok(()) };
        let (node_id, what) = (hello.node_id, what.to_string());
        Err(match known {
            Some(record) => SessionRefusal::WentBackAt { node_id, what, floor, addr: record.peer_addr },
            None => SessionRefusal::WentBack { node_id, what, floor },
        })
    }

    /// Checks that the peer knows the cluster's version, and that this node knows the version that the peer has
    /// applied.
    fn check_version(&self, hello: &Hello) -> Result<(), SessionRefusal> {
        let links = &self.core.links;
        let (version, own) = (links.version(), links.build());
        if !own.versions.contains(hello.version) {
            let rejected =
                SessionRefusal::Version { node_id: links.member_id.node_id, build: own, version: hello.version };
            // The peer is a member, or the first node that reaches this joining node. This node cannot work in a
            // cluster whose version it does not know.
            if self.core.record_of(hello.node_id).is_some() || self.core.has_no_membership() {
                links.too_old(hello.version);
            }
            return Err(rejected);
        }
        if !hello.build.versions.contains(version) {
            return Err(SessionRefusal::Version { node_id: hello.node_id, build: hello.build.clone(), version });
        }
        Ok(())
    }
}

impl Acceptor for PeerAcceptor {
    fn accept<'a>(&'a self, hello: &'a Hello) -> BoxFuture<'a, Admission> {
        async move {
            self.check(hello)?;
            self.check_version(hello)?;
            let links = &self.core.links;
            let welcome = Welcome { reach: links.reach().await?, build: links.build(), version: links.version() };
            links.note_build(hello.node_id, hello.build.clone());
            tracing::debug!(
                node_id = hello.node_id,
                build = hello.build.name,
                applied = hello.applied,
                "a peer is accepted"
            );
            let handler = Requests::new(self.core.clone(), hello);
            Ok((welcome, Box::new(handler) as Box<dyn Handler>))
        }
        .boxed()
    }

    fn log_rejection(&self, peer: &str, rejected: &SessionRefusal) {
        // On a healthy peer this only means that its greeting was overtaken. One that has lost data reports that itself.
        if matches!(rejected, SessionRefusal::WentBack { .. } | SessionRefusal::WentBackAt { .. }) {
            return tracing::debug!(%peer, %rejected, "a peer is to check its data");
        }
        let (reason, now_ms) = (rejected.to_string(), self.core.guard.monotonic_ms());
        let mut logged_ms = self.logged_ms.lock().expect("no holder of the reasons panics");
        logged_ms.retain(|_, at_ms| now_ms.saturating_sub(*at_ms) < LOG_INTERVAL_MS);
        if logged_ms.len() < LOGGED_MAX && !logged_ms.contains_key(&reason) {
            tracing::warn!(%peer, %rejected, "peer refused");
            logged_ms.insert(reason, now_ms);
        }
    }
}
