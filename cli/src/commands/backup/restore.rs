//! `holdfast backup restore`: makes a new cluster of one node from a backup.

use super::FromArgs;
use crate::backup::restore::*;
use crate::backup::store::Store;
use crate::commands::certs;
use crate::data_dir::leftovers::Leftovers;
use crate::failure::Failure;
use crate::versions;
use clap::Args;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Folder of the new node's data, which must be empty or missing
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: PathBuf,
    #[command(flatten)]
    pub from: FromArgs,
}

pub async fn run(args: &RestoreArgs) -> Result<(), Failure> {
    let store = Store::open(&args.from.store.from, false)?;
    let manifest = store.manifest(args.from.backup.as_deref()).await?;
    manifest.check_version(versions::known())?;
    let (_folder, leftovers) = Leftovers::take(&args.data)?;
    check_empty(&args.data)?;
    let made = async {
        let founded = unpack(&store, &manifest, &args.data).await?;
        let lineage = raise_lineage(&args.data, &founded).await?;
        Ok::<_, Failure>((founded, lineage))
    };
    let (founded, lineage) = made.await.inspect_err(|_| {
        // A waiting node's identity, which this may have replaced, is not needed, because the node makes another one.
        let _ = std::fs::remove_file(args.data.join(IDENTITY));
    })?;
    leftovers.keep();
    let (cluster, node_id) = (format!("{:032x}", founded.place.cluster_id), founded.place.node_id);
    if args.from.store.json {
        say!(
            "{}",
            json!({
                "backup": manifest.name(), "cluster_id": cluster, "node_id": node_id, "lineage": lineage,
                "cluster_version": founded.held.version, "index": manifest.index, "state_hash": manifest.state_hash, "event_seq": manifest.event_seq,
            })
        );
        return Ok(());
    }
    say!("{} is node {node_id} of the new cluster {cluster}, lineage {lineage}.", args.data.display());
    say!(
        "It has everything up to log entry {} and event {}; the state's hash is that of the backup.",
        manifest.index,
        manifest.event_seq
    );
    say!("Start it with `holdfast serve --data {}`, and let others join it.", args.data.display());
    say!("{}", certs::for_new_cluster(&cluster));
    Ok(())
}
