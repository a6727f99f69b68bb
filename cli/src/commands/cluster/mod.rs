//! `holdfast cluster`: shows and changes the membership, through an operator listener.
//!
//! The leader plans every change first, and the plan is shown: the voters before and after, and how many may fail. A
//! rejected plan names the reason and what to do instead. The exit code is 7 then, and nothing was done. A change names
//! the membership that it was planned on, so the cluster makes exactly the change that was shown, or none.
//!
//! It deliberately makes one change at a time. Several at once would be faster and hard to follow.

mod accept_clock;
mod catch_up;
mod claim_token;
mod cut_off;
mod digests;
mod emptied;
mod follow;
mod init;
mod leader;
mod leaderless;
mod meet;
mod node_name;
mod policy;
mod prefer;
mod raise;
mod recover;
mod rejoin;
pub(super) mod show;
mod status;
mod token;

use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_raft::membership_plan::{Change, ChangeRefusal, Plan};
use serde_json::json;

use crate::failure::Failure;
use crate::node::operator::{Asked, Drain, Draining};
use crate::operator_client::{OperatorArgs, Operators};
use crate::terminal::Consent;
use leader::planned;
use node_name::NodeName;

/// Show and change the cluster's membership
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Bootstrap a cluster from waiting nodes; run once per cluster
    Init(init::InitArgs),
    /// Show the members, and what one more failure would do
    Status(StatusArgs),
    /// Show the fault tolerance and any unfinished membership change; --resume completes it, --undo reverts it
    Plan(PlanArgs),
    /// Add a waiting node
    Add(init::AddArgs),
    /// Turn a learner that has caught up into a voter
    Promote(OneArgs),
    /// Turn a voter into a learner, which serves stale reads and stays one
    Demote(OneArgs),
    /// Replace a member by a learner that has caught up, in one step
    Replace(ReplaceArgs),
    /// Drain a member and remove it from the cluster; a leader transfers leadership first
    Remove(OneArgs),
    /// Transfer leadership to a voter
    Transfer(OneArgs),
    /// Name the voters that should lead; leadership returns to them after a failure or a restart
    Prefer(prefer::PreferArgs),
    /// Show or change the rules of the sale, such as the lifetime of a lock
    Policy(policy::PolicyArgs),
    /// Let a lone node follow a step of its clock of more than an hour; this cannot be undone
    AcceptClock(accept_clock::AcceptClockArgs),
    /// Show the cluster version, and the versions that each member supports
    Version(raise::VersionArgs),
    /// Raise the cluster version, once every member runs a build that supports it; this cannot be undone
    Raise(raise::RaiseArgs),
    /// Show a new token for the first operator, or with --force for one more administrator
    ClaimToken(claim_token::ClaimTokenArgs),
    /// Tell nodes the new addresses of the others, after all have moved
    Meet(meet::MeetArgs),
    /// Create a token that lets one node join with --join, valid for an hour
    Token(token::TokenArgs),
    /// Give a node whose data is corrupt or lost a new id, which replaces the old one
    Rejoin(rejoin::RejoinArgs),
    /// Start a new cluster from one member's data, after a permanent loss of quorum
    Recover(recover::RecoverArgs),
}

#[derive(Debug, Args)]
pub struct StatusArgs {
    /// Keep running, and print a line whenever the cluster's fault tolerance changes
    #[arg(long)]
    follow: bool,
    #[command(flatten)]
    reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct PlanArgs {
    /// Complete the unfinished membership change
    #[arg(long, conflicts_with = "undo")]
    resume: bool,
    /// Revert the unfinished membership change
    #[arg(long)]
    undo: bool,
    #[command(flatten)]
    make: ChangeOptions,
}

/// Options of every change.
#[derive(Debug, Clone, Args)]
pub struct ChangeOptions {
    /// Only show the plan
    #[arg(long)]
    dry_run: bool,
    /// Time to wait until the joining node or the next leader has caught up, in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 0, value_parser = clap::value_parser!(u64).range(0..=86_400))]
    wait: u64,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct OneArgs {
    /// The node's id or one of its addresses, as `holdfast cluster status` shows them
    #[arg(value_name = "NODE")]
    node: NodeName,
    #[command(flatten)]
    make: ChangeOptions,
}

#[derive(Debug, Args)]
pub struct ReplaceArgs {
    /// The member that leaves, by its id or one of its addresses
    #[arg(value_name = "NODE")]
    node: NodeName,
    /// The learner that replaces it
    #[arg(long, value_name = "NODE")]
    by: NodeName,
    #[command(flatten)]
    make: ChangeOptions,
}

impl OneArgs {
    async fn run(&self, change: fn(u64) -> Change) -> Result<(), Failure> {
        let operators = Operators::new(&self.make.reach)?;
        make(&operators, &self.make, change(self.node.id(&operators).await?)).await
    }
}

impl ReplaceArgs {
    async fn run(&self) -> Result<(), Failure> {
        let operators = Operators::new(&self.make.reach)?;
        let (node_id, by) = (self.node.id(&operators).await?, self.by.id(&operators).await?);
        make(&operators, &self.make, Change::Replace { node_id, by }).await
    }
}

pub async fn run(command: ClusterCommand) -> Result<(), Failure> {
    let (json, done) = match command {
        ClusterCommand::Init(args) => (args.reach.json, init::init(&args).await),
        ClusterCommand::Add(args) => (args.reach.json, init::add(&args).await),
        ClusterCommand::Version(args) => (args.reach.json, raise::version(&args).await),
        ClusterCommand::Raise(args) => (args.reach.json, raise::raise(&args).await),
        ClusterCommand::ClaimToken(args) => (args.reach.json, claim_token::run(&args).await),
        ClusterCommand::Prefer(args) => (args.reach.json, prefer::run(&args).await),
        ClusterCommand::Policy(args) => (args.reach.json, policy::run(&args).await),
        ClusterCommand::AcceptClock(args) => (args.reach.json, accept_clock::run(&args).await),
        ClusterCommand::Meet(args) => (args.reach.json, meet::run(&args).await),
        ClusterCommand::Token(args) => (args.reach.json, token::run(&args).await),
        ClusterCommand::Rejoin(args) => (args.reach.json, rejoin::run(&args).await),
        ClusterCommand::Recover(args) => (args.json, recover::run(&args).await),
        ClusterCommand::Status(args) if args.follow => (args.reach.json, follow::run(&args.reach).await),
        // Its errors are part of what it prints.
        ClusterCommand::Status(args) => (false, status::run(&args.reach).await),
        ClusterCommand::Plan(args) => (args.make.reach.json, plan(&args).await),
        ClusterCommand::Promote(args) => (args.make.reach.json, args.run(|node_id| Change::Promote { node_id }).await),
        ClusterCommand::Demote(args) => (args.make.reach.json, args.run(|node_id| Change::Demote { node_id }).await),
        ClusterCommand::Remove(args) => (args.make.reach.json, args.run(|node_id| Change::Remove { node_id }).await),
        ClusterCommand::Transfer(args) => (args.make.reach.json, args.run(|to| Change::Transfer { to }).await),
        ClusterCommand::Replace(args) => (args.make.reach.json, args.run().await),
    };
    done.inspect_err(|problem| {
        if json {
            say!("{}", problem.json());
        }
    })
}

/// Completes or reverts an unfinished membership change, or shows whether there is one.
async fn plan(args: &PlanArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.make.reach)?;
    if let Some(change) = args.resume.then_some(Change::Resume).or(args.undo.then_some(Change::Undo)) {
        return make(&operators, &args.make, change).await;
    }
    let plan = planned(&operators, None).await?;
    if args.make.reach.json {
        say!("{}", json!(plan));
        return Ok(());
    }
    say!("{}", show::tolerance(&plan.before));
    match plan.unfinished {
        Some(_) => show::plan(&plan),
        None => say!("No membership change was left unfinished."),
    }
    Ok(())
}

/// Plans a change, shows the plan, and applies it.
async fn make(operators: &Operators, how: &ChangeOptions, change: Change) -> Result<(), Failure> {
    let plan = planned(operators, Some(change.clone())).await?;
    let plan = catch_up::wait(operators, plan, how.wait).await?;
    if !how.reach.json {
        show::plan(&plan);
    }
    if let Some(refusal) = &plan.refusal {
        return Err(refused(refusal));
    }
    if how.dry_run {
        return print_result(how, &plan, false, None);
    }
    if let Change::Remove { node_id } | Change::Replace { node_id, .. } = change {
        let question = format!("Node {node_id} can return only with an empty data directory, and a new id. Remove it?");
        how.consent.ask(how.reach.json, &question)?;
        drain(operators, how, node_id).await;
    }
    let asked = Asked { change: Some(change), basis: Some(plan.basis) };
    let after: Option<Plan> = operators.request("/cluster/change", &asked).await?;
    print_result(how, &plan, true, after)
}

/// Takes a member out of the load balancers, and waits for its drain time. One that is down is removed without that.
async fn drain(operators: &Operators, how: &ChangeOptions, node_id: u64) {
    let draining = operators.request_first::<Draining>("/cluster/drain", Some(&Drain { node_id })).await;
    let wait = Duration::from_millis(draining.map_or(0, |(_, draining)| draining.wait_ms));
    if !wait.is_zero() && !how.reach.json {
        say!("node {node_id} is not ready any more, and drains for {wait:?}");
    }
    tokio::time::sleep(wait).await;
}

fn refused(refusal: &ChangeRefusal) -> Failure {
    Failure::refused(refusal.code().into(), refusal)
}

/// Prints the plan and its result.
fn print_result(how: &ChangeOptions, plan: &Plan, done: bool, after: Option<Plan>) -> Result<(), Failure> {
    if how.reach.json {
        say!("{}", json!({ "plan": plan, "done": done, "cluster": after }));
    } else if done {
        say!("done");
        if let Some(after) = after {
            say!("{}", show::members(&after));
        }
    } else {
        say!("Nothing was done: this was --dry-run.");
    }
    Ok(())
}
