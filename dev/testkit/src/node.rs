//! A node on a disk and a network in memory.

use std::sync::Arc;

use holdfast_api::SigningKey;
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::version::Version;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options, Start};
use holdfast_raft::storage::StorageSettings;
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_services::key::ServiceKey;

use crate::clock;

/// The seed of the node's key, and of the services' keys.
pub const SEED: [u8; 32] = [7; 32];

/// Returns the key of the payments service.
pub fn service_key() -> ServiceKey {
    ServiceKey::from_seed(Service::Payments, &SEED)
}

/// Returns the options of a node that founds a cluster, and whose build knows the versions up to `max`.
pub fn options(max: Version) -> Options {
    let mut storage = StorageSettings::default();
    storage.state.versions.max = max;
    Options {
        disk: Arc::new(SimDisk::new(1)),
        transport: Arc::new(MemoryNetwork::default()),
        clock: Arc::new(clock::of_nodes()),
        peer_listen: "node-1:4000".into(),
        peer_addr: None,
        http_addr: "127.0.0.1:0".into(),
        settings: Default::default(),
        storage,
        start: Start::Bootstrap,
    }
}

/// Starts a lone node, and registers its key and that of the payments service.
pub async fn start(options: Options) -> Node {
    let (is_new, max) = (matches!(options.start, Start::Bootstrap), options.storage.state.versions.max);
    let node = Node::start(options).await.expect("the node starts");
    // A new cluster raises its version by itself, which changes the rules that nobody has set.
    let mut applied = 0;
    while is_new && node.cluster_version() < max {
        applied = node.applied_beyond(applied).await;
    }
    for command in [SigningKey::from_seed(&SEED).register(), service_key().register()] {
        as_system(&node, command).await.expect("the key is registered");
    }
    node
}

/// Proposes a command as the cluster itself.
pub async fn as_system(node: &Node, command: Command) -> Result<Reply, Refusal> {
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await;
    response.expect("the node leads").outcome.settled
}
