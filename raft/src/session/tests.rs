use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::Semaphore;

use holdfast_ledger::version::Versions;

use super::*;
use crate::transport::memory::MemoryNetwork;
use crate::transport::principal::{Principal, PrincipalKind};
use crate::transport::{Connection, Listener, Transport, pair};

const TIMEOUT: Duration = Duration::from_secs(10);
const ECHO: u8 = 1;
const HELD: u8 = 2;
const FAILS: u8 = 3;

/// Accepts node 1, and counts its requests.
struct Host {
    asked: Arc<AtomicUsize>,
    order: Arc<Mutex<Vec<Bytes>>>,
    gate: Arc<Semaphore>,
}

impl Default for Host {
    fn default() -> Host {
        Host { asked: Arc::default(), order: Arc::default(), gate: Arc::new(Semaphore::new(0)) }
    }
}

struct Responder {
    asked: Arc<AtomicUsize>,
    order: Arc<Mutex<Vec<Bytes>>>,
    gate: Arc<Semaphore>,
}

impl Acceptor for Host {
    fn accept<'a>(&'a self, hello: &'a Hello) -> BoxFuture<'a, Admission> {
        let known = hello.node_id == 1;
        let handler = Responder { asked: self.asked.clone(), order: self.order.clone(), gate: self.gate.clone() };
        async move {
            if !known {
                return Err(SessionRefusal::OtherInstance { node_id: hello.node_id });
            }
            Ok((
                Welcome { reach: DurableExtent::default(), build: Build::of(Versions::SHIPPED), version: 1 },
                Box::new(handler) as Box<dyn Handler>,
            ))
        }
        .boxed()
    }
}

impl Handler for Responder {
    fn handle(&mut self, method: u8, body: Bytes) -> BoxFuture<'static, PeerResponse> {
        self.asked.fetch_add(1, Ordering::Relaxed);
        self.order.lock().unwrap().push(body.clone());
        let gate = self.gate.clone();
        async move {
            match method {
                ECHO => Ok(body),
                HELD => {
                    gate.acquire().await.unwrap().forget();
                    Ok(body)
                }
                FAILS => Err(PeerFailure::Other("as asked".into())),
                unknown => Err(PeerFailure::UnknownMethod(unknown)),
            }
        }
        .boxed()
    }
}

fn hello(node_id: NodeId) -> Hello {
    Hello {
        cluster_id: 1,
        node_id,
        instance: 1,
        reach: DurableExtent::default(),
        expected_node_id: 2,
        expected_instance: 2,
        lane: Lane::Control,
        build: Build::of(Versions::SHIPPED),
        version: 1,
        applied: 0,
    }
}

/// Starts a host that serves `network`, and returns its address.
async fn host(network: &MemoryNetwork, host: Host) -> String {
    let mut listener = network.listen("host:0").await.unwrap();
    let addr = listener.local_addr();
    tokio::spawn(async move {
        let host = Arc::new(host);
        while let Ok(connection) = listener.accept().await {
            let host = host.clone();
            tokio::spawn(async move { serve(connection, &*host).await });
        }
    });
    addr
}

async fn open(network: &MemoryNetwork, addr: &str, hello: &Hello) -> Result<Session, OpenError> {
    Session::open(network, addr, hello, TIMEOUT).await
}

#[tokio::test]
async fn an_accepted_peer_gets_a_response_to_each_request() {
    let network = MemoryNetwork::default();
    let addr = host(&network, Host::default()).await;
    let session = open(&network, &addr, &hello(1)).await.unwrap();
    assert_eq!(session.call(ECHO, b"one").await, Ok(Bytes::from_static(b"one")));
    assert_eq!(session.call(FAILS, b"").await, Err(RequestError::Failed(PeerFailure::Other("as asked".into()))));
    assert_eq!(session.call(9, b"").await, Err(RequestError::Failed(PeerFailure::UnknownMethod(9))));
}

#[tokio::test]
async fn a_rejected_peer_learns_the_reason() {
    let network = MemoryNetwork::default();
    let addr = host(&network, Host::default()).await;
    let rejected = open(&network, &addr, &hello(5)).await.err().expect("refused");
    assert!(matches!(rejected, OpenError::Refused(SessionRefusal::OtherInstance { node_id: 5 })), "{rejected}");
    let nowhere = open(&network, "nowhere:1", &hello(1)).await.err().expect("nobody is there");
    assert!(matches!(nowhere, OpenError::Connect(_)), "{nowhere}");
}

#[tokio::test]
async fn requests_begin_in_order_and_a_slow_one_delays_no_other() {
    let network = MemoryNetwork::default();
    let (order, gate) = (Arc::new(Mutex::new(Vec::new())), Arc::new(Semaphore::new(0)));
    let addr = host(&network, Host { order: order.clone(), gate: gate.clone(), ..Host::default() }).await;
    let session = open(&network, &addr, &hello(1)).await.unwrap();
    let held = session.start(HELD, 4, |body| body.extend_from_slice(b"slow")).await.unwrap();
    for n in 0..100u8 {
        assert_eq!(session.call(ECHO, &[n]).await, Ok(Bytes::copy_from_slice(&[n])));
    }
    gate.add_permits(1);
    assert_eq!(held.await, Ok(Bytes::from_static(b"slow")));
    let expected: Vec<Bytes> =
        [Bytes::from_static(b"slow")].into_iter().chain((0..100u8).map(|n| Bytes::copy_from_slice(&[n]))).collect();
    assert_eq!(*order.lock().unwrap(), expected);
}

/// Another thread sends a request while this one still writes its own.
#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
async fn requests_of_several_threads_are_all_answered() {
    let network = MemoryNetwork::default();
    let addr = host(&network, Host::default()).await;
    let session = open(&network, &addr, &hello(1)).await.unwrap();
    let (begins, begun) = std::sync::mpsc::channel();
    let (quick_ends, quick_ended) = std::sync::mpsc::channel();
    let slow = {
        let session = session.clone();
        tokio::spawn(async move {
            let write = move |body: &mut bytes::BytesMut| {
                begins.send(()).unwrap();
                let _ = quick_ended.recv_timeout(Duration::from_millis(200));
                body.extend_from_slice(b"slow");
            };
            session.start(ECHO, 4, write).await?.await
        })
    };
    tokio::task::block_in_place(|| begun.recv()).unwrap();
    let quick = tokio::time::timeout(TIMEOUT, session.call(ECHO, b"quick")).await;
    assert_eq!(quick.expect("a response"), Ok(Bytes::from_static(b"quick")));
    // Nobody listens any more if the slow one was sent first.
    let _ = quick_ends.send(());
    let slow = tokio::time::timeout(TIMEOUT, slow).await;
    assert_eq!(slow.expect("a response").unwrap(), Ok(Bytes::from_static(b"slow")));
}

#[tokio::test]
async fn requests_under_way_are_limited() {
    let network = MemoryNetwork::default();
    let asked = Arc::new(AtomicUsize::new(0));
    let gate = Arc::new(Semaphore::new(0));
    let addr = host(&network, Host { asked: asked.clone(), gate: gate.clone(), ..Host::default() }).await;
    let session = open(&network, &addr, &hello(1)).await.unwrap();
    let mut calls = Vec::new();
    for _ in 0..IN_FLIGHT_MAX {
        calls.push(session.start(HELD, 0, |_| ()).await.unwrap());
    }
    assert!(session.start(HELD, 0, |_| ()).now_or_never().is_none(), "it waits for room");
    drop(calls.pop());
    calls.push(session.start(HELD, 0, |_| ()).await.expect("one was given up"));
    gate.add_permits(2 * IN_FLIGHT_MAX);
    for call in calls {
        assert!(call.await.is_ok());
    }
}

#[tokio::test]
async fn requests_under_way_are_lost_when_a_session_ends() {
    let network = MemoryNetwork::default();
    let mut listener = network.listen("host:1").await.unwrap();
    let serving = tokio::spawn(async move {
        let connection = listener.accept().await.unwrap();
        serve(connection, &Host::default()).await
    });
    let session = open(&network, "host:1", &hello(1)).await.unwrap();
    let held = session.start(HELD, 0, |_| ()).await.unwrap();
    serving.abort();
    assert_eq!(held.await, Err(RequestError::Lost));
    assert!(session.is_closed());
    assert_eq!(session.call(ECHO, b"").await, Err(RequestError::NotSent));
}

/// Serves a connection, and returns its other end, on which the test sends and reads the frames itself.
async fn served(host: Host) -> Connection {
    let (near, far) = pair("near", "far");
    tokio::spawn(async move { serve(far, &host).await });
    near
}

#[tokio::test]
async fn a_repeated_request_is_carried_out_once() {
    let asked = Arc::new(AtomicUsize::new(0));
    let mut connection = served(Host { asked: asked.clone(), ..Host::default() }).await;
    connection.outgoing.send(wire::hello(&hello(1))).await.unwrap();
    assert!(matches!(wire::open(connection.incoming.recv().await.unwrap()), Ok(wire::Frame::Welcome(_))));
    let request = |id: u64| wire::request(id, ECHO, 0, |_| ());
    for id in [1, 2, 2, 1, 3] {
        connection.outgoing.send(request(id)).await.unwrap();
    }
    for expected in [1, 2, 3] {
        let frame = wire::open(connection.incoming.recv().await.unwrap()).unwrap();
        assert_eq!(frame, wire::Frame::Response { id: expected, body: Bytes::new() });
    }
    assert_eq!(asked.load(Ordering::Relaxed), 3);
}

#[tokio::test]
async fn a_corrupt_frame_ends_the_session() {
    let mut connection = served(Host::default()).await;
    connection.outgoing.send(wire::hello(&hello(1))).await.unwrap();
    connection.incoming.recv().await.expect("a welcome");
    let mut corrupt = wire::request(1, ECHO, 0, |_| ()).to_vec();
    corrupt[6] ^= 1;
    connection.outgoing.send(corrupt.into()).await.unwrap();
    assert_eq!(connection.incoming.recv().await, None);
}

#[tokio::test]
async fn another_protocol_is_rejected_with_the_reason() {
    let mut connection = served(Host::default()).await;
    connection.outgoing.send(Bytes::from_static(b"GET / HTTP/1.1\r\n\r\n")).await.unwrap();
    let response = wire::open(connection.incoming.recv().await.unwrap()).unwrap();
    assert!(matches!(response, wire::Frame::Refused(SessionRefusal::Protocol(_))), "{response:?}");
}

/// A network whose other side has this verified identity.
struct Certified(MemoryNetwork, Principal);

impl Transport for Certified {
    fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>> {
        let principal = Some(self.1);
        async move { Ok(Connection { principal, ..self.0.connect(addr, timeout).await? }) }.boxed()
    }

    fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
        self.0.listen(addr)
    }
}

#[tokio::test]
async fn a_node_with_another_nodes_certificate_is_rejected() {
    let responses = |principal: Principal| async move {
        let (mut near, far) = pair("near", "far");
        let far = Connection { principal: Some(principal), ..far };
        tokio::spawn(async move { serve(far, &Host::default()).await });
        near.outgoing.send(wire::hello(&hello(1))).await.unwrap();
        wire::open(near.incoming.recv().await.unwrap()).unwrap()
    };
    for who in [PrincipalKind::Node(1), PrincipalKind::Instance(1), PrincipalKind::AnyNode] {
        assert!(matches!(responses(Principal { cluster_id: 1, who }).await, wire::Frame::Welcome(_)), "{who:?}");
    }
    let strangers = [
        (1, PrincipalKind::Node(2)),
        (1, PrincipalKind::Instance(2)),
        (1, PrincipalKind::Operator),
        (2, PrincipalKind::Node(1)),
        (2, PrincipalKind::AnyNode),
    ];
    for (cluster_id, who) in strangers {
        let response = responses(Principal { cluster_id, who }).await;
        let wire::Frame::Refused(SessionRefusal::Certificate { node_id: 1, .. }) = response else {
            panic!("{who:?}: {response:?}")
        };
    }
}

#[tokio::test]
async fn a_session_to_an_unexpected_node_is_rejected() {
    let network = MemoryNetwork::default();
    let addr = host(&network, Host::default()).await;
    let open = async |who| {
        let network = Certified(network.clone(), Principal { cluster_id: 1, who });
        Session::open(&network, &addr, &hello(1), TIMEOUT).await
    };
    assert!(open(PrincipalKind::Node(2)).await.is_ok());
    for who in [PrincipalKind::Node(1), PrincipalKind::Instance(1), PrincipalKind::Operator] {
        let rejected = open(who).await.err().expect("a refusal");
        assert!(
            matches!(rejected, OpenError::Refused(SessionRefusal::Certificate { node_id: 2, .. })),
            "{who:?}: {rejected}"
        );
    }
}
