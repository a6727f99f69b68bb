//! `deploy/kubernetes/update.sh`: it replaces one node after the other, and never a second one.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use super::deploy;
use crate::support::TestDir;
use crate::support::text;

/// Runs the update of pods that are old and ready or not. Returns the log of what happened to them, or the script's
/// message.
fn update(ready: [bool; 3], members: &str, version: &str) -> Result<Vec<String>, String> {
    let dir = TestDir::new();
    let path = |name: &str| dir.path().join(name);
    for directory in ["pods", "bin"] {
        fs::create_dir(path(directory)).expect("a directory");
    }
    let kubectl = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/system/deployment/kubectl.sh");
    symlink(kubectl, path("bin/kubectl")).expect("a link");
    for (number, ready) in ready.into_iter().enumerate() {
        let state = if ready { "old yes\n" } else { "old no\n" };
        fs::write(path("pods").join(format!("holdfast-{number}")), state).expect("written");
    }
    let search = format!("{}:{}", path("bin").display(), std::env::var("PATH").unwrap_or_default());
    let mut script = Command::new("timeout");
    script.arg("60").arg(deploy().join("kubernetes/update.sh")).env("PATH", search).env("MEMBERS", members);
    script.env("VERSION", version);
    let ended = script.env("PODS", path("pods")).env("LOG", path("log")).output().expect("the script starts");
    let log = fs::read_to_string(path("log")).unwrap_or_default().lines().map(str::to_string).collect();
    if ended.status.success() { Ok(log) } else { Err(format!("{log:?} {}", text(&ended.stderr))) }
}

#[test]
fn an_update_takes_one_node_at_a_time() {
    for (ready, first) in [([true, true, true], "holdfast-0"), ([true, true, false], "holdfast-2")] {
        let log = update(ready, "3", "11").expect("the update succeeds");
        assert_eq!(log.len(), 6, "{log:?}");
        assert!(log[0].starts_with(first), "the node that is away goes first: {log:?}");
        for pair in log.chunks(2) {
            let pod = pair[0].strip_suffix(" goes").expect("a pod goes");
            assert_eq!(pair[1], format!("{pod} is ready"), "the next one waits for it: {log:?}");
        }
    }
}

#[test]
fn an_update_evicts_nothing_while_a_member_has_no_pod() {
    let message = update([true; 3], "5", "12").expect_err("two members have no pod");
    assert!(message.starts_with("[] ") && message.contains("5 members and 3 pods"), "{message}");
}

#[test]
fn an_update_evicts_nothing_below_the_version_that_new_nodes_serve() {
    for version in ["1", "10"] {
        let message = update([true; 3], "3", version).expect_err("a new pod would not become ready");
        assert!(message.starts_with("[] ") && message.contains("replace them all at once"), "{message}");
    }
}
