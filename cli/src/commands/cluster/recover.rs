//! `holdfast cluster recover`: starts a new cluster from one member's data, after a permanent loss of quorum.
//!
//! This is the last resort. Everything that a majority acknowledged and this directory does not have is lost, and
//! nothing here can tell how much that is. The directory whose last entry has the highest term loses least, and within
//! that term the one with the highest index. This is Raft's up-to-date rule for elections. Other directories that can
//! still be read are compared first, and so is the log archive.
//!
//! An entry that cannot be applied is given up only with `--end-before`, and never if another directory applies it
//! or the archive has it.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use holdfast_raft::disk;
use holdfast_raft::format::LogIdRecord;
use holdfast_raft::inspect::Obstacle;
use holdfast_raft::new_cluster::NewCluster;
use holdfast_raft::recovery::{self, Remains, former_member, saved_log};
use serde_json::json;

use crate::backup::archive::Archive;
use crate::backup::catalog::{Catalog, time};
use crate::backup::restore::{RECONCILE, raise_lineage};
use crate::backup::takeover::Silence;
use crate::backup::{Store, lineages};
use crate::commands::certs;
use crate::data_dir::{DataDir, offline};
use crate::failure::{ErrorCode, Failure};
use crate::node::backups::known_store;

#[derive(Debug, Args)]
pub struct RecoverArgs {
    /// Data directory of the stopped node whose data the new cluster gets
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: PathBuf,
    /// Data directory of another stopped member that can still be read; repeat it for each
    #[arg(long, value_name = "DIR")]
    other: Vec<PathBuf>,
    /// Confirm the loss of all committed entries that this directory does not have
    #[arg(long)]
    yes_lose_what_is_missing: bool,
    /// Give up this log entry, which cannot be applied, and all later ones; the log is saved first
    #[arg(long, value_name = "INDEX")]
    end_before: Option<u64>,
    /// The cluster's backup store, whose log archive is compared; it also knows the lineages of earlier restores,
    /// records this one, and stops the old cluster
    #[arg(long, value_name = "STORE")]
    backup_to: Option<String>,
    /// Lineage of the new cluster, above that of every earlier restore or recovery [default: the next one]
    #[arg(long, value_name = "N")]
    lineage: Option<u16>,
    /// Print one JSON object, for errors as well
    #[arg(long)]
    pub json: bool,
}

/// A directory of `--other`.
type Other<'a> = (&'a Path, Remains);

/// Describes an entry in words.
fn named(entry: LogIdRecord) -> String {
    format!("entry {} of term {}", entry.index, entry.term)
}

/// Returns the id of the cluster that the directory belonged to, if any.
fn former_cluster(data: &Path) -> Result<Option<String>, Failure> {
    let member = disk::FsDisk::open(data).and_then(|disk| former_member(&disk));
    let member = member.map_err(|error| offline::unreadable(data, &error))?;
    Ok(member.map(|(_, member_id)| format!("{:032x}", member_id.cluster_id)))
}

/// The last entry that a restore from a store would reach. The archive has only entries that a leader has applied.
struct Archived<'a> {
    place: &'a str,
    end: LogIdRecord,
    time_ms: u64,
}

impl<'a> Archived<'a> {
    async fn read(place: &'a str, cluster: &str) -> Result<Option<Archived<'a>>, Failure> {
        let store = Store::open(place, false).await?;
        let end = Archive { store: &store, catalog: &Catalog::read(&store).await?, cluster }.end().await?;
        Ok(end.map(|(end, time_ms)| Archived { place, end, time_ms }))
    }

    fn describe(&self) -> String {
        let (place, end, time) = (self.place, named(self.end), time(self.time_ms));
        format!(
            "The archive in {place} is ahead of this node: it reaches {end}, of {time}. `holdfast backup restore --from \
             {place}` loses less."
        )
    }
}

/// Reads the directories of `--other`. Logs of different clusters cannot be compared, and `data` itself is left out.
async fn read_others<'a>(paths: &'a [PathBuf], data: &Path) -> Result<Vec<Other<'a>>, Failure> {
    let inode = |path: &Path| std::fs::metadata(path).ok().map(|found| (found.dev(), found.ino()));
    let mut others = Vec::new();
    for path in paths.iter().filter(|path| inode(path) != inode(data)) {
        let (_, remains) = offline::remains(path).await?;
        let [theirs, own] = [former_cluster(path)?, former_cluster(data)?];
        if theirs != own {
            let [theirs, own] = [theirs, own].map(|id| id.map_or("no cluster".into(), |id| format!("cluster {id}")));
            let (path, data) = (path.display(), data.display());
            let message = format!(
                "nothing was done: --other {path} belongs to {theirs}, and {data} to {own}. Name only members of one \
                 cluster. A restore or a recovery begins a new one"
            );
            return Err(Failure::refused(ErrorCode::OtherCluster, message));
        }
        others.push((path.as_path(), remains));
    }
    Ok(others)
}

pub async fn run(args: &RecoverArgs) -> Result<(), Failure> {
    let (reading, remains) = offline::remains(&args.data).await?;
    let others = read_others(&args.other, &args.data).await?;
    let archived = match (&args.backup_to, former_cluster(&args.data)?) {
        (Some(place), Some(cluster)) => Archived::read(place, &cluster).await?,
        _ => None,
    };
    let ahead = archived.as_ref().filter(|archived| archived.end > remains.last_kept()).map(Archived::describe);
    if !args.json {
        print_comparison(args, &remains, farthest(&others), ahead.as_deref());
    }
    check_farthest(&remains, &others)?;
    check_cut(&args.data, &remains, &others, archived.as_ref(), args.end_before)?;
    if !args.yes_lose_what_is_missing {
        let message = "nothing was done: add --yes-lose-what-is-missing if no quorum will ever come back";
        let message = ahead.map_or(message.to_string(), |ahead| format!("{message}. {ahead}"));
        return Err(Failure::refused(ErrorCode::NotConfirmed, message));
    }
    drop(reading);
    let _data_dir = DataDir::take_existing(&args.data)?;
    found(args, &remains, ahead.is_some()).await
}

fn farthest<'a>(others: &'a [Other<'a>]) -> Option<&'a Other<'a>> {
    others.iter().max_by_key(|(_, there)| there.end)
}

fn print_comparison(args: &RecoverArgs, remains: &Remains, farthest: Option<&Other>, ahead: Option<&str>) {
    let (data, last) = (args.data.display(), named(remains.end));
    if remains.unfinished.is_some() {
        say!("{data}: an earlier recovery has not finished.");
    }
    say!("{data}: its log ends at {last}, and {} was known there to be committed.", remains.committed);
    match farthest {
        Some((other, there)) => say!("{}: its log ends at {}.", other.display(), named(there.end)),
        None => {
            say!("No other data directory was compared (--other): it is not known here what others have beyond {last}.")
        }
    }
    say!(
        "A later term takes precedence over a higher index: entries that only the older term has were never acknowledged."
    );
    say!(
        "Lost is what was acknowledged after {}. Orders, payments and events of it are missing in the ledger.",
        named(remains.last_kept())
    );
    match (ahead, &args.backup_to, known_store(&args.data)) {
        (Some(ahead), _, _) => say!("{ahead}"),
        (None, Some(place), _) => say!("The archive in {place} is not ahead of this node."),
        (None, None, Some(place)) => say!("The log archive may have more: add --backup-to {place} to compare it."),
        (None, None, None) => {}
    }
}

/// Rejects a directory whose log is behind another's.
fn check_farthest(remains: &Remains, others: &[Other]) -> Result<(), Failure> {
    let Some((other, there)) = farthest(others).filter(|(_, there)| there.end > remains.end) else { return Ok(()) };
    let advice = match there.cut() {
        Some(cut) if remains.applies(cut) => {
            format!(
                "it cannot apply entry {}, which this one can. Leave it out to give up the rest of its log",
                cut.index
            )
        }
        _ => "recover from that directory".to_string(),
    };
    let (other, there, here) = (other.display(), named(there.end), named(remains.end));
    let message = format!("the log in {other} ends at {there}, and this one at {here}: {advice}");
    Err(Failure::refused(ErrorCode::AnotherIsFarther, message))
}

/// Accepts `end_before` if it is exactly the entry that must be given up, and nobody is known to have applied it.
fn check_cut(
    data: &Path,
    remains: &Remains,
    others: &[Other],
    archived: Option<&Archived>,
    end_before: Option<u64>,
) -> Result<(), Failure> {
    let cause = match &remains.obstacle {
        Some(Obstacle { entry: None, fault }) => return Err(offline::failure(data, fault)),
        Some(Obstacle { fault, .. }) => fault.to_string(),
        None => "the unfinished recovery has given it up".to_string(),
    };
    let Some(cut) = remains.cut() else {
        let message = "nothing was done: this build applies all entries, so leave --end-before out";
        return end_before.map_or(Ok(()), |_| Err(Failure::refused(ErrorCode::EntryApplies, message)));
    };
    let fails = format!("nothing was done: entry {} cannot be applied here ({cause})", cut.index);
    if let Some((other, _)) = others.iter().find(|(_, there)| there.applies(cut)) {
        let message = format!(
            "{fails}, but {} applies it, so it may have been acknowledged: recover from that directory",
            other.display()
        );
        return Err(Failure::refused(ErrorCode::EntryApplies, message));
    }
    if let Some(Archived { place, .. }) = archived.filter(|it| it.end.term >= cut.term && it.end.index >= cut.index) {
        let message = format!(
            "{fails}, but the archive in {place} has it, so it may have been acknowledged: run this with a build that \
             applies it, such as the last leader's"
        );
        return Err(Failure::refused(ErrorCode::EntryApplies, message));
    }
    if end_before == Some(cut.index) {
        return Ok(());
    }
    let message = format!(
        "{fails}. Add --end-before {} to give it up, with all later entries. WARNING: do that only if every node has \
         stopped at this entry, and name their directories with --other and the store with --backup-to. A node \
         forgets in a crash what it has applied, and if any has applied this entry, acknowledged sales are lost",
        cut.index
    );
    Err(Failure::refused(ErrorCode::EntryFails, message))
}

/// Makes the directory a new cluster, with a lineage above all that are known.
async fn found(args: &RecoverArgs, remains: &Remains, is_archive_ahead: bool) -> Result<(), Failure> {
    let store = match &args.backup_to {
        Some(location) => Some(Store::open(location, false).await?),
        None => None,
    };
    let (former, mut claim, mut silence) = (former_cluster(&args.data)?, None, None);
    if let (Some(store), Some(cluster)) = (&store, &former) {
        let catalog = Catalog::read(store).await?;
        let claimed = lineages::claim(store, catalog.parent(cluster, remains.lineage), args.lineage).await?;
        match Silence::confirm(store, &catalog, cluster, Some(&claimed), args.lineage.is_some()).await {
            Ok(confirmed) => (claim, silence) = (Some(claimed), Some(confirmed)),
            Err(failure) => {
                claimed.release().await;
                return Err(failure);
            }
        }
    }
    let lineage = match &claim {
        Some(claim) => claim.lineage,
        None => lineages::choose(remains.lineage, remains.lineage, args.lineage)?,
    };
    // This comes first, because an operator who interrupts the command may be too late.
    if !args.json {
        say!("{} now leaves its old cluster, even if this command is interrupted.", args.data.display());
        say!(
            "Never run it together with the other members on their old data directories: both would sell the same tickets."
        );
    }
    let disk = disk::FsDisk::open(&args.data).map_err(|error| offline::unreadable(&args.data, &error))?;
    let founded = recovery::from_member(Arc::new(disk), remains, lineage, args.end_before).await;
    let founded = founded.map_err(|fault| offline::failure(&args.data, &fault))?;
    let cluster = format!("{:032x}", founded.member_id.cluster_id);
    if let Some(silence) = silence {
        silence.take_over(&cluster).await?;
    }
    raise_lineage(&args.data, &founded).await?;
    print_result(args, &founded, remains.last_kept(), is_archive_ahead);
    if let Some(claim) = claim {
        claim.complete(&cluster).await;
    }
    Ok(())
}

fn print_result(args: &RecoverArgs, founded: &NewCluster, last: LogIdRecord, is_archive_ahead: bool) {
    let cluster = format!("{:032x}", founded.member_id.cluster_id);
    let lineage = founded.lineage;
    let saved = args.end_before.map(|index| args.data.join(saved_log(index)).display().to_string());
    if args.json {
        let result = json!({
            "cluster_id": cluster, "node_id": founded.member_id.node_id, "lineage": lineage,
            "last_index": last.index, "last_term": last.term, "saved_log": saved,
            "archive_ahead": args.backup_to.is_some().then_some(is_archive_ahead),
        });
        return say!("{result}");
    }
    say!(
        "It is the only voter of the new cluster {cluster}, lineage {lineage}. Start it, and let empty nodes join it."
    );
    say!("Never start the other members on their old data directories: they belong to the old cluster.");
    say!(
        "If those are back with a quorum after all, do not start this node: `holdfast cluster rejoin` returns it to them."
    );
    if let Some(place) = &args.backup_to {
        say!("They sell only after `holdfast backup prune --from {place} --cluster {cluster} --keep 0` and a restart.");
    }
    if let Some(saved) = saved {
        say!("`holdfast log show --data {saved}` shows the entries that were given up.");
        say!("The same command would stop the new cluster too, until its build is corrected.");
    }
    if args.backup_to.is_none() {
        say!("No store has recorded this lineage (--backup-to): give a later restore or recovery a higher --lineage.");
    }
    say!("{RECONCILE}");
    say!("{}", certs::for_new_cluster(&cluster));
}

#[cfg(test)]
mod tests {
    use holdfast_raft::fault::StorageFault;

    use super::*;

    fn at(term: u64, index: u64) -> LogIdRecord {
        LogIdRecord { term, index }
    }

    fn sound(end: LogIdRecord) -> Remains {
        Remains { end, committed: 0, applied: end, lineage: 0, obstacle: None, unfinished: None }
    }

    /// Returns a directory whose log ends at entry 52 of term 3, and fails at entry 50.
    fn stuck() -> Remains {
        let fault = StorageFault::Invariant { index: 50, invariant: "on purpose".into() };
        Remains { applied: at(3, 49), obstacle: Some(Obstacle { entry: Some(at(3, 50)), fault }), ..sound(at(3, 52)) }
    }

    fn cut(remains: Remains, other: Remains, end_before: Option<u64>) -> Result<(), Failure> {
        check_cut(Path::new("here"), &remains, &[(Path::new("there"), other)], None, end_before)
    }

    #[test]
    fn a_later_term_counts_more_than_a_higher_entry() {
        let check = |here, there| check_farthest(&sound(here), &[(Path::new("there"), sound(there))]);
        assert_eq!(check(at(3, 900), at(2, 1_400)), Ok(()));
        assert!(check(at(3, 900), at(3, 901)).unwrap_err().message.contains("entry 901 of term 3"));
    }

    #[test]
    fn only_the_failing_entry_is_given_up_and_only_with_the_flag() {
        for end_before in [None, Some(49), Some(51)] {
            let failure = cut(stuck(), stuck(), end_before).unwrap_err();
            assert_eq!(failure.code, ErrorCode::EntryFails);
            assert!(failure.message.contains("--end-before 50"), "{failure}");
        }
        assert_eq!(cut(stuck(), stuck(), Some(50)), Ok(()));
        assert_eq!(cut(sound(at(3, 52)), stuck(), Some(50)).unwrap_err().code, ErrorCode::EntryApplies);
        assert_eq!(cut(sound(at(3, 52)), stuck(), None), Ok(()));
    }

    #[test]
    fn an_entry_that_the_archive_has_is_never_given_up() {
        let cut = |end, end_before| {
            let archived = Archived { place: "/store", end, time_ms: 0 };
            check_cut(Path::new("here"), &stuck(), &[], Some(&archived), end_before)
        };
        for end_before in [None, Some(50)] {
            let failure = cut(at(3, 50), end_before).unwrap_err();
            assert!(failure.code == ErrorCode::EntryApplies && !failure.message.contains("--end-before"), "{failure}");
        }
        assert_eq!(cut(at(3, 49), Some(50)), Ok(()));
    }

    #[test]
    fn an_entry_that_another_directory_applies_is_never_given_up() {
        for end_before in [None, Some(50)] {
            let failure = cut(stuck(), sound(at(3, 50)), end_before).unwrap_err();
            assert_eq!(failure.code, ErrorCode::EntryApplies);
            assert!(!failure.message.contains("--end-before"), "{failure}");
        }
        for without_it in [at(3, 49), at(2, 60)] {
            assert_eq!(cut(stuck(), sound(without_it), Some(50)), Ok(()));
        }
    }
}
