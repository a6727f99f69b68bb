//! Lets a node that has lost its backup store try it again before a sale.
//!
//! The shop may have been restored elsewhere meanwhile, which only the store knows. A server whose network comes back
//! would otherwise sell until its next regular read. If the store still does not respond, the sale goes on.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_ledger::command::Command;
use tokio::sync::{Notify, watch};

/// How long a read shows that the cluster is not replaced, in milliseconds. A restore waits longer than that for a response.
const TRUSTED_MS: u64 = 10_000;
/// The timeout of a read for which sales wait.
pub const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The longest wait of a sale: for the end of one attempt, and for the next.
const WAIT_MAX: Duration = Duration::from_millis(3_500);

/// The reads of the cluster's notice in the store.
#[derive(Debug, Default)]
pub struct StoreContact {
    /// When the last successful read began, in milliseconds.
    read_ms: AtomicU64,
    attempts_begun: AtomicU64,
    attempts_ended: watch::Sender<u64>,
    wanted: Notify,
}

impl StoreContact {
    /// Records a successful read that began at this time.
    pub fn observe(&self, begun_ms: u64) {
        self.read_ms.fetch_max(begun_ms, Ordering::Relaxed);
    }

    /// Waits until a sale needs a read, and makes one attempt for all that wait.
    pub async fn serve(&self, read: impl Future) {
        self.wanted.notified().await;
        let number = self.attempts_begun.fetch_add(1, Ordering::SeqCst) + 1;
        read.await;
        self.attempts_ended.send_replace(number);
    }

    /// Waits for an attempt that begins after this call, unless the store was read lately.
    pub(super) async fn before_sale(&self, now_ms: u64) {
        if now_ms.abs_diff(self.read_ms.load(Ordering::Relaxed)) <= TRUSTED_MS {
            return;
        }
        let (begun, mut ended) = (self.attempts_begun.load(Ordering::SeqCst), self.attempts_ended.subscribe());
        self.wanted.notify_one();
        let _ = tokio::time::timeout(WAIT_MAX, ended.wait_for(|ended| *ended > begun)).await;
    }
}

/// Returns whether a command charges a card or completes an order.
pub(super) fn sells(command: &Command) -> bool {
    use Command::*;
    matches!(
        command,
        BeginPayment { .. }
            | BeginTaggedPayment { .. }
            | RecordAuthorized { .. }
            | RecordAuthorizedCharge { .. }
            | ConfirmOrder { .. }
            | ConfirmAnsweredOrder { .. }
            | IssueTickets(_)
            | IssueSeason { .. }
            | IssueOrHold { .. }
            | ConfirmHold { .. }
    )
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_sale_waits_for_a_new_attempt_only_while_the_store_is_lost() {
        let contact = StoreContact::default();
        contact.observe(50_000);
        let waited = async |delay_ms, now_ms| {
            sleep(Duration::from_millis(delay_ms)).await;
            let begun = Instant::now();
            contact.before_sale(now_ms).await;
            begun.elapsed().as_millis()
        };
        assert_eq!(waited(0, 60_000).await, 0);

        let attempts = async {
            for _ in 0..2 {
                contact.serve(async { sleep(ATTEMPT_TIMEOUT).await }).await;
            }
        };
        let (first, later, ()) = tokio::join!(waited(0, 60_001), waited(1_000, 61_001), attempts);
        assert_eq!([first, later], [1_500, 2_000]);
        assert_eq!(waited(0, 70_000).await, WAIT_MAX.as_millis(), "no attempt ends");
    }
}
