//! The cluster of the nodes, as `setup` sees it through their operator listeners.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::time::Duration;

use holdfast_raft::membership_plan::{MemberState, Plan};
use holdfast_raft::node::{Health, ProblemKind};
use holdfast_raft::transport::tls::{Tls, TlsFiles};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::host::refused;
use super::machines::{self, Machines};
use super::paths;
use crate::commands::cluster::show;
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::{Asked, HealthView, StatusView, WaitingView};
use crate::operator_client::Operators;
use crate::tls;

const TIMEOUT: Duration = Duration::from_secs(10);
const ATTEMPTS: u32 = 3;

/// Loads the certificate in these files, which the cluster's authority has issued.
pub fn certificate(cert: &str, key: &str) -> Result<Tls, Failure> {
    tls::load(TlsFiles { cert: cert.into(), key: key.into(), ca: paths::CA.into() })
}

/// Returns a client of these machines' nodes.
pub fn operators(addresses: impl IntoIterator<Item = Ipv4Addr>) -> Result<Operators, Failure> {
    operators_with([paths::OPERATOR_CERT, paths::OPERATOR_KEY, paths::CA], addresses)
}

/// Does the same with an operator's certificate in other files.
pub fn operators_with(
    [cert, key, ca]: [&str; 3],
    addresses: impl IntoIterator<Item = Ipv4Addr>,
) -> Result<Operators, Failure> {
    let tls = tls::load(TlsFiles { cert: cert.into(), key: key.into(), ca: ca.into() })?;
    let addresses: Vec<String> = addresses.into_iter().map(|it| format!("{it}:{}", machines::OPERATOR)).collect();
    Ok(Operators::over(tls::client(Some(&tls), TIMEOUT)?, &addresses))
}

/// Repeats a request that gets no response. The checks would take a node that has stalled for a moment for a dead one.
async fn repeated<T>(request: impl AsyncFn() -> Result<T, Failure>) -> Result<T, Failure> {
    for _ in 1..ATTEMPTS {
        match request().await {
            Err(failure) if failure.is_no_response => {}
            response => return response,
        }
    }
    request().await
}

/// Reads a path at one machine's node.
pub async fn get<T: DeserializeOwned>(address: Ipv4Addr, path: &str) -> Result<T, Failure> {
    let operators = operators([address])?;
    repeated(async || operators.request_at(&operators.addresses[0], path, None::<&Value>).await).await
}

pub async fn is_waiting(address: Ipv4Addr) -> bool {
    waiting_instance(address).await.is_some()
}

/// Returns the instance id of a machine's node, if that waits to be added.
pub async fn waiting_instance(address: Ipv4Addr) -> Option<String> {
    get::<WaitingView>(address, "/cluster/waiting").await.ok().map(|view| view.instance)
}

pub async fn is_ready(address: Ipv4Addr) -> bool {
    get::<StatusView>(address, "/cluster/status").await.is_ok_and(|status| status.ready)
}

/// Returns the state of a node, unless it is silent, or knows that it was removed.
pub async fn status_of_member(operators: &Operators, address: &str) -> Option<StatusView> {
    let status = operators.request_at(address, "/cluster/status", None::<&Value>).await.ok()?;
    let plan = operators.query_at::<Plan>(address, "/cluster/plan", &Asked { change: None, basis: None }).await;
    (!plan.is_err_and(|failure| failure.code == ErrorCode::Removed)).then_some(status)
}

/// Returns the advice of a node that takes no writes, because the store has sales that it lacks.
pub async fn rollback(address: Ipv4Addr) -> Option<String> {
    let health = Health::from(get::<HealthView>(address, "/cluster/health?all").await.ok()?);
    health.problems.into_iter().find(|problem| problem.kind == ProblemKind::RolledBack).map(|problem| problem.message)
}

/// Returns the members as a leader with a quorum sees them.
pub async fn plan(addresses: impl IntoIterator<Item = Ipv4Addr>) -> Result<Plan, Failure> {
    let operators = operators(addresses)?;
    let plan: Plan =
        repeated(async || operators.query("/cluster/plan", &Asked { change: None, basis: None }).await).await?;
    match show::has_quorum(&plan) {
        true => Ok(plan),
        false => Err(Failure::coded(Exit::Unreachable, ErrorCode::NoQuorum, "most voters do not respond")),
    }
}

/// Does the same for a change of the members, and names the way out if there is no quorum.
pub async fn plan_for_change(machines: &Machines) -> Result<Plan, Failure> {
    plan(machines.nearest_first()).await.map_err(|failure| {
        let remedy =
            "Start the other machines. If two are lost for good, stop this node, and run `holdfast setup --restore`";
        Failure::new(failure.exit, format!("the cluster has no quorum: {failure}. {remedy}"))
    })
}

pub fn address_of(member: &MemberState) -> Option<Ipv4Addr> {
    member.peer_addr.parse::<SocketAddrV4>().ok().map(|address| *address.ip())
}

/// Returns the members, if they have a quorum. Fails if this machine's node is no longer among them.
pub async fn check_not_removed(machines: &Machines, node_id: u64) -> Result<Option<Plan>, Failure> {
    let question = Asked { change: None, basis: None };
    let operators = operators([machines.me])?;
    let own = operators.query_at::<Plan>(&operators.addresses[0], "/cluster/plan", &question).await;
    let (is_removed, plan) = match own {
        Err(failure) if failure.code == ErrorCode::Removed => (true, None),
        Ok(plan) => (false, Some(plan)),
        Err(_) if machines.is_lone() => (false, None),
        Err(_) => (false, plan(machines.others()).await.ok()),
    };
    if is_removed || plan.as_ref().is_some_and(|plan| !plan.before.members.contains(&node_id)) {
        return Err(refused("this machine was removed from its shop. Shut it down, or let it join with an invitation"));
    }
    Ok(plan)
}

/// Fails if this machine's node is a working voter without which the others have no quorum.
pub async fn check_may_restart(machines: &Machines) -> Result<(), Failure> {
    if machines.is_lone() {
        return Ok(());
    }
    let Ok(own) = get::<StatusView>(machines.me, "/cluster/status").await else { return Ok(()) };
    let Ok(plan) = plan([machines.me]).await else { return Ok(()) };
    match is_needed(&plan, own.node_id) {
        true => Err(refused(
            "this node has to restart, and sales would stop, because another voter does not respond. Start or replace \
             that one first: see `holdfast cluster status`",
        )),
        false => Ok(()),
    }
}

fn is_needed(plan: &Plan, node_id: u64) -> bool {
    let (live, voters) = show::voters(plan);
    voters > 1 && plan.before.voters.contains(&node_id) && live.saturating_sub(1) <= voters / 2
}

#[cfg(test)]
mod tests {
    use holdfast_raft::membership_plan::View;
    use holdfast_raft::types::NodeRecord;

    use super::*;

    #[test]
    fn a_voter_is_needed_if_the_others_have_no_quorum() {
        let needed = |voters: &[u64], silent: &[u64]| {
            let nodes = (1..=3).map(|node_id| (node_id, NodeRecord::default())).collect();
            let mut plan = View { nodes, ..View::default() }.plan(None, 0);
            plan.before.voters = voters.iter().copied().collect();
            plan.members.iter_mut().for_each(|member| member.live = !silent.contains(&member.node_id));
            is_needed(&plan, 1)
        };
        assert!(needed(&[1, 2, 3], &[3]) && needed(&[1, 2], &[]));
        assert!(!needed(&[1, 2, 3], &[]) && !needed(&[1], &[2, 3]) && !needed(&[2, 3], &[]));
    }
}
