//! Data directories that are corrupt, removed or empty, and what `serve` and `verify` make of them.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::process::Output;
use std::time::Duration;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;

use crate::backups::{output_of, sell, str_of};
use crate::support::{TestDir, WAIT, assert_verified, cluster, holdfast, holdfast_beside, http, text, until};

/// Returns all files below a directory with their content.
fn files(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for path in fs::read_dir(directory).expect("lists").map(|entry| entry.expect("lists").path()) {
        match path.is_dir() {
            true => found.extend(files(&path)),
            false => found.extend([(path.clone(), fs::read(&path).expect("reads"))]),
        }
    }
    found
}

/// Returns the largest file with this extension below a directory.
fn largest(directory: &Path, extension: &str) -> PathBuf {
    let files = files(directory).into_iter().filter(|(path, _)| path.extension().is_some_and(|it| it == extension));
    files.max_by_key(|(_, content)| content.len()).expect("such a file").0
}

/// Flips a bit in the first part of a file, in place, so that its hard links see it too. A second call undoes it.
fn flip_bit(path: &Path) {
    let content = fs::read(path).expect("reads");
    let at = content.len() / 8;
    let file = fs::File::options().write(true).open(path).expect("opens");
    file.write_all_at(&[content[at] ^ 1], at as u64).expect("written");
}

/// Runs a node that is expected not to start.
async fn serve(data: &Path) -> Output {
    let any = "127.0.0.1:0";
    holdfast_beside(&["serve", "--data", str_of(data), "--http", any, "--peer", any, "--operator", any]).await
}

fn assert_corrupt(ended: &Output) {
    let output = text(&ended.stderr);
    assert_eq!(ended.status.code(), Some(6), "{output}");
    assert!(output.contains("cluster rejoin") && output.contains("backup restore"), "{output}");
}

async fn assert_restarts_with(cluster: &mut Cluster, ticket: &str) {
    cluster.restart(0).expect("starts again");
    cluster.wait_for_leader().await.expect("leads again");
    let client = Client::new(&cluster.urls(), WAIT).expect("a client");
    let read = client.send(ApiRequest::get(format!("/api/tickets/{ticket}?consistency=linearizable"))).await;
    assert_eq!(read.expect("a response").status, 200);
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    assert_verified(&cluster.members[0].data);
}

/// Makes a backup, and with it a snapshot, and stops the node.
fn stop_with_snapshot(cluster: &mut Cluster, store: &Path) {
    output_of(&["backup", "create", "--to", str_of(store), "--operator", &cluster.members[0].operator.to_string()], 0);
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
}

/// Flips a bit in the largest table file of the snapshot and of the state. That is one file with two names, unless a
/// compaction has replaced the state's. A second call undoes it.
fn flip_bit_in_both(data: &Path) {
    let tables = ["snapshots", "state-0"].map(|directory| largest(&data.join(directory), "sst"));
    let by_inode = BTreeMap::from(tables.map(|table| (fs::metadata(&table).expect("a file").ino(), table)));
    by_inode.values().for_each(|table| flip_bit(table));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrupt_log_is_left_as_it_is() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    let ticket = sell(&cluster, "seller").await;
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    let data = cluster.members[0].data.clone();
    let sound = files(&data);
    assert_verified(&data);
    assert!(files(&data) == sound, "verify writes nothing");

    let log = largest(&data.join("log"), "log");
    flip_bit(&log);
    let corrupt = files(&data);
    assert_corrupt(&holdfast(&["verify", "--data", str_of(&data)]));
    assert_corrupt(&serve(&data).await);
    assert!(files(&data) == corrupt, "no file has changed");
    flip_bit(&log);
    assert_restarts_with(&mut cluster, &ticket).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bad_block_in_state_and_snapshot_is_repaired_from_a_whole_log_only() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let mut whole = cluster(&dir.path().join("whole"), 1).await;
    let ticket = sell(&whole, "seller").await;
    stop_with_snapshot(&mut whole, &store);
    flip_bit_in_both(&whole.members[0].data);
    assert_corrupt(&holdfast(&["verify", "--data", str_of(&whole.members[0].data)]));
    assert_restarts_with(&mut whole, &ticket).await;

    // The log of a restored node begins after its backup.
    let data = dir.path().join("purged/node-1");
    output_of(&["backup", "restore", "--from", str_of(&store), "--data", str_of(&data)], 0);
    let mut purged = cluster(&dir.path().join("purged"), 1).await;
    stop_with_snapshot(&mut purged, &store);
    flip_bit_in_both(&data);
    for _ in 0..2 {
        assert_corrupt(&serve(&data).await);
    }
    flip_bit_in_both(&data);
    assert_restarts_with(&mut purged, &ticket).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_state_without_one_of_its_table_files_is_rebuilt_at_startup() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    let ticket = sell(&cluster, "seller").await;
    stop_with_snapshot(&mut cluster, &dir.path().join("store"));
    fs::remove_file(largest(&cluster.members[0].data.join("state-0"), "sst")).expect("removed");
    assert_restarts_with(&mut cluster, &ticket).await;
    let log = fs::read_to_string(&cluster.members[0].log).expect("a log");
    assert!(log.contains("the state is rebuilt from the snapshot and the log"), "{log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_data_directory_is_gone_acknowledges_nothing_and_exits() {
    for is_idle in [true, false] {
        let dir = TestDir::new();
        let mut cluster = cluster(dir.path(), 1).await;
        // A rename is atomic, and a removal races with the node's own writes.
        fs::rename(&cluster.members[0].data, dir.path().join("moved")).expect("moved");
        if !is_idle {
            let account = serde_json::json!({ "email": "late@test.example", "password": "password" });
            let request = http(Duration::from_secs(30)).post(format!("{}/api/users/signup", cluster.urls()[0]));
            let response = request.json(&account).send().await;
            assert!(!response.is_ok_and(|response| response.status().is_success()));
        }
        let log = cluster.members[0].log.clone();
        let has_ended = |line: &str| line.starts_with("holdfast: --data") && line.contains("removed or replaced");
        until("it exits", async || fs::read_to_string(&log).expect("a log").lines().any(has_ended)).await;
        assert_eq!(cluster.stop(0).expect("it has ended"), Some(5));
    }
}

#[test]
fn an_empty_directory_is_not_verified_and_stays_empty() {
    let dir = TestDir::new();
    let verified = holdfast(&["verify", "--data", str_of(dir.path())]);
    assert!(verified.status.code() == Some(3) && text(&verified.stderr).contains("no node's data"), "{verified:?}");
    assert_eq!(fs::read_dir(dir.path()).expect("lists").count(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_reports_a_dead_node_and_nodes_of_two_clusters() {
    let dir = TestDir::new();
    let mut clusters = [cluster(&dir.path().join("one"), 1).await, cluster(&dir.path().join("other"), 1).await];
    let [one, other] = clusters.each_ref().map(|cluster| cluster.members[0].operator.to_string());
    let verify = || holdfast(&["verify", "--operator", &format!("{one},{other}")]);
    let split = verify();
    assert!(split.status.code() == Some(1) && text(&split.stderr).contains("2 different clusters"), "{split:?}");

    clusters[0].kill(0);
    let partial = verify();
    let table = text(&partial.stdout);
    let row = |address: &str, result: &str| table.lines().any(|line| line.contains(address) && line.contains(result));
    assert!(row(&one, "NOT CHECKED") && row(&other, "hold"), "{table}");
    assert!(partial.status.code() == Some(4) && text(&partial.stderr).contains(&one), "{partial:?}");
}
