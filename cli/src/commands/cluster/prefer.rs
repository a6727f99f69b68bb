//! `holdfast cluster prefer`: names the voters that should lead.

use std::collections::BTreeSet;

use clap::Args;
use holdfast_raft::membership_plan::Plan;
use serde_json::{Value, json};

use super::leader::planned;
use super::node_name::NodeName;
use super::show;
use crate::failure::Failure;
use crate::node::operator::Preferred;
use crate::operator_client::{OperatorArgs, Operators};

const PATH: &str = "/cluster/preferred";

#[derive(Debug, Args)]
pub struct PreferArgs {
    /// The voters by their ids or addresses, the first choice first
    #[arg(value_name = "NODE", required_unless_present = "none")]
    nodes: Vec<NodeName>,
    /// Prefer no voter any more
    #[arg(long, conflicts_with = "nodes")]
    none: bool,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &PreferArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let mut nodes = Vec::new();
    for name in &args.nodes {
        nodes.push(name.id(&operators).await?);
    }
    let before = read(&args.reach).await;
    let preferred: Preferred = operators.request(PATH, &Preferred { nodes }).await?;
    if args.reach.json {
        say!("{}", json!({ "preferred": preferred.nodes }));
        return Ok(());
    }
    if let Some(before) = before.filter(|before| *before != preferred.nodes) {
        let ids = before.iter().map(u64::to_string).reduce(|first, next| format!("{first} {next}"));
        say_aside!("To go back: holdfast cluster prefer {}", ids.as_deref().unwrap_or("--none"));
    }
    let plan = planned(&operators, None).await?;
    say!("{}", describe(&preferred.nodes, &plan).unwrap_or("No voter is preferred as the leader.".into()));
    Ok(())
}

/// Returns the preferred voters, or `None` if no node tells them.
pub async fn read(reach: &OperatorArgs) -> Option<Vec<u64>> {
    let operators = Operators::new(reach).ok()?;
    let response = operators.request_first::<Preferred>(PATH, None::<&Value>).await;
    response.ok().map(|(_, preferred)| preferred.nodes)
}

/// Describes the preference and its effect, if there is one.
pub fn describe(preferred: &[u64], plan: &Plan) -> Option<String> {
    if preferred.is_empty() {
        return None;
    }
    let (voters, gone): (BTreeSet<u64>, BTreeSet<u64>) =
        preferred.iter().partition(|id| plan.before.voters.contains(id));
    let choices: Vec<_> = preferred.iter().map(|id| format!("node {id}")).collect();
    let mut sentences = format!("Preferred as the leader: {}.", choices.join(", then "));
    if !voters.is_empty() && !plan.members.iter().any(|member| member.leads && voters.contains(&member.node_id)) {
        sentences += " Leadership moves there once that has been up and caught up for a while.";
    }
    if !gone.is_empty() {
        sentences +=
            &format!(" The voters do not include {}: run `holdfast cluster prefer` again.", show::nodes(&gone));
    }
    Some(sentences)
}
