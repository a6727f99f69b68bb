//! The state of the cluster: its leader, and the progress of each member.

use askama::Template;
use axum::response::Response;
use http::Uri;
use serde::Deserialize;

use super::desk::OperatorLayout;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::Count;
use crate::ui::visit::Visit;
use crate::ui::when::Moment;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cluster {
    cluster_id: String,
    node_id: u64,
    pub leader: Option<u64>,
    term: u64,
    last_log_index: Count,
    committed_index: Count,
    pub applied_index: Count,
    ready: bool,
    has_quorum: bool,
    members: Vec<Member>,
    pub ledger: Ledger,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Member {
    node_id: u64,
    http_addr: String,
    voter: bool,
    leader: bool,
    live: Option<bool>,
    lag_entries: Option<Count>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Ledger {
    lineage: u64,
    now: Moment,
    tickets: Count,
    tickets_sold: Count,
    pub locks_live: Count,
    orders: Count,
    orders_complete: Count,
    users: Count,
    event_seq: Count,
}

#[derive(Template)]
#[template(path = "operator_cluster.html")]
struct ClusterPage {
    chrome: Chrome,
    desk: OperatorLayout,
    cluster: Cluster,
}

impl ClusterPage {
    fn leader(&self) -> String {
        self.cluster.leader.map_or("None".into(), |node| format!("Node {node}"))
    }
}

impl Cluster {
    pub fn can_decide(&self) -> bool {
        self.leader.is_some() && self.has_quorum
    }

    /// Returns whether the leader has responded and lacks a quorum. `false` if the leader is unreachable.
    pub fn leader_is_known_to_be_alone(&self) -> bool {
        self.members.iter().any(|member| member.live.is_some())
    }

    pub fn all_voters_answer(&self) -> bool {
        let (answering, all) = voters(&self.members);
        answering == all
    }

    pub fn nodes(&self) -> String {
        nodes(&self.members)
    }
}

/// Returns the number of voters that respond to the leader, and the total number of voters.
fn voters(members: &[Member]) -> (usize, usize) {
    let voters = members.iter().filter(|member| member.voter);
    (voters.clone().filter(|member| member.live == Some(true)).count(), voters.count())
}

/// Describes how many nodes respond, and the effect of one more failure.
fn nodes(members: &[Member]) -> String {
    let (answering, all) = voters(members);
    let future = match answering.saturating_sub(all / 2 + 1) {
        0 => "If one more fails, sales stop.",
        _ => "Sales go on if one more fails.",
    };
    if all == 1 {
        "The only node is up. If it fails, sales stop.".into()
    } else {
        format!("{answering} of {all} nodes are up. {future}")
    }
}

/// `GET /operator/system`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "cluster", &uri)?;
    ok(&ClusterPage { chrome, desk, cluster: visit.api.get("/api/operator/cluster").json().await? })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_effect_of_the_next_failure_is_one_sentence() {
        for (answering, all, words) in [
            (1, 1, "The only node is up. If it fails, sales stop."),
            (2, 3, "2 of 3 nodes are up. If one more fails, sales stop."),
            (3, 3, "3 of 3 nodes are up. Sales go on if one more fails."),
        ] {
            let member = |node: u32| {
                let live = node < answering;
                json!({ "nodeId": node, "httpAddr": "", "voter": true, "leader": node == 0, "live": live })
            };
            let members: Vec<Member> = (0..all).map(|node| serde_json::from_value(member(node)).unwrap()).collect();
            assert_eq!(nodes(&members), words);
        }
    }
}
