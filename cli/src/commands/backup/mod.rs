//! `holdfast backup`: copies the state of a running node, and makes new clusters from such copies.

mod drill;
mod list;
mod prune;
mod restore;

use std::path::Path;
use std::time::Instant;

use clap::{Args, Subcommand};
use holdfast_ledger::version::FIRST;
use holdfast_raft::archive::Until;
use serde_json::json;

use crate::backup::archive::Archive;
use crate::backup::create::{self, Created};
use crate::backup::manifest::Manifest;
use crate::backup::plan::{Wanted, parse_until};
use crate::backup::source::Source;
use crate::backup::{Store, catalog};
use crate::failure::{Exit, Failure};
use crate::node::backups::serve_steps;
use crate::operator_client::OperatorArgs;
use crate::versions;

/// The maximum number of corrupt files that a message lists.
const DAMAGED_SHOWN_MAX: usize = 16;

/// Back a cluster up, and restore one from a backup
#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Copy the state of a running node; files that the store has already are not copied again
    Create(CreateArgs),
    /// List the backups in a store, with their time, cluster, size and last drill, and how far the log archive continues each
    List(StoreArgs),
    /// Read a whole backup and compare all checksums
    Verify(FromArgs),
    /// Make a new cluster of one node from a backup and the log archive, in an empty directory; it replaces the old
    /// cluster, and is rejected while that runs
    Restore(restore::RestoreArgs),
    /// Restore a backup and the log archive into a temporary directory, compare the state's hash, and check all invariants
    Drill(drill::DrillArgs),
    /// Remove a cluster's old backups and the files and archived entries that only they need
    Prune(prune::PruneArgs),
    /// Access the store for a node with scheduled backups, which starts this process
    #[command(hide = true)]
    Worker,
}

#[derive(Debug, Args)]
pub struct CreateArgs {
    /// Directory, or s3://bucket/prefix with AWS_* variables
    #[arg(long, value_name = "STORE")]
    to: String,
    #[command(flatten)]
    reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct StoreArgs {
    /// Directory, or s3://bucket/prefix with AWS_* variables
    #[arg(long, value_name = "STORE")]
    from: String,
    /// Print one JSON object, for errors as well
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub struct FromArgs {
    /// Name of the backup [default: the newest]
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// Cluster whose newest backup is taken, by its id or the beginning of it; required if the store has several
    #[arg(long, value_name = "ID", conflicts_with = "backup")]
    cluster: Option<String>,
    #[command(flatten)]
    store: StoreArgs,
}

impl FromArgs {
    async fn open(&self) -> Result<Store, Failure> {
        Store::open(&self.store.from, false).await
    }

    /// Returns the name and the manifest of the chosen backup, if this build can read it.
    async fn select(&self, store: &Store) -> Result<(String, Manifest), Failure> {
        let (name, manifest) = catalog::select(store, self.backup.as_deref(), self.cluster.as_deref()).await?;
        manifest.check_version(versions::known())?;
        Ok((name, manifest))
    }
}

/// The state that a restore or a drill is to reach.
#[derive(Debug, Args)]
pub struct TargetArgs {
    /// Replay the log archive up to this time (2027-03-01T19:30:00Z), this log index, or its `end` [default: end; with
    /// --backup: no replay]
    #[arg(long, value_name = "TIME|INDEX|end", value_parser = parse_until)]
    until: Option<Until>,
    #[command(flatten)]
    from: FromArgs,
}

impl TargetArgs {
    fn wanted(&self) -> Wanted<'_> {
        Wanted { backup: self.from.backup.as_deref(), cluster: self.from.cluster.as_deref(), until: self.until }
    }
}

pub async fn run(command: BackupCommand) -> Result<(), Failure> {
    let (json, done) = match command {
        BackupCommand::Create(args) => (args.reach.json, create(&args).await),
        BackupCommand::List(args) => (args.json, list::run(&args).await),
        BackupCommand::Verify(args) => (args.store.json, verify(&args).await),
        BackupCommand::Restore(args) => (args.target.from.store.json, restore::run(&args).await),
        BackupCommand::Drill(args) => (args.target.from.store.json, drill::run(&args).await),
        BackupCommand::Prune(args) => (args.store.json, prune::run(&args).await),
        BackupCommand::Worker => (false, serve_steps().await),
    };
    done.inspect_err(|failure| {
        if json {
            say!("{}", failure.json());
        }
    })
}

async fn create(args: &CreateArgs) -> Result<(), Failure> {
    let began = Instant::now();
    let is_new = !Path::new(&args.to).exists();
    let store = Store::open(&args.to, true).await?;
    let source = Source::hold(&args.reach).await.inspect_err(|_| {
        if is_new {
            // This removes the directory that was just made. It would not remove one with files in it.
            let _ = std::fs::remove_dir(&args.to);
        }
    })?;
    let made = create::copy(&source, &store).await;
    source.release().await;
    let Created { name, manifest, copied } = made?;
    // From the snapshot to the last file.
    let seconds = began.elapsed().as_secs_f64();
    if args.reach.json {
        say!(
            "{}",
            json!({
                "backup": name, "copied_files": copied.files, "copied_bytes": copied.bytes, "seconds": seconds,
                "manifest": manifest,
            })
        );
    } else {
        say!("backup:      {name} in {}", args.to);
        say!("state:       up to log entry {}, hash {}", manifest.index, manifest.state_hash);
        say!("cluster:     {}, at version {}", manifest.cluster_id, manifest.cluster_version.unwrap_or(FIRST));
        say!(
            "copied:      {} of {} files, {} of {} bytes",
            copied.files,
            manifest.files.len(),
            copied.bytes,
            manifest.bytes()
        );
        say!("time:        {seconds:.1} s");
    }
    Ok(())
}

async fn verify(args: &FromArgs) -> Result<(), Failure> {
    let store = args.open().await?;
    let (name, manifest) = args.select(&store).await?;
    let mut damaged = Vec::new();
    for file in &manifest.files {
        match store.read_file(file, |_| Ok(())).await {
            Err(failure) if failure.exit == Exit::Damaged => damaged.push(failure.message),
            read => read?,
        }
    }
    if !damaged.is_empty() {
        let (count, all) = (damaged.len(), manifest.files.len());
        damaged.truncate(DAMAGED_SHOWN_MAX);
        let message = format!("backup {name}: {count} of {all} files: {}", damaged.join("; "));
        return Err(Failure::new(Exit::Damaged, message));
    }
    let catalog = catalog::Catalog::read(&store).await?;
    let cluster = catalog.owner(&name).unwrap_or(&manifest.cluster_id);
    Archive { store: &store, catalog: &catalog, cluster }.verify_after(manifest.position()).await?;
    let (files, bytes) = (manifest.files.len(), manifest.bytes());
    match args.store.json {
        true => say!("{}", json!({ "backup": name, "files": files, "bytes": bytes, "holds": true })),
        false => say!("backup {name} holds: {files} files, {bytes} bytes"),
    }
    Ok(())
}
