//! Several clusters in one store: a rehearsed restore, and restores of the same backup.

use std::fs;
use std::path::Path;

use holdfast_cli::testbed::cluster::Cluster;
use rustix::process::Signal;
use serde_json::Value;

use super::{leader_metric, output_of, sell, str_of, until};
use crate::signals::send;
use crate::support::{TestDir, cluster, holdfast, plan, text};

/// Returns the names of a cluster's backups.
fn backups_of(store: &Path, cluster: &str) -> Vec<Value> {
    let listed = output_of(&["backup", "list", "--from", str_of(store)], 0);
    let details = listed["details"].as_array().expect("details").iter();
    details.filter(|backup| backup["cluster_id"] == cluster).map(|backup| backup["name"].clone()).collect()
}

/// Returns how many backups the first node has made, by its log.
fn made(cluster: &Cluster) -> usize {
    fs::read_to_string(&cluster.members[0].log).expect("a log").matches("the state is backed up").count()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rehearsed_restore_leaves_the_real_clusters_backups_alone() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let start = async |name: &str| {
        let mut plan = plan(&dir.path().join(name), 1);
        let flags = ["--backup-to", str_of(&store), "--backup-interval-s", "1", "--backup-keep", "1"];
        plan.flags.extend(flags.map(str::to_string));
        Cluster::start(plan).await.expect("the cluster forms")
    };
    let restore = |data: &str, more: &[&str], code| {
        let data = dir.path().join(data);
        output_of(&[&["backup", "restore", "--from", str_of(&store), "--data", str_of(&data)], more].concat(), code)
    };
    let mut real = start("real").await;
    until("the first backup", async || made(&real) > 0).await;
    let process = real.members[0].pid().expect("it runs");
    send(process, Signal::STOP);
    // Its worker may still finish a backup, for which the first attempt is rejected.
    let copy_data = dir.path().join("copy/node-1");
    let attempt = || holdfast(&["backup", "restore", "--json", "--from", str_of(&store), "--data", str_of(&copy_data)]);
    let restored = Some(attempt()).filter(|ended| ended.status.success()).unwrap_or_else(attempt);
    let restored: Value = serde_json::from_slice(&restored.stdout).expect("JSON");
    // Release 0.7.0 records no takeover.
    fs::remove_dir_all(store.join("clusters")).expect("removed");
    let [real_id, copy_id] = ["from_cluster_id", "cluster_id"].map(|id| restored[id].as_str().expect("an id"));
    let before = backups_of(&store, real_id);

    // The real cluster is silent, as it is between two hourly backups.
    let mut copy = start("copy").await;
    until("the copy's first backup", async || made(&copy) > 0).await;
    let first_of_copy = backups_of(&store, copy_id).remove(0);
    sell(&copy, "copy").await;
    until("the copy prunes", async || !backups_of(&store, copy_id).contains(&first_of_copy)).await;
    assert_eq!(backups_of(&store, real_id), before);

    send(process, Signal::CONT);
    sell(&real, "real").await;
    until("the real cluster prunes", async || !backups_of(&store, real_id).contains(&before[0])).await;
    sell(&copy, "copy again").await;
    for (cluster, other) in [(&real, copy_id), (&copy, real_id)] {
        until("the other is counted", async || leader_metric(cluster, "holdfast_backup_other_clusters").await == 1.0)
            .await;
        let log = || fs::read_to_string(&cluster.members[0].log).expect("a log");
        until("it is logged", async || log().lines().any(|line| line.contains("ERROR") && line.contains(other))).await;
    }
    copy.stop_all();
    real.stop_all();

    let asked = restore("again", &[], 2)["error"]["message"].to_string();
    assert!([real_id, copy_id, "--cluster"].iter().all(|part| asked.contains(part)), "{asked}");
    assert!(!dir.path().join("again").exists());
    let prune = ["backup", "prune", "--from", str_of(&store), "--keep"];
    output_of(&[&prune[..], &["1"]].concat(), 2);
    assert_eq!(restore("again", &["--cluster", &real_id[..8]], 0)["from_cluster_id"], real_id);

    let of_real = backups_of(&store, real_id);
    output_of(&[&prune[..], &["0", "--cluster", copy_id]].concat(), 0);
    assert_eq!((backups_of(&store, real_id), backups_of(&store, copy_id)), (of_real, Vec::new()));
    assert_eq!(output_of(&["backup", "verify", "--from", str_of(&store)], 0)["holds"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn two_restores_of_one_backup_never_share_a_lineage() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let mut lost = cluster(&dir.path().join("lost"), 1).await;
    output_of(&["backup", "create", "--to", str_of(&store), "--operator", &lost.members[0].operator.to_string()], 0);
    lost.stop_all();
    let restore = |name: &str, more: &[&str], code| {
        let data = dir.path().join(name).join("node-1");
        output_of(&[&["backup", "restore", "--from", str_of(&store), "--data", str_of(&data)], more].concat(), code)
    };

    // Neither cluster makes a backup.
    for (name, lineage) in [("first", 1), ("second", 2)] {
        assert_eq!(restore(name, &[], 0)["lineage"], lineage);
        let ticket = sell(&cluster(&dir.path().join(name), 1).await, name).await;
        assert!(ticket.starts_with(&format!("{lineage:04x}")), "{ticket}");
    }
    let recover = ["cluster", "recover", "--yes-lose-what-is-missing", "--backup-to", str_of(&store), "--data"];
    assert_eq!(output_of(&[&recover[..], &[str_of(&lost.members[0].data)]].concat(), 0)["lineage"], 3);
    restore("taken", &["--lineage", "3"], 2);

    // Root can write despite permissions, but not into a file in place of a directory.
    fs::remove_dir_all(store.join("lineages")).expect("removed");
    fs::write(store.join("lineages"), "").expect("written");
    let drawn = dir.path().join("drawn");
    let unclaimed = holdfast(&["backup", "restore", "--json", "--from", str_of(&store), "--data", str_of(&drawn)]);
    assert!(unclaimed.status.success() && text(&unclaimed.stderr).contains("--lineage"), "{unclaimed:?}");
    let restored: Value = serde_json::from_slice(&unclaimed.stdout).expect("JSON");
    assert!(restored["lineage"].as_u64().is_some_and(|lineage| (1..=1_000).contains(&lineage)), "{restored}");
    assert_eq!(restore("read-only", &["--lineage", "7"], 0)["lineage"], 7);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_list_shows_time_cluster_size_and_last_drill() {
    let dir = TestDir::new();
    let store = str_of(dir.path());
    let empty = holdfast(&["backup", "list", "--from", store]);
    assert!(empty.status.success() && text(&empty.stderr).contains(&format!("no backups in {store}")), "{empty:?}");

    let cluster = cluster(&dir.path().join("nodes"), 1).await;
    let created =
        output_of(&["backup", "create", "--to", store, "--operator", &cluster.members[0].operator.to_string()], 0);
    let listed = || output_of(&["backup", "list", "--from", store], 0)["details"][0].clone();
    let (backup, manifest) = (listed(), &created["manifest"]);
    let bytes = manifest["files"].as_array().expect("files").iter().filter_map(|file| file["bytes"].as_u64());
    assert_eq!((&backup["cluster_id"], backup["bytes"].as_u64()), (&manifest["cluster_id"], Some(bytes.sum())));
    let time = backup["time"].as_str().expect("a time");
    let ledger_time = holdfast_events::wire::time::rfc3339(manifest["ledger_ms"].as_u64().expect("a time"));
    assert_eq!((&time[..19], &backup["drill"]), (&ledger_time.as_str()[..19], &Value::Null));

    output_of(&["backup", "drill", "--from", store], 0);
    assert_eq!(listed()["drill"]["holds"], true);
    let line = text(&holdfast(&["backup", "list", "--from", store]).stdout);
    let [name, cluster_id] = [&backup["name"], &backup["cluster_id"]].map(|part| part.as_str().expect("text"));
    assert!(
        line.starts_with(name) && [time, cluster_id, "KiB", "drill passed"].iter().all(|part| line.contains(part)),
        "{line}"
    );
    let restored = holdfast(&["backup", "restore", "--from", store, "--data", str_of(&dir.path().join("restored"))]);
    let restored = text(&restored.stdout);
    assert!(restored.contains(time) && restored.contains("payments reconcile"), "{restored}");
}
