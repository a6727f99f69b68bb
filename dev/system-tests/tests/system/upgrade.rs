//! Tests of rolling upgrades and rollbacks, on real processes. The newer build is this one, which acts as the next
//! version.

use std::fs;

use holdfast_cli::testbed::cluster::Cluster;
use holdfast_ledger::version::Versions;
use serde_json::Value;

use crate::members::{ask, done, id, refused};
use crate::support::{Load, TestDir, WAIT, assert_verified, cluster, holdfast, holdfast_with, http, text};

/// The newest version that this build knows, and the one that it can act as.
const SHIPPED: u64 = Versions::SHIPPED.max as u64;
const NEXT: u64 = SHIPPED + 1;

/// Restarts a node with the other build on its own directory.
pub async fn exchange(cluster: &mut Cluster, node: usize, newer: bool) {
    assert_eq!(cluster.stop(node).expect("stops"), Some(0));
    plays_next(cluster, node, newer);
    cluster.restart(node).expect("starts");
    cluster.wait_for_voters().await.expect("all vote again");
}

fn plays_next(cluster: &mut Cluster, node: usize, newer: bool) {
    cluster.members[node].env = if newer { vec![("HOLDFAST_NEXT_VERSION", "1".into())] } else { Vec::new() };
}

/// Returns the newest version that each member's build knows, as the leader sees it.
fn known(version: &Value) -> Vec<u64> {
    let members = version["members"].as_array().expect("members");
    members.iter().map(|member| member["build"]["versions"]["max"].as_u64().unwrap_or(0)).collect()
}

/// Requests a function that only the next version has, and returns the response.
async fn ask_next(cluster: &Cluster, node: usize) -> Value {
    let http = http(WAIT);
    let url = format!("http://{}/next/{}", cluster.members[node].operator, "0".repeat(24));
    http.post(url).send().await.expect("a response").json().await.expect("JSON")
}

#[tokio::test(flavor = "multi_thread")]
async fn rolling_upgrade_and_rollback_under_load() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let load = Load::start(&cluster, 6, 5_000).await;
    load.wait_for(10).await;
    assert_eq!(done(&cluster, 0, &["version"])["version"], SHIPPED);
    refused(&cluster, 0, &["raise"], "version_reached");
    refused(&cluster, 0, &["raise", "--to", &NEXT.to_string()], "too_old");

    // The nodes are upgraded one after the other. In between one is rolled back, which is possible because nothing has
    // changed yet.
    exchange(&mut cluster, 1, true).await;
    exchange(&mut cluster, 2, true).await;
    exchange(&mut cluster, 1, false).await;
    exchange(&mut cluster, 1, true).await;
    let (_, response) = ask(&cluster, 0, &["raise", "--to", &NEXT.to_string(), "--dry-run"]);
    assert_eq!(response["error"]["code"], "too_old", "one node is old: {response}");
    if cluster.wait_for_leader().await.expect("a leader") != 0 {
        done(&cluster, 0, &["transfer", &id(&cluster, 0).await.to_string()]);
    }
    refused(&cluster, 0, &["raise"], "too_old");
    let early = ask_next(&cluster, 1).await;
    assert_eq!(early["code"], "version", "{early}");
    exchange(&mut cluster, 0, true).await;
    load.wait_for(10).await;

    let version = done(&cluster, 0, &["version"]);
    assert_eq!((known(&version), version["refusal"].is_null()), (vec![NEXT; 3], true), "{version}");
    assert_eq!(done(&cluster, 0, &["raise", "--dry-run"])["done"], false);
    let before = backup(&cluster, dir.path(), "before");
    assert_eq!(before["manifest"]["cluster_version"], SHIPPED, "{before}");
    let raised = done(&cluster, 0, &["raise"]);
    assert_eq!((&raised["done"], &raised["plan"]["version"]), (&Value::Bool(true), &Value::from(NEXT)), "{raised}");
    let all_know = |all: &[Option<holdfast_cli::node::operator::StatusView>]| {
        all.iter().all(|status| status.as_ref().is_some_and(|status| u64::from(status.version) == NEXT))
    };
    cluster.wait_for("all are at the new version", all_know).await.expect("they follow");
    let now = ask_next(&cluster, 1).await;
    assert!(now["settled"].as_str().is_some_and(|output| output.contains("TicketNotFound")), "it is decided: {now}");
    load.wait_for(10).await;
    load.end(&cluster).await;
    let after = backup(&cluster, dir.path(), "after");
    assert_eq!(after["manifest"]["cluster_version"], NEXT, "{after}");
    backups_need_a_build_that_knows_their_version(dir.path());
    there_is_no_way_back(&mut cluster, &dir.path().join("newcomer")).await;
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

/// Starts old builds in a raised cluster: each prints one line, ends with a separate exit code, and changes nothing.
async fn there_is_no_way_back(cluster: &mut Cluster, newcomer: &std::path::Path) {
    assert_eq!(cluster.stop(1).expect("stops"), Some(0));
    let data = cluster.members[1].data.clone();
    let marked = fs::read_to_string(data.join("cluster-version")).expect("the folder says what it came to");
    assert_eq!(marked, format!("{NEXT}\n"));
    refuses_to_start(&data, &[&format!("version {NEXT}"), &format!("knows versions 1 to {SHIPPED}")]);
    // The log shows the version as well, if the directory's own mark was lost.
    fs::write(data.join("cluster-version"), format!("{SHIPPED}\n")).expect("written");
    let (code, line) = serve(&data, &[]);
    assert!(
        code == Some(9) && line.contains("entry ") && line.contains(&format!("version {NEXT}")),
        "{code:?}: {line}"
    );
    // A joining node with an old build is rejected, too.
    let first = cluster.members[0].operator.to_string();
    let (code, line) = serve(newcomer, &["--join", &first]);
    assert!(code == Some(9) && line.contains(&format!("the cluster needs version {NEXT}")), "{code:?}: {line}");
    cluster.restart(1).expect("starts");
    cluster.wait_for_voters().await.expect("the newer build is at home there");
    let audit = holdfast(&["audit", "verify", "--operator", &first]);
    assert!(audit.status.success(), "{}", text(&audit.stderr));
}

/// Backs the cluster up into a store of this name, and returns the report.
fn backup(cluster: &Cluster, dir: &std::path::Path, store: &str) -> Value {
    let (to, operator) = (dir.join(store).display().to_string(), cluster.members[0].operator.to_string());
    let made = holdfast(&["backup", "create", "--to", &to, "--operator", &operator, "--json"]);
    assert!(made.status.success(), "{}", text(&made.stderr));
    serde_json::from_slice(&made.stdout).expect("JSON")
}

/// Checks that an old build restores only backups from before the raise, and a newer build all of them.
fn backups_need_a_build_that_knows_their_version(dir: &std::path::Path) {
    let run = |args: &[&str], newer: bool| {
        let next = [("HOLDFAST_NEXT_VERSION", "1")];
        holdfast_with(args, if newer { &next } else { &[] })
    };
    let path = |name: &str| dir.join(name).display().to_string();
    for (store, newer) in [("before", false), ("before", true), ("after", true)] {
        let data = path(&format!("restored-{store}-{newer}"));
        for args in [&["verify"][..], &["drill"], &["restore", "--data", &data]] {
            let done = run(&[&["backup"], args, &["--from", &path(store)]].concat(), newer);
            assert!(done.status.success(), "{store}, {args:?}: {}", text(&done.stderr));
        }
    }
    let data = path("not-restored");
    for args in [&["verify"][..], &["drill"], &["restore", "--data", &data]] {
        let refused = run(&[&["backup"], args, &["--from", &path("after")]].concat(), false);
        let output = text(&refused.stderr);
        assert_eq!((refused.status.code(), output.lines().count()), (Some(9), 1), "{args:?}: {output}");
        assert!(
            output.contains(&format!("at version {NEXT}"))
                && output.contains(&format!("knows versions 1 to {SHIPPED}")),
            "{output}"
        );
    }
    assert!(!dir.join("not-restored").exists(), "nothing was made");
}

/// Runs a node that ends by itself. Returns its exit code and its last line.
fn serve(data: &std::path::Path, more: &[&str]) -> (Option<i32>, String) {
    let data = data.display().to_string();
    let serve =
        ["serve", "--data", &data, "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"];
    let output = holdfast(&[&serve[..], more].concat());
    let printed = text(&output.stderr);
    let lines: Vec<_> = printed.lines().filter(|line| line.starts_with("holdfast: ")).collect();
    assert_eq!(lines.len(), 1, "{printed}");
    (output.status.code(), lines[0].to_string())
}

fn contents(data: &std::path::Path) -> Vec<(String, Vec<u8>)> {
    let mut files = Vec::new();
    let mut directories = vec![data.to_path_buf()];
    while let Some(dir) = directories.pop() {
        for entry in fs::read_dir(dir).expect("a directory") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                directories.push(path);
            } else {
                files.push((path.display().to_string(), fs::read(&path).expect("a file")));
            }
        }
    }
    files.sort();
    files
}

fn refuses_to_start(data: &std::path::Path, words: &[&str]) {
    let before = contents(data);
    let (code, line) = serve(data, &[]);
    assert_eq!(code, Some(9), "{line}");
    assert!(words.iter().all(|word| line.contains(word)), "{line}");
    assert!(before == contents(data), "nothing was changed");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_directory_of_a_future_version_is_not_opened_and_not_changed() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    assert_eq!(cluster.stop(0).expect("stops"), Some(0));
    let data = cluster.members[0].data.clone();
    fs::write(data.join("cluster-version"), "200\n").expect("written");
    refuses_to_start(&data, &["version 200", "start a build that knows it"]);
    fs::remove_file(data.join("cluster-version")).expect("removed");
    cluster.restart(0).expect("starts");
    cluster.wait_for_voters().await.expect("it is as it was");
}
