//! `holdfast setup undo`: puts back the ledger that a restore or `join` has moved aside, with its keys and settings.
//!
//! The present ledger is moved aside in turn. If it has been open for sales, `redo` puts it back. That is a command of its
//! own, so that a repeated `undo` changes nothing.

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
use crate::backup::{Store, given_up};
use crate::failure::Failure;

/// What an operator must do for the buyers of a ledger that is given up. No other ledger knows of them.
const REFUND_BUYERS: &str = "Buyers who have paid for such tickets need their money back. Where the shop goes on, run \
                             `holdfast payments reconcile`, and refund each charge that is UnknownToLedger in Stripe's \
                             dashboard.";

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
    Ok(Some(Former { ledger, moved_ms: now_ms(), copies, machines, registered, is_undone: false }))
}

/// Names the way back, if there is a ledger to go back to.
pub fn announce(run: &Run) {
    if let Some(former) = &run.state.former {
        let command = if former.is_undone { "redo" } else { "undo" };
        say!("`holdfast setup {command}` goes back to the ledger in {}, with its keys and settings.", former.ledger);
    }
}

impl Former {
    /// Returns where the ledger is. An interrupted command may not have moved it yet.
    fn directory(&self) -> &str {
        if host::exists(&self.ledger) { &self.ledger } else { paths::DATA }
    }

    fn settings(&self) -> Result<Shop, Failure> {
        let path = self.copies.get(paths::SHOP_FILE).map_or(paths::SHOP_FILE, String::as_str);
        Ok(ShopFile::read(Path::new(path))?.shop)
    }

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
    if run.state.task != Some(Task::Undo) {
        let is_restored = run.state.is_restored || run.state.task == Some(Task::Restore);
        if !run.state.former.as_ref().map_or(is_restored && !is_redo, |former| former.is_undone == is_redo) {
            say!("There is nothing to {}.", if is_redo { "redo" } else { "undo" });
            announce(run);
            return Ok(());
        }
        begin(run, is_redo).await?;
    }
    let returning = run.state.returning.clone();
    let former_cluster = returning.as_ref().and_then(|former| host::cluster_in(former.directory()));
    run.once("Closing the shop", async |_| {
        reopen::close()?;
        // A node that runs would show the store again that it does.
        apply::stop_cluster()?;
        let present = host::cluster_in(paths::DATA).filter(|present| Some(present) != former_cluster.as_ref());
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
    if let Some(left) = &run.state.former {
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
    let is_unfinished = matches!(run.state.task, Some(Task::Restore | Task::Join));
    if !is_unfinished {
        run.check_idle()?;
    }
    let former = run.state.former.clone();
    let present = host::cluster_in(paths::DATA);
    if !is_unfinished && present.is_some() && !run.machines()?.is_lone() {
        return Err(refused("this machine is one of three: first run `holdfast setup alone`"));
    }
    host::ledger_aside()?;
    match &former {
        Some(former) => {
            check(former, is_unfinished).await?;
            // The other machines of three may be running again.
            if former.machines.as_ref().is_none_or(Machines::is_lone) && !(run.state.is_open && found::sells(run).await)
            {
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
    let left = if is_unfinished || present.is_none() { None } else { record(run)? };
    run.state.former = left.map(|left| Former { is_undone: !is_redo, ..left });
    run.state.returning = former;
    run.state.invited = None;
    run.state.is_open = false;
    run.state.is_restored = is_redo;
    run.begin(Task::Undo)
}

/// Checks that a ledger and its files are still there, and describes it.
async fn check(former: &Former, is_unfinished: bool) -> Result<(), Failure> {
    let directory = if is_unfinished { former.directory() } else { &former.ledger };
    let gone = |what: &str| refused(format!("{what} is gone or unreadable, so only `holdfast setup --restore` helps"));
    let cluster = host::cluster_in(directory).ok_or_else(|| gone(&format!("the ledger in {directory}")))?;
    former.copies.values().find(|copy| !host::exists(copy)).map_or(Ok(()), |copy| Err(gone(copy)))?;
    if former.machines.is_none() {
        reopen::check_is_lone(directory).await?;
    }
    changes::show(&former.settings()?);
    say!("The ledger in {directory} is cluster {cluster}, and has no sale after {}.", time(former.moved_ms));
    Ok(())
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
