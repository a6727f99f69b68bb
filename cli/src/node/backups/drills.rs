//! The process of a scheduled drill.
//!
//! A drill reads and checks a whole backup, and keeps one CPU busy. So it runs as a separate process with the lowest
//! priority and a timeout, on a voter that does not lead. [`turns`] tells which one.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use holdfast_raft::node::Node;
use rustix::process::{Pid, setpriority_process};
use tokio::io::AsyncReadExt as _;
use tokio::process::{Child, Command};

use super::turns;
use super::worker::PROGRAM;
use crate::failure::{Exit, Failure};

/// How long a drill may take.
pub const DRILL_MAX: Duration = Duration::from_secs(3_600);
/// The lowest priority that a process can have.
const LAST: i32 = 19;
/// The prefix of the directories into which drills restore.
const SCRATCH: &str = "drill-";
/// The interval at which a drilling node checks whether it leads.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Removes what a drill left behind when its node was killed.
pub fn remove_scratch(data: &Path) {
    let entries = std::fs::read_dir(data).into_iter().flatten().flatten();
    for dir in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(SCRATCH)) {
        let _ = std::fs::remove_dir_all(dir.path());
    }
}

/// Resolves when this node becomes the leader and another voter can drill.
async fn begins_to_lead(node: &Node) {
    loop {
        let status = node.status();
        if status.leader == Some(status.node_id) && turns::before(&status).is_none() {
            return;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Drills a backup in a directory below `data`, which is removed afterwards; see [`ended`] for the result.
pub async fn run(node: &Node, from: &str, backup: &str, data: &Path) -> Result<bool, Failure> {
    let scratch = data.join(format!("{SCRATCH}{:016x}", rand::random::<u64>()));
    let result = drill_apart(node, from, backup, &scratch).await;
    let _ = tokio::task::spawn_blocking(move || std::fs::remove_dir_all(scratch)).await;
    result
}

/// Runs `holdfast backup drill` as a process of the lowest priority. Returns whether it ran to completion: a node that
/// becomes the leader stops it, to keep all its CPUs for requests.
async fn drill_apart(node: &Node, from: &str, backup: &str, scratch: &Path) -> Result<bool, Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("the drill: {error}"));
    std::fs::create_dir(scratch).map_err(to_failure)?;
    let child = Command::new(PROGRAM)
        .arg0("holdfast")
        .args(["backup", "drill", "--no-record", "--from", from, "--backup", backup, "--until", "end", "--scratch"])
        .arg(scratch)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(to_failure)?;
    if let Some(id) = child.id() {
        // Without permission to do this, the drill runs with the usual priority.
        let _ = setpriority_process(Pid::from_raw(id as i32), LAST);
        // Under memory pressure, the OOM killer picks the drill first.
        let _ = std::fs::write(format!("/proc/{id}/oom_score_adj"), "1000");
    }
    ended(child, DRILL_MAX, begins_to_lead(node)).await
}

/// Waits for a drill's process to exit. Kills it after `limit`, or when `leads` resolves. Returns whether it ran to
/// completion.
///
/// Fails with [`Exit::Failed`] if the backup did not restore. After [`Exit::CannotStart`], nothing is known about the
/// backup.
async fn ended(mut child: Child, limit: Duration, leads: impl Future<Output = ()>) -> Result<bool, Failure> {
    let (mut stderr, mut output) = (child.stderr.take().expect("it is piped"), Vec::new());
    let ended = tokio::select! {
        biased;
        (_, ended) = async { tokio::join!(stderr.read_to_end(&mut output), child.wait()) } => {
            ended.map_err(|error| Failure::cannot_start(format!("the drill: {error}")))?
        }
        () = tokio::time::sleep(limit) => {
            let _ = child.kill().await;
            return Err(Failure::cannot_start(format!("the drill took longer than {limit:?}")));
        }
        () = leads => {
            let _ = child.kill().await;
            return Ok(false);
        }
    };
    let output = String::from_utf8_lossy(&output);
    let of_machine =
        [Exit::Usage, Exit::CannotStart, Exit::Unreachable, Exit::Storage, Exit::Newer].map(|exit| exit as i32);
    match ended.code() {
        Some(0) => Ok(true),
        Some(code) if !of_machine.contains(&code) => Err(Failure::failed(output)),
        Some(_) => Err(Failure::cannot_start(output)),
        None => Err(Failure::cannot_start("the drill was killed, perhaps because memory ran out")),
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use rustix::process::test_kill_process;

    use super::*;

    const LONG: Duration = Duration::from_secs(600);

    /// Starts a process in place of a drill.
    fn process(script: &str) -> (Child, Pid) {
        let mut command = Command::new("sh");
        command.args(["-c", script]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
        let child = command.kill_on_drop(true).spawn().unwrap();
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32)).unwrap();
        (child, pid)
    }

    #[tokio::test]
    async fn a_drill_is_stopped_when_its_time_is_over_or_its_node_leads() {
        let (child, pid) = process("exec sleep 600");
        let late = ended(child, Duration::from_millis(50), pending()).await.unwrap_err();
        assert!(late.message.contains("longer than 50ms"), "{late}");
        assert_eq!(late.exit, Exit::CannotStart, "a slow machine says nothing about the backup");
        assert!(test_kill_process(pid).is_err(), "the process is gone");

        let (child, pid) = process("exec sleep 600");
        assert_eq!(ended(child, LONG, ready(())).await, Ok(false));
        assert!(test_kill_process(pid).is_err(), "the process is gone");
    }

    #[tokio::test]
    async fn a_drill_ends_with_its_result() {
        assert_eq!(ended(process("exit 0").0, LONG, pending()).await, Ok(true));
        let says_nothing = [2, 3, 4, 5, 9].map(|code| (code, Exit::CannotStart));
        for (code, exit) in [(6, Exit::Failed), (1, Exit::Failed)].into_iter().chain(says_nothing) {
            let script = format!("echo this is why >&2; exit {code}");
            let failed = ended(process(&script).0, LONG, pending()).await.unwrap_err();
            assert_eq!((failed.exit, failed.message.as_str()), (exit, "this is why"));
        }
        let killed = ended(process("kill -9 $$").0, LONG, pending()).await.unwrap_err();
        assert_eq!(killed.exit, Exit::CannotStart);
    }

    #[test]
    fn directories_of_interrupted_drills_are_removed() {
        let data = tempfile::tempdir().unwrap();
        for dir in ["drill-0001/state", "log"] {
            std::fs::create_dir_all(data.path().join(dir)).unwrap();
        }
        remove_scratch(data.path());
        assert!(!data.path().join("drill-0001").exists() && data.path().join("log").exists());
    }
}
