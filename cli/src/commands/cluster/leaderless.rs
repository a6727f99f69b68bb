//! The state of a cluster without a leader, put together from what each node knows.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use serde_json::Value;

use super::show;
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::StatusView;
use crate::operator_client::Operators;

/// Returns the status of each reachable node, with its address.
pub async fn responding_nodes(operators: &Operators) -> Vec<(String, StatusView)> {
    let asked = operators.addresses.iter().map(|address| async move {
        let status = operators.request_at::<StatusView>(address, "/cluster/status", None::<&Value>).await;
        status.ok().map(|status| (address.clone(), status))
    });
    join_all(asked).await.into_iter().flatten().collect()
}

/// Returns why there is no leader, as far as the nodes at the operator addresses know. Falls back to `problem`, the
/// error that a node returned.
pub async fn diagnose(operators: &Operators, problem: Failure) -> Failure {
    let responding_nodes = responding_nodes(operators).await;
    let Some((_, known)) = responding_nodes.iter().max_by_key(|(_, status)| status.applied_index) else {
        return problem;
    };
    let voters: BTreeSet<u64> = known.members.iter().filter(|it| it.voter).map(|it| it.node_id).collect();
    let responding: BTreeSet<u64> = responding_nodes.iter().map(|(_, status)| status.node_id).collect();
    let live: BTreeSet<u64> = voters.intersection(&responding).copied().collect();
    let quorum = voters.len() / 2 + 1;
    let counted =
        format!("no leader: {} of {} voters are reachable from here, {quorum} are a quorum", live.len(), voters.len());
    if live.len() >= quorum {
        let message = format!(
            "{counted}. They elect one within seconds if they reach each other; if they have all moved: `holdfast cluster meet`"
        );
        return Failure::coded(Exit::Unreachable, ErrorCode::NoLeader, message);
    }
    let away = show::nodes(&voters.difference(&live).copied().collect());
    let message = format!(
        "NO QUORUM, {counted}, and nothing can be changed. Start {away} again, or name their addresses with --operator; if they are lost for good, see `holdfast cluster recover`"
    );
    Failure::coded(Exit::Unreachable, ErrorCode::NoQuorum, message)
}
