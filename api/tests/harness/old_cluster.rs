//! A node of a build that knows only older cluster versions.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{App, SigningKey};
use holdfast_ledger::command::{Actor, Submitted};
use holdfast_ledger::version::Versions;
use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options, Start};
use holdfast_raft::state::StateSettings;
use holdfast_raft::storage::StorageSettings;
use holdfast_raft::transport::memory::MemoryNetwork;
use tokio::net::TcpListener;

use super::server::{SEED, carry_payments, service_key, settings};

/// Starts a single node whose build knows the versions up to `max`, and returns it with the address of its server.
pub async fn at_version(max: u8) -> (Node, String) {
    let (node, url) = start(Arc::new(SimDisk::new(1)), max, Start::Bootstrap).await;
    while node.cluster_version() < max {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    (node, url)
}

pub async fn start(disk: Arc<SimDisk>, max: u8, start: Start) -> (Node, String) {
    let versions = Versions { min: 1, max };
    let options = Options {
        disk,
        transport: Arc::new(MemoryNetwork::default()),
        clock: Arc::new(SystemClock),
        peer_listen: "node-1:4000".into(),
        peer_addr: None,
        http_addr: "127.0.0.1:0".into(),
        settings: Default::default(),
        storage: StorageSettings {
            state: StateSettings { versions, ..StateSettings::default() },
            ..StorageSettings::default()
        },
        start,
    };
    let node = Node::start(options).await.expect("the node starts");
    for command in [SigningKey::from_seed(&SEED).register(), service_key().register()] {
        let register = Submitted { actor: Actor::System, idempotency: None, command };
        node.propose(register).await.expect("a lone node leads");
    }
    let app = App::new(node.clone(), SigningKey::from_seed(&SEED), settings());
    tokio::spawn(carry_payments(app.clone(), Arc::default()));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(holdfast_api::server::serve(listener, crate::router(app), std::future::pending()));
    (node, url)
}
