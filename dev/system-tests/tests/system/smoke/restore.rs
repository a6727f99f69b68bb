//! A backup of a selling cluster becomes a new cluster.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::Value;

use crate::backups::{output_of, str_of};
use crate::support::{Load, TestDir, WAIT, assert_verified, cluster, http, plan};

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_under_load_is_restored_with_the_same_hash() {
    let dir = TestDir::new();
    let (store, restored) = (dir.path().join("store"), dir.path().join("restored"));
    let mut from = cluster(&dir.path().join("from"), 3).await;
    let load = Load::start(&from, 4, 2_000).await;
    load.wait_for(10).await;
    let leader = from.wait_for_leader().await.expect("a leader");
    let follower = from.members[(leader + 1) % 3].operator.to_string();
    let create = ["backup", "create", "--operator", &follower, "--to", str_of(&store)];
    let first = output_of(&create, 0);
    let mode = fs::metadata(&store).expect("a directory").permissions().mode();
    assert_eq!(mode & 0o777, 0o700, "only its owner can read the ledger");
    load.wait_for(10).await;
    let second = output_of(&create, 0);
    assert!(second["manifest"]["index"].as_u64() > first["manifest"]["index"].as_u64());
    load.end(&from).await;
    // Little has changed since, so most files are in the store already.
    let files = second["manifest"]["files"].as_array().expect("files").len() as u64;
    assert!(second["copied_files"].as_u64() < Some(files), "{second}");
    assert!(second["seconds"].as_f64() > Some(0.0), "{second}");
    from.stop_all();

    let from_store = ["--from", str_of(&store)];
    let listed = output_of(&[&["backup", "list"][..], &from_store].concat(), 0);
    assert_eq!(listed["backups"].as_array().expect("names").len(), 2);
    output_of(&[&["backup", "verify"][..], &from_store].concat(), 0);
    let drilled = output_of(&[&["backup", "drill"][..], &from_store].concat(), 0);
    assert_eq!(drilled["state_hash"], second["manifest"]["state_hash"]);

    let data = restored.join("node-1");
    let restore = [&["backup", "restore", "--data", str_of(&data)][..], &from_store].concat();
    let made = output_of(&restore, 0);
    assert_eq!(made["state_hash"], second["manifest"]["state_hash"]);
    assert_ne!(made["cluster_id"], second["manifest"]["cluster_id"]);
    assert_eq!((&made["lineage"], &second["manifest"]["lineage"]), (&1.into(), &0.into()));
    assert_eq!(output_of(&restore, 3)["error"]["code"], "cannot_start", "a folder that is not empty is left alone");

    // The restored cluster sells, another node joins it, and events continue after the backup's last one, in the next
    // lineage.
    let mut to = Cluster::start(plan(&restored, 2)).await.expect("the new cluster forms");
    let client = Client::new(&to.urls(), WAIT).expect("a client");
    let seller = client.account("new@restored.example", "password", 0).await.expect("an account");
    let ticket = serde_json::json!({ "title": "After", "price": "20.00" });
    let created = client.send(ApiRequest::post("/api/tickets", ticket).by(&seller)).await.expect("a response");
    assert_eq!(created.status, 201, "{}", created.body);
    assert!(created.body["id"].as_str().is_some_and(|id| id.starts_with("0001")), "{}", created.body);
    let last = second["manifest"]["event_seq"].as_u64().expect("a number");
    let url = format!("http://{}/events/rows?after={last}", to.members[0].operator);
    let rows: Value = http(WAIT).get(url).send().await.expect("a response").json().await.expect("JSON");
    assert_eq!(
        (rows["rows"][0]["seq"].as_u64(), rows["rows"][0]["lineage"].as_u64()),
        (Some(last + 1), Some(1)),
        "{rows}"
    );
    to.stop_all();
    to.members.iter().for_each(|member| assert_verified(&member.data));
}
