//! `holdfast cluster rejoin`: brings a node back under a new id after its data was corrupt or lost.
//!
//! It runs on the stopped node's machine. It queries the cluster first, and touches nothing of the old data until the
//! cluster has admitted the new node. Then it moves the old data aside without removing it, and leaves the keys in
//! place. The new id joins as a learner, and replaces the old member once the node runs and has caught up. The old id
//! never votes again, because its durable Raft state (term, vote and log) is lost with its data.
//!
//! The directory is marked while the data is moved. The mark has the new id, so another run only finishes the move.

use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use clap::Args;
use holdfast_raft::disk::{self, Disk};
use holdfast_raft::identity::{self, Identity, MemberId, Rejoin, Unfinished};
use holdfast_raft::membership_plan::{ChangeRefusal, Plan};
use holdfast_raft::recovery::former_member;
use holdfast_raft::types::Intent;
use serde_json::json;

use super::leader::planned;
use super::{refused, show, token};
use crate::data_dir::leftovers::Leftovers;
use crate::data_dir::{ASIDE_PREFIX, KEPT, LOST_AND_FOUND};
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::{self, Join};
use crate::operator_client::{OperatorArgs, Operators};
use crate::terminal::Consent;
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
    consent: Consent,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

pub async fn run(args: &RejoinArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let (_data_dir, leftovers) = Leftovers::take(&args.data)?;
    let to_failure = |error: io::Error| Failure::cannot_start(format!("--data {}: {error}", args.data.display()));
    let disk = disk::FsDisk::open(&args.data).map_err(to_failure)?;
    let rejoin = match Unfinished::read(&disk) {
        Some(Unfinished::Rejoin(begun)) if args.dry_run => return print_result(args, begun.in_place_of, None, None),
        Some(Unfinished::Rejoin(begun)) => {
            leftovers.keep();
            begun
        }
        _ => {
            let Some(admitted) = admit(args, &operators, &disk, leftovers).await? else { return Ok(()) };
            begin(&disk, &admitted).map_err(to_failure)?;
            admitted
        }
    };
    let aside = args.data.join(aside(&rejoin));
    // The directory's owner could redirect root's writes with it.
    if aside.is_symlink() {
        return Err(Failure::cannot_start(format!("{}: it is a symlink", aside.display())));
    }
    let has_moved = finish(&disk, &rejoin).map_err(to_failure)?;
    print_result(args, rejoin.in_place_of, Some(rejoin.member_id.node_id), has_moved.then_some(aside))
}

/// Returns the name of the directory for the old data.
fn aside(rejoin: &Rejoin) -> String {
    format!("{ASIDE_PREFIX}{}", rejoin.began_ms)
}

/// Gets a new id from the cluster; `None` after a dry run.
async fn admit(
    args: &RejoinArgs,
    operators: &Operators,
    disk: &disk::FsDisk,
    leftovers: Leftovers,
) -> Result<Option<Rejoin>, Failure> {
    let Some(old) = args.in_place_of.or_else(|| node_id(disk)) else {
        let data = args.data.display();
        return Err(Failure::usage(format!(
            "--in-place-of: needed, as {data} does not say which member it was; see `holdfast cluster status`"
        )));
    };
    let plan = plan_after_stop(operators, old).await?;
    let join = allowed(&plan, old)?;
    if args.dry_run {
        return print_result(args, old, None, None).map(|()| None);
    }
    let data = args.data.display();
    let question =
        format!("Node {old} never votes again, and its data is moved aside within {data}. Give it a new id?");
    args.consent.ask(args.reach.json, &question)?;
    let newcomer = args.data.join(NEWCOMER);
    let (identity, member_id) = match request_admission(operators, &newcomer, join).await {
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
    let now_ms = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or(Duration::ZERO).as_millis();
    Ok(Some(Rejoin { instance: identity.instance, member_id, in_place_of: old, began_ms: now_ms as u64 }))
}

/// Returns the member that the directory belongs to, or did before an unfinished recovery. `None` if it has no readable
/// identity.
fn node_id(disk: &dyn Disk) -> Option<u64> {
    former_member(disk).ok().flatten().map(|(_, member_id)| member_id.node_id)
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

/// Copies the old identity aside, and replaces it with the mark.
fn begin(disk: &dyn Disk, rejoin: &Rejoin) -> io::Result<()> {
    if let Some(old) = disk.read(identity::FILE)? {
        disk.append(&format!("{}/{}", aside(rejoin), identity::FILE), &old)?;
        disk.sync_dir(&aside(rejoin))?;
    }
    Unfinished::Rejoin(rejoin.clone()).mark(disk)
}

/// Moves everything but the keys into another directory, and replaces the mark with the new identity. That directory is
/// inside the data directory, which may be a separate file system. Returns whether it has anything.
fn finish(disk: &dyn Disk, rejoin: &Rejoin) -> io::Result<bool> {
    // With this identity, a later rejoin would get the same id again.
    disk.remove_file(&format!("{NEWCOMER}/{}", identity::FILE))?;
    disk.remove_dir(NEWCOMER)?;
    let aside = aside(rejoin);
    let moved = disk.list(&aside)?;
    for name in disk.list("")? {
        let stays = KEPT.iter().chain(&[identity::FILE, ASIDE_PREFIX]).any(|kept| name.starts_with(kept));
        // A name that is there already belongs to the new log, which an earlier run has begun.
        if !stays && name != LOST_AND_FOUND && !moved.contains(&name) {
            disk.rename_dir(&name, &format!("{aside}/{name}"))?;
        }
    }
    let has_moved = !disk.list(&aside)?.is_empty();
    Identity { instance: rejoin.instance, member_id: None }.join(disk, rejoin.member_id)?;
    Ok(has_moved)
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

#[cfg(test)]
mod tests {
    use holdfast_raft::disk::SimDisk;

    use super::*;

    const OLD_FILES: [&str; 4] = ["cluster-version", "log/journal", "state-0/journal", "watermark"];

    /// Returns the directory of a member whose successor has just been admitted.
    fn admitted(seed: u64, old: Identity) -> SimDisk {
        let disk = SimDisk::new(seed);
        Identity { member_id: None, ..old }.join(&disk, old.member_id.unwrap()).unwrap();
        for path in OLD_FILES.iter().chain(&["signing-key", "rejoining/identity"]) {
            disk.replace(path, b"old").unwrap();
        }
        disk
    }

    #[test]
    fn an_interrupted_rejoin_leaves_the_old_node_or_the_new_one_or_a_mark() {
        let old = Identity { instance: 1, member_id: Some(MemberId { cluster_id: 7, node_id: 3 }) };
        let member_id = MemberId { cluster_id: 7, node_id: 90 };
        let new = Identity { instance: 2, member_id: Some(member_id) };
        let rejoin = |began_ms| Rejoin { instance: 2, member_id, in_place_of: 3, began_ms };
        let run = |disk: &SimDisk, rejoin: &Rejoin| begin(disk, rejoin).and_then(|()| finish(disk, rejoin));
        let is_old = |disk: &SimDisk, path: &str| disk.read(path).unwrap().is_some_and(|content| content == "old");
        let whole = admitted(0, old);
        let before = whole.changes();
        run(&whole, &rejoin(1)).unwrap();
        let writes = whole.changes() - before;

        let mut marked = 0;
        // The seed decides whether the interrupted write has happened.
        for seed in 0..writes * 16 {
            let disk = admitted(seed, old);
            disk.fail_power_at(seed % writes);
            run(&disk, &rejoin(1)).unwrap_err();
            let disk = if seed < writes * 8 { disk.process_killed() } else { disk.power_lost() };
            let mut began_ms = 1;
            match Unfinished::read(&disk) {
                Some(mark) => {
                    assert_eq!(mark, Unfinished::Rejoin(rejoin(began_ms)));
                    assert!(finish(&disk, &rejoin(began_ms)).unwrap());
                    marked += 1;
                }
                None if Identity::read(&disk).unwrap() == Some(old) => {
                    assert!(OLD_FILES.iter().all(|path| is_old(&disk, path)), "seed {seed}");
                    began_ms = 2;
                    run(&disk, &rejoin(began_ms)).unwrap();
                }
                None => {}
            }
            assert_eq!(Identity::read(&disk).unwrap(), Some(new), "seed {seed}");
            let mut names = disk.list("").unwrap();
            names.retain(|name| !name.starts_with(ASIDE_PREFIX));
            assert_eq!(names, ["identity", "signing-key", "watermark"], "seed {seed}");
            assert!(OLD_FILES.iter().all(|path| is_old(&disk, &format!("aside-{began_ms}/{path}"))), "seed {seed}");
        }
        assert!(marked > writes, "{marked}");
    }
}
