//! The members' problems, and which of them reach each other.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json;
use axum::extract::{Path, State};
use holdfast_raft::node::{Health, Node, Problem};
use holdfast_raft::spares::Spare;
use serde::Deserialize;

/// A [`Health`] as a command reads it. A node of release 0.7.0 sends some kinds of problems in fields of their own.
#[derive(Debug, Deserialize)]
pub struct HealthView {
    problems: Vec<Problem>,
    #[serde(default)]
    problems_of_version_9: Vec<Problem>,
    #[serde(default)]
    problems_of_version_10: Vec<Problem>,
    #[serde(default)]
    problems_of_version_11: Vec<Problem>,
    round_trip_ms: BTreeMap<u64, u64>,
}

impl From<HealthView> for Health {
    fn from(view: HealthView) -> Health {
        Health {
            problems: [
                view.problems,
                view.problems_of_version_9,
                view.problems_of_version_10,
                view.problems_of_version_11,
            ]
            .concat(),
            round_trip_ms: view.round_trip_ms,
        }
    }
}

/// `GET /cluster/health`: the members' problems, and the round trip to each.
pub async fn show(State(node): State<Node>) -> Json<Health> {
    Json(node.health().await)
}

/// `GET /cluster/spares`: which parts of the shop have a spare that was tried.
pub async fn spares(State(node): State<Node>) -> Json<Vec<Spare>> {
    Json(node.spares().await)
}

/// `GET /cluster/reach/{id}`: the members that reach this member now.
pub async fn reach(State(node): State<Node>, Path(id): Path<u64>) -> Json<BTreeSet<u64>> {
    Json(node.members_that_reach(id).await)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_command_reads_all_problems_of_the_last_release() {
        let one = |kind| json!([{ "node_id": 1, "kind": kind, "message": "" }]);
        let sent = json!({
            "problems": one("disk_hangs"), "problems_of_version_9": one("writes_fail"),
            "problems_of_version_10": one("link_fails"), "problems_of_version_11": one("events_lost"),
            "round_trip_ms": {},
        });
        let health = Health::from(serde_json::from_value::<HealthView>(sent).unwrap());
        let kinds: Vec<_> = health.problems.iter().map(|problem| problem.kind.name()).collect();
        assert_eq!(kinds, ["disk_hangs", "writes_fail", "link_fails", "events_lost"]);
    }
}
