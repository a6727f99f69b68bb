//! A request that takes as long as a test wants. A shipped build has no such route.

use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::routing::post;
use holdfast_raft::node::{Consistency, Node};

use super::error_response::ErrorResponse;
use crate::versions::played;

/// Returns the route, if this process acts as the tests' next version.
pub fn stall_routes(node: Node) -> Router {
    match played() {
        Some(_) => Router::new().route("/debug/stall/{ms}", post(stall)).with_state(node),
        None => Router::new(),
    }
}

/// Blocks its thread while it holds the state's lock, which is the worst that a handler can do.
async fn stall(State(node): State<Node>, Path(ms): Path<u16>) -> Result<(), ErrorResponse> {
    let query = |_: &_| {
        std::thread::sleep(Duration::from_millis(ms.into()));
        Ok(())
    };
    Ok(node.read(Consistency::Stale, query).await?)
}
