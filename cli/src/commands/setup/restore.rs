//! `holdfast setup --restore`: makes a shop of one machine from the backups.
//!
//! It chooses the backup before it stops anything, and records the ledger that it moves aside for [`undo`](super::undo).

use std::os::unix::process::CommandExt;
use std::path::Path;

use holdfast_raft::archive::{ArchiveStore, Reach, Until};

use super::host::{self, refused};
use super::machines::Machines;
use super::shop_file::{Shop, ShopFile};
use super::state::{Restoring, Run, Task};
use super::{apply, changes, checks, files, paths, reopen, undo};
use crate::backup::Store;
use crate::backup::catalog::{Catalog, time};
use crate::backup::plan::{Plan, Wanted, parse_until};
use crate::backup::restore::REVOCATIONS;
use crate::failure::Failure;

const MOVING_ASIDE: &str = "Moving the earlier ledger aside";

/// The values of `--until` and `--cluster`.
#[derive(Clone, Copy)]
pub struct Flags<'a> {
    pub until: Option<&'a str>,
    pub cluster: Option<&'a str>,
}

impl Restoring {
    /// Returns whether a repeated command means this restore. Without `--until`, it keeps a ledger that is restored.
    pub(super) fn is_meant(&self, store: &str, flags: Flags, is_restored: bool) -> bool {
        let parsed = |until: Option<&str>| until.and_then(|until| parse_until(until).ok()).unwrap_or(Until::End);
        self.store == store
            && flags.cluster.is_none_or(|wanted| self.cluster.starts_with(&wanted.trim().to_ascii_lowercase()))
            && (flags.until.is_none() && is_restored || parsed(flags.until) == parsed(self.until.as_deref()))
    }
}

/// Restores, or finishes that.
pub async fn restore(run: &mut Run, file: &ShopFile, flags: Flags<'_>) -> Result<(), Failure> {
    let shop = &file.shop;
    let is_begun = run.state.task == Some(Task::Restore);
    let machines = if is_begun { run.machines()? } else { Machines::fresh() };
    if !is_begun {
        changes::check_mode(run, shop).await?;
    }
    files::review(run, shop, &machines)?;
    checks::changed(run, shop, true).await?;
    let store = checks::open_store(shop).await?;
    let is_restored = is_begun && run.state.done.contains(MOVING_ASIDE) && host::cluster_in(paths::DATA).is_some();
    let earlier = run.state.restoring.clone().filter(|earlier| is_begun && earlier.store == shop.backups.store);
    let restoring = match earlier {
        Some(earlier) if earlier.is_meant(&shop.backups.store, flags, is_restored) => {
            let until = earlier.until.as_ref().map_or("its end".into(), |until| format!("--until {until}"));
            let again = "Another --until begins it again, and `--until end` restores everything";
            say!("The restore of cluster {} up to {until} goes on. {again}.", earlier.cluster);
            changes::write(file)?;
            earlier
        }
        earlier => {
            // The backups of the unfinished restore would be the default by now.
            let cluster = flags.cluster.or(earlier.as_ref().map(|earlier| earlier.cluster.as_str()));
            begin(run, file, &store, Flags { cluster, ..flags }, is_restored).await?
        }
    };
    run.once(MOVING_ASIDE, async |run| {
        reopen::close()?;
        apply::set_cluster_aside(run)
    })
    .await?;
    run.once("Restoring the ledger", async |_| restore_ledger(shop, &restoring)).await?;
    reopen::start(run, shop).await?;
    apply::open(run, shop).await?;
    run.once("Recording that this cluster is the shop", async |_| undo::give_up_relatives(&store).await).await?;
    run.state.is_restored = true;
    run.finish()?;
    say!("The shop is open at {}. {REVOCATIONS}", shop.public_url());
    say!("`holdfast keys list` shows the keys of the old machines, which you can retire.");
    undo::announce(run);
    Ok(())
}

/// Checks all that it can, asks, and records the restore. `is_restored`: an unfinished one has its ledger already.
async fn begin(
    run: &mut Run,
    file: &ShopFile,
    store: &Store,
    flags: Flags<'_>,
    is_restored: bool,
) -> Result<Restoring, Failure> {
    let shop = &file.shop;
    if Catalog::read(store).await?.entries.is_empty() {
        return Err(refused(format!("{} has no backup", shop.backups.store)));
    }
    let until = flags.until.map(parse_until).transpose().map_err(Failure::usage)?;
    let plan = Plan::make(store, Wanted { backup: None, cluster: flags.cluster, until }).await?;
    plan.check_reach(store).await?;
    check_room(plan.manifest.bytes())?;
    reopen::check_no_other_sells(shop).await?;
    let aside = host::ledger_aside()?;
    changes::show(shop);
    let is_begun = run.state.task == Some(Task::Restore);
    let own = host::cluster_in(paths::DATA);
    if let Some(aside) = aside {
        say!("This machine's ledger is moved to {aside}.");
        if !is_begun && own.as_ref().is_some_and(|own| !plan.catalog.are_related(own, plan.cluster())) {
            say!("WARNING: the backups in {} are those of another shop than that ledger.", shop.backups.store);
        }
    }
    let written_ms = plan.catalog.last_written_ms(store, plan.cluster()).await?;
    say!("Cluster {} has last written to the store at {}.", plan.cluster(), time(written_ms));
    let question = format!(
        "Sales after {} will be missing, and two shops would sell the same tickets. Are all other machines of this one \
         off for good?",
        time(reached_ms(store, &plan).await?)
    );
    if is_begun { run.confirm_at_terminal(&question) } else { run.confirm(&question) }?;

    if is_restored {
        apply::stop_cluster()?;
        if let Err(failure) = undo::give_up(own.as_deref(), None).await {
            say!("  The store does not know that the unfinished restore is given up: {failure}");
        }
    } else if !is_begun {
        run.state.former = undo::record(run)?;
    }
    changes::write(file)?;
    let restoring = Restoring {
        store: shop.backups.store.clone(),
        cluster: plan.cluster().into(),
        until: flags.until.map(String::from),
    };
    run.state.restoring = Some(restoring.clone());
    run.state.machines = Some(Machines::fresh());
    run.state.invited = None;
    run.state.is_open = false;
    run.begin(Task::Restore)?;
    undo::announce(run);
    Ok(restoring)
}

fn check_room(bytes: u64) -> Result<(), Failure> {
    let data = Path::new(paths::DATA);
    let Some(disk) = data.ancestors().find_map(|path| rustix::fs::statvfs(path).ok()) else { return Ok(()) };
    let [free, needed] = [disk.f_bavail.saturating_mul(disk.f_frsize), bytes].map(|bytes| bytes >> 20);
    match free < needed {
        true => {
            Err(Failure::cannot_start(format!("{}: the backup needs {needed} MiB, and {free} are free", paths::DATA)))
        }
        false => Ok(()),
    }
}

/// Returns the time after which sales will be missing. For an entry, only the end of the segment before it is known.
async fn reached_ms(store: &Store, plan: &Plan) -> Result<u64, Failure> {
    let backup = plan.manifest.position();
    let mut segments = plan.archive(store).list(backup.index + 1).await?;
    if let Some(Until::Index(index)) = plan.until {
        segments.retain(|segment| segment.last <= index);
    }
    let end_ms = Reach::of(&segments, backup).end.time_ms;
    Ok(if let Some(Until::Time(until_ms)) = plan.until { until_ms.min(end_ms) } else { end_ms })
}

fn restore_ledger(shop: &Shop, restoring: &Restoring) -> Result<(), Failure> {
    // An unfinished restore has no member yet, and begins again.
    if host::cluster_in(paths::DATA).is_some() {
        return Ok(());
    }
    host::make_directory(Path::new(paths::DATA), 0o700)?;
    host::give(paths::DATA, "holdfast")?;
    let Restoring { store, cluster, until, .. } = restoring;
    let words = ["backup", "restore", "--json", "--from", store, "--cluster", cluster, "--data", paths::DATA];
    let mut command = host::holdfast(&words, &shop.bucket_variables());
    let (user, group) = host::ids("holdfast")?;
    let report = host::run(command.args(until.iter().flat_map(|until| ["--until", until])).uid(user).gid(group))?;
    let report: serde_json::Value = serde_json::from_str(&report).unwrap_or_default();
    say!("  Sales after {} are missing.", report["time"].as_str().unwrap_or("the last backup"));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_time_cluster_or_store_begins_a_restore_again() {
        let until = Some("2027-03-01T19:30:00Z");
        let begun = Restoring { store: "/a".into(), cluster: "abcd".into(), until: until.map(Into::into) };
        let goes_on = |store, until, cluster, is_restored| begun.is_meant(store, Flags { until, cluster }, is_restored);
        assert!(goes_on("/a", Some("2027-03-01T20:30:00+01:00"), Some("AB"), false) && goes_on("/a", None, None, true));
        for other in ["2027-03-01T19:31:00Z", "end", "17"] {
            assert!(!goes_on("/a", Some(other), None, true), "{other}");
        }
        assert!(!goes_on("/a", until, Some("cd"), true) && !goes_on("/b", until, None, true));
        assert!(!goes_on("/a", None, None, false), "a ledger that is not restored yet gets everything");
    }
}
