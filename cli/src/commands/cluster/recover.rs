//! `holdfast cluster recover`: starts a new cluster from one member's data, after a permanent loss of quorum.
//!
//! This is the last resort. Everything that a majority acknowledged and this directory does not have is lost, and
//! nothing here can tell how much that is. The directory whose last entry has the highest term loses least, and within
//! that term the one with the highest index. This is Raft's up-to-date rule for elections. Other directories that can
//! still be read are compared first, and so is the log archive.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use holdfast_raft::disk;
use holdfast_raft::format::LogIdRecord;
use holdfast_raft::identity::Identity;
use holdfast_raft::new_cluster::{self, NewCluster};
use serde_json::json;

use crate::backup::archive::Archive;
use crate::backup::catalog::{Catalog, time};
use crate::backup::restore::{RECONCILE, raise_lineage};
use crate::backup::{Store, lineages};
use crate::commands::certs;
use crate::data_dir::offline;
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
    /// The cluster's backup store, whose log archive is compared; it also knows the lineages of earlier restores, and
    /// records this one
    #[arg(long, value_name = "STORE")]
    backup_to: Option<String>,
    /// Lineage of the new cluster, above that of every earlier restore or recovery [default: the next one]
    #[arg(long, value_name = "N")]
    lineage: Option<u16>,
    /// Print one JSON object, for errors as well
    #[arg(long)]
    pub json: bool,
}

/// The end of a directory's log.
struct End {
    last: LogIdRecord,
    /// The last entry that the directory knows to be committed.
    committed: u64,
    lineage: u16,
}

impl End {
    async fn of(data: &Path) -> Result<End, Failure> {
        let (_data_dir, mut inspection) = offline::open(data).await?;
        let last = inspection.end().unwrap_or(LogIdRecord { term: 0, index: 0 });
        let committed = inspection.bounds().committed.unwrap_or(0).max(inspection.applied());
        // After a crash, the entry that raised the lineage may be in the log alone. An entry that cannot be applied
        // does not prevent a comparison.
        let _ = inspection.catch_up().await;
        Ok(End { last, committed, lineage: inspection.state().meta().lineage })
    }
}

/// Describes an entry in words.
fn named(entry: LogIdRecord) -> String {
    format!("entry {} of term {}", entry.index, entry.term)
}

/// Returns a sentence for the operator if a restore from the store would get beyond the entry `last`.
async fn archive_ahead(place: &str, data: &Path, last: LogIdRecord) -> Result<Option<String>, Failure> {
    let to_failure = |error: std::io::Error| offline::unreadable(data, &error);
    let identity = Identity::read(&disk::FsDisk::open(data).map_err(to_failure)?).map_err(to_failure)?;
    let Some(member_id) = identity.and_then(|identity| identity.member_id) else { return Ok(None) };
    let (store, cluster) = (Store::open(place, false).await?, format!("{:032x}", member_id.cluster_id));
    let end = Archive { store: &store, catalog: &Catalog::read(&store).await?, cluster: &cluster }.end().await?;
    Ok(end.filter(|(archived, _)| *archived > last).map(|(archived, time_ms)| {
        format!(
            "The archive in {place} is ahead of this node: it reaches {}, of {}. `holdfast backup restore --from {place}` \
             loses less.",
            named(archived),
            time(time_ms)
        )
    }))
}

pub async fn run(args: &RecoverArgs) -> Result<(), Failure> {
    let End { last, committed, lineage } = End::of(&args.data).await?;
    let mut farthest: Option<(LogIdRecord, &Path)> = None;
    for other in &args.other {
        farthest = farthest.max(Some((End::of(other).await?.last, other)));
    }
    let ahead = match &args.backup_to {
        Some(place) => archive_ahead(place, &args.data, last).await?,
        None => None,
    };
    if !args.json {
        let data = args.data.display();
        say!("{data}: its log ends at {}, and {committed} was known there to be committed.", named(last));
        match farthest {
            Some((there, other)) => say!("{}: its log ends at {}.", other.display(), named(there)),
            None => say!(
                "No other data directory was compared (--other): it is not known here what others have beyond {last}.",
                last = named(last)
            ),
        }
        say!(
            "A later term takes precedence over a higher index: entries that only the older term has were never acknowledged."
        );
        say!(
            "Lost is what was acknowledged after {}. Orders, payments and events of it are missing in the ledger.",
            named(last)
        );
        match (&ahead, &args.backup_to, known_store(&args.data)) {
            (Some(ahead), _, _) => say!("{ahead}"),
            (None, Some(place), _) => say!("The archive in {place} is not ahead of this node."),
            (None, None, Some(place)) => say!("The log archive may have more: add --backup-to {place} to compare it."),
            (None, None, None) => {}
        }
    }
    if let Some((there, other)) = farthest.filter(|(there, _)| *there > last) {
        let message = format!(
            "the log in {} ends at {}, and this one at {}: recover from that directory",
            other.display(),
            named(there),
            named(last)
        );
        return Err(Failure::refused(ErrorCode::AnotherIsFarther, message));
    }
    if !args.yes_lose_what_is_missing {
        let message = "nothing was done: add --yes-lose-what-is-missing if no quorum will ever come back";
        let message = ahead.map_or(message.to_string(), |ahead| format!("{message}. {ahead}"));
        return Err(Failure::refused(ErrorCode::NotConfirmed, message));
    }
    let (founded, lineage) = found(args, lineage).await?;
    let cluster = format!("{:032x}", founded.member_id.cluster_id);
    if args.json {
        say!(
            "{}",
            json!({ "cluster_id": cluster, "node_id": founded.member_id.node_id, "lineage": lineage, "last_index": last.index, "last_term": last.term,
                "archive_ahead": args.backup_to.is_some().then_some(ahead.is_some()) })
        );
    } else {
        say!(
            "It is the only voter of the new cluster {cluster}, lineage {lineage}. Start it, and let empty nodes join it."
        );
        say!("Never start the other members on their old data directories: they belong to the old cluster.");
        if args.backup_to.is_none() {
            say!(
                "No store has recorded this lineage (--backup-to): give a later restore or recovery a higher --lineage."
            );
        }
        say!("{RECONCILE}");
        say!("{}", certs::for_new_cluster(&cluster));
    }
    Ok(())
}

/// Makes the directory a new cluster, and returns it with its lineage, which is above the `current` one.
async fn found(args: &RecoverArgs, current: u16) -> Result<(NewCluster, u16), Failure> {
    let _data_dir = crate::data_dir::DataDir::take_existing(&args.data)?;
    let to_failure = |error: std::io::Error| offline::unreadable(&args.data, &error);
    let disk = disk::FsDisk::open(&args.data).map_err(to_failure)?;
    let member_id = Identity::read(&disk).map_err(to_failure)?.and_then(|identity| identity.member_id);
    let store = match &args.backup_to {
        Some(location) => Some(Store::open(location, false).await?),
        None => None,
    };
    let mut claim = None;
    if let (Some(store), Some(member_id)) = (&store, member_id) {
        let parent = Catalog::read(store).await?.parent(&format!("{:032x}", member_id.cluster_id), current);
        claim = Some(lineages::claim(store, parent, args.lineage).await?);
    }
    let lineage = match &claim {
        Some(claim) => claim.lineage,
        None => lineages::choose(current, current, args.lineage)?,
    };
    let founded =
        new_cluster::from_member(Arc::new(disk)).await.map_err(|fault| offline::failure(&args.data, &fault))?;
    raise_lineage(&args.data, &founded, lineage).await?;
    if let Some(claim) = claim {
        claim.complete(&format!("{:032x}", founded.member_id.cluster_id)).await;
    }
    Ok((founded, lineage))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_term_counts_more_than_a_higher_entry() {
        let at = |term, index| LogIdRecord { term, index };
        let (paid, stale) = (at(3, 900), at(2, 1_400));
        assert!(paid > stale && at(3, 901) > paid);
        assert_eq!(named(paid), "entry 900 of term 3");
    }
}
