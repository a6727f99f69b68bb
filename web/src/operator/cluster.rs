//! The state of the cluster: its leader, and the progress of each member.

use askama::Template;
use axum::response::Response;
use holdfast_api::cluster_views::members::{ClusterView, MemberView, SpareView};
use http::Uri;

use super::desk::OperatorLayout;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::Grouped;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

pub type Cluster = ClusterView;

type Member = MemberView;

#[derive(Template)]
#[template(path = "operator_cluster.html")]
struct ClusterPage {
    chrome: Chrome,
    desk: OperatorLayout,
    cluster: Cluster,
    spares: Vec<SpareView>,
}

impl ClusterPage {
    fn leader(&self) -> String {
        self.cluster.leader.map_or("None".into(), |node| format!("Node {node}"))
    }
}

pub fn can_decide(cluster: &Cluster) -> bool {
    cluster.leader.is_some() && cluster.has_quorum
}

/// Returns whether the leader has responded and lacks a quorum. `false` if the leader is unreachable.
pub fn leader_is_known_to_be_alone(cluster: &Cluster) -> bool {
    cluster.members.iter().any(|member| member.live.is_some())
}

pub fn all_voters_answer(cluster: &Cluster) -> bool {
    let (answering, all) = voters(&cluster.members);
    answering == all
}

/// Returns the number of voters that respond to the leader, and the total number of voters.
fn voters(members: &[Member]) -> (usize, usize) {
    let voters = members.iter().filter(|member| member.voter);
    (voters.clone().filter(|member| member.live == Some(true)).count(), voters.count())
}

/// Describes how many nodes respond, and the effect of one more failure.
pub fn nodes(members: &[Member], spares: &[SpareView]) -> String {
    let (answering, all) = voters(members);
    let stops_sales = |spare: &SpareView| !spare.has_spare && matches!(spare.part.as_str(), "links" | "payments");
    let future = match answering.saturating_sub(all / 2 + 1) {
        0 => "If one more fails, sales stop.",
        _ if spares.iter().any(stops_sales) => "One failure may still stop sales.",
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
    let spares = visit.api.get("/api/operator/spares").uncounted().json().await?;
    ok(&ClusterPage { chrome, desk, spares, cluster: visit.api.get("/api/operator/cluster").json().await? })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn the_effect_of_the_next_failure_is_one_sentence() {
        for (answering, all, lacking, words) in [
            (1, 1, "", "The only node is up. If it fails, sales stop."),
            (2, 3, "", "2 of 3 nodes are up. If one more fails, sales stop."),
            (3, 3, "links", "3 of 3 nodes are up. One failure may still stop sales."),
            (3, 3, "payments", "3 of 3 nodes are up. One failure may still stop sales."),
            (3, 3, "brokers", "3 of 3 nodes are up. Sales go on if one more fails."),
        ] {
            let member = |node: u32| {
                let live = node < answering;
                json!({ "nodeId": node, "httpAddr": "", "voter": true, "leader": node == 0, "live": live })
            };
            let members: Vec<Member> = (0..all).map(|node| sample::response(member(node))).collect();
            let spare =
                |part: &str| SpareView { part: part.into(), has_spare: part != lacking, message: String::new() };
            assert_eq!(nodes(&members, &["links", "brokers", "payments"].map(spare)), words);
        }
    }
}
