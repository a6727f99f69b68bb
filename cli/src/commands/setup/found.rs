//! Opens a new shop on one machine.

use futures_util::future::join_all;

use super::machines::Machines;
use super::shop_file::ShopFile;
use super::state::{Run, Task};
use super::{apply, certificates, changes, checks, files, host, members, paths, render};
use crate::failure::Failure;
use crate::terminal;

/// Makes a new shop, or finishes making it.
pub async fn new_shop(run: &mut Run, file: &ShopFile, is_confirmed: bool) -> Result<(), Failure> {
    let shop = &file.shop;
    let machines = run.machines().unwrap_or_else(|_| Machines::fresh());
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, false).await?;
    if run.state.task.is_none() {
        apply::check_store_is_empty(shop).await?;
        if !is_confirmed {
            terminal::confirm(&format!("Make a new shop for {} on this machine?", shop.domain), "--new")?;
        }
    }
    changes::write(file)?;
    if run.state.task.is_none() {
        run.state.machines = Some(machines.clone());
        run.begin(Task::Found)?;
    }
    run.once("Preparing the machine", async |run| apply::set_cluster_aside(run)).await?;
    certificates::make_authority()?;
    apply::all(run, shop).await?;
    apply::open(run, shop).await?;
    run.finish()?;
    say!("The shop is open at {}.", shop.public_url());
    if shop.marketplace == Some(true) {
        say!("Anybody may sell in it, until you change that at /operator/sellers.");
    } else if shop.marketplace.is_some() || shop.stripe.is_none() || shop.is_live()? {
        say!("Only approved accounts sell in it, so approve your own at /operator/sellers.");
    }
    say!("Keep a copy of {} in a safe place: backups do not contain it.", paths::SHOP_FILE);
    let token = host::run(&mut host::holdfast(&["cluster", "claim-token"], &render::operator(shop, &machines)))?;
    say!("The first operator's token: {}", token.trim());
    Ok(())
}

fn runs_with_a_ledger() -> bool {
    host::is_active("holdfast") && host::member().is_ok_and(|member| member.is_some())
}

/// Returns whether a node of this machine's shop may sell, so that a restore would make a second cluster. The node here
/// counts until it is stopped, because a busy one may not respond.
pub async fn shop_runs(run: &Run) -> bool {
    let others = run.state.machines.iter().flat_map(Machines::others);
    runs_with_a_ledger() || join_all(others.map(members::is_ready)).await.contains(&true)
}

/// Returns whether this machine's own node sells.
pub async fn sells(run: &Run) -> bool {
    match &run.state.machines {
        Some(machines) => members::is_ready(machines.me).await,
        None => runs_with_a_ledger(),
    }
}
