//! The members' problems, and which of them reach each other.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json;
use axum::extract::{Path, RawQuery, State};
use holdfast_raft::node::{Health, Node, Problem, ProblemKind};
use holdfast_raft::spares::Spare;
use serde::{Deserialize, Serialize};

/// A [`Health`] that every release can read. A command drops a response with a kind that it does not know.
#[derive(Debug, Serialize, Deserialize)]
pub struct HealthView {
    problems: Vec<Problem>,
    /// The kinds that release 0.4.0 does not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    problems_of_version_9: Vec<Problem>,
    /// The kinds that release 0.5.0 does not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    problems_of_version_10: Vec<Problem>,
    /// The kinds that release 0.6.0 does not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    problems_of_version_11: Vec<Problem>,
    round_trip_ms: BTreeMap<u64, u64>,
}

impl From<Health> for HealthView {
    fn from(Health { problems, round_trip_ms }: Health) -> HealthView {
        let (problems, problems_of_version_11): (Vec<_>, _) =
            problems.into_iter().partition(|problem| problem.kind <= ProblemKind::LAST_OF_VERSION_10);
        let (problems, problems_of_version_10): (Vec<_>, _) =
            problems.into_iter().partition(|problem| problem.kind <= ProblemKind::LAST_OF_VERSION_9);
        let (problems, problems_of_version_9) =
            problems.into_iter().partition(|problem| problem.kind <= ProblemKind::LAST_OF_VERSION_8);
        HealthView { problems, problems_of_version_9, problems_of_version_10, problems_of_version_11, round_trip_ms }
    }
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

/// `GET /cluster/health`: the members' problems, and the round trip to each. The kinds after release 0.3.0 need `?all`.
pub async fn show(State(node): State<Node>, RawQuery(query): RawQuery) -> Json<HealthView> {
    let mut health = node.health().await;
    health.problems.retain(|problem| query.as_deref() == Some("all") || problem.kind <= ProblemKind::LAST_OF_VERSION_7);
    Json(health.into())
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
    use super::*;

    #[test]
    fn an_older_command_reads_the_kinds_that_it_knows_and_a_new_one_all() {
        let problems = ProblemKind::ALL.map(|kind| Problem { node_id: 1, kind, message: String::new() }).to_vec();
        let health = Health { problems, ..Health::default() };
        let json = serde_json::to_string(&HealthView::from(health.clone())).unwrap();
        let older: Health = serde_json::from_str(&json).unwrap();
        assert_eq!(older.problems.last().unwrap().kind, ProblemKind::PayoutsStopped);
        let of_version_9 = HealthView::from(health.clone()).problems_of_version_9;
        assert_eq!(of_version_9.last().unwrap().kind, ProblemKind::RefundsUncovered);
        let of_version_10 = HealthView::from(health.clone()).problems_of_version_10;
        assert_eq!(of_version_10.last().unwrap().kind, ProblemKind::CertificateRejected);
        assert_eq!(Health::from(serde_json::from_str::<HealthView>(&json).unwrap()), health);
    }
}
