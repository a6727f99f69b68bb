//! `holdfast setup invite` packs everything that a new machine needs, and `join` starts its parts with that.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::Path;

use clap::Args;
use data_encoding::BASE64;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};

use super::certificates::{self, AUTHORITY_FILES};
use super::host::{self, refused};
use super::machines::{self, Machine, Machines};
use super::render::Readers;
use super::shop_file::ShopFile;
use super::state::{Invited, Run, Task};
use super::{apply, changes, checks, files, found, members, paths, public_certificate, undo, update};
use crate::failure::Failure;

const FILE: &str = "invitation";
const BYTES_MAX: u64 = 1 << 20;

#[derive(Debug, Args)]
pub struct InviteArgs {
    /// Private addresses of the new machines: two to grow, or one with --in-place-of
    #[arg(required = true, value_name = "ADDRESS")]
    addresses: Vec<Ipv4Addr>,
    /// Private address of this machine; needed to grow
    #[arg(long, value_name = "ADDRESS", required_unless_present = "in_place_of", conflicts_with = "in_place_of")]
    me: Option<Ipv4Addr>,
    /// Private address of the dead machine. Its successor may have the same
    #[arg(long, value_name = "ADDRESS")]
    in_place_of: Option<Ipv4Addr>,
}

#[derive(Serialize, Deserialize)]
struct Invitation {
    shop_file: String,
    machines: Vec<Machine>,
    newcomers: Vec<Ipv4Addr>,
    /// The files of [`packed`] by their paths, in base64.
    files: BTreeMap<String, String>,
}

/// Returns the paths of the files that a new machine gets. It issues its own certificates for the cluster.
fn packed() -> impl Iterator<Item = &'static str> {
    let others = [paths::CA, paths::PAYMENTS_KEY, paths::NOTIFICATIONS_KEY, paths::PUBLIC_KEY, paths::PUBLIC_CERT];
    AUTHORITY_FILES.into_iter().chain(others)
}

pub async fn invite(run: &mut Run, args: &InviteArgs) -> Result<(), Failure> {
    // A newcomer may die before it is admitted.
    if run.state.task != Some(Task::Admit) || args.in_place_of.is_none() {
        run.check_idle()?;
    }
    let (now, file) = (run.machines()?, update::applied()?);
    if !host::exists(paths::AUTHORITY_KEY) {
        return Err(refused(certificates::without_authority()?));
    }
    apply::check_keys(run, &now).await?;
    let was_exposed = now.exposure().is_some();
    let (machines, in_place_of) = match (args.me, args.in_place_of, &args.addresses[..]) {
        (Some(me), _, others) if now.is_lone() => {
            if !machines::is_here(me) {
                return Err(Failure::usage(format!("--me {me}: this machine does not have that address")));
            }
            (Machines::three(me, others, machines::unused_broker_data())?, None)
        }
        (_, Some(old), &[new]) if !now.is_lone() => succession(now, old, new).await?,
        (_, Some(_), _) => return Err(Failure::usage("--in-place-of replaces one of three machines by one address")),
        _ => return Err(refused("this shop has three machines: replace one with --in-place-of")),
    };
    // A shop that has public addresses already must be able to replace a machine.
    if let Some(exposure) = machines.exposure().filter(|_| !was_exposed) {
        return Err(refused(exposure));
    }
    let digest = file.shop.digest();
    let outdated = match &run.state.invited {
        None => Vec::new(),
        Some(same) if same.machines.all == machines.all && same.digest == digest => same.outdated.clone(),
        Some(_) => {
            let waiting = join_all(args.addresses.iter().copied().map(members::waiting_instance)).await;
            waiting.into_iter().flatten().collect()
        }
    };
    let read = |path: &str| Ok((path.to_string(), BASE64.encode(&std::fs::read(path).map_err(host::failed(path))?)));
    let invitation = Invitation {
        shop_file: file.text,
        machines: machines.all.clone(),
        newcomers: args.addresses.clone(),
        files: packed().map(read).collect::<Result<_, Failure>>()?,
    };
    let path = std::path::absolute(FILE).map_err(host::failed(FILE))?;
    host::write(&path, &serde_json::to_vec(&invitation).expect("an invitation is plain JSON"), Readers::Nobody)?;
    host::checkpoint(FILE);
    say!("{} has all of the shop's secrets. Copy it to each new machine, and keep no other copy.", path.display());
    say!("The machines must reach each other at the TCP ports {}.", machines::PRIVATE_PORTS);
    say!("Run `holdfast setup join {FILE}` there, and then `holdfast setup admit` here.");
    machines.exposure().inspect(|warning| say!("WARNING: {warning}."));
    run.state.invited =
        Some(Invited { machines, newcomers: invitation.newcomers, in_place_of, digest, outdated, file: path });
    run.finish()
}

/// Returns the machines after a replacement, and the node that leaves, unless it was removed before.
async fn succession(now: Machines, old: Ipv4Addr, new: Ipv4Addr) -> Result<(Machines, Option<u64>), Failure> {
    let plan = members::plan_for_change(&now).await?;
    let machines = update::with_successors(now, &plan).await?.replacing(old, new)?;
    let there: Vec<_> = plan.members.iter().filter(|member| members::address_of(member) == Some(old)).collect();
    if there.iter().any(|member| member.live) {
        return Err(refused(format!("the node at {old} responds. Only a silent one is replaced: shut it down first")));
    }
    Ok((machines, there.iter().max_by_key(|member| member.voter).map(|member| member.node_id)))
}

fn read(path: &Path) -> Result<Invitation, Failure> {
    let wrong = || Failure::usage(format!("{}: not a file of `holdfast setup invite`", path.display()));
    if std::fs::metadata(path).map_err(host::failed(path))?.len() > BYTES_MAX {
        return Err(wrong());
    }
    let json = std::fs::read(path).map_err(host::failed(path))?;
    let invitation: Invitation = serde_json::from_slice(&json).map_err(|_| wrong())?;
    let has = |path| invitation.files.get(path).is_some_and(|text| BASE64.decode(text.as_bytes()).is_ok());
    if packed().all(has) { Ok(invitation) } else { Err(wrong()) }
}

pub async fn join(run: &mut Run, path: &Path) -> Result<(), Failure> {
    // The invitation is deleted last, so only the record of the end can be missing without it.
    if path.exists() || run.state.machines.as_ref().is_none_or(Machines::is_lone) {
        start_parts(run, &read(path)?).await?;
        host::remove(path)?;
        host::checkpoint(FILE);
    } else if !run.state.done.contains(apply::LAST_STEP) || run.state.task != Some(Task::Join) {
        run.check_idle()?;
        say!("There is no {}, and this machine has joined before.", path.display());
        return Ok(());
    }
    run.finish()?;
    say!("This machine waits. Once all new ones do, run `holdfast setup admit` where you have invited them.");
    if let Some(former) = &run.state.former
        && former.check(false).await.is_ok()
    {
        undo::announce(run);
    }
    Ok(())
}

async fn start_parts(run: &mut Run, invitation: &Invitation) -> Result<(), Failure> {
    let file = ShopFile::parse(invitation.shop_file.clone())?;
    let Some(me) = invitation.newcomers.iter().copied().find(|address| machines::is_here(*address)) else {
        let invited: Vec<String> = invitation.newcomers.iter().map(Ipv4Addr::to_string).collect();
        return Err(refused(format!("the invitation is for {}, and not for this machine", invited.join(" and "))));
    };
    let is_it = |known: &Machines| known.me == me && known.all == invitation.machines;
    if run.state.task != Some(Task::Join) || !run.state.machines.as_ref().is_some_and(is_it) {
        if found::sells(run).await {
            return Err(refused("this machine is part of a shop that sells"));
        }
        let machines = Machines { me, all: invitation.machines.clone(), broker_data: machines::unused_broker_data() };
        files::review(run, &file.shop, &machines)?;
        if !host::member().is_ok_and(|member| member.is_none()) {
            run.confirm("This machine holds a ledger. Move it aside, and join with an empty one?")?;
            if run.state.task != Some(Task::Restore) {
                run.state.former = undo::record(run)?;
            }
        }
        run.state.former.iter_mut().for_each(|former| former.is_before_join = true);
        // The shop runs with these settings, and an outage elsewhere must not delay its repair.
        checks::trust(&mut run.state, &file.shop);
        run.state.machines = Some(machines);
        run.state.invited = None;
        run.state.is_open = true;
        run.state.is_restored = false;
        run.begin(Task::Join)?;
    }
    run.once("Preparing the machine", async |run| apply::set_cluster_aside(run)).await?;
    run.step("Unpacking the invitation", async |run| {
        for path in packed() {
            let content = BASE64.decode(invitation.files[path].as_bytes()).unwrap_or_default();
            certificates::write_credential(path, &content)?;
        }
        public_certificate::link(&file.shop)?;
        changes::write(&file)?;
        apply::trust_keys(&mut run.state)
    })
    .await?;
    apply::all(run, &file.shop).await
}
