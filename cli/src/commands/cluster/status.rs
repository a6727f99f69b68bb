//! `holdfast cluster status`: the members, their problems, and what one more failure would do.

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_raft::membership_plan::Plan;
use holdfast_raft::node::{Health, Problem, ProblemKind};
use holdfast_raft::spares::Spare;
use serde_json::{Value, json};

use super::leader::planned;
use super::{cut_off, digests, emptied, leaderless, prefer, show};
use crate::data_dir::offline::ENTRY_ADVICE;
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::{HealthView, StatusView};
use crate::operator_client::{OperatorArgs, Operators};

/// Timeout for a node to collect the problems of the members.
const HEALTH_WAIT: Duration = Duration::from_secs(5);

/// Shows the members. Without a quorum this fails, after it has shown the known state. In JSON, the error is part of
/// the one object.
pub async fn run(reach: &OperatorArgs) -> Result<(), Failure> {
    let (standing, problems, spares, preferred, digests) =
        tokio::join!(standing(reach), problems(reach), spares(reach), prefer::read(reach), digests::read(reach));
    let outlook = outlook(reach, &standing, &spares).await;
    let (plan, failure) = match standing {
        Ok(plan) if show::has_quorum(&plan) => (Some(plan), None),
        Ok(plan) => {
            let failure = Failure::coded(Exit::Unreachable, ErrorCode::NoQuorum, &outlook);
            (Some(plan), Some(failure))
        }
        Err(failure) => (None, Some(failure)),
    };
    if reach.json {
        let mut all = plan.as_ref().map_or_else(|| json!({}), |plan| json!(plan));
        all["problems"] = json!(problems);
        all["spares"] = json!(spares);
        if let Some(preferred) = preferred {
            all["preferred"] = json!(preferred);
        }
        if !digests.is_empty() {
            all["digests"] = json!(digests);
        }
        if plan.is_some() {
            all["outlook"] = outlook.into();
        }
        if let Some(failure) = &failure {
            all["error"] = failure.json()["error"].take();
        }
        say!("{all}");
        return failure.map_or(Ok(()), Err);
    }
    if let Some(plan) = &plan {
        say!("{}", show::members(plan));
        say!("{}", show::version(plan));
        say!("{}", show::tolerance(&plan.before));
        spares.iter().for_each(|spare| say!("{}", spare.message));
        prefer::describe(&preferred.unwrap_or_default(), plan).into_iter().for_each(|sentences| say!("{sentences}"));
        show::plan(plan);
    }
    digests::describe(&digests).into_iter().for_each(|sentences| say!("{sentences}"));
    problems.iter().for_each(|problem| say!("{}", show::problem(problem)));
    if failure.is_none() {
        say!("{outlook}");
    }
    failure.map_or(Ok(()), Err)
}

/// Returns the effect of the next failure and what to do, or why nobody can tell.
pub async fn outlook(reach: &OperatorArgs, standing: &Result<Plan, Failure>, spares: &[Spare]) -> String {
    match standing {
        Ok(plan) => {
            let (emptied, cut_off) = tokio::join!(emptied::find(reach, plan), cut_off::find(reach, plan));
            let is_of_setup = plan.members.len() == 1 && !digests::read(reach).await.is_empty();
            show::outlook(plan, &emptied, &cut_off, spares, is_of_setup)
        }
        Err(failure) => failure.message.clone(),
    }
}

/// Queries the leader for the state of the members, or finds out why there is none.
pub async fn standing(reach: &OperatorArgs) -> Result<Plan, Failure> {
    let operators = Operators::new(reach)?;
    match planned(&operators, None).await {
        Err(problem) if problem.code == ErrorCode::NoLeader => Err(leaderless::diagnose(&operators, problem).await),
        plan => plan,
    }
}

/// Returns the problems that any of the nodes reports, each once.
pub async fn problems(reach: &OperatorArgs) -> Vec<Problem> {
    let Ok(operators) = Operators::with_timeout(reach, HEALTH_WAIT) else { return Vec::new() };
    // A node of release 0.7.0 leaves most kinds out without `?all`.
    let query = |address| operators.request_at::<HealthView>(address, "/cluster/health?all", None::<&Value>);
    let reports = join_all(operators.addresses.iter().map(|address| query(address)));
    let (reports, nodes) = tokio::join!(reports, leaderless::responding_nodes(&operators));
    // A node reports this itself only later, and not at all if it has stopped before it served.
    let mut problems: Vec<Problem> = nodes.iter().filter_map(|(_, status)| stopped_at_entry(status)).collect();
    problems.extend(reports.into_iter().flatten().flat_map(|view| Health::from(view).problems));
    problems.sort_by_key(|problem| (problem.node_id, problem.kind));
    problems.dedup_by_key(|problem| (problem.node_id, problem.kind));
    problems
}

/// Returns the spares as the first node that responds finds them.
pub async fn spares(reach: &OperatorArgs) -> Vec<Spare> {
    let Ok(operators) = Operators::with_timeout(reach, HEALTH_WAIT) else { return Vec::new() };
    let query = |address| operators.request_at::<Vec<Spare>>(address, "/cluster/spares", None::<&Value>);
    let reports = join_all(operators.addresses.iter().map(|address| query(address))).await;
    reports.into_iter().flatten().next().unwrap_or_default()
}

fn stopped_at_entry(status: &StatusView) -> Option<Problem> {
    let message = format!("Nobody can buy at this node, because {}. {ENTRY_ADVICE}.", status.fault.as_ref()?);
    Some(Problem { node_id: status.node_id, kind: ProblemKind::NotServing, message })
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::version::Versions;
    use holdfast_raft::version::Build;

    use super::*;

    #[test]
    fn an_entry_that_cannot_be_applied_is_a_problem_of_its_node() {
        let mut status = json!({
            "node_id": 3, "cluster_id": "", "leader": null, "term": 1, "last_log_index": 50, "committed_index": 50,
            "applied_index": 49, "members": [], "ready": false, "version": 11, "second_cluster": false, "build": Build::of(Versions::SHIPPED),
        });
        let problem = |status: &Value| stopped_at_entry(&serde_json::from_value(status.clone()).unwrap());
        assert_eq!(problem(&status), None);
        status["fault"] = "applying entry 50 broke an invariant".into();
        let line = show::problem(&problem(&status).unwrap());
        assert!(["node 3", "entry 50", "cluster recover"].iter().all(|part| line.contains(part)), "{line}");
    }
}
