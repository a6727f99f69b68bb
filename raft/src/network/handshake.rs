//! Opens a session to a peer: finds its address, and checks that neither side has lost data.

use std::future::Future;
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::TypeConfigExt;

use super::Links;
use super::dialer;
use crate::fault::{Corruption, StorageFault};
use crate::session::{DurableExtent, Hello, Lane, OpenError, Session, SessionRefusal};
use crate::types::{NodeId, NodeRecord, TypeConfig};

impl Links {
    async fn hello(&self, to: NodeId, record: &NodeRecord, lane: Lane) -> Result<Hello, OpenError> {
        Ok(Hello {
            cluster_id: self.member_id.cluster_id,
            node_id: self.member_id.node_id,
            instance: self.record.instance,
            reach: self.reach().await.map_err(OpenError::Refused)?,
            expected_node_id: to,
            expected_instance: record.instance,
            lane,
            build: self.build(),
            version: self.version(),
            applied: self.applied(),
        })
    }

    /// Opens a session at the member's address in the membership, or else where it is said to have moved. In this order,
    /// a copy of a running node cannot take its traffic.
    pub(super) async fn open(&self, to: NodeId, record: &NodeRecord, lane: Lane) -> Result<Session, OpenError> {
        let hello = self.hello(to, record, lane).await?;
        // openraft keeps the clients of a member whose record has changed. So `record` may have an old address.
        let recorded = self.recorded_addr(to).unwrap_or_else(|| record.peer_addr.clone());
        let error = match self.greet(&recorded, &hello, || self.reach()).await {
            Ok(session) => {
                self.moved.forget(to);
                return Ok(session);
            }
            Err(error) => error,
        };
        match self.moved.addr_of(to).filter(|addr| *addr != recorded && is_absent(&error)) {
            Some(addr) => {
                let opened = self.greet(&addr, &self.hello(to, record, lane).await?, || self.reach()).await;
                if opened.as_ref().is_err_and(is_absent) {
                    self.moved.note_failure(to);
                }
                opened
            }
            None => Err(error),
        }
    }

    /// Opens a new session to a member, and drops it. `None`: this node is stopping, or its Raft task hangs.
    ///
    /// It replaces no session, because votes are tied to those, and no rejection stops this node. It uses no remembered
    /// address, which a restart would lose.
    pub async fn probe(&self, to: NodeId, record: &NodeRecord, timeout: Duration) -> Option<Result<(), OpenError>> {
        let hello = TypeConfig::timeout(timeout, self.hello(to, record, Lane::Control)).await.ok()?.ok()?;
        // Under load, acknowledgements overtake every handshake. This session carries no request, so it needs no floor.
        let hello = Hello { reach: hello.reach.with_checked_log(), ..hello };
        Some(self.dialer.open_by_lookup(&record.peer_addr, &hello, timeout / 2, timeout).await.map(drop))
    }

    /// Opens a session with this greeting. `own_reach` returns how far this node's data reaches by then.
    async fn greet<F>(&self, addr: &str, hello: &Hello, own_reach: impl Fn() -> F) -> Result<Session, OpenError>
    where
        F: Future<Output = Result<DurableExtent, SessionRefusal>>,
    {
        let to = hello.expected_node_id;
        // The floor is read before the peer is asked, because the peer may acknowledge more while its response is in
        // flight.
        let floor = self.floors.of(to);
        let session = self.connect(addr, hello, own_reach).await?;
        self.note_build(to, session.welcome().build.clone());
        crate::version::check_peer(to, &session.welcome().build, self.versions)
            .map_err(|reason| OpenError::Refused(SessionRefusal::Protocol(reason)))?;
        if let Some(what) = floor.missed_by(&session.welcome().reach) {
            tracing::error!(node_id = to, what, "a peer has lost data that it had acknowledged; it is refused");
            return Err(OpenError::Refused(SessionRefusal::WentBack { node_id: to, what: what.into(), floor }));
        }
        Ok(session)
    }

    /// Sends the greeting, and a second one if this node's own acknowledgements have overtaken the first.
    ///
    /// Under load, they overtake every greeting. But the rejection names the floor, and a log that reaches it afterwards
    /// has lost nothing. So the second greeting passes any floor of the log.
    async fn connect<F>(&self, addr: &str, hello: &Hello, own_reach: impl Fn() -> F) -> Result<Session, OpenError>
    where
        F: Future<Output = Result<DurableExtent, SessionRefusal>>,
    {
        let timeout = self.settings.connect_timeout();
        let rejected = match self.dialer.open(addr, hello, timeout).await {
            Err(OpenError::Refused(rejected)) => rejected,
            opened => return opened,
        };
        let Some(reach) = self.check_rejection(&rejected, own_reach).await? else {
            return Err(OpenError::Refused(rejected));
        };
        let again = Hello { reach: reach.with_checked_log(), ..hello.clone() };
        self.dialer.open(addr, &again, timeout).await
    }

    /// Stops this node if a peer's rejection shows that it must not take part. Returns this node's present reach if the
    /// rejection names a floor that it meets.
    async fn check_rejection<F>(
        &self,
        rejected: &SessionRefusal,
        own_reach: impl Fn() -> F,
    ) -> Result<Option<DurableExtent>, OpenError>
    where
        F: Future<Output = Result<DurableExtent, SessionRefusal>>,
    {
        let own = self.member_id.node_id;
        let (floor, known_at) = match rejected {
            SessionRefusal::WentBack { node_id, floor, .. } if *node_id == own => (floor, None),
            SessionRefusal::WentBackAt { node_id, floor, addr, .. } if *node_id == own => (floor, Some(addr)),
            SessionRefusal::Version { node_id, version, .. }
                if *node_id == own && !self.versions.contains(*version) =>
            {
                self.too_old(*version);
                return Ok(None);
            }
            _ => return Ok(None),
        };
        let reach = own_reach().await.map_err(OpenError::Refused)?;
        let Some(what) = floor.missed_by(&reach) else { return Ok(Some(reach)) };
        // This peer remembers this node's acknowledgements. Another peer may not, and would accept its vote.
        match known_at.filter(|addr| **addr != self.record.peer_addr) {
            Some(addr) => self.started_twice(addr),
            None => drop(self.fatal.latch(Corruption::WentBack { what: what.into() }.into())),
        }
        Ok(None)
    }

    /// Returns whether the member `id` still runs at the address in its record, as another process than the one that
    /// advertises `new_addr`. One process can be reached at both, for example after a change from an IP address to a name.
    pub async fn runs_elsewhere(&self, id: NodeId, record: &NodeRecord, new_addr: &str) -> bool {
        if record.peer_addr == new_addr || at_work(Bug::AcceptSecondProcess) {
            return false;
        }
        let timeout = self.settings.connect_timeout();
        let advertised = async {
            let hello = self.hello(id, record, Lane::Control).await.ok()?;
            let session = self.connect(&record.peer_addr, &hello, || self.reach()).await.ok()?;
            TypeConfig::timeout(timeout, dialer::advertised(&session, id)).await.ok()?
        };
        advertised.await.is_some_and(|addr| addr != new_addr)
    }

    /// Stops this process, because the cluster has its node at the address `other`.
    pub fn started_twice(&self, other: &str) {
        let (other, own) = (other.to_string(), self.record.peer_addr.clone());
        self.fatal.latch(StorageFault::StartedTwice { node_id: self.member_id.node_id, other, own });
    }
}

/// Returns whether the member is not at the address that was tried: nothing responds there, or another node does.
fn is_absent(error: &OpenError) -> bool {
    use SessionRefusal::{Certificate, OtherCluster, OtherInstance, OtherNode};
    match error {
        OpenError::Refused(rejected) => {
            matches!(rejected, OtherNode { .. } | OtherCluster { .. } | OtherInstance { .. } | Certificate { .. })
        }
        _ => true,
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use bytes::Bytes;
    use futures_util::FutureExt;
    use futures_util::future::BoxFuture;
    use holdfast_ledger::version::{FIRST, Versions};
    use std::sync::Arc;

    use super::*;
    use crate::fault::Fatal;
    use crate::format::{LogIdRecord, VoteRecord};
    use crate::identity::MemberId;
    use crate::session::{Acceptor, Admission, Handler, PeerResponse, Welcome, serve};
    use crate::settings::Settings;
    use crate::state::ClusterVersion;
    use crate::transport::Transport;
    use crate::transport::memory::MemoryNetwork;
    use crate::types::LogId;
    use crate::version::Build;

    /// Responds to each greeting with the result of its function.
    struct Host<D>(D);

    type Response = Result<DurableExtent, SessionRefusal>;

    struct Nothing;

    impl Handler for Nothing {
        fn handle(&mut self, _: u8, body: Bytes) -> BoxFuture<'static, PeerResponse> {
            std::future::ready(Ok(body)).boxed()
        }
    }

    impl<D: Fn(&Hello) -> Response + Send + Sync + 'static> Acceptor for Host<D> {
        fn accept<'a>(&'a self, hello: &'a Hello) -> BoxFuture<'a, Admission> {
            let welcome = |reach| Welcome { reach, build: Build::of(Versions::SHIPPED), version: 1 };
            let response = self.0(hello).map(|reach| (welcome(reach), Box::new(Nothing) as Box<dyn Handler>));
            std::future::ready(response).boxed()
        }
    }

    fn reach(index: u64) -> DurableExtent {
        let vote = Some(VoteRecord { term: 1, node: 1, committed: true });
        DurableExtent { vote, last_log_id: Some(LogIdRecord { term: 1, index }) }
    }

    fn log_id(index: u64) -> Option<LogId> {
        Some(LogId::new_term_index(1, index))
    }

    /// Lets node 1 report 5 entries in a handshake with node 2, which responds as `host` says. By then node 1 has `own`
    /// entries.
    async fn greeted(
        links: &Arc<Links>,
        network: &MemoryNetwork,
        host: impl Fn(&Hello) -> Response + Send + Sync + 'static,
        own: u64,
    ) -> Result<Session, OpenError> {
        let mut listener = network.listen("host:0").await.expect("a free address");
        let addr = listener.local_addr();
        tokio::spawn(async move {
            let host = Host(host);
            loop {
                serve(listener.accept().await.expect("somebody connects"), &host).await;
            }
        });
        let hello = Hello {
            cluster_id: 1,
            node_id: 1,
            instance: 1,
            reach: reach(5),
            expected_node_id: 2,
            expected_instance: 2,
            lane: Lane::Control,
            build: links.build(),
            version: links.version(),
            applied: 0,
        };
        links.greet(&addr, &hello, || std::future::ready(Ok(reach(own)))).await
    }

    fn links(network: &MemoryNetwork) -> Arc<Links> {
        let member_id = MemberId { cluster_id: 1, node_id: 1 };
        let version = (Versions::SHIPPED, ClusterVersion::new(FIRST.into()));
        Arc::new(Links::new(
            Arc::new(network.clone()),
            (member_id, NodeRecord::default()),
            Settings::default(),
            Fatal::default(),
            version,
            crate::runtime::watch_channel(0).1,
        ))
    }

    #[tokio::test]
    async fn acknowledgements_during_a_greeting_do_not_refuse_the_peer() {
        let network = MemoryNetwork::default();
        let links = links(&network);
        let floors = links.clone();
        let overtaken = move |_: &Hello| {
            floors.floors.acknowledged(2, log_id(9), log_id(9));
            Ok(reach(7))
        };
        greeted(&links, &network, overtaken, 5).await.expect("its greeting is older than its last acknowledgement");
        let went_back = |_: &Hello| Ok(reach(7));
        let rejected = greeted(&links, &network, went_back, 5).await.err();
        assert!(
            matches!(rejected, Some(OpenError::Refused(SessionRefusal::WentBack { node_id: 2, .. }))),
            "{rejected:?}"
        );
    }

    #[tokio::test]
    async fn a_rejected_node_compares_the_floor_with_its_present_data() {
        let network = MemoryNetwork::default();
        let links = links(&network);
        let floor = crate::session::Floor { term: 1, log_id: Some(LogIdRecord { term: 1, index: 8 }) };
        let refusing = move |hello: &Hello| match floor.missed_by(&hello.reach) {
            Some(what) => Err(SessionRefusal::WentBack { node_id: 1, what: what.into(), floor }),
            None => Ok(reach(8)),
        };
        greeted(&links, &network, refusing, 8).await.expect("its second greeting is accepted");
        assert!(links.fatal.latched().is_none(), "it has acknowledged more since its greeting");
        assert!(greeted(&links, &network, refusing, 7).await.is_err());
        assert!(links.fatal.latched().is_some(), "it has lost an entry");
    }
}
