//! Forbidden commands are rejected in one line, and change nothing.

use std::fs;
use std::path::Path;

use holdfast_cli::testbed::cluster::Cluster;

use super::{ask, refused};
use crate::support::{TestDir, cluster, holdfast, plan, small_disk, text};

/// Returns every file below a directory with its content.
fn contents(dir: &Path) -> Vec<(String, Vec<u8>)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).expect("a directory").flatten() {
        let path = entry.path();
        match path.is_dir() {
            true => found.extend(contents(&path)),
            false => found.push((path.display().to_string(), fs::read(&path).expect("a file"))),
        }
    }
    found.sort();
    found
}

/// Starts a node that must end with this exit code, and with one line that contains these words.
fn not_started(data: &Path, more: &[&str], code: i32, words: &[&str]) {
    let data = data.to_str().expect("a path of text");
    let free = "127.0.0.1:0";
    let serve = ["serve", "--data", data, "--http", free, "--peer", free, "--operator", free];
    let output = holdfast(&[&serve[..], more].concat());
    let printed = text(&output.stderr);
    let lines: Vec<_> = printed.lines().filter(|line| line.starts_with("holdfast: ")).collect();
    assert_eq!((output.status.code(), lines.len()), (Some(code), 1), "{printed}");
    assert!(words.iter().all(|word| lines[0].contains(word)), "{printed}");
    assert!(!printed.contains("panicked"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newer_or_missing_identity_ends_a_node_and_changes_nothing() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    let data = cluster.members[0].data.clone();
    // The first byte of every small file is its version.
    let identity = data.join("identity");
    let mut bytes = fs::read(&identity).expect("an identity");
    bytes[0] = 200;
    fs::write(&identity, &bytes).expect("written");
    let before = contents(&data);
    not_started(&data, &["--bootstrap"], 9, &["--data", "200"]);
    let (path, free) = (data.to_str().expect("a path of text"), "127.0.0.1:0");
    let doctor = holdfast(&["doctor", "--data", path, "--http", free, "--peer", free, "--operator", free]);
    assert_eq!(doctor.status.code(), Some(9), "{}", text(&doctor.stdout));
    assert_eq!(contents(&data), before);
    // The log shows that the directory belonged to a cluster, so the node must not begin another one.
    fs::remove_file(&identity).expect("removed");
    let before = contents(&data);
    not_started(&data, &["--bootstrap"], 6, &["--data", "no identity"]);
    assert_eq!(contents(&data), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_of_two_clusters_do_not_mix() {
    let dirs = [(); 2].map(|()| TestDir::new());
    let one = Cluster::start(plan(dirs[0].path(), 1)).await.expect("one cluster");
    let other = Cluster::start(plan(dirs[1].path(), 1)).await.expect("another cluster");
    let operator = other.members[0].operator.to_string();
    refused(&one, 0, &["add", &operator], "not_waiting");
    let (exit, clients) = ask(&one, 0, &["add", &other.members[0].http.to_string()]);
    assert!(exit == 7 && clients.to_string().contains("not an operator listener"), "{clients}");
    refused(&one, 0, &["init"], "not_waiting");
    refused(&one, 0, &["remove", "1"], "last_voter");
    let nobody = holdfast(&["cluster", "status", "--json", "--operator", "127.0.0.1:1"]);
    assert_eq!(nobody.status.code(), Some(4));
    assert!(text(&nobody.stdout).contains("\"unreachable\""), "{}", text(&nobody.stdout));
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_and_events_end_with_the_exit_codes_of_the_table() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let operator = cluster.members[0].operator.to_string();
    let (gone, nats) = ("127.0.0.1:1", "nats://127.0.0.1:1");
    let key = dir.path().join("payments-key");
    let cases: [(&[&str], i32, &str); 9] = [
        (&["keys", "list", "--operator", &operator], 0, ""),
        (&["keys", "retire", "unknown", "--operator", &operator], 7, "key_not_found"),
        // Ids are in base64url, so one in 64 begins with a hyphen.
        (&["keys", "retire", "-hjlVXJ4J1g8", "--operator", &operator], 7, "key_not_found"),
        (&["keys", "retire", "--operator", &operator, "--jlVXJ4J1g8"], 7, "key_not_found"),
        (&["keys", "list", "--operator", gone], 4, "no response"),
        (&["keys", "service", "payments", "--operator", gone, "--key", key.to_str().expect("text")], 4, "no response"),
        (&["events", "status", "--operator", gone], 4, "no response"),
        (&["events", "dead", "list", "--nats", nats], 4, "the broker is unavailable"),
        (&["events", "dead", "list", "--nats", nats, "--nats-ca", "absent.pem"], 2, "absent.pem"),
    ];
    for (args, code, output) in cases {
        let ended = holdfast(args);
        let error = text(&ended.stderr);
        assert!(ended.status.code() == Some(code) && error.contains(output), "{args:?}: {}: {error}", ended.status);
    }
    assert!(!key.exists(), "a key that nobody knows is not left behind");

    let listed = holdfast(&["keys", "list", "--json", "--operator", &operator]);
    let listed: serde_json::Value = serde_json::from_slice(&listed.stdout).expect("JSON");
    assert!(listed["signing"].is_string() && listed["keys"].is_array(), "{listed}");
    let signing = listed["signing"].as_str().expect("a key");
    let refused = holdfast(&["keys", "retire", signing, "--json", "--operator", &operator]);
    let refused: serde_json::Value = serde_json::from_slice(&refused.stdout).expect("JSON");
    assert_eq!((&refused["error"]["code"], &refused["error"]["exit"]), (&"refused".into(), &7.into()), "{refused}");
}

#[test]
fn a_directory_that_cannot_be_written_is_named() {
    not_started(Path::new("/proc/holdfast"), &["--bootstrap"], 3, &["--data", "/proc/holdfast"]);
    let output = holdfast(&["cluster", "promote", "many", "--operator", "127.0.0.1:1"]);
    assert_eq!(output.status.code(), Some(2));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_only_disk_is_reported_in_one_line() {
    let dir = TestDir::new();
    let Some(disk) = small_disk::SmallDisk::mount(dir.path()) else {
        crate::support::skip("mounting a small file system is not allowed here");
        return;
    };
    let mut cluster = cluster(dir.path(), 1).await;
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    let data = cluster.members[0].data.clone();
    disk.set_writable(false);
    let before = contents(&data);
    not_started(&data, &["--bootstrap"], 3, &["--data", "Read-only"]);
    not_started(&dir.path().join("new"), &["--bootstrap"], 3, &["--data", "Read-only"]);
    assert_eq!(contents(&data), before);
    disk.set_writable(true);
    cluster.restart(0).expect("starts again");
    cluster.wait_for_leader().await.expect("leads again");
    cluster.stop_all();
}

#[test]
fn why_a_node_does_not_start_is_json_where_its_log_is() {
    let output = holdfast(&["serve", "--data", "/proc/holdfast", "--bootstrap", "--log-format", "json"]);
    assert_eq!(output.status.code(), Some(3));
    let lines = text(&output.stderr);
    let last: serde_json::Value = serde_json::from_str(lines.lines().last().expect("a line")).expect("JSON");
    assert_eq!((&last["error"]["code"], &last["error"]["exit"]), (&"cannot_start".into(), &3.into()), "{last}");
}

#[test]
fn the_doctor_reports_a_missing_broker_in_a_wrapped_table() {
    let dir = TestDir::new();
    let (data, any) = (dir.path().to_str().expect("a path of text"), "127.0.0.1:0");
    let closed = holdfast_measure::ports::free_port().and_then(|port| port.local_addr()).expect("a port");
    let nats = format!("nats://{closed}");
    let output =
        holdfast(&["doctor", "--data", data, "--http", any, "--peer", any, "--operator", any, "--nats", &nats]);
    let shown = text(&output.stdout);
    assert!(shown.lines().any(|line| line.starts_with("│ --nats") && line.contains("look")), "{shown}");
    assert!(shown.lines().all(|line| line.chars().count() <= 120), "{shown}");
}
