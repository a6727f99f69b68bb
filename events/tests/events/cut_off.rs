//! Three NATS servers behind one name, of which one is cut off from the others, but not from its clients.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use futures_util::future::BoxFuture;
use holdfast_events::broker::SharedBroker;
use holdfast_events::consumer::{Consumer, Handler, HandlerError, MemoryInbox, Received, Settings, shared};
use holdfast_events::nats::Nats;
use holdfast_measure::ports::free_addresses;
use holdfast_measure::wait::until;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::cluster::has_three_copies;
use super::servers::{Server, cluster_with_routes};
use super::support::{Ledger, is_complete, relay};

struct Counter(Arc<AtomicU64>);

impl Handler for Counter {
    fn handle<'a>(&'a self, _: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        self.0.fetch_add(1, Ordering::Relaxed);
        Box::pin(std::future::ready(Ok(())))
    }
}

/// Returns an address that leads to `to` until the link is cut. Its connections then stay open, and carry nothing.
async fn link(to: SocketAddr, is_cut: watch::Receiver<bool>) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("its address");
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let Ok(mut far) = TcpStream::connect(to).await else { continue };
            let mut is_cut = is_cut.clone();
            tokio::spawn(async move {
                tokio::select! {
                    biased;
                    _ = is_cut.wait_for(|is_cut| *is_cut) => {}
                    _ = tokio::io::copy_bidirectional(&mut near, &mut far) => return,
                }
                std::future::pending::<()>().await;
            });
        }
    });
    address
}

/// The cut never ends, so clients that stay at their server fail the test. `--no-capture` shows how long they need.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn clients_leave_a_cut_off_nats_server_behind_a_shared_name() {
    let [closed, listeners @ ..] = free_addresses::<4>().expect("free ports");
    let cut = watch::Sender::new(false);
    let mut routes = [listeners; 3];
    for (from, to) in [(0, 1), (0, 2), (1, 0), (2, 0)] {
        routes[from][to] = link(listeners[to], cut.subscribe()).await;
    }
    // Routes that the servers learn from each other must not lead around the cut.
    let advertised = [closed; 3];
    let Some(servers) = cluster_with_routes(listeners, routes, advertised).await else { return };
    let nats = Nats::new(&[servers[0].url()], None).expect("an address");
    let broker: SharedBroker = Arc::new(nats.resolving_to(servers.iter().map(Server::address).collect()));
    let ledger = Ledger::new(1);
    let _relay = relay(&ledger, &broker, Default::default());
    until("the stream has three copies", || has_three_copies(&servers[0])).await;
    let handled = Arc::new(AtomicU64::new(0));
    let inbox = shared(MemoryInbox::new(10));
    let consumer = Consumer::new(broker.clone(), Settings::new("emails", None), inbox, Counter(handled.clone()));
    let (_running, stop) = watch::channel(false);
    tokio::spawn(async move { consumer.run(stop).await });
    for count in [1, 2] {
        let began = Instant::now();
        ledger.emit_tickets(1);
        until("the event is handled", async || handled.load(Ordering::Relaxed) == count).await;
        println!("event {count} took {:?}", began.elapsed());
        cut.send_replace(true);
    }
    is_complete(&ledger, &broker).await;
}
