//! A plain `holdfast setup` on a machine of a shop, and the timer's `renew`.

use std::path::Path;

use holdfast_raft::membership_plan::Plan;

use super::host::{self, refused};
use super::machines::Machines;
use super::shop_file::ShopFile;
use super::state::Run;
use super::{apply, brokers, certificates, changes, checks, files, members, paths, public_certificate};
use crate::failure::Failure;

/// Applies the file, and follows a replacement that another machine has admitted.
pub async fn update(run: &mut Run, file: &ShopFile) -> Result<(), Failure> {
    run.check_idle()?;
    let (shop, mut machines) = (&file.shop, run.machines()?);
    let member = host::member()?;
    // The questions to the cluster need a certificate that works.
    if host::exists(paths::AUTHORITY_KEY) {
        certificates::renew()?;
    }
    match member {
        Some(member) => {
            if let Some(plan) = members::check_not_removed(&machines, member.node_id).await? {
                machines = with_successors(machines, &plan).await?;
            }
        }
        None if machines.is_lone() => {
            return Err(refused(format!("{} has lost the ledger: run `holdfast setup --restore`", paths::DATA)));
        }
        None => {}
    }
    changes::check_mode(run, shop).await?;
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, false).await?;
    apply::check_safe(run, shop, &machines).await?;
    if changes::show(shop) {
        run.confirm_at_terminal("Apply them, and restart the parts that use them?")?;
    }
    changes::write(file)?;
    run.state.machines = Some(machines);
    apply::all(run, shop).await?;
    if member.is_none() {
        say!("This machine's node waits for `holdfast setup admit` on the machine that has invited it.");
        return Ok(());
    }
    if let Err(failure) = apply::own_public_certificate(run, shop).await {
        say!("This machine has no public certificate of its own yet, and tries again every hour: {failure}");
    }
    if let Err(overdue) = public_certificate::check_renewed() {
        say!("WARNING: {overdue}");
    }
    say!("This machine runs with {}, whose digest is {}.", paths::SHOP_FILE, shop.digest());
    Ok(())
}

/// Puts each new member in the place of the machine whose broker's name it has. Other nodes were added by hand.
pub async fn with_successors(mut machines: Machines, plan: &Plan) -> Result<Machines, Failure> {
    let addresses: Vec<_> = plan.members.iter().filter_map(members::address_of).collect();
    if machines.is_lone() || machines.others().all(|other| addresses.contains(&other)) {
        return Ok(machines);
    }
    for new in &addresses {
        if machines.addresses().any(|known| known == *new) {
            continue;
        }
        let Ok(name) = brokers::name_at(*new).await else { continue };
        let gone = machines.all.iter().find(|it| it.broker == name && !addresses.contains(&it.address));
        if let Some(old) = gone.map(|machine| machine.address) {
            say!("{new} has replaced {old}.");
            machines = machines.replacing(old, *new)?;
        }
    }
    Ok(machines)
}

/// Renews the cluster's certificates, gets a joined machine its own public one, and fails if that one is overdue.
pub async fn renew(run: &mut Run) -> Result<(), Failure> {
    run.machines()?;
    public_certificate::publish()?;
    // An unfinished task may have moved the authority aside.
    if host::exists(paths::CA) {
        certificates::renew()?;
    }
    if run.state.is_open && run.state.task.is_none() && host::member()?.is_some() {
        apply::own_public_certificate(run, &applied()?.shop).await?;
    }
    public_certificate::check_renewed()
}

/// Reads `shop.toml`, and fails unless this machine runs with it.
pub fn applied() -> Result<ShopFile, Failure> {
    let file = ShopFile::read(Path::new(paths::SHOP_FILE))?;
    match std::fs::read_to_string(paths::DIGEST).is_ok_and(|digest| digest == file.shop.digest()) {
        true => Ok(file),
        false => Err(refused(format!("{} has changed: run `holdfast setup` first", paths::SHOP_FILE))),
    }
}
