//! `holdfast backup prune`: removes old backups and the files that only they need.

use super::StoreArgs;
use crate::backup::prune::*;
use crate::backup::store::Store;
use crate::failure::Failure;
use clap::Args;
use serde_json::json;
use std::time::Duration;

#[derive(Debug, Args)]
pub struct PruneArgs {
    /// Number of good backups to keep
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    keep: u32,
    /// Age from which a file that belongs to no backup is removed; a younger one may belong to a backup that is being
    /// made
    #[arg(long, value_name = "SECONDS", default_value_t = UNFINISHED.as_secs())]
    unfinished_s: u64,
    /// Only list what would be removed
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    pub store: StoreArgs,
}

pub async fn run(args: &PruneArgs) -> Result<(), Failure> {
    let store = Store::open(&args.store.from, false)?;
    let pruned = prune(&store, args.keep as usize, Duration::from_secs(args.unfinished_s), args.dry_run).await?;
    if args.store.json {
        say!(
            "{}",
            json!({
                "kept": pruned.kept, "removed": pruned.removed, "removed_files": pruned.files,
                "removed_bytes": pruned.bytes, "done": !args.dry_run,
            })
        );
        return Ok(());
    }
    pruned.kept.iter().for_each(|name| say!("stays  {name}"));
    pruned.removed.iter().for_each(|name| say!("goes   {name}"));
    say!("and {} files, {} bytes, that no backup has any more", pruned.files, pruned.bytes);
    if args.dry_run {
        say!("Nothing was done: this was --dry-run.");
    }
    Ok(())
}
