//! `holdfast setup undo`: puts back the ledger that a restore or `join` has moved aside, with its keys and settings.
//!
//! The present ledger is moved aside in turn. If it has been open for sales, `redo` puts it back. That is a command of its
//! own, so that a repeated `undo` changes nothing. Each of the two also turns back from the other, if that is unfinished.

use std::collections::BTreeMap;
use std::path::Path;

use super::host::{self, refused};
use super::machines::Machines;
use super::render::Readers;
use super::shop_file::{Shop, ShopFile};
use super::state::{Former, Run, Task};
use super::{apply, certificates, changes, checks, found, paths, reopen};
use crate::backup::catalog::{Catalog, time};
use crate::backup::store::now_ms;
use crate::backup::takeover::Silence;
use crate::backup::{Store, given_up};
use crate::failure::Failure;

/// What becomes of the buyers of a ledger that is given up.
const REFUND_BUYERS: &str = "Where the shop goes on, their charges are listed at /operator/payments, where you refund them \
                             or keep the money.";

/// Describes this machine's ledger before it is moved aside, and keeps copies of its files. `None`: there is none.
pub fn record(run: &Run) -> Result<Option<Former>, Failure> {
    let Some(ledger) = host::ledger_aside()? else { return Ok(None) };
    let mut copies = BTreeMap::new();
    for path in certificates::credentials().filter(|path| host::exists(path)) {
        copies.insert(path.into(), host::keep_copy(path)?);
    }
    let settings = changes::running().map_or(paths::SHOP_FILE, |(path, _)| path);
    if host::exists(settings) {
        copies.insert(paths::SHOP_FILE.into(), host::keep_copy_as(settings, paths::SHOP_FILE)?);
    }
    let (machines, registered) = (run.state.machines.clone(), run.state.registered.clone());
    Ok(Some(Former {
        ledger,
        moved_ms: now_ms(),
        copies,
        machines,
        registered,
        is_undone: false,
        is_before_join: false,
    }))
}

/// Returns the ledger that was moved aside, unless it is known that it cannot start.
fn offered(run: &Run) -> Option<&Former> {
    run.state.former.as_ref().filter(|former| match &run.state.returning {
        Some(returning) if run.state.task == Some(Task::Undo) => returning.cluster() != former.cluster(),
        _ => run.state.task.is_some() || host::cluster_in(&former.ledger).is_some() && !former.has_successor(),
    })
}

/// Names the way back, if there is a ledger to go back to.
pub fn announce(run: &Run) {
    let Some(former) = offered(run) else { return };
    let command = if former.is_undone { "redo" } else { "undo" };
    let condition = match &former.machines {
        _ if former.is_before_join => ", until this machine is admitted",
        Some(machines) if !machines.is_lone() => ", as long as another of its three machines has its own",
        _ => "",
    };
    say!(
        "`holdfast setup {command}` goes back to the ledger in {}, with its keys and settings{condition}.",
        former.ledger
    );
}

impl Former {
    fn put_back(&self) -> Result<(), Failure> {
        for (path, copy) in &self.copies {
            if path == paths::SHOP_FILE {
                let file = ShopFile::read(Path::new(copy))?.with_password(None)?;
                host::write(path, file.text.as_bytes(), Readers::Nobody)?;
            } else {
                certificates::write_credential(path, &std::fs::read(copy).map_err(host::failed(copy))?)?;
            }
        }
        if host::exists(&self.ledger) {
            std::fs::rename(&self.ledger, paths::DATA).map_err(host::failed(&self.ledger))?;
        }
        Ok(())
    }
}

/// Goes back, or finishes that. With `is_redo`, it goes back to a ledger that `undo` has moved aside.
pub async fn undo(run: &mut Run, is_redo: bool) -> Result<(), Failure> {
    if run.state.task != Some(Task::Undo) || run.state.is_restored != is_redo {
        let is_restored = run.state.is_restored || run.state.task == Some(Task::Restore);
        let leaves_no_shop = is_restored && !is_redo && run.state.task != Some(Task::Undo);
        if !run.state.former.as_ref().map_or(leaves_no_shop, |former| former.is_undone == is_redo) {
            say!("There is nothing to {}.", if is_redo { "redo" } else { "undo" });
            announce(run);
            return if run.state.task == Some(Task::Undo) { run.check_idle() } else { Ok(()) };
        }
        begin(run, is_redo).await?;
        announce(run);
    }
    let returning = run.state.returning.clone();
    let former_cluster = returning.as_ref().and_then(Former::cluster);
    run.once("Closing the shop", async |run| {
        reopen::close()?;
        // A node that runs would show the store again that it does.
        apply::stop_cluster()?;
        // The ledger that an unfinished `undo` was to put back may not be in the data directory yet.
        let present = run.state.former.as_ref().map_or_else(|| host::cluster_in(paths::DATA), Former::cluster);
        let present = present.filter(|present| Some(present) != former_cluster.as_ref());
        let given_up = give_up(present.as_deref(), former_cluster.as_deref()).await;
        if needs_store(returning.as_ref())? { given_up } else { Ok(()) }
    })
    .await?;
    run.once("Moving the present ledger aside", async |run| apply::set_cluster_aside(run)).await?;
    let Some(former) = returning else {
        run.state.machines = None;
        run.finish()?;
        say!("This machine has no shop any more, and the old server may sell again once its node is restarted.");
        remind_of_buyers(run);
        announce(run);
        return Ok(());
    };
    run.once("Putting the former ledger back", async |run| {
        former.put_back()?;
        // Its own store may be another one. If that has a record against it, its node says so.
        let _ = give_up(None, former_cluster.as_deref()).await;
        run.state.registered = former.registered.clone();
        run.state.machines = former.machines.clone().or_else(|| Some(Machines::fresh()));
        Ok(())
    })
    .await?;
    let shop = &own_settings()?;
    if !run.machines()?.is_lone() {
        say!("Run `systemctl restart holdfast` on the shop's other machines now.");
    }
    reopen::start(run, shop).await?;
    apply::open(run, shop).await?;
    let record = async |_: &mut Run| give_up_relatives(&checks::open_store(shop).await?).await;
    run.once("Recording that this cluster is the shop", record).await?;
    run.state.returning = None;
    run.finish()?;
    say!("The shop is open at {}, with the ledger of before {}.", shop.public_url(), time(former.moved_ms));
    remind_of_buyers(run);
    announce(run);
    Ok(())
}

fn remind_of_buyers(run: &Run) {
    if let Some(left) = offered(run) {
        say!("Tickets that only the ledger in {} has do not admit. {REFUND_BUYERS}", left.ledger);
    }
}

fn own_settings() -> Result<Shop, Failure> {
    Ok(ShopFile::read(Path::new(paths::SHOP_FILE))?.shop)
}

/// Returns whether the present ledger's store has to learn of the undo. A former ledger with another store never reads it.
fn needs_store(former: Option<&Former>) -> Result<bool, Failure> {
    let Some(former) = former else { return Ok(true) };
    Ok(former.settings()?.backups.store == own_settings()?.backups.store)
}

/// Checks that there is a way back, asks, and records the task.
async fn begin(run: &mut Run, is_redo: bool) -> Result<(), Failure> {
    let is_unfinished = matches!(run.state.task, Some(Task::Restore | Task::Join | Task::Undo));
    if !is_unfinished {
        run.check_idle()?;
    }
    let former = run.state.former.clone();
    let present = host::cluster_in(paths::DATA);
    if let Some(former) = &former {
        former.check(is_unfinished).await?;
    }
    if !is_unfinished && present.is_some() && !run.machines()?.is_lone() {
        return Err(refused("this machine is one of three: first run `holdfast setup alone`"));
    }
    host::ledger_aside()?;
    match &former {
        Some(former) => {
            changes::show(&former.settings()?);
            let (directory, cluster) = (former.directory(), former.cluster().unwrap_or_default());
            say!("The ledger in {directory} is cluster {cluster}, and has no sale after {}.", time(former.moved_ms));
            if let Ok(store) = checks::open_store(&former.settings()?).await {
                Silence::check_others(&store, &cluster, present.clone()).await?;
            }
            // The other machines of three may be running again.
            if former.machines.as_ref().is_none_or(Machines::is_lone) && !sells_here(run).await? {
                reopen::check_no_other_sells(&former.settings()?).await?;
            }
        }
        None => say!("This machine had no ledger before the restore, so it will have no shop."),
    }
    if !is_unfinished && present.is_some() {
        if needs_store(former.as_ref())? {
            checks::catalog(&own_settings()?).await?;
        }
        say!(
            "The sales of the present ledger are moved aside with it. Their tickets stop admitting, and are on sale \
             again. {REFUND_BUYERS}"
        );
    }
    run.confirm("Two shops would sell the same tickets, so no other server may sell. Go back?")?;
    let left = match run.state.task {
        Some(Task::Undo) => turned_back(run)?,
        None if present.is_some() => record(run)?,
        _ => None,
    };
    run.state.former = left.map(|left| Former { is_undone: !is_redo, ..left });
    run.state.returning = former;
    run.state.invited = None;
    run.state.is_open = false;
    run.state.is_restored = is_redo;
    run.begin(Task::Undo)
}

/// Returns whether visitors can buy at this machine. An `undo` that has only just begun has not closed it yet.
async fn sells_here(run: &Run) -> Result<bool, Failure> {
    match run.state.task {
        Some(Task::Undo) => Ok(apply::check_serves(&own_settings()?, Some(apply::OWN_NGINX)).await.is_ok()),
        _ => Ok(run.state.is_open && found::sells(run).await),
    }
}

/// Describes the ledger that an unfinished `undo` was putting back, with the place at which it will be aside again.
fn turned_back(run: &Run) -> Result<Option<Former>, Failure> {
    let Some(returning) = run.state.returning.clone() else { return Ok(None) };
    if host::exists(&returning.ledger) {
        return Ok(Some(returning));
    }
    let is_in_place = run.state.former.as_ref().is_some_and(|other| host::exists(&other.ledger));
    Ok(host::ledger_aside()?.filter(|_| is_in_place).map(|ledger| Former { ledger, ..returning }))
}

/// Records in the store of `shop.toml` that a cluster is given up: for `former` if that is of the same shop, and
/// otherwise for the cluster that it was restored from. That one then passes the comparison at its start.
pub async fn give_up(cluster: Option<&str>, former: Option<&str>) -> Result<(), Failure> {
    let Some(kept_or_given_up) = cluster.or(former) else { return Ok(()) };
    let store = checks::open_store(&own_settings()?).await?;
    let catalog = Catalog::read(&store).await?;
    let parent = || catalog.origin(kept_or_given_up).map(|origin| origin.parent.cluster_id.as_str());
    match former.filter(|former| catalog.are_related(former, kept_or_given_up)).or_else(parent) {
        Some(kept) => given_up::record(&store, cluster.as_slice(), kept).await,
        None => Ok(()),
    }
}

/// Keeps the shop's other clusters from selling after a boot, and from being the default of a later restore.
pub async fn give_up_relatives(store: &Store) -> Result<(), Failure> {
    let Some(own) = host::cluster_in(paths::DATA) else { return Ok(()) };
    let catalog = Catalog::read(store).await?;
    let is_relative = |other: &&str| *other != own && catalog.are_related(other, &own);
    given_up::record(store, &Vec::from_iter(catalog.clusters().into_iter().filter(is_relative)), &own).await
}
