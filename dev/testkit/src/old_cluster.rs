//! A node of a build that knows only older cluster versions.

use std::sync::Arc;

use holdfast_ledger::version::Version;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options, Start};

use crate::world::{app, carry_payments, settings};
use crate::{network, node};

/// Starts a single node whose build knows the versions up to `max`, and returns it with the URL of its server.
pub async fn at_version(max: Version) -> (Node, String) {
    start(Arc::new(SimDisk::new(1)), max, Start::Bootstrap).await
}

pub async fn start(disk: Arc<SimDisk>, max: Version, start: Start) -> (Node, String) {
    let node = node::start(Options { disk, start, ..node::options(max) }).await;
    let app = app(&node, settings());
    tokio::spawn(carry_payments(app.clone(), Arc::default()));
    (node, network::serve(app))
}
