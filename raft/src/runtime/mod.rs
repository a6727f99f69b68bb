//! The async runtime that replication runs on, real or simulated, behind openraft's `AsyncRuntime`.
//!
//! The real runtime is tokio, as openraft adapts it. The simulated one is madsim, adapted here. The same node then runs
//! in virtual time, and all wake-ups have the same order for the same seed.
//!
//! Storage needs two more things of a runtime. One is a place for calls that block on a disk, and the other is a place
//! for a loop that blocks on it permanently. Under the simulator both run inline, because its disk does not block, and
//! it has no threads.
//!
//! Our code takes `tokio` from the workspace, which is the simulator's facade. Only channels that wake several tasks
//! (`watch`) must come from here.

use std::future::Future;

use openraft_rt::{AsyncRuntime, Watch};

#[cfg(madsim)]
mod simulated;
mod watch;

#[cfg(not(madsim))]
pub use openraft_rt_tokio::TokioRuntime as Runtime;
#[cfg(madsim)]
pub use simulated::SimulatedRuntime as Runtime;
pub use watch::OrderedWatch;

/// The runtime's kind of watch channel.
type RuntimeWatch = <Runtime as AsyncRuntime>::Watch;

/// The sending half of a watch channel, whose wake-ups have a fixed order under the simulator.
pub type WatchSender<T> = <RuntimeWatch as Watch>::Sender<T>;
/// The receiving half; see [`openraft_rt::WatchReceiver`] for its methods.
pub type WatchReceiver<T> = <RuntimeWatch as Watch>::Receiver<T>;

/// Makes a watch channel: receivers see the latest value and may wait for it to change.
pub fn watch_channel<T: Send + Sync + 'static>(value: T) -> (WatchSender<T>, WatchReceiver<T>) {
    RuntimeWatch::channel(value)
}

/// Runs `call`, which may block on a disk, on a thread where it delays no async task. Panics if `call` does.
#[cfg(not(madsim))]
pub async fn blocking<T: Send + 'static>(call: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(call).await {
        Ok(value) => value,
        Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
        // The runtime is shutting down, and will not poll this again.
        Err(_) => std::future::pending().await,
    }
}

/// Runs `call` inline, because the simulator's disk does not block, and it has no threads.
#[cfg(madsim)]
pub async fn blocking<T: Send + 'static>(call: impl FnOnce() -> T + Send + 'static) -> T {
    call()
}

/// Runs `call`, which may take long, on this thread, after handing the thread's other tasks to another one.
#[cfg(not(madsim))]
pub fn in_place<T>(call: impl FnOnce() -> T) -> T {
    use tokio::runtime::{Handle, RuntimeFlavor};
    match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(call),
        _ => call(),
    }
}

/// Runs `call`, which takes no time under the simulator.
#[cfg(madsim)]
pub fn in_place<T>(call: impl FnOnce() -> T) -> T {
    call()
}

/// Hands this thread's other tasks to another thread, until the calling task next yields. It is for work that turns out
/// to be long after it has begun.
///
/// Tokio takes the tasks back after [`in_place`] unless another thread has begun to run them, so this waits for that.
#[cfg(not(madsim))]
pub fn hand_over() {
    use tokio::runtime::{Handle, RuntimeFlavor};
    /// One of the tasks may block its thread on a lock that the caller holds.
    const TIMEOUT: std::time::Duration = std::time::Duration::from_millis(100);
    if Handle::try_current().is_ok_and(|runtime| runtime.runtime_flavor() == RuntimeFlavor::MultiThread) {
        let (running, has_run) = std::sync::mpsc::sync_channel(1);
        tokio::spawn(async move { running.send(()) });
        let _ = tokio::task::block_in_place(|| has_run.recv_timeout(TIMEOUT));
    }
}

/// Does nothing, because work takes no time under the simulator.
#[cfg(madsim)]
pub fn hand_over() {}

/// Lets this thread's other tasks run. Under the simulator, the caller has kept none of them waiting.
pub async fn give_way() {
    #[cfg(not(madsim))]
    tokio::task::yield_now().await;
}

/// The runtime on which a node was started. Clients call the node from another runtime, and a task that they spawned
/// there would wait for their work.
#[derive(Clone)]
pub struct Spawner {
    #[cfg(not(madsim))]
    runtime: tokio::runtime::Handle,
}

impl Spawner {
    /// Must be called inside a runtime.
    pub fn current() -> Spawner {
        Spawner {
            #[cfg(not(madsim))]
            runtime: tokio::runtime::Handle::current(),
        }
    }

    pub fn spawn<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> tokio::task::JoinHandle<T> {
        #[cfg(not(madsim))]
        let _entered = self.runtime.enter();
        tokio::spawn(task)
    }
}

/// Runs a loop that writes to a disk, until `future` ends. If the disk `blocks`, the loop gets a separate thread.
/// Otherwise it is an ordinary task, because a paused clock does not advance while such a thread runs.
///
/// Must be called inside a tokio runtime, whose timers `future` may use. The thread belongs to the runtime, so that the
/// runtime's shutdown waits for it. If a database were still closing while the process exits, it would find its mutexes
/// destroyed, and abort.
#[cfg(not(madsim))]
pub fn dedicated(blocks: bool, future: impl Future<Output = ()> + Send + 'static) {
    let runtime = tokio::runtime::Handle::current();
    match blocks {
        true => tokio::task::spawn_blocking(move || runtime.block_on(future)),
        false => runtime.spawn(future),
    };
}

/// Runs `future` as a task of the simulated node, which ends with the node.
#[cfg(madsim)]
pub fn dedicated(_blocks: bool, future: impl Future<Output = ()> + Send + 'static) {
    tokio::spawn(future);
}

#[cfg(test)]
mod tests {
    #[test]
    fn openraft_runtime_suite() {
        openraft_rt::testing::Suite::<super::Runtime>::test_all();
    }

    #[cfg(not(madsim))]
    #[test]
    fn blocking_calls_and_dedicated_loops_run() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(async {
            assert_eq!(super::blocking(|| 7).await, 7);
            let (sender, receiver) = tokio::sync::oneshot::channel();
            super::dedicated(true, async move {
                tokio::time::sleep(std::time::Duration::from_millis(1)).await;
                sender.send(8).expect("somebody waits");
            });
            assert_eq!(receiver.await, Ok(8));
        });
    }
}
