//! `holdfast backup list`: the time, cluster, size and last drill of each backup in a store, and how far the log archive
//! continues it.

use std::collections::BTreeMap;

use futures_util::stream::{self, StreamExt, TryStreamExt};
use holdfast_events::wire::time::rfc3339;
use holdfast_raft::archive::{ArchiveStore, Reach};
use indicatif::HumanBytes;
use serde_json::{Value, json};

use super::StoreArgs;
use crate::backup::Store;
use crate::backup::archive::Archive;
use crate::backup::catalog::{Catalog, Entry, READS_MAX, time};
use crate::backup::marks::{self, DrillResult};
use crate::backup::plan::describe;
use crate::failure::Failure;

pub async fn run(args: &StoreArgs) -> Result<(), Failure> {
    let store = Store::open(&args.from, false).await?;
    let catalog = Catalog::read(&store).await?;
    let reads = stream::iter(marks::drills(&store).await?).map(async |drill| marks::read_drill(&store, &drill).await);
    let drills: Vec<Option<DrillResult>> = reads.buffered(READS_MAX).try_collect().await?;
    let drills: BTreeMap<&str, &DrillResult> = drills.iter().flatten().map(|drill| (&*drill.backup, drill)).collect();
    let has_failed = |name: &str| drills.get(name).is_some_and(|drill| !drill.holds);
    let mut reaches = reaches(&store, &catalog).await?;
    // After a failed drill nothing is promised, unless a gap explains the failure.
    reaches.retain(|name, reach| !has_failed(name) || reach.resumes_at.is_some());
    let backups = catalog.entries.iter().map(|entry| {
        let name = entry.name.as_str();
        (entry, drills.get(name).copied(), reaches.get(name))
    });
    // With several clusters there is no default.
    let newest = catalog.newest(&store, None).ok().map(|newest| newest.name.as_str());
    let default = newest.and_then(|name| reaches.get(name));
    if args.json {
        let names: Vec<&String> = catalog.entries.iter().map(|entry| &entry.name).collect();
        let details: Vec<Value> = backups.map(|(entry, drill, reach)| details(entry, drill, reach)).collect();
        say!("{}", json!({ "backups": names, "details": details, "reaches": default.map(reach_details) }));
    } else if catalog.entries.is_empty() {
        say_aside!("no backups in {}", args.from);
    } else {
        backups.for_each(|(entry, drill, reach)| say!("{}", line(entry, drill, reach)));
        if let Some(reach) = default {
            say_aside!("A restore {}.", reach_label(reach));
        } else if newest.is_some_and(has_failed) {
            say_aside!("The drill of the newest backup has failed. Make a new one, or restore another with --backup.");
        }
    }
    Ok(())
}

/// Returns how far a restore from each backup gets, by the backup's name.
async fn reaches<'a>(store: &Store, catalog: &'a Catalog) -> Result<BTreeMap<&'a str, Reach>, Failure> {
    let mut reaches = BTreeMap::new();
    for cluster in catalog.clusters() {
        let names = Archive { store, catalog, cluster }.list(0).await?;
        for entry in catalog.of(cluster) {
            reaches.extend(entry.summary.iter().map(|it| (entry.name.as_str(), Reach::of(&names, it.position()))));
        }
    }
    Ok(reaches)
}

fn reach_details(reach: &Reach) -> Value {
    json!({ "index": reach.end.index, "time": rfc3339(reach.end.time_ms).as_str(), "gap": reach.resumes_at.is_some() })
}

fn reach_label(reach: &Reach) -> String {
    format!("reaches {}{}", describe(reach.end), if reach.resumes_at.is_some() { ", then a GAP" } else { "" })
}

fn details(entry: &Entry, drill: Option<&DrillResult>, reach: Option<&Reach>) -> Value {
    let summary = entry.summary.as_ref().ok();
    json!({
        "name": entry.name,
        "time": summary.map(|summary| time(summary.time_ms)),
        "cluster_id": entry.owner,
        "lineage": summary.map(|summary| summary.lineage),
        "bytes": summary.map(|summary| summary.bytes),
        "drill": drill.map(|drill| json!({ "holds": drill.holds, "time": time(drill.time_ms) })),
        "reaches": reach.map(reach_details),
        "error": entry.summary.as_ref().err().map(|failure| &failure.message),
    })
}

/// Returns one line that begins with the backup's name, so that scripts can cut it out.
fn line(entry: &Entry, drill: Option<&DrillResult>, reach: Option<&Reach>) -> String {
    let summary = match &entry.summary {
        Ok(summary) => summary,
        Err(failure) => return format!("{}  unreadable: {failure}", entry.name),
    };
    let drill = drill.map_or("not drilled".to_string(), |drill| {
        format!("drill {} {}", if drill.holds { "passed" } else { "FAILED" }, time(drill.time_ms))
    });
    let cluster = entry.owner.as_ref().unwrap_or(&summary.cluster_id);
    let size = HumanBytes(summary.bytes).to_string();
    let reach = reach.map(reach_label).unwrap_or_default();
    format!("{}  {}  cluster {cluster}  {size:>10}  {drill}  {reach}", entry.name, time(summary.time_ms))
}
