//! The threads on which replication runs: openraft, the sessions to peers, the failure detector and apply.
//!
//! Requests, services and background jobs run on the process's main runtime. If they shared its threads with
//! replication, one long computation in a handler would delay heartbeats and the responses to probes, and the followers
//! would depose a healthy leader.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use holdfast_raft::node::{Node, Options, StartError};
use tokio::runtime::{Builder, Handle, Runtime};

/// The threads pass messages on and apply light entries, while heavy entries and the disks get other threads. A message
/// wakes an idle one too, so they are few.
const CORES_PER_THREAD: usize = 2;
const THREADS_MAX: usize = 4;

/// It outlives the main runtime, whose tasks use the node until they are dropped.
static RUNTIME: Mutex<Option<Runtime>> = Mutex::new(None);

fn runtime() -> MutexGuard<'static, Option<Runtime>> {
    RUNTIME.lock().unwrap_or_else(PoisonError::into_inner)
}

fn handle() -> std::io::Result<Handle> {
    let mut runtime = runtime();
    if let Some(runtime) = &*runtime {
        return Ok(runtime.handle().clone());
    }
    let cores = std::thread::available_parallelism().map_or(0, usize::from);
    let threads = (cores / CORES_PER_THREAD).clamp(1, THREADS_MAX);
    let built = Builder::new_multi_thread().worker_threads(threads).thread_name("replication").enable_all().build()?;
    Ok(runtime.insert(built).handle().clone())
}

/// Starts a node on these threads.
pub async fn start(options: Options) -> Result<Node, StartError> {
    let runtime = handle().map_err(|error| StartError::Replication(format!("threads: {error}")))?;
    let started = runtime.spawn(Node::start(options)).await;
    started.unwrap_or_else(|error| Err(StartError::Replication(error.to_string())))
}

/// Ends the threads, if there are any. Storage that is still closing gets `timeout`. Blocks.
pub fn shut_down(timeout: Duration) {
    if let Some(runtime) = runtime().take() {
        runtime.shutdown_timeout(timeout);
    }
}
