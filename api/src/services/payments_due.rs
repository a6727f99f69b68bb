//! Notifies an in-process payments service when there may be open payments.

use std::time::Duration;

use holdfast_raft::node::Consistency;
use tokio::time::timeout;

use crate::app::App;

/// The interval between two signals for the same open payments, if nothing else happens.
const SIGNAL_INTERVAL: Duration = Duration::from_millis(500);
/// The time for which a follower ignores new entries, so that not each of them wakes a thread for nothing.
const FOLLOWER_REST: Duration = Duration::from_millis(50);

impl App {
    /// Resolves when this node is the leader, payments are open, and either it has applied entries beyond `seen` or the
    /// interval has elapsed. Returns the applied index. For an in-process service; others consume the events.
    pub async fn payments_due(&self, seen: u64) -> u64 {
        loop {
            let status = self.node.status();
            let applied = status.applied_index;
            let leads = status.leader == Some(status.node_id);
            if leads && self.has_open_payments().await {
                if applied == seen {
                    let _ = timeout(SIGNAL_INTERVAL, self.node.applied_beyond(applied)).await;
                }
                return self.node.status().applied_index;
            }
            // A node may learn that it is the leader only after it has applied its last entry.
            if timeout(SIGNAL_INTERVAL, self.node.applied_beyond(applied)).await.is_ok() && !leads {
                tokio::time::sleep(FOLLOWER_REST).await;
            }
        }
    }

    /// Resolves after the interval, once this node is the leader and there is work on payouts.
    pub async fn payouts_due(&self) {
        loop {
            tokio::time::sleep(SIGNAL_INTERVAL).await;
            if self.node.read_now(holdfast_ledger::query::has_payout_work) == Ok(true) && self.node.stats().leads {
                return;
            }
        }
    }

    async fn has_open_payments(&self) -> bool {
        let open = self.node.read(Consistency::Stale, |state| Ok(state.meta().payments_open)).await;
        open.is_ok_and(|open| open > 0)
    }
}
