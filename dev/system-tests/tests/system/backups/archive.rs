//! The log archive in a directory: restores to a point in time, gaps, the lag, and stores of earlier builds.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::{Value, json};

use super::{leader_metric, output_of, sell, str_of};
use crate::support::{TestDir, WAIT, assert_verified, cluster, holdfast, plan, text, until};

/// One node with a store.
pub struct ArchivingNode {
    pub cluster: Cluster,
    pub store: PathBuf,
    pub dir: TestDir,
}

/// Returns the log index of the entry that made an entity.
fn index_of(id: &str) -> u64 {
    u64::from_str_radix(&id[4..16], 16).expect("an id")
}

fn assert_mentions(output: &Value, parts: &[&str]) {
    let message = output["error"]["message"].as_str().expect("a message");
    assert!(parts.iter().all(|part| message.contains(part)), "{parts:?}: {message}");
}

impl ArchivingNode {
    pub async fn open(interval_ms: &str) -> ArchivingNode {
        ArchivingNode::open_in(TestDir::new(), interval_ms).await
    }

    /// Starts the node, and waits for the backup with which its archive begins.
    async fn open_in(dir: TestDir, interval_ms: &str) -> ArchivingNode {
        let (store, mut plan) = (dir.path().join("backups"), plan(dir.path(), 1));
        plan.flags.extend(["--backup-to", str_of(&store), "--archive-interval-ms", interval_ms].map(str::to_string));
        let cluster = Cluster::start(plan).await.expect("the cluster forms");
        until("the first backup", async || leader_metric(&cluster, "holdfast_backup_seconds").await > 0.0).await;
        ArchivingNode { cluster, store, dir }
    }

    pub fn backup(&self, args: &[&str], code: i32) -> Value {
        output_of(&[&["backup"], args, &["--from", str_of(&self.store)]].concat(), code)
    }

    /// Restores into the first node's directory of a new cluster with this name.
    fn restore(&self, name: &str, args: &[&str], code: i32) -> Value {
        let data = self.dir.path().join(name).join("node-1");
        self.backup(&[&["restore", "--data", str_of(&data)], args].concat(), code)
    }

    /// Puts a ticket on sale, and waits until it is archived. Returns its id, and the end of the archive.
    pub async fn sell(&self, seller: &str) -> (String, Value) {
        let (ticket, mut reach) = (sell(&self.cluster, seller).await, Value::Null);
        until("it is archived", async || {
            reach = self.backup(&["list"], 0)["reaches"].clone();
            reach["index"].as_u64() >= Some(index_of(&ticket))
        })
        .await;
        (ticket, reach)
    }

    /// Returns the files of the segments, oldest first.
    pub fn segments(&self) -> Vec<PathBuf> {
        let list = |dir: PathBuf| fs::read_dir(dir).expect("a directory").map(|entry| entry.expect("a file").path());
        let mut files: Vec<PathBuf> = list(self.store.join("archive")).flat_map(list).collect();
        files.sort();
        files
    }

    /// Starts a restored cluster, and returns which of the tickets it has.
    async fn has<const N: usize>(&self, name: &str, tickets: [&str; N]) -> [bool; N] {
        let mut restored = cluster(&self.dir.path().join(name), 1).await;
        let (client, mut found) = (Client::new(&restored.urls(), WAIT).expect("a client"), [false; N]);
        for (ticket, found) in tickets.into_iter().zip(&mut found) {
            let reply = client.send(ApiRequest::get(format!("/api/tickets/{ticket}"))).await;
            *found = reply.expect("a response").status == 200;
        }
        restored.stop_all();
        assert_verified(&restored.members[0].data);
        found
    }
}

/// systemd sends SIGTERM to all processes of a unit at once (`KillMode` in systemd.kill(5)).
#[tokio::test(flavor = "multi_thread")]
async fn a_stop_of_all_processes_archives_the_last_sale() {
    let mut shop = ArchivingNode::open("60000").await;
    let ticket = sell(&shop.cluster, "last").await;
    let threads = fs::read_dir(format!("/proc/{}/task", shop.cluster.members[0].pid().expect("it runs")));
    let children = |thread: fs::DirEntry| fs::read_to_string(thread.path().join("children")).unwrap_or_default();
    let workers: String = threads.expect("its threads").flatten().map(children).collect();
    assert!(!workers.is_empty());
    for worker in workers.split_whitespace() {
        let worker = rustix::process::Pid::from_raw(worker.parse().expect("a number")).expect("a process id");
        // The worker of a finished step may have ended.
        let _ = rustix::process::kill_process(worker, rustix::process::Signal::TERM);
    }
    assert_eq!(shop.cluster.stop(0).expect("it stops"), Some(0));
    assert!(shop.backup(&["list"], 0)["reaches"]["index"].as_u64() >= Some(index_of(&ticket)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_replays_the_archive_to_its_end_a_time_or_an_entry() {
    let mut shop = ArchivingNode::open("100").await;
    let ((first, after_first), (second, end)) = (shop.sell("first").await, shop.sell("second").await);
    shop.cluster.kill(0);
    let listed = shop.backup(&["list"], 0);
    let line = text(&holdfast(&["backup", "list", "--from", str_of(&shop.store)]).stdout);
    assert!(line.contains(listed["reaches"]["time"].as_str().expect("a time")), "{line}");

    let (restored, drilled) = (shop.restore("all", &[], 0), shop.backup(&["drill"], 0));
    assert!(restored["index"].as_u64() >= end["index"].as_u64(), "{restored}");
    assert_eq!((&restored["index"], &restored["verified_index"]), (&listed["reaches"]["index"], &restored["index"]));
    assert_eq!((&drilled["index"], &drilled["state_hash"]), (&restored["index"], &restored["state_hash"]));
    assert_eq!(shop.has("all", [&first, &second]).await, [true, true]);

    shop.restore("time", &["--until", after_first["time"].as_str().expect("a time")], 0);
    assert_eq!(shop.has("time", [&first, &second]).await, [true, false]);
    let before_second = index_of(&second) - 1;
    assert_eq!(shop.restore("index", &["--until", &before_second.to_string()], 0)["index"], before_second);
    let name = restored["backup"].as_str().expect("a name");
    let exact = shop.restore("exact", &["--backup", name], 0);
    assert_eq!(
        (exact["index"].as_u64(), &exact["replayed_entries"]),
        (Some(index_of(&name.replace('-', ""))), &json!(0))
    );
    assert_mentions(&shop.restore("early", &["--until", "2001-01-01T00:00:00Z"], 3), &["no backup from before"]);
    assert_mentions(&shop.restore("late", &["--until", "1000000"], 3), &["ends before"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_or_corrupt_segment_is_named_and_the_operator_chooses() {
    let mut shop = ArchivingNode::open("100").await;
    let (kept, reach) = shop.sell("kept").await;
    let (lost, _) = shop.sell("lost").await;
    shop.sell("later").await;
    shop.cluster.kill(0);
    let (index, time) = (reach["index"].to_string(), reach["time"].as_str().expect("a time"));
    let name_of = |file: &Path| file.file_name().expect("a name").to_string_lossy().into_owned();
    let first = format!("-{:012x}-", reach["index"].as_u64().expect("an index") + 1);
    let file = shop.segments().into_iter().find(|file| name_of(file).contains(&first)).expect("the next segment");

    let mut content = fs::read(&file).expect("a file");
    *content.last_mut().expect("a byte") ^= 1;
    fs::write(&file, content).expect("written");
    for output in [shop.restore("new", &[], 6), shop.backup(&["drill"], 6)] {
        assert_mentions(&output, &[&name_of(&file), "is corrupt", time, &format!("--until {index}")]);
    }
    fs::remove_file(&file).expect("removed");
    assert_mentions(&shop.restore("new", &[], 6), &[&name_of(&file)[..25], "is missing", time]);
    assert!(!shop.dir.path().join("new/node-1").exists(), "a failed restore leaves nothing");
    let listed = shop.backup(&["list"], 0);
    assert_eq!(listed["reaches"], json!({ "index": reach["index"], "time": time, "gap": true }));
    assert_eq!(listed["details"][0]["drill"]["holds"], false);
    let by_time = shop.restore("by-time", &["--until", time], 0);
    assert_eq!(by_time["index"], reach["index"]);
    let by_index = shop.restore("new", &["--until", &index], 0);
    assert_eq!(shop.has("new", [&kept, &lost]).await, [true, false]);
    for restored in [by_index, by_time] {
        shop.backup(&["prune", "--keep", "0", "--cluster", restored["cluster_id"].as_str().expect("an id")], 0);
    }

    // The next leader finds the gap and closes it. The segments before its backup go with the old backup.
    shop.cluster.restart(0).expect("starts again");
    let (after, _) = shop.sell("after").await;
    shop.cluster.stop_all();
    let (before, pruned) = (shop.segments().len(), shop.backup(&["prune", "--keep", "1"], 0));
    assert!(pruned["removed_segments"].as_u64() >= Some(3), "{pruned}");
    assert_eq!(pruned["removed_segments"], before - shop.segments().len());
    shop.restore("closed", &[], 0);
    assert_eq!(shop.has("closed", [&lost, &after]).await, [true, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_continue_while_the_archive_is_behind_and_that_is_reported() {
    let shop = ArchivingNode::open("100").await;
    let (archive, away) = (shop.store.join("archive"), shop.dir.path().join("away"));
    let operator = shop.cluster.members[0].operator.to_string();
    let status = || text(&holdfast(&["cluster", "status", "--operator", &operator]).stdout);
    let lag = async || leader_metric(&shop.cluster, "holdfast_archive_lag_seconds").await;
    shop.sell("before").await;
    until("nothing is left to upload", async || lag().await == 0.0).await;
    // Root can write despite permissions, but not into a file in place of a directory.
    fs::rename(&archive, &away).expect("moved");
    fs::write(&archive, "").expect("written");
    let ticket = sell(&shop.cluster, "meanwhile").await;
    until("the metric shows it", async || lag().await > 10.0).await;
    until("it is a problem", async || status().contains("its log archive is")).await;

    fs::remove_file(&archive).expect("removed");
    fs::rename(&away, &archive).expect("moved back");
    until("it has caught up", async || lag().await == 0.0 && !status().contains("log archive")).await;
    assert!(shop.backup(&["drill"], 0)["index"].as_u64() >= Some(index_of(&ticket)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clean_stop_archives_everything_and_recover_compares_the_archive() {
    // No upload is due during the test.
    let mut shop = ArchivingNode::open("3600000").await;
    shop.cluster.stop_all();
    let (data, older) = (shop.cluster.members[0].data.clone(), shop.dir.path().join("older"));
    assert!(Command::new("cp").arg("-r").arg(&data).arg(&older).status().expect("cp").success());
    shop.cluster.restart(0).expect("starts again");
    let ticket = sell(&shop.cluster, "last").await;
    assert_eq!(shop.cluster.stop(0).expect("stops"), Some(0));
    assert!(shop.backup(&["drill"], 0)["index"].as_u64() >= Some(index_of(&ticket)));

    let hint = holdfast(&["cluster", "recover", "--data", str_of(&older)]);
    assert!(text(&hint.stdout).contains(&format!("--backup-to {}", str_of(&shop.store))), "{hint:?}");
    let recover = ["cluster", "recover", "--backup-to", str_of(&shop.store), "--data"];
    assert_mentions(&output_of(&[&recover[..], &[str_of(&older)]].concat(), 7), &["is ahead", "backup restore"]);
    for (data, is_ahead) in [(&older, true), (&data, false)] {
        let recovered = output_of(&[&recover[..], &[str_of(data), "--yes-lose-what-is-missing"]].concat(), 0);
        assert_eq!(recovered["archive_ahead"], is_ahead);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_of_an_earlier_release_is_restored_and_gets_an_archive() {
    let dir = TestDir::new();
    let fixture = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/store-0.2.0.tar.gz");
    assert!(Command::new("tar").args(["-xzf", fixture, "-C"]).arg(dir.path()).status().expect("tar").success());
    let (store, data) = (dir.path().join("backups"), dir.path().join("node-1"));
    let restored = output_of(&["backup", "restore", "--from", str_of(&store), "--data", str_of(&data)], 0);
    assert_eq!((&restored["backup"], &restored["replayed_entries"]), (&json!("0000-00000000007b"), &json!(0)));
    assert_eq!(restored["state_hash"], "e046cbeb518ab71e9d90e41a7a1d2bc5");

    let mut shop = ArchivingNode::open_in(dir, "100").await;
    let (ticket, _) = shop.sell("restored").await;
    shop.cluster.kill(0);
    assert_eq!(shop.restore("again", &[], 0)["from_cluster_id"], restored["cluster_id"]);
    assert_eq!(shop.has("again", [&ticket]).await, [true]);
}
