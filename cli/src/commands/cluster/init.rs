//! `holdfast cluster init` and `add`: tell waiting nodes to bootstrap or join a cluster.

use std::time::{Duration, Instant};

use clap::Args;
use holdfast_raft::membership_plan::{ChangeRefusal, MemberState, Plan};
use holdfast_raft::types::Intent;
use serde_json::{Value, json};

use super::catch_up::Bar;
use super::leader::planned;
use super::node_name::NodeName;
use super::{refused, show, token};
use crate::failure::{ErrorCode, Failure};
use crate::node::operator::{Order, StatusView, WaitingView};
use crate::operator_client::{NOT_AN_OPERATOR, OperatorArgs, Operators};

const POLL_INTERVAL: Duration = Duration::from_millis(200);
const NOTHING: Option<&Value> = None;
/// A learner that is at most this many entries behind has caught up, as the leader sees it by default.
const CAUGHT_UP_ENTRIES: u64 = 1_000;

/// Options of both commands.
#[derive(Debug, Args)]
struct JoinOptions {
    /// Time to wait until the nodes have started, are members and have caught up, in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    wait: u64,
    /// Only check whether it can be done
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub struct InitArgs {
    #[command(flatten)]
    how: JoinOptions,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct AddArgs {
    /// Operator address of the waiting node
    #[arg(value_name = "ADDR")]
    node: String,
    /// The node stays a learner, which serves stale reads and never votes
    #[arg(long, conflicts_with = "in_place_of")]
    learner: bool,
    /// Replace this member once the node has caught up and that member is unavailable
    #[arg(long, value_name = "NODE")]
    in_place_of: Option<NodeName>,
    #[command(flatten)]
    how: JoinOptions,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

/// Bootstraps a cluster on the first address, and joins the others to it. All nodes must be waiting.
pub async fn init(args: &InitArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let deadline = Instant::now() + Duration::from_secs(args.how.wait);
    for address in &operators.addresses {
        started(&operators, address, deadline).await?;
    }
    let (first, others) = operators.addresses.split_first().expect("clap gives at least the default");
    if args.how.dry_run {
        return report(args.reach.json, None, "Nothing was done: this was --dry-run. All of them wait.");
    }
    order(&operators, first, &Order::Init).await?;
    let deadline = Instant::now() + Duration::from_secs(args.how.wait);
    let mut plan = until(&operators, deadline, "the first node leads", |plan| !plan.members.is_empty()).await?;
    for address in others {
        let (join, token) = token::fetch(&operators).await?;
        let welcome = Order::Welcome { join: vec![join], intent: Intent::Voter, token: Some(token.token) };
        order(&operators, address, &welcome).await?;
    }
    let nodes = operators.addresses.len();
    let all_live = |plan: &Plan| plan.members.iter().filter(|member| member.live).count() >= nodes;
    plan = match others.is_empty() {
        true => plan,
        false => until(&operators, deadline, "all nodes are members", all_live).await?,
    };
    let sentence = "The cluster is there. Learners become voters as they catch up. `holdfast cluster claim-token` makes the first operator of the pages.";
    report(args.reach.json, Some(&plan), sentence)
}

/// Adds a waiting node, and returns once it has caught up.
pub async fn add(args: &AddArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let newcomer = started(&operators, &args.node, Instant::now() + Duration::from_secs(args.how.wait)).await?;
    let plan = planned(&operators, None).await?;
    let in_place_of = match &args.in_place_of {
        Some(node) => Some(node.id(&operators).await?),
        None => None,
    };
    let intent = match in_place_of {
        Some(node_id) if !plan.before.members.contains(&node_id) => {
            return Err(refused(&ChangeRefusal::NotAMember { node_id }));
        }
        Some(node_id) => Intent::InPlaceOf(node_id),
        None if args.learner => Intent::Learner,
        None => Intent::Voter,
    };
    let same = plan.members.iter().find(|member| {
        member.peer_addr == newcomer.peer_addr
            && member.instance != newcomer.instance
            && in_place_of != Some(member.node_id)
    });
    if let Some(member) = same {
        return Err(Failure::refused(
            "address_in_use".into(),
            format!(
                "node {0} is at {1}: if that one is gone for good, add --in-place-of {0}",
                member.node_id, member.peer_addr
            ),
        ));
    }
    if args.how.dry_run {
        return report(args.reach.json, Some(&plan), "Nothing was done: this was --dry-run. The node can be added.");
    }
    let (join, token) = token::fetch(&operators).await?;
    order(&operators, &args.node, &Order::Welcome { join: vec![join], intent, token: Some(token.token) }).await?;
    let plan = caught_up(&operators, &newcomer, args.how.wait).await?;
    let mut sentence = "The node is a member and has caught up.".to_string();
    if intent == Intent::Voter && plan.members.len() == 2 && plan.before.voters.len() == 1 {
        sentence += " By default it votes only once a third node is added, because two voters stop if either fails.";
    }
    report(args.reach.json, Some(&plan), &sentence)
}

/// Waits until the joining node responds to the leader and has nearly caught up.
async fn caught_up(operators: &Operators, newcomer: &WaitingView, wait_s: u64) -> Result<Plan, Failure> {
    let mut bar = Bar::new("catching up");
    let deadline = Instant::now() + Duration::from_secs(wait_s);
    let is_there = |member: &MemberState| {
        member.instance == newcomer.instance
            && member.live
            && (member.voter || member.lag_entries.is_some_and(|lag| lag <= CAUGHT_UP_ENTRIES))
    };
    let plan = until(operators, deadline, "the node has caught up", |plan| {
        let newcomer = plan.members.iter().find(|member| member.instance == newcomer.instance);
        newcomer.and_then(|member| member.lag_entries).into_iter().for_each(|lag| bar.behind(lag));
        plan.members.iter().any(is_there)
    })
    .await;
    bar.end();
    plan
}

/// Waits until a node has started, and checks that it is waiting to be assigned to a cluster.
async fn started(operators: &Operators, address: &str, deadline: Instant) -> Result<WaitingView, Failure> {
    let mut is_told = false;
    loop {
        match waiting(operators, address).await {
            Err(problem) if problem.code == ErrorCode::Unreachable && Instant::now() < deadline => {
                if !is_told {
                    say_aside!("{}; waiting for it", problem.message);
                    is_told = true;
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            response => return response,
        }
    }
}

/// Checks that a node is waiting to be assigned to a cluster. Only an address where nothing responds stays
/// `Unreachable`, and is retried.
async fn waiting(operators: &Operators, address: &str) -> Result<WaitingView, Failure> {
    match operators.request_at(address, "/cluster/waiting", NOTHING).await {
        Err(failure) if failure.code == ErrorCode::Unreachable && !failure.is_no_response => {
            let reason = match operators.request_at::<StatusView>(address, "/cluster/status", NOTHING).await {
                Ok(status) if was_removed(operators, &status).await => format!(
                    "node {} was removed from this cluster, and still has its old data. Start it with an empty data \
                     directory; in Kubernetes, delete its claim and then its pod",
                    status.node_id
                ),
                Ok(_) => "this node belongs to a cluster already: `holdfast cluster status`".to_string(),
                Err(_) => format!("{NOT_AN_OPERATOR}: name the node's --operator address, not its --http"),
            };
            Err(Failure::refused("not_waiting".into(), format!("--operator {address}: {reason}")))
        }
        waiting => waiting,
    }
}

async fn was_removed(operators: &Operators, node: &StatusView) -> bool {
    let Ok((_, ours)) = operators.request_first::<StatusView>("/cluster/status", NOTHING).await else { return false };
    ours.cluster_id == node.cluster_id
        && !ours.members.is_empty()
        && ours.members.iter().all(|member| member.node_id != node.node_id)
}

async fn order(operators: &Operators, address: &str, order: &Order) -> Result<(), Failure> {
    operators.request_at::<Value>(address, "/cluster/order", Some(order)).await.map(|_| ())
}

/// Polls the members until `reached` is true. A node that has just been assigned is briefly unavailable.
async fn until(
    operators: &Operators,
    deadline: Instant,
    what: &str,
    mut reached: impl FnMut(&Plan) -> bool,
) -> Result<Plan, Failure> {
    loop {
        let looked = planned(operators, None).await;
        match looked {
            Ok(plan) if reached(&plan) => return Ok(plan),
            _ if Instant::now() < deadline => tokio::time::sleep(POLL_INTERVAL).await,
            Ok(_) => {
                let message =
                    format!("gave up waiting until {what}; see `holdfast cluster status` and the nodes' logs");
                return Err(Failure::coded(crate::failure::Exit::Unknown, ErrorCode::TimedOut, message));
            }
            Err(problem) => return Err(problem),
        }
    }
}

fn report(json: bool, plan: Option<&Plan>, sentence: &str) -> Result<(), Failure> {
    if json {
        say!("{}", json!({ "done": plan.is_some(), "cluster": plan, "message": sentence }));
        return Ok(());
    }
    if let Some(plan) = plan {
        say!("{}", show::members(plan));
    }
    say!("{sentence}");
    Ok(())
}
