//! Logs leader changes and periods without a leader, so that operators can later tell when the cluster accepted no
//! writes.

use std::time::{Duration, Instant};

use holdfast_raft::node::Node;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Time without a leader after which the log has a line about it. An election takes less.
const SILENCE_MAX: Duration = Duration::from_secs(5);

/// Watches the leader. Never returns.
pub async fn watch(node: Node) {
    let mut logged = None;
    let mut heard = Instant::now();
    loop {
        let status = node.status();
        if status.leader.is_some() {
            heard = Instant::now();
        }
        if logged != Some(status.leader) && (status.leader.is_some() || heard.elapsed() > SILENCE_MAX) {
            match status.leader {
                Some(leader) => tracing::info!(term = status.term, "node {leader} leads"),
                None => tracing::warn!(
                    "no leader has been heard of for {SILENCE_MAX:?}, and nothing can be changed here: see `holdfast cluster status`"
                ),
            }
            logged = Some(status.leader);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
