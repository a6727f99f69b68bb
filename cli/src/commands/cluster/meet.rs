//! `holdfast cluster meet`: helps nodes to find each other after all of them have moved.
//!
//! A node that has moved sends its new address to every member that it can reach. If all have moved, it can reach none.
//! This command asks each node for its address and sends the list to all of them. The ledger is not changed, and
//! nothing can be lost, because nodes check each other on every connection. The next leader writes the addresses into
//! the log.
//!
//! A node that has moved counts only once all voters, or a majority without it, have agreed. If too many are lost for
//! that, the operator can vouch that it is no copy of a node that still runs, or that ran on after the copy was made.

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};

use super::leader::planned;
use super::{leaderless, show};
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::{PeerAddress, PeerAddresses, StatusView};
use crate::operator_client::{OperatorArgs, Operators};

/// How long the nodes may take to start.
const START_WAIT: Duration = Duration::from_secs(30);
/// How long the nodes may take to connect and to elect a leader.
const LEADER_WAIT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct MeetArgs {
    /// Let moved nodes vote although other voters are missing. Each moved node's old process must have stopped for good,
    /// and its data directory must be from after that stop. Otherwise acknowledged writes can be lost. It has no effect
    /// when all voters respond
    #[arg(long)]
    pub old_processes_stopped: bool,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &MeetArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let responding_nodes = started(&operators).await;
    let Some((_, first)) = responding_nodes.first() else {
        let message = "no node responds: give their operator addresses with --operator";
        return Err(Failure::coded(Exit::Unreachable, ErrorCode::Unreachable, message));
    };
    let cluster_id = first.cluster_id.clone();
    if let Some((address, _)) = responding_nodes.iter().find(|(_, status)| status.cluster_id != cluster_id) {
        let message = format!("--operator {address}: this node belongs to another cluster than the first one");
        return Err(Failure::refused(ErrorCode::OtherCluster, message));
    }
    let nodes = responding_nodes
        .iter()
        .filter_map(|(_, status)| Some(PeerAddress { node_id: status.node_id, peer_addr: status.peer_addr.clone()? }));
    let all = PeerAddresses { cluster_id, nodes: nodes.collect(), old_processes_stopped: args.old_processes_stopped };
    let mut is_flag_ignored = args.old_processes_stopped;
    for (address, _) in &responding_nodes {
        let response = operators.request_at::<Value>(address, "/cluster/addresses", Some(&all)).await?;
        is_flag_ignored &= response["vouched"] == false;
    }
    if is_flag_ignored {
        say_aside!("all voters respond, so --old-processes-stopped has no effect");
    }
    if !args.reach.json {
        all.nodes.iter().for_each(|node| say!("node {} is at {}", node.node_id, node.peer_addr));
    }
    let started = Instant::now();
    loop {
        match planned(&operators, None).await {
            Ok(plan) if show::has_quorum(&plan) => {
                match args.reach.json {
                    true => say!("{}", json!({ "nodes": all.nodes, "cluster": plan })),
                    false => say!(
                        "{}\n{}",
                        show::members(&plan),
                        show::outlook(&plan, &Default::default(), &Default::default(), &[], false)
                    ),
                }
                return Ok(());
            }
            Err(problem) if started.elapsed() > LEADER_WAIT => {
                return Err(leaderless::diagnose(&operators, problem).await);
            }
            Ok(plan) if started.elapsed() > LEADER_WAIT => {
                return Err(Failure::coded(
                    Exit::Unreachable,
                    ErrorCode::NoQuorum,
                    show::outlook(&plan, &Default::default(), &Default::default(), &[], false),
                ));
            }
            _ => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

/// Returns the status of the reachable nodes. Waits a while for the others, because a node that gets the list later
/// may find no other.
async fn started(operators: &Operators) -> Vec<(String, StatusView)> {
    let started = Instant::now();
    let mut is_told = false;
    loop {
        let responding_nodes = leaderless::responding_nodes(operators).await;
        if responding_nodes.len() == operators.addresses.len() || started.elapsed() > START_WAIT {
            return responding_nodes;
        }
        if !is_told {
            let (there, all) = (responding_nodes.len(), operators.addresses.len());
            say_aside!("{there} of {all} nodes respond; the others have {} seconds to start", START_WAIT.as_secs());
            is_told = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
