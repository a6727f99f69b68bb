//! Accepts peer addresses from an operator after all nodes have moved, when there is no leader to distribute them.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use axum::http::StatusCode;
use holdfast_raft::node::Node;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::error_response::ErrorResponse;
use crate::hex::parse_hex;
use crate::node::settings::host_and_port;

/// The maximum number of nodes in one request.
const NODES_MAX: usize = 64;

/// The addresses of the nodes of a cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PeerAddresses {
    /// 32 hex digits. Nodes of other clusters reject the request.
    pub cluster_id: String,
    pub nodes: Vec<PeerAddress>,
    /// Whether the operator vouches that no earlier process of these nodes still runs, and that their directories are
    /// from after those processes stopped. It has no effect if `nodes` has all voters.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub old_processes_stopped: bool,
}

/// The address at which peers reach a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PeerAddress {
    pub node_id: u64,
    pub peer_addr: String,
}

/// `POST /cluster/addresses`: records the addresses of the other members. Each connection verifies the peer's identity.
pub async fn learn(
    State(node): State<Node>,
    body: Result<Json<PeerAddresses>, JsonRejection>,
) -> Result<Json<Value>, ErrorResponse> {
    let Json(PeerAddresses { cluster_id, nodes, old_processes_stopped }) = body?;
    let refused = |message: String| ErrorResponse(StatusCode::BAD_REQUEST, message);
    if parse_hex(&cluster_id) != Some(node.status().cluster_id) {
        return Err(refused("cluster_id: this node belongs to another cluster".into()));
    }
    if nodes.len() > NODES_MAX {
        return Err(refused(format!("nodes: at most {NODES_MAX}")));
    }
    for PeerAddress { peer_addr, .. } in &nodes {
        host_and_port("peer_addr", peer_addr).map_err(|failure| refused(failure.to_string()))?;
    }
    let addresses = || nodes.iter().map(|it| (it.node_id, it.peer_addr.clone())).collect();
    node.learn_addresses(addresses());
    let vouched = old_processes_stopped && node.vouch_for_addresses(addresses());
    Ok(Json(json!({ "noted": true, "vouched": vouched })))
}
