//! A network in memory on which a test decides the fate of each request.

use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::{BoxFuture, FutureExt};
use holdfast_raft::session::wire::{self, Frame};
use holdfast_raft::session::{Lane, PeerFailure};
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::transport::{Connection, FRAMES_QUEUED_MAX, Listener, Transport};
use tokio::sync::mpsc;

/// Method numbers on the wire, which never change.
pub const APPEND: u8 = 1;
pub const VOTE: u8 = 2;
pub const PROPOSE_SHOWN: u8 = 15;
pub const SNAPSHOT_CHUNK: u8 = 10;
pub const SNAPSHOT_END: u8 = 11;
pub const SNAPSHOT_RESUME: u8 = 17;

pub struct Request {
    /// The id of the node that it is sent to.
    pub to: u64,
    pub lane: Lane,
    pub method: u8,
}

pub enum Fate {
    Arrives,
    /// It arrives once this resolves.
    Waits(BoxFuture<'static, ()>),
    /// The connection ends instead.
    Breaks,
    /// The sender gets this in place of the receiver's response.
    Responds(Result<&'static [u8], PeerFailure>),
}

type Filter = Box<dyn FnMut(Request) -> Fate + Send>;

#[derive(Clone, Default)]
pub struct FilteredNetwork {
    network: MemoryNetwork,
    filter: Arc<Mutex<Option<Filter>>>,
    connect_time: Option<Duration>,
}

impl FilteredNetwork {
    /// Returns a network on which a new connection takes this long, as it does with TCP and TLS.
    pub fn connecting_in(time: Duration) -> FilteredNetwork {
        FilteredNetwork { connect_time: Some(time), ..FilteredNetwork::default() }
    }

    pub fn filter(&self, filter: impl FnMut(Request) -> Fate + Send + 'static) {
        *self.filter.lock().unwrap() = Some(Box::new(filter));
    }

    pub fn heal(&self) {
        *self.filter.lock().unwrap() = None;
    }

    /// Carries the frames of one connection until either side ends it.
    async fn carry(self, mut near: Connection, mut far: Connection) -> Option<()> {
        let greeting = near.incoming.recv().await?;
        let Ok(Frame::Hello(hello)) = wire::open(greeting.clone()) else { panic!("no greeting") };
        far.outgoing.send(greeting).await.ok()?;
        loop {
            let frame = tokio::select! {
                response = far.incoming.recv() => {
                    near.outgoing.send(response?).await.ok()?;
                    continue;
                }
                request = near.incoming.recv() => request?,
            };
            let Ok(Frame::Request { id, method, .. }) = wire::open(frame.clone()) else { panic!("no request") };
            let request = Request { to: hello.expected_node_id, lane: hello.lane, method };
            let fate = self.filter.lock().unwrap().as_mut().map_or(Fate::Arrives, |filter| filter(request));
            match fate {
                Fate::Arrives => far.outgoing.send(frame).await.ok()?,
                Fate::Waits(until) => {
                    until.await;
                    far.outgoing.send(frame).await.ok()?
                }
                Fate::Breaks => return None,
                Fate::Responds(Ok(body)) => near.outgoing.send(wire::response(id, body)).await.ok()?,
                Fate::Responds(Err(failure)) => near.outgoing.send(wire::failure(id, &failure)).await.ok()?,
            }
        }
    }
}

impl Transport for FilteredNetwork {
    fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>> {
        async move {
            if let Some(time) = self.connect_time {
                tokio::time::sleep(time).await;
            }
            let far = self.network.connect(addr, timeout).await?;
            let end = |outgoing, incoming| Connection { peer: addr.into(), principal: None, outgoing, incoming };
            let (requests, responses) = (mpsc::channel(FRAMES_QUEUED_MAX), mpsc::channel(FRAMES_QUEUED_MAX));
            tokio::spawn(self.clone().carry(end(responses.0, requests.1), far));
            Ok(end(requests.0, responses.1))
        }
        .boxed()
    }

    fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
        self.network.listen(addr)
    }
}
