//! Reports the node's progress to systemd, for units of `Type=notify`. Without `NOTIFY_SOCKET` it does nothing.

use std::time::Duration;

use sd_notify::NotifyState;

/// Interval between reports that the start continues, and the time that systemd may wait for the next one.
const STARTING_INTERVAL: Duration = Duration::from_secs(10);
const STARTING_WAIT: Duration = Duration::from_secs(60);

/// Keeps extending the start timeout while this runs, because a node may have to replay a long log first.
pub async fn starting() {
    loop {
        tell(&[NotifyState::ExtendTimeoutUsec(STARTING_WAIT.as_micros() as u32)]);
        tokio::time::sleep(STARTING_INTERVAL).await;
    }
}

/// Reports that the node has started, and its current activity.
pub fn ready(status: &str) {
    tell(&[NotifyState::Ready, NotifyState::Status(status)]);
}

pub fn stopping() {
    tell(&[NotifyState::Stopping]);
}

fn tell(state: &[NotifyState]) {
    if let Err(error) = sd_notify::notify(state) {
        tracing::debug!(%error, "systemd did not get the report");
    }
}
