//! Connects to a member by its name, also while that name does not resolve.
//!
//! While a lookup fails or hangs, a node uses the address at which it last reached that member under that name.
//! [`counting`](super::counting) identifies a process by the name that was dialled. So an address is never used for
//! another name, and the process there must still advertise this one. A lookup that succeeds always wins, however late.
//!
//! Of several addresses behind a name, each gets a short head start before the next one is tried too (RFC 8305).

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::future::{BoxFuture, FutureExt, Shared};
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout};

use super::message::{Addresses, method};
use crate::format;
use crate::session::{Hello, OpenError, Session};
use crate::transport::{CertificateRejected, Connection, Lookup, Transport};
use crate::types::NodeId;

/// A lookup that hangs occupies a thread. So connections share it, and begin another one only after this time.
const LOOKUP_SHARED: Duration = Duration::from_secs(1);
/// With a remembered address, a lookup gets the connection's timeout divided by this.
const LOOKUP_DIVISOR: u32 = 4;
/// The longest time for which one address is tried alone.
const HEAD_START: Duration = Duration::from_millis(250);

type SharedLookup = Shared<BoxFuture<'static, Result<Vec<String>, String>>>;

#[derive(Default)]
struct Names {
    /// The name under which each member was last reached, and the address behind it.
    reached: BTreeMap<NodeId, (String, String)>,
    /// The newest lookup of each name, with its start.
    lookups: BTreeMap<String, (Instant, SharedLookup)>,
}

#[derive(Clone)]
pub(super) struct Dialer {
    pub transport: Arc<dyn Transport>,
    names: Arc<Mutex<Names>>,
}

impl Dialer {
    pub fn new(transport: Arc<dyn Transport>) -> Dialer {
        Dialer { transport, names: Arc::default() }
    }

    /// Opens a session at `name` within `limit`.
    pub async fn open(&self, name: &str, hello: &Hello, limit: Duration) -> Result<Session, OpenError> {
        let id = hello.expected_node_id;
        if self.remembered(id, name).is_none() {
            return self.open_by_lookup(name, hello, limit, limit).await;
        }
        let began = Instant::now();
        let failure = match self.open_by_lookup(name, hello, limit / LOOKUP_DIVISOR, limit).await {
            Err(failure @ OpenError::Lookup { .. }) => failure,
            opened => return opened,
        };
        let Some(addr) = self.remembered(id, name) else { return Err(failure) };
        let open = async {
            let connection = self.transport.connect(&addr, limit).await.map_err(OpenError::Connect)?;
            let session = Session::greet(connection, name, hello).await?;
            let is_same = advertised(&session, id).await.as_deref() == Some(name);
            // The lookup may have succeeded meanwhile.
            if is_same && self.remembered(id, name).as_ref() == Some(&addr) { Ok(session) } else { Err(failure) }
        };
        timeout(limit.saturating_sub(began.elapsed()), open).await.unwrap_or(Err(OpenError::TimedOut(limit)))
    }

    /// Does the same without a remembered address. The lookup may take `lookup_limit` of the time.
    pub async fn open_by_lookup(
        &self,
        name: &str,
        hello: &Hello,
        lookup_limit: Duration,
        limit: Duration,
    ) -> Result<Session, OpenError> {
        let Some(lookup) = self.transport.look_up(name) else {
            return Session::open(&*self.transport, name, hello, limit).await;
        };
        let began = Instant::now();
        let failed = |reason| OpenError::Lookup { name: name.into(), reason };
        let found = timeout(lookup_limit, self.share(name, lookup)).await;
        let mut found =
            found.unwrap_or_else(|_| Err(format!("no response within {lookup_limit:?}"))).map_err(failed)?;
        let remembered = self.remembered(hello.expected_node_id, name);
        found.sort_by_key(|addr| Some(addr) != remembered.as_ref());
        let open = async {
            let connected = self.connect_to_any(&found, limit).await;
            let (addr, connection) = connected
                .map_err(|error| error.map_or_else(|| failed("it has no address".into()), OpenError::Connect))?;
            let session = Session::greet(connection, name, hello).await?;
            self.names().reached.insert(hello.expected_node_id, (name.into(), addr));
            Ok(session)
        };
        timeout(limit.saturating_sub(began.elapsed()), open).await.unwrap_or(Err(OpenError::TimedOut(limit)))
    }

    /// Tries each address once an earlier one has failed or had its head start. Returns the first connection, or the
    /// last failure. A rejected certificate ends all attempts, because that address has responded.
    async fn connect_to_any(
        &self,
        addrs: &[String],
        limit: Duration,
    ) -> Result<(String, Connection), Option<io::Error>> {
        let head_start = HEAD_START.min(limit / addrs.len().max(1) as u32);
        let attempt = |addr: String| async move { self.transport.connect(&addr, limit).await.map(|it| (addr, it)) };
        let mut waiting = addrs.iter();
        let mut running = FuturesUnordered::new();
        let mut failure = None;
        loop {
            running.extend(waiting.next().cloned().map(attempt));
            match timeout(head_start, running.next()).await {
                Ok(Some(Ok(connected))) => return Ok(connected),
                Ok(Some(Err(error))) if CertificateRejected::is_cause_of(&error) => return Err(Some(error)),
                Ok(Some(Err(error))) => failure = Some(error),
                Ok(None) => return Err(failure),
                Err(_) => {}
            }
        }
    }

    /// Forgets the addresses of all nodes but `members`.
    pub fn keep_only(&self, members: &BTreeSet<NodeId>) {
        self.names().reached.retain(|id, _| members.contains(id));
    }

    /// Returns a recent lookup of `name` that is still running, or else begins `lookup`. It outlives its callers.
    fn share(&self, name: &str, lookup: Lookup) -> SharedLookup {
        let mut names = self.names();
        names.lookups.retain(|_, (began, _)| began.elapsed() < LOOKUP_SHARED);
        if let Some((_, running)) = names.lookups.get(name) {
            return running.clone();
        }
        let dialer = self.clone();
        let sought = name.to_string();
        let task = tokio::spawn(async move {
            let found = lookup.await.map_err(|error| error.to_string());
            let mut names = dialer.names();
            names.lookups.remove(&sought);
            if let Ok(found) = &found {
                names.reached.retain(|_, (name, addr)| *name != sought || found.contains(addr));
            }
            found
        });
        let shared = async { task.await.unwrap_or_else(|_| Err("it was interrupted".into())) }.boxed().shared();
        names.lookups.insert(name.into(), (Instant::now(), shared.clone()));
        shared
    }

    fn remembered(&self, id: NodeId, name: &str) -> Option<String> {
        self.names().reached.get(&id).filter(|(reached, _)| reached == name).map(|(_, addr)| addr.clone())
    }

    fn names(&self) -> MutexGuard<'_, Names> {
        self.names.lock().expect("nothing panics while it holds the names")
    }
}

/// Returns the address that the member `id` advertises on this session. The caller limits the time.
pub(super) async fn advertised(session: &Session, id: NodeId) -> Option<String> {
    let response = session.call(method::ADDRESSES, &format::encode(&Addresses::new())).await.ok()?;
    format::decode::<Addresses>(&response).ok()?.remove(&id)
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use bytes::Bytes;
    use holdfast_ledger::version::{FIRST, Versions};
    use tokio::time::sleep;

    use super::*;
    use crate::session::{Acceptor, Admission, Handler, Lane, PeerResponse, Welcome, serve};
    use crate::transport::Listener;
    use crate::transport::memory::MemoryNetwork;
    use crate::version::Build;

    const LIMIT: Duration = Duration::from_secs(1);

    /// A process of node 2. The name of its build is its address.
    #[derive(Clone, Copy)]
    struct Process {
        addr: &'static str,
        advertises: &'static str,
    }

    impl Handler for Process {
        fn handle(&mut self, _: u8, _: Bytes) -> BoxFuture<'static, PeerResponse> {
            std::future::ready(Ok(format::encode(&Addresses::from([(2, self.advertises.into())])))).boxed()
        }
    }

    impl Acceptor for Process {
        fn accept<'a>(&'a self, hello: &'a Hello) -> BoxFuture<'a, Admission> {
            let build = Build { name: self.addr.into(), versions: Versions::SHIPPED };
            let welcome = Welcome { reach: hello.reach, build, version: FIRST };
            std::future::ready(Ok((welcome, Box::new(*self) as Box<dyn Handler>))).boxed()
        }
    }

    async fn start(network: &MemoryNetwork, addr: &'static str, advertises: &'static str) {
        let mut listener = network.listen(addr).await.unwrap();
        tokio::spawn(async move {
            while let Ok(connection) = listener.accept().await {
                serve(connection, &Process { addr, advertises }).await;
            }
        });
    }

    /// Returns the address of the process that counts as `name`.
    async fn reach(dialer: &Dialer, name: &str) -> Option<String> {
        let hello = Hello {
            cluster_id: 1,
            node_id: 1,
            instance: 1,
            reach: Default::default(),
            expected_node_id: 2,
            expected_instance: 2,
            lane: Lane::Control,
            build: Build::of(Versions::SHIPPED),
            version: FIRST,
            applied: 0,
        };
        let session = dialer.open(name, &hello, LIMIT).await.ok()?;
        assert_eq!(session.addr(), name);
        Some(session.welcome().build.name.clone())
    }

    async fn reached_once() -> (MemoryNetwork, Dialer) {
        let network = MemoryNetwork::default();
        let dialer = Dialer::new(Arc::new(network.clone()));
        start(&network, "old", "name").await;
        network.set_name("name", Some("old"), Duration::ZERO);
        assert_eq!(reach(&dialer, "name").await.as_deref(), Some("old"));
        (network, dialer)
    }

    #[tokio::test(start_paused = true)]
    async fn a_member_is_reached_while_its_lookup_fails_or_hangs() {
        let (network, dialer) = reached_once().await;
        for delay in [Duration::ZERO, LIMIT * 30] {
            network.set_name("name", None, delay);
            assert_eq!(reach(&dialer, "name").await.as_deref(), Some("old"));
        }
    }

    /// A network in which every name has the addresses `refusing`, `silent` and `old`. The second drops all packets.
    struct ThreeAddresses(MemoryNetwork);

    impl Transport for ThreeAddresses {
        fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>> {
            if addr == "silent" { std::future::pending().boxed() } else { self.0.connect(addr, timeout) }
        }

        fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
            self.0.listen(addr)
        }

        fn look_up(&self, _: &str) -> Option<Lookup> {
            Some(std::future::ready(Ok(["refusing", "silent", "old"].map(String::from).into())).boxed())
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_address_costs_one_head_start_and_is_not_tried_first_again() {
        let network = MemoryNetwork::default();
        start(&network, "old", "name").await;
        let dialer = Dialer::new(Arc::new(ThreeAddresses(network)));
        for delay in [HEAD_START, Duration::ZERO] {
            let began = Instant::now();
            assert_eq!(reach(&dialer, "name").await.as_deref(), Some("old"));
            assert_eq!(began.elapsed(), delay);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_member_that_has_moved_behind_its_name_is_found() {
        let (network, dialer) = reached_once().await;
        start(&network, "new", "name").await;
        for found in [Some("new"), None] {
            network.set_name("name", found, Duration::ZERO);
            assert_eq!(reach(&dialer, "name").await.as_deref(), Some("new"));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_late_lookup_ends_the_use_of_the_old_address() {
        let (network, dialer) = reached_once().await;
        network.set_name("name", Some("new"), LIMIT * 2);
        assert_eq!(reach(&dialer, "name").await.as_deref(), Some("old"));
        sleep(LIMIT * 2).await;
        network.set_name("name", None, Duration::ZERO);
        assert_eq!(reach(&dialer, "name").await, None);
    }

    #[tokio::test(start_paused = true)]
    async fn a_remembered_process_never_counts_under_another_name() {
        let (network, dialer) = reached_once().await;
        network.set_name("name", None, Duration::ZERO);
        network.set_name("moved", None, Duration::ZERO);
        assert_eq!(reach(&dialer, "moved").await, None, "the old process is not the moved one");
        start(&network, "old", "moved").await;
        assert_eq!(reach(&dialer, "name").await, None, "the moved process is not the old one");
        assert_eq!(reach(&dialer, "moved").await, None, "it was never reached under this name");
    }
}
