//! `holdfast backup prune`: removes a cluster's old backups and the files and segments that only they need.

use std::time::Duration;

use clap::Args;
use serde_json::json;

use super::StoreArgs;
use crate::backup::catalog::{Catalog, time};
use crate::backup::prune::{Retention, UNFINISHED, prune};
use crate::backup::{Store, takeover};
use crate::failure::{Exit, Failure};
use crate::terminal::Consent;

#[derive(Debug, Args)]
pub struct PruneArgs {
    /// Number of good backups to keep; 0 removes all backups of the cluster that --cluster names, and lets the cluster
    /// that it has replaced sell again
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=100_000))]
    keep: u32,
    /// Cluster whose backups are removed, by its id or the beginning of it; required if the store has several
    #[arg(long, value_name = "ID")]
    cluster: Option<String>,
    /// Age from which a file that belongs to no backup is removed; a younger one may belong to a backup that is being
    /// made
    #[arg(long, value_name = "SECONDS", default_value_t = UNFINISHED.as_secs())]
    unfinished_s: u64,
    /// Only list what would be removed
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    pub store: StoreArgs,
}

pub async fn run(args: &PruneArgs) -> Result<(), Failure> {
    if args.keep == 0 && args.cluster.as_ref().is_none_or(|cluster| cluster.trim().is_empty()) {
        return Err(Failure::usage("--keep 0 removes all backups of a cluster: name it with --cluster"));
    }
    let store = Store::open(&args.store.from, false).await?;
    let catalog = Catalog::read(&store).await?;
    let cluster = match args.cluster.as_deref() {
        // A cluster that has taken over may have no backup yet.
        Some(id) if args.keep == 0 && catalog.predecessors(id).next().is_some() => Some(id),
        wanted => catalog.choose(&store, wanted)?,
    };
    let retention = Retention { cluster, keep: args.keep as usize, unfinished: Duration::from_secs(args.unfinished_s) };
    if !args.dry_run && args.consent.is_needed(args.store.json) {
        let removed = prune(&store, &catalog, retention, true).await?.removed;
        if let Some(cluster) = cluster.filter(|_| args.keep == 0) {
            let written = time(catalog.last_written_ms(&store, cluster).await?);
            say!("That cluster has last written to the store at {written}. No restore will bring its sales back.");
        }
        loss(&catalog, &removed).into_iter().try_for_each(|loss| args.consent.ask(false, &format!("{loss} Go on?")))?;
    }
    let pruned = prune(&store, &catalog, retention, args.dry_run).await?;
    if let Some(cluster) = cluster.filter(|_| args.keep == 0 && !args.dry_run) {
        match takeover::hand_back(&store, &catalog, cluster).await {
            Err(failure) if failure.exit == Exit::Refused => {
                say_aside!("Cluster {cluster} still runs, so the clusters that it has replaced stay stopped.");
            }
            freed => {
                for earlier in freed? {
                    say_aside!("Cluster {earlier} may sell again in its place, once its nodes are restarted.");
                }
            }
        }
    }
    if args.store.json {
        say!(
            "{}",
            json!({
                "kept": pruned.kept, "removed": pruned.removed, "removed_files": pruned.files,
                "removed_bytes": pruned.bytes, "removed_segments": pruned.segments,
                "removed_segment_bytes": pruned.segment_bytes, "done": !args.dry_run,
            })
        );
        return Ok(());
    }
    pruned.kept.iter().for_each(|name| say!("stays  {name}"));
    pruned.removed.iter().for_each(|name| say!("goes   {name}"));
    say!("and {} files, {} bytes, that no backup has any more", pruned.files, pruned.bytes);
    if pruned.segments > 0 {
        say!(
            "and {} segments of the log archive, {} bytes, that no backup needs",
            pruned.segments,
            pruned.segment_bytes
        );
    }
    for other in catalog.clusters().into_iter().filter(|other| Some(*other) != cluster) {
        if catalog.of(other).any(|entry| pruned.kept.contains(&entry.name)) {
            say!("Some that stay belong to cluster {other}; --cluster prunes those.");
        }
    }
    if args.dry_run {
        say!("Nothing was done: this was --dry-run.");
    }
    Ok(())
}

/// Describes the backups that a prune would remove, if there are any.
fn loss(catalog: &Catalog, removed: &[String]) -> Option<String> {
    let each = catalog.clusters().into_iter().filter_map(|cluster| {
        let gone: Vec<_> = catalog.of(cluster).filter(|entry| removed.contains(&entry.name)).collect();
        let newest_ms = gone.iter().map(|entry| entry.written_ms).max()?;
        let (count, all) = (gone.len(), catalog.of(cluster).count());
        Some(format!("{count} of the {all} backups of cluster {cluster}, up to that of {}", time(newest_ms)))
    });
    each.reduce(|first, next| format!("{first}, and {next}")).map(|all| format!("This deletes for good {all}."))
}
