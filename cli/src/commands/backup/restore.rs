//! `holdfast backup restore`: makes a new cluster of one node from a backup and the log archive.

use std::path::PathBuf;

use clap::Args;
use holdfast_raft::disk::FsDisk;
use holdfast_raft::new_cluster::abandon_restore;
use serde_json::json;

use super::TargetArgs;
use crate::backup::catalog::time;
use crate::backup::lineages;
use crate::backup::plan::Plan;
use crate::backup::restore::{RECONCILE, REVOCATIONS, Unpacked, check_empty, raise_lineage, unpack};
use crate::backup::takeover::Silence;
use crate::commands::certs;
use crate::data_dir::leftovers::Leftovers;
use crate::failure::Failure;

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Data directory of the new node, which must be empty or missing, or that of an unfinished restore
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR")]
    data: PathBuf,
    /// Lineage of the new cluster, above that of every earlier restore [default: the next one that the store has not
    /// recorded, or a random higher one if the store is read-only]. With it, a read-only store is accepted although it
    /// cannot stop the old servers
    #[arg(long, value_name = "N")]
    lineage: Option<u16>,
    #[command(flatten)]
    pub target: TargetArgs,
}

pub async fn run(args: &RestoreArgs) -> Result<(), Failure> {
    let store = args.target.from.open().await?;
    let plan = Plan::make(&store, args.target.wanted()).await?;
    let Plan { name, manifest, .. } = &plan;
    let (_data_dir, leftovers) = Leftovers::take(&args.data)?;
    check_empty(&args.data)?;
    // The operator hears of a gap before the wait and the download.
    plan.check_reach(&store).await?;
    let parent = plan.catalog.parent(plan.cluster(), manifest.lineage);
    let claim = lineages::claim(&store, parent, args.lineage).await?;
    let lineage = claim.lineage;
    let restored = async {
        let silence =
            Silence::confirm(&store, &plan.catalog, plan.cluster(), Some(&claim), args.lineage.is_some()).await?;
        let unpacked = unpack(&store, &plan, lineage, &args.data).await?;
        // The directory cannot serve before the old cluster is told to stop.
        silence.take_over(&format!("{:032x}", unpacked.founded.member_id.cluster_id)).await?;
        raise_lineage(&args.data, &unpacked.founded).await.map(|()| unpacked)
    };
    let Unpacked { founded, entries, segments, verified_index, replay_time } = match restored.await {
        Ok(unpacked) => unpacked,
        Err(failure) => {
            // The mark may have replaced a waiting node's identity. The node makes another one.
            if FsDisk::open(&args.data).and_then(|disk| abandon_restore(&disk)).is_err() {
                // The mark must stay as long as any of the files.
                leftovers.keep();
            }
            claim.release().await;
            return Err(failure);
        }
    };
    leftovers.keep();
    let (cluster, node_id) = (format!("{:032x}", founded.member_id.cluster_id), founded.member_id.node_id);
    claim.complete(&cluster).await;
    let (state, time) = (founded.held, time(founded.held.now_ms));
    if args.target.from.store.json {
        let restored = json!({
            "backup": name, "time": time, "from_cluster_id": manifest.cluster_id, "cluster_id": cluster,
            "node_id": node_id, "lineage": lineage, "cluster_version": state.version, "index": state.index,
            "state_hash": format!("{:032x}", state.state_hash), "event_seq": state.event_seq,
            "replayed_entries": entries, "replayed_segments": segments, "replay_seconds": replay_time.as_secs_f64(),
            "verified_index": verified_index,
        });
        say!("{restored}");
        return Ok(());
    }
    say!("{} is node {node_id} of the new cluster {cluster}, lineage {lineage}.", args.data.display());
    let replayed = if entries > 0 { format!(", and {entries} entries of its log archive") } else { String::new() };
    say!("It is backup {name} of cluster {}{replayed}: sales after {time} are missing.", manifest.cluster_id);
    say!(
        "It has everything up to log entry {} and event {}; the state's hash was verified at entry {verified_index}.",
        state.index,
        state.event_seq
    );
    say!("Start it with `holdfast serve --data {}`, and let others join it.", args.data.display());
    say!("{RECONCILE}");
    say!("{REVOCATIONS}");
    say!("{}", certs::for_new_cluster(&cluster));
    Ok(())
}
