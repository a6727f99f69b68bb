//! Backups under load, clusters that are restored from them, and recovery after a lost quorum.

mod archive;
mod disaster;
mod issued;
mod problems;
mod shared_store;
mod store_faults;

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde_json::Value;

use crate::support::s3::S3;
use crate::support::{Load, TestDir, WAIT, assert_verified, cluster, holdfast_with, http, plan, text, until};
use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;

/// Runs a command with `--json`, which must end with this exit code. Returns its output.
pub fn output_of(args: &[&str], code: i32) -> Value {
    output_with(args, &[], code)
}

fn output_with(args: &[&str], variables: &[(&str, &str)], code: i32) -> Value {
    let output = holdfast_with(&[args, &["--json"]].concat(), variables);
    let (out, err) = (text(&output.stdout), text(&output.stderr));
    assert_eq!(output.status.code(), Some(code), "{args:?}: {out}{err}");
    assert!(!err.contains("panicked"), "{err}");
    serde_json::from_str(&out).unwrap_or_else(|error| panic!("{args:?}: {error}: {out}{err}"))
}

pub fn str_of(path: &Path) -> &str {
    path.to_str().expect("a path of text")
}

/// Signs up a seller, and returns the id of a ticket that they put on sale.
pub async fn sell(cluster: &Cluster, seller: &str) -> String {
    let client = Client::new(&cluster.urls(), WAIT).expect("a client");
    let email = format!("{}@test.example", seller.replace(' ', "."));
    let seller = client.account(&email, "password", 0).await.expect("an account");
    let ticket = serde_json::json!({ "title": "A seat", "price": "20.00" });
    let created = client.send(ApiRequest::post("/api/tickets", ticket).by(&seller)).await.expect("a response");
    created.body["id"].as_str().unwrap_or_else(|| panic!("no ticket: {}", created.body)).to_string()
}

/// Returns a metric of the leader.
async fn leader_metric(cluster: &Cluster, name: &str) -> f64 {
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let url = format!("http://{}/metrics", cluster.members[leader].operator);
    let shown = http(WAIT).get(url).send().await.expect("a response").text().await.expect("text");
    let value = shown.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok());
    value.unwrap_or_else(|| panic!("no {name} in {shown}"))
}

#[tokio::test(flavor = "multi_thread")]
async fn another_node_drills_a_scheduled_backup() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let mut plan = plan(&dir.path().join("nodes"), 2);
    plan.flags.extend(["--backup-to", str_of(&store), "--backup-interval-s", "5"].map(str::to_string));
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    let drilled = async {
        while leader_metric(&cluster, "holdfast_backup_drill_holds").await != 1.0 {
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    // A drill has the lowest priority, so other tests can starve it for minutes.
    tokio::time::timeout(WAIT * 4, drilled).await.expect("a drill is shown");
    let listed = output_of(&["backup", "list", "--from", str_of(&store)], 0);
    assert!(listed["backups"].as_array().is_some_and(|names| !names.is_empty()), "{listed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrupt_backup_is_not_restored() {
    let dir = TestDir::new();
    let store = dir.path().join("store");
    let cluster = cluster(&dir.path().join("from"), 1).await;
    fs::create_dir(&store).expect("a directory");
    output_of(&["backup", "verify", "--from", str_of(&store)], 3);
    let load = Load::start(&cluster, 1, 50).await;
    load.wait_for(2).await;
    let operator = cluster.members[0].operator.to_string();
    output_of(&["backup", "create", "--operator", &operator, "--to", str_of(&store)], 0);
    load.end(&cluster).await;
    let blobs = fs::read_dir(store.join("blobs")).expect("blobs").flatten().map(|blob| blob.path());
    let largest = blobs.max_by_key(|blob| fs::metadata(blob).expect("a file").len()).expect("a blob");
    let mut content = fs::read(&largest).expect("a file");
    let middle = content.len() / 2;
    content[middle] ^= 1;
    fs::write(&largest, content).expect("written");
    let data = dir.path().join("restored");
    let name = largest.file_name().expect("a name").to_string_lossy().into_owned();
    for command in ["verify", "drill"] {
        let error = output_of(&["backup", command, "--from", str_of(&store)], 6)["error"].clone();
        assert_eq!(error["code"], "damaged", "{command}");
        assert!(error["message"].as_str().is_some_and(|message| message.contains(&name)), "{command}: {error}");
    }
    output_of(&["backup", "restore", "--data", str_of(&data), "--from", str_of(&store)], 6);
    assert!(!data.join("identity").exists(), "what was not restored is no node");
    output_of(&["backup", "verify", "--backup", "another", "--from", str_of(&store)], 3);
    fs::remove_file(&largest).expect("removed");
    output_of(&["backup", "verify", "--from", str_of(&store)], 6);
    output_of(&["backup", "verify", "--from", str_of(&dir.path().join("nowhere"))], 3);
    let fresh = dir.path().join("fresh");
    output_of(&["backup", "create", "--operator", "127.0.0.1:1", "--to", str_of(&fresh)], 4);
    assert!(!fresh.exists(), "a backup that was not made leaves no folder behind");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_quorum_is_recovered_from_one_member() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let load = Load::start(&cluster, 4, 5_000).await;
    load.wait_for(10).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let lost: Vec<usize> = (0..3).filter(|node| *node != leader).collect();
    lost.iter().for_each(|node| cluster.kill(*node));
    cluster.kill(leader);
    let data = cluster.members[leader].data.clone();
    let recover = ["cluster", "recover", "--data", str_of(&data)];
    assert_eq!(output_of(&recover, 7)["error"]["code"], "not_confirmed");
    // The leader has everything that was acknowledged, so no other log goes farther.
    let other = str_of(&cluster.members[lost[0]].data).to_string();
    let recovered = output_of(&[&recover[..], &["--other", &other, "--yes-lose-what-is-missing"]].concat(), 0);
    assert_eq!(recovered["lineage"], 1);
    cluster.restart(leader).expect("starts");
    cluster
        .wait_for("it leads alone", |all| {
            all[leader].as_ref().is_some_and(|status| status.ready && status.members.len() == 1)
        })
        .await
        .expect("it leads alone");
    // A node of the old cluster is not admitted. It keeps waiting for its old peers.
    cluster.restart(lost[0]).expect("starts");
    cluster.wait_for("it answers", |all| all[lost[0]].is_some()).await.expect("it answers");
    load.wait_for(5).await;
    let both = |all: &[Option<StatusView>]| [leader, lost[0]].iter().all(|node| all[*node].is_some());
    let all = cluster.wait_for("both answer", both).await.expect("both answer");
    let [left, old] = [leader, lost[0]].map(|node| all[node].clone().expect("it answers"));
    assert_eq!(left.cluster_id.as_str(), recovered["cluster_id"].as_str().expect("an id"));
    assert_ne!(left.cluster_id, old.cluster_id);
    assert_eq!((left.members.len(), old.members.len()), (1, 3));
    cluster.kill(lost[0]);
    load.end(&cluster).await;
    assert_eq!(cluster.stop(leader).expect("stops"), Some(0));
    assert_verified(&data);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_directory_that_has_less_than_another_is_not_recovered() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    let (data, older) = (cluster.members[0].data.clone(), dir.path().join("older"));
    assert!(Command::new("cp").arg("-r").arg(&data).arg(&older).status().expect("cp").success());
    cluster.restart(0).expect("starts again");
    cluster.wait_for_leader().await.expect("leads again");
    let client = Client::new(&cluster.urls(), WAIT).expect("a client");
    client.account("later@test.example", "password", 0).await.expect("an account that the copy lacks");
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));

    let recover = |from: &Path, other: &Path, code| {
        let directories = ["--data", str_of(from), "--other", str_of(other)];
        output_of(&[&["cluster", "recover", "--yes-lose-what-is-missing"][..], &directories].concat(), code)
    };
    let error = recover(&older, &data, 7)["error"].clone();
    assert_eq!(error["code"], "another_is_farther", "{error}");
    // The message has the term and the index of both.
    let message = error["message"].as_str().expect("text");
    assert!(message.contains(str_of(&data)) && message.matches(" of term ").count() == 2, "{message}");
    assert_eq!(recover(&data, &older, 0)["lineage"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_in_a_store_that_speaks_s3_are_made_checked_restored_and_pruned() {
    let dir = TestDir::new();
    let s3 = S3::start(dir.path()).await;
    let cluster = cluster(&dir.path().join("from"), 1).await;
    let load = Load::start(&cluster, 2, 200).await;
    load.wait_for(3).await;
    let operator = cluster.members[0].operator.to_string();
    let store = "s3://backups/some/prefix";
    let create = ["backup", "create", "--operator", &operator, "--to", store];
    let first = output_with(&create, &s3.variables(), 0);
    load.wait_for(3).await;
    load.end(&cluster).await;
    let second = output_with(&create, &s3.variables(), 0);
    let files = second["manifest"]["files"].as_array().expect("files");
    assert!(second["copied_files"].as_u64() < Some(files.len() as u64), "{second}");

    let of_store = |args: &[&str], code| output_with(&[args, &["--from", store]].concat(), &s3.variables(), code);
    assert_eq!(of_store(&["backup", "list"], 0)["backups"], serde_json::json!([first["backup"], second["backup"]]));
    of_store(&["backup", "verify"], 0);
    assert_eq!(of_store(&["backup", "drill"], 0)["state_hash"], second["manifest"]["state_hash"]);
    let dry = of_store(&["backup", "prune", "--keep", "1", "--unfinished-s", "0", "--dry-run"], 0);
    let pruned = of_store(&["backup", "prune", "--keep", "1", "--unfinished-s", "0"], 0);
    assert_eq!((&dry["removed"], &dry["removed_files"]), (&pruned["removed"], &pruned["removed_files"]));
    assert_eq!(pruned["removed"], serde_json::json!([first["backup"]]));
    assert_eq!(of_store(&["backup", "list"], 0)["backups"], serde_json::json!([second["backup"]]));

    let restored = dir.path().join("restored");
    let made = of_store(&["backup", "restore", "--data", str_of(&restored)], 0);
    assert_eq!(made["state_hash"], second["manifest"]["state_hash"]);
    assert_verified(&restored);

    // A file in the store is replaced by another one.
    let file = files.iter().max_by_key(|file| file["bytes"].as_u64()).expect("a file");
    let (name, sha256) = (file["name"].as_str().expect("a name"), file["sha256"].as_str().expect("a checksum"));
    let object = format!("{}/backups/some/prefix/blobs/{sha256}", s3.url);
    let content = vec![b'x'; file["bytes"].as_u64().expect("a length") as usize];
    let put =
        http(WAIT).put(&object).header("authorization", "AWS key:any").body(content).send().await.expect("a response");
    assert!(put.status().is_success(), "{}", put.status());
    let error = of_store(&["backup", "verify"], 6)["error"]["message"].to_string();
    assert!(error.contains(name) && error.contains(sha256), "{error}");
    let away: Vec<_> = s3
        .variables()
        .into_iter()
        .map(|it| if it.0 == "AWS_ENDPOINT" { (it.0, "http://127.0.0.1:1") } else { it })
        .collect();
    output_with(&["backup", "list", "--from", store], &away, 4);
}
