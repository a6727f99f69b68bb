//! `holdfast backup list`: the time, cluster, size and last drill of each backup in a store.

use std::collections::BTreeMap;

use futures_util::stream::{self, StreamExt, TryStreamExt};
use indicatif::HumanBytes;
use serde_json::{Value, json};

use super::StoreArgs;
use crate::backup::Store;
use crate::backup::catalog::{Catalog, Entry, READS_MAX, time};
use crate::backup::marks::{self, DrillResult};
use crate::failure::Failure;

pub async fn run(args: &StoreArgs) -> Result<(), Failure> {
    let store = Store::open(&args.from, false).await?;
    let catalog = Catalog::read(&store).await?;
    let reads = stream::iter(marks::drills(&store).await?).map(async |drill| marks::read_drill(&store, &drill).await);
    let drills: Vec<Option<DrillResult>> = reads.buffered(READS_MAX).try_collect().await?;
    let drills: BTreeMap<&str, &DrillResult> = drills.iter().flatten().map(|drill| (&*drill.backup, drill)).collect();
    let backups = catalog.entries.iter().map(|entry| (entry, drills.get(entry.name.as_str()).copied()));
    if args.json {
        let names: Vec<&String> = catalog.entries.iter().map(|entry| &entry.name).collect();
        let details: Vec<Value> = backups.map(|(entry, drill)| details(entry, drill)).collect();
        say!("{}", json!({ "backups": names, "details": details }));
    } else if catalog.entries.is_empty() {
        say_aside!("no backups in {}", args.from);
    } else {
        backups.for_each(|(entry, drill)| say!("{}", line(entry, drill)));
    }
    Ok(())
}

fn details(entry: &Entry, drill: Option<&DrillResult>) -> Value {
    let summary = entry.summary.as_ref().ok();
    json!({
        "name": entry.name,
        "time": summary.map(|summary| time(summary.time_ms)),
        "cluster_id": entry.owner,
        "lineage": summary.map(|summary| summary.lineage),
        "bytes": summary.map(|summary| summary.bytes),
        "drill": drill.map(|drill| json!({ "holds": drill.holds, "time": time(drill.time_ms) })),
        "error": entry.summary.as_ref().err().map(|failure| &failure.message),
    })
}

/// Returns one line that begins with the backup's name, so that scripts can cut it out.
fn line(entry: &Entry, drill: Option<&DrillResult>) -> String {
    let summary = match &entry.summary {
        Ok(summary) => summary,
        Err(failure) => return format!("{}  unreadable: {failure}", entry.name),
    };
    let drill = drill.map_or("not drilled".to_string(), |drill| {
        format!("drill {} {}", if drill.holds { "passed" } else { "FAILED" }, time(drill.time_ms))
    });
    let cluster = entry.owner.as_ref().unwrap_or(&summary.cluster_id);
    let size = HumanBytes(summary.bytes).to_string();
    format!("{}  {}  cluster {cluster}  {size:>10}  {drill}", entry.name, time(summary.time_ms))
}
