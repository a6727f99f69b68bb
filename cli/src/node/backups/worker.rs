//! The process that talks to the backup store for a node, and both ends of the protocol with it.
//!
//! A thread that waits for a hung file system cannot be interrupted, and its process cannot exit. So the node sends
//! each step to a child process as a line of JSON, followed by the bytes of a segment if it has one. The child sends a
//! heartbeat every second, and then the result. It is killed after a failure or when its heartbeats stop. No other is
//! started until it is gone, so they do not pile up.

use std::io::{BufRead as _, Read as _, Write as _};
use std::process::Stdio;
use std::time::Duration;

use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::time::timeout;

use super::steps::{self, Cache, Step, Target};
use crate::failure::Failure;

/// This process's binary. An upgrade may have replaced its file since it started.
pub(super) const PROGRAM: &str = "/proc/self/exe";
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// How long a killed worker may take to exit before it is treated as stuck.
const EXIT_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Serialize, Deserialize)]
enum Reply {
    Working,
    Done(Value),
    Failed(String),
}

struct Process {
    child: Child,
    requests: ChildStdin,
    replies: Lines<BufReader<ChildStdout>>,
}

/// The node's handle to its worker. Dropping it kills the worker, without waiting for it.
#[derive(Default)]
pub struct Worker {
    running: Option<Process>,
    /// A worker that was killed and has not exited yet.
    killed: Option<Child>,
}

fn broken(error: impl std::fmt::Display) -> Failure {
    Failure::failed(format!("the backup worker: {error}"))
}

impl Worker {
    /// Runs a step in the worker, which is started if necessary.
    pub async fn call<T: DeserializeOwned>(
        &mut self,
        target: &Target,
        step: Step,
        content: &[u8],
    ) -> Result<T, Failure> {
        if let Some(killed) = &mut self.killed
            && timeout(EXIT_TIMEOUT, killed.wait()).await.is_err()
        {
            return Err(Failure::unreachable(format!("{}: an earlier request to the store still hangs", target.place)));
        }
        self.killed = None;
        let mut process = self.running.take().map_or_else(Process::start, Ok)?;
        let result = process.call(target, step, content).await;
        if result.is_ok() {
            self.running = Some(process);
        } else {
            // This fails only if the process has exited already.
            let _ = process.child.start_kill();
            self.killed = Some(process.child);
        }
        serde_json::from_value(result?).map_err(broken)
    }
}

impl Process {
    fn start() -> Result<Process, Failure> {
        let mut command = Command::new(PROGRAM);
        command.arg0("holdfast").args(["backup", "worker"]).kill_on_drop(true);
        // A worker that hangs must not keep the node's log open.
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().map_err(broken)?;
        let requests = child.stdin.take().expect("it is piped");
        let replies = BufReader::new(child.stdout.take().expect("it is piped")).lines();
        Ok(Process { child, requests, replies })
    }

    async fn call(&mut self, target: &Target, step: Step, content: &[u8]) -> Result<Value, Failure> {
        let silent = |_| {
            let Target { place, timeout, .. } = target;
            Failure::unreachable(format!("{place}: the backup store did not respond within {timeout:?}"))
        };
        let request = serde_json::to_string(&(target, step, content.len())).map_err(broken)? + "\n";
        for part in [request.as_bytes(), content] {
            timeout(target.timeout, self.requests.write_all(part)).await.map_err(silent)?.map_err(broken)?;
        }
        loop {
            let line = timeout(target.timeout, self.replies.next_line()).await.map_err(silent)?.map_err(broken)?;
            match serde_json::from_str(&line.ok_or_else(|| broken("it has exited"))?).map_err(broken)? {
                Reply::Working => {}
                Reply::Done(value) => return Ok(value),
                Reply::Failed(message) => return Err(Failure::failed(message)),
            }
        }
    }
}

/// Runs the steps on standard input until the node closes it or exits. This is the worker process.
pub async fn serve_steps() -> Result<(), Failure> {
    // A node that stops still needs its worker for the last upload.
    crate::stop::leave_to_parent();
    let mut cache = Cache::default();
    while let Some((target, step, content)) = tokio::task::spawn_blocking(read_request).await.map_err(broken)?? {
        let mut running = std::pin::pin!(steps::run(&target, step, content, &mut cache));
        let result = loop {
            match timeout(HEARTBEAT_INTERVAL, &mut running).await {
                Ok(result) => break result,
                Err(_) => reply(&Reply::Working)?,
            }
        };
        reply(&result.map_or_else(|failure| Reply::Failed(failure.message), Reply::Done))?;
    }
    Ok(())
}

/// Reads the next request; `None` at the end of the input. Blocks.
fn read_request() -> Result<Option<(Target, Step, Bytes)>, Failure> {
    let (mut input, mut line) = (std::io::stdin().lock(), String::new());
    if input.read_line(&mut line).map_err(broken)? == 0 {
        return Ok(None);
    }
    let (target, step, bytes): (Target, Step, usize) = serde_json::from_str(&line).map_err(broken)?;
    let mut content = vec![0; bytes];
    input.read_exact(&mut content).map_err(broken)?;
    Ok(Some((target, step, content.into())))
}

fn reply(reply: &Reply) -> Result<(), Failure> {
    writeln!(std::io::stdout(), "{}", serde_json::to_string(reply).map_err(broken)?).map_err(broken)
}
