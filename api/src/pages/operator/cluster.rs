//! The state of the cluster: its leader, and the progress of each member.

use askama::Template;
use axum::response::Response;
use http::Uri;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::desk::Desk;
use super::health::Outbox;
use crate::pages::api::Answer;
use crate::pages::chrome::{Chrome, ok};
use crate::pages::error::PageError;
use crate::pages::money::Count;
use crate::pages::visit::Visit;
use crate::pages::when::Moment;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Cluster {
    cluster_id: String,
    node_id: u64,
    leader: Option<u64>,
    term: u64,
    last_log_index: Count,
    committed_index: Count,
    applied_index: Count,
    ready: bool,
    has_quorum: bool,
    members: Vec<Member>,
    ledger: Ledger,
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
struct Ledger {
    lineage: u64,
    now: Moment,
    tickets: Count,
    tickets_sold: Count,
    locks_live: Count,
    orders: Count,
    orders_complete: Count,
    users: Count,
    event_seq: Count,
}

#[derive(Template)]
#[template(path = "operator_cluster.html")]
struct ClusterPage {
    chrome: Chrome,
    desk: Desk,
    cluster: Cluster,
    /// Some payments need an operator.
    has_trouble: bool,
    /// Many events wait for the broker.
    is_behind: bool,
    /// Buyers who wait for an answer about their money, in words; empty if there are none.
    requests: String,
}

impl ClusterPage {
    /// Returns whether the leader has answered, and too few members answer it. `false` if the leader could not be
    /// asked.
    fn leader_is_known_to_be_alone(&self) -> bool {
        self.cluster.members.iter().any(|member| member.live.is_some())
    }

    /// Returns whether nothing needs an operator.
    fn is_well(&self) -> bool {
        let (answering, all) = voters(&self.cluster.members);
        answering == all && !self.has_trouble && !self.is_behind && self.requests.is_empty()
    }

    fn nodes(&self) -> String {
        nodes(&self.cluster.members)
    }

    fn leader(&self) -> String {
        self.cluster.leader.map_or("None".into(), |node| format!("Node {node}"))
    }
}

/// Returns the number of voters that answer the leader, and that of all.
fn voters(members: &[Member]) -> (usize, usize) {
    let voters = members.iter().filter(|member| member.voter);
    (voters.clone().filter(|member| member.live == Some(true)).count(), voters.count())
}

/// Describes how many nodes answer, and the effect of one more failure.
fn nodes(members: &[Member]) -> String {
    let (answering, all) = voters(members);
    let future = match answering.saturating_sub(all / 2 + 1) {
        0 => "If one more fails, sales stop.",
        _ => "Sales go on if one more fails.",
    };
    if all == 1 {
        "The only node answers. If it fails, sales stop.".into()
    } else {
        format!("{answering} of {all} nodes answer. {future}")
    }
}

/// Describes how many orders buyers want their money back for. `has_more`: there are more than these.
fn requests(count: usize, has_more: bool) -> String {
    match (count, has_more) {
        (0, _) => String::new(),
        (1, false) => "1 buyer asks for their money back.".into(),
        (count, false) => format!("{count} buyers ask for their money back."),
        (count, true) => format!("More than {count} buyers ask for their money back."),
    }
}

/// Payments that need an operator: those in trouble, and those without an answer for longer than a buyer may take.
const TROUBLES: [&str; 2] = ["state=troubled", "openForSeconds=1800"];

/// `GET /operator`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = Desk::new(&visit, "cluster", &uri)?;
    let cluster = visit.api.get("/api/operator/cluster").json().await?;
    // These reads fail only if the node stops.
    let mut has_trouble = false;
    for trouble in TROUBLES {
        let found = visit.api.get(format!("/api/operator/payments?{trouble}&limit=1&consistency=stale")).uncounted();
        has_trouble |= !found.json::<Vec<IgnoredAny>>().await.unwrap_or_default().is_empty();
    }
    let outbox = visit.api.get("/api/operator/outbox").uncounted().json::<Outbox>().await;
    let is_behind = outbox.is_ok_and(|outbox| outbox.is_behind());
    let asked = visit.api.get("/api/operator/refund-requests?limit=20&consistency=stale").uncounted().send().await;
    let waiting = |answer: Answer| {
        let orders = answer.json::<Vec<IgnoredAny>>().unwrap_or_default();
        requests(orders.len(), answer.next_cursor().is_some())
    };
    let requests = asked.map(waiting).unwrap_or_default();
    ok(&ClusterPage { chrome, desk, cluster, has_trouble, is_behind, requests })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn waiting_buyers_are_counted() {
        assert_eq!(requests(0, false), "");
        assert_eq!(requests(1, false), "1 buyer asks for their money back.");
        assert_eq!(requests(3, false), "3 buyers ask for their money back.");
        assert_eq!(requests(20, true), "More than 20 buyers ask for their money back.");
    }

    #[test]
    fn the_effect_of_the_next_failure_is_one_sentence() {
        for (answering, all, words) in [
            (1, 1, "The only node answers. If it fails, sales stop."),
            (2, 3, "2 of 3 nodes answer. If one more fails, sales stop."),
            (3, 3, "3 of 3 nodes answer. Sales go on if one more fails."),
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
