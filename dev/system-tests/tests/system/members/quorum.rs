//! Commands without a quorum: they name it, and leave data alone. And the first operator's token.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_cli::client::{ApiRequest, Client};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::{ask, done, id, refused, wait_for_voters};
use crate::support::{TestDir, WAIT, cluster, holdfast, program, text};

/// Returns the files below a directory with their lengths.
fn files(dir: &Path) -> BTreeMap<PathBuf, u64> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(dir).expect("a directory").flatten() {
        match entry.metadata().expect("readable") {
            meta if meta.is_dir() => found.extend(files(&entry.path())),
            meta => drop(found.insert(entry.path(), meta.len())),
        }
    }
    found
}

/// Waits until a node's log is as wanted.
async fn wait_for_log(log: &Path, is_wanted: impl Fn(&str) -> bool) {
    let started = Instant::now();
    loop {
        let logged = fs::read_to_string(log).expect("a log");
        if is_wanted(&logged) {
            return;
        }
        assert!(started.elapsed() < WAIT, "{logged}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_quorum_is_named_and_nothing_is_moved() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 2).await;
    wait_for_voters(&cluster, 0, 2).await;
    let operator = cluster.members[0].operator.to_string();
    let status = || {
        let output = holdfast(&["cluster", "status", "--operator", &operator]);
        (output.status.code(), text(&output.stdout), text(&output.stderr))
    };
    let (code, output, _) = status();
    assert!(code == Some(0) && output.contains("One failure would stop all changes"), "{output}");
    let mut follower = Command::new(program())
        .args(["cluster", "status", "--follow", "--operator", &operator])
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .expect("the program starts");
    let mut lines = BufReader::new(follower.stdout.take().expect("piped")).lines();
    let mut next_line = || lines.next().expect("a line").expect("text");
    assert!(next_line().starts_with("One failure would stop all changes"));
    let second = id(&cluster, 1).await;
    cluster.kill(1);
    // The leader notices after a moment.
    let started = Instant::now();
    let (code, error) = loop {
        let (code, _, error) = status();
        if code != Some(0) || started.elapsed() > WAIT {
            break (code, error);
        }
    };
    assert_eq!(code, Some(4), "{error}");
    assert!(error.contains("NO QUORUM") && error.contains(&format!("Start node {second} again")), "{error}");
    let (code, response) = ask(&cluster, 0, &["status"]);
    assert_eq!((code, response["error"]["code"].as_str()), (4, Some("no_quorum")), "{response}");

    while !next_line().contains("NO QUORUM") {}
    kill_process(Pid::from_raw(follower.id() as i32).expect("a process id"), Signal::TERM).expect("it runs");
    assert_eq!(follower.wait().expect("it ends").code(), Some(0));
    let log = cluster.members[0].log.clone();
    wait_for_log(&log, |log| log.contains("no leader has been heard of")).await;

    let data = cluster.members[1].data.clone();
    let before = files(&data);
    let rejoin = ["cluster", "rejoin", "--data", data.to_str().expect("text"), "--operator", &operator];
    let output = holdfast(&rejoin);
    assert!(matches!(output.status.code(), Some(4 | 7)), "{}{}", text(&output.stdout), text(&output.stderr));
    assert_eq!(files(&data), before, "a healthy node's data stays where it is");
    cluster.restart(1).expect("it starts");
    cluster.wait_for_voters().await.expect("it goes on where it was");
    wait_for_log(&log, |log| log.rfind(" leads") > log.rfind("no leader has been heard of")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_operators_token_is_given_until_it_was_used() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let printed = cluster.operator_token().await.expect("the node prints one");
    let given = done(&cluster, 0, &["claim-token"])["token"].as_str().expect("a token").to_string();
    assert_ne!(given, printed);
    let client = Client::new(&cluster.urls(), WAIT).expect("a client");
    let account = client.account("first@operator.example", "long password", 0).await.expect("an account");
    let claim = async |token: &str| {
        let ask = ApiRequest::post("/api/users/claim-operator", json!({ "token": token })).by(&account);
        client.send(ask).await.expect("a response").status
    };
    assert_eq!(claim(&printed).await, 400, "the one before it counts no more");
    assert_eq!(claim(&given).await, 200);
    refused(&cluster, 0, &["claim-token"], "refused");

    let forced = done(&cluster, 0, &["claim-token", "--force"]);
    let successor = client.account("second@operator.example", "long password", 1).await.expect("an account");
    let request = ApiRequest::post("/api/users/claim-operator", json!({ "token": forced["token"] })).by(&successor);
    assert_eq!(client.send(request).await.expect("a response").status, 200);
}
