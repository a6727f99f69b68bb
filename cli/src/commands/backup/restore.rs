//! `holdfast backup restore`: makes a new cluster of one node from a backup.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use super::FromArgs;
use crate::backup::catalog::{Catalog, time};
use crate::backup::lineages;
use crate::backup::restore::{IDENTITY, RECONCILE, REVOCATIONS, check_empty, raise_lineage, unpack};
use crate::commands::certs;
use crate::data_dir::leftovers::Leftovers;
use crate::failure::Failure;

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Data directory of the new node, which must be empty or missing
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: PathBuf,
    /// Lineage of the new cluster, above that of every earlier restore [default: the next one that the store has not
    /// recorded, or a random higher one if the store is read-only]
    #[arg(long, value_name = "N")]
    lineage: Option<u16>,
    #[command(flatten)]
    pub from: FromArgs,
}

pub async fn run(args: &RestoreArgs) -> Result<(), Failure> {
    let store = args.from.open().await?;
    let (name, manifest) = args.from.select(&store).await?;
    let (_data_dir, leftovers) = Leftovers::take(&args.data)?;
    check_empty(&args.data)?;
    let catalog = Catalog::read(&store).await?;
    let parent = catalog.parent(catalog.owner(&name).unwrap_or(&manifest.cluster_id), manifest.lineage);
    let claim = lineages::claim(&store, parent, args.lineage).await?;
    let lineage = claim.lineage;
    let restored = async {
        let founded = unpack(&store, &manifest, lineage, &args.data).await?;
        raise_lineage(&args.data, &founded, lineage).await.map(|()| founded)
    };
    let founded = match restored.await {
        Ok(founded) => founded,
        Err(failure) => {
            // This may have replaced a waiting node's identity. The node makes another one.
            let _ = std::fs::remove_file(args.data.join(IDENTITY));
            claim.release().await;
            return Err(failure);
        }
    };
    leftovers.keep();
    let (cluster, node_id) = (format!("{:032x}", founded.member_id.cluster_id), founded.member_id.node_id);
    claim.complete(&cluster).await;
    let time = time(manifest.ledger_ms);
    if args.from.store.json {
        let restored = json!({
            "backup": name, "time": time, "from_cluster_id": manifest.cluster_id, "cluster_id": cluster,
            "node_id": node_id, "lineage": lineage, "cluster_version": founded.held.version, "index": manifest.index,
            "state_hash": manifest.state_hash, "event_seq": manifest.event_seq,
        });
        say!("{restored}");
        return Ok(());
    }
    say!("{} is node {node_id} of the new cluster {cluster}, lineage {lineage}.", args.data.display());
    say!("It is backup {name} of cluster {}: sales after {time} are missing.", manifest.cluster_id);
    say!(
        "It has everything up to log entry {} and event {}; the state's hash is that of the backup.",
        manifest.index,
        manifest.event_seq
    );
    say!("Start it with `holdfast serve --data {}`, and let others join it.", args.data.display());
    say!("{RECONCILE}");
    say!("{REVOCATIONS}");
    say!("{}", certs::for_new_cluster(&cluster));
    Ok(())
}
