//! The aimed faults that wait for a failpoint or a step.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// The waiting faults, the oldest first, each with the name of its step.
#[derive(Default)]
pub struct Triggers(Mutex<Vec<(String, oneshot::Sender<u32>)>>);

impl Triggers {
    /// Waits for a step, and returns the machine that took it. That is 0 for the services and the provider.
    pub(super) async fn wait(&self, step: &str, bound: Duration) -> Option<u32> {
        let (sender, receiver) = oneshot::channel();
        self.0.lock().push((step.into(), sender));
        timeout(bound, receiver).await.ok()?.ok()
    }

    /// Begins the fault that has waited longest for this step.
    pub(super) fn reach(&self, step: &str, machine: u32) {
        let mut waiting = self.0.lock();
        waiting.retain(|(_, fault)| !fault.is_closed());
        if let Some(position) = waiting.iter().position(|(awaited, _)| awaited == step) {
            _ = waiting.remove(position).1.send(machine);
        }
    }
}
