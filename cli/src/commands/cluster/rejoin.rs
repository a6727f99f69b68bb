//! `holdfast cluster rejoin`: brings a node back under a new id after its data was corrupt or lost.
//!
//! It runs on the stopped node's machine. It queries the cluster first, and touches nothing of the old data until the
//! cluster has admitted the new node. Then it moves the old data aside without removing it, and leaves the keys in
//! place. The new id joins as a learner, and replaces the old member once the node runs and has caught up. The old id
//! never votes again, because its durable Raft state (term, vote and log) is lost with its data.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use clap::Args;
use holdfast_raft::disk;
use holdfast_raft::identity::{Identity, MemberId};
use holdfast_raft::membership_plan::{ChangeRefusal, Plan};
use holdfast_raft::types::Intent;
use serde_json::json;

use super::leader::planned;
use super::{refused, show, token};
use crate::data_dir::leftovers::Leftovers;
use crate::data_dir::{KEPT, LOST_AND_FOUND};
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::{self, Join};
use crate::operator_client::{OperatorArgs, Operators};
use crate::tls;

/// The directory, within the data directory, of the new identity until the cluster has admitted it.
const NEWCOMER: &str = "rejoining";
const STOP_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Debug, Args)]
pub struct RejoinArgs {
    /// The node's data directory
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: PathBuf,
    /// The member that the node replaces [default: the one that the directory belongs to]
    #[arg(long, value_name = "NODE")]
    in_place_of: Option<u64>,
    /// Only check whether it can be done
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &RejoinArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let (_data_dir, leftovers) = Leftovers::take(&args.data)?;
    let known = member_id(&args.data)?;
    let Some(old) = args.in_place_of.or(known) else {
        let data = args.data.display();
        return Err(Failure::usage(format!(
            "--in-place-of: needed, as {data} does not say which member it was; see `holdfast cluster status`"
        )));
    };
    let plan = plan_after_stop(&operators, old).await?;
    let join = allowed(&plan, old)?;
    if args.dry_run {
        return print_result(args, old, None, None);
    }
    let newcomer = args.data.join(NEWCOMER);
    let (identity, member_id) = match request_admission(&operators, &newcomer, join).await {
        Ok(admitted) => admitted,
        Err(problem) => {
            // The node may have been admitted. It keeps its identity, so that another attempt adds no second
            // member.
            if problem.exit == Exit::Unreachable {
                leftovers.keep();
            }
            return Err(problem);
        }
    };
    // The old data is moved from here on, and must stay even if a later step fails.
    leftovers.keep();
    let aside = move_aside(&args.data)?;
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", args.data.display()));
    let disk = disk::FsDisk::open(&args.data).map_err(to_failure)?;
    identity.join(&disk, member_id).map_err(to_failure)?;
    std::fs::remove_dir_all(&newcomer).map_err(to_failure)?;
    print_result(args, old, Some(member_id.node_id), aside)
}

/// Returns the member that the directory belongs to; `None` if it has no readable identity.
fn member_id(data: &Path) -> Result<Option<u64>, Failure> {
    let disk = disk::FsDisk::open(data)
        .map_err(|error| Failure::cannot_start(format!("--data {}: {error}", data.display())))?;
    Ok(Identity::read(&disk).ok().flatten().and_then(|identity| identity.member_id).map(|member_id| member_id.node_id))
}

/// Waits a little for the leader to miss the old member, which counts as live for a moment after it has stopped.
async fn plan_after_stop(operators: &Operators, old: u64) -> Result<Plan, Failure> {
    let started = Instant::now();
    loop {
        let plan = planned(operators, None).await?;
        if started.elapsed() >= STOP_TIMEOUT || !plan.members.iter().any(|member| member.node_id == old && member.live)
        {
            return Ok(plan);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Checks that the old id is a member and is down, and that the others form a quorum. Returns the request to join.
fn allowed(plan: &Plan, old: u64) -> Result<Join, Failure> {
    let Some(member) = plan.members.iter().find(|member| member.node_id == old) else {
        return Err(refused(&ChangeRefusal::NotAMember { node_id: old }));
    };
    if member.live {
        return Err(Failure::refused(ErrorCode::StillLive, format!("node {old} is running: stop it first")));
    }
    let (live, voters) = show::voters(plan);
    if !show::has_quorum(plan) {
        return Err(refused(&ChangeRefusal::QuorumLost { voters, live, quorum: voters / 2 + 1 }));
    }
    Ok(Join {
        instance: String::new(),
        peer_addr: member.peer_addr.clone(),
        http_addr: member.http_addr.clone(),
        intent: Intent::InPlaceOf(old),
        token: None,
        versions: crate::versions::known(),
    })
}

/// Moves everything but the keys into another directory. It is inside the data directory, which may be a separate file
/// system.
fn move_aside(data: &Path) -> Result<Option<PathBuf>, Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let now_ms = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or(Duration::ZERO).as_millis();
    let aside = data.join(format!("aside-{now_ms}"));
    let mut names = Vec::new();
    for entry in std::fs::read_dir(data).map_err(to_failure)? {
        names.push(entry.map_err(to_failure)?.file_name());
    }
    let own = |name: &str| name.starts_with("aside-") || [NEWCOMER, LOST_AND_FOUND].contains(&name);
    let stays = |name: &str| KEPT.iter().any(|kept| name.starts_with(kept)) || own(name);
    names.retain(|name| !stays(&name.to_string_lossy()));
    // The identity goes first. Without it, the directory belongs to no member, even if other files are still there.
    names.sort_by_key(|name| (name != "identity", name.clone()));
    if names.is_empty() {
        return Ok(None);
    }
    std::fs::create_dir(&aside).map_err(to_failure)?;
    for name in names {
        std::fs::rename(data.join(&name), aside.join(&name)).map_err(to_failure)?;
    }
    Ok(Some(aside))
}

/// Requests admission with a new identity. The identity is stored in the directory `newcomer`, so a repeated request
/// adds no second member.
async fn request_admission(
    operators: &Operators,
    newcomer: &Path,
    join: Join,
) -> Result<(Identity, MemberId), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", newcomer.display()));
    let identity = Identity::open(&disk::FsDisk::open(newcomer).map_err(to_failure)?).map_err(to_failure)?;
    let (address, token) = token::fetch(operators).await?;
    let join = Join { instance: format!("{:032x}", identity.instance), token: Some(token.token), ..join };
    let tls = tls::own()?;
    let member_id = operator::member_id(operator::request_join(&[address], &join, tls.as_ref()).await?)?;
    Ok((identity, member_id))
}

fn print_result(args: &RejoinArgs, old: u64, new: Option<u64>, aside: Option<PathBuf>) -> Result<(), Failure> {
    let data = args.data.display();
    if args.reach.json {
        say!("{}", json!({ "done": new.is_some(), "in_place_of": old, "node_id": new, "aside": aside }));
        return Ok(());
    }
    if let Some(aside) = &aside {
        say!("The old data of {data} is in {} now. Remove it when you no longer need it.", aside.display());
    }
    match new {
        Some(new) => say!("{data} is node {new}. Start it: it takes the place of node {old} once it has caught up."),
        None => {
            say!("Nothing was done: this was --dry-run. {data} would come back under a new id, in place of node {old}.")
        }
    }
    Ok(())
}
