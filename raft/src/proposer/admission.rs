//! Admission control for the proposal queue.
//!
//! A request that cannot be served soon is shed at once, and not after a long wait. Only commands that
//! [begin](holdfast_ledger::command::Properties::begins) something new are shed. Buyers who hold a lock can
//! still pay for it or release it, because a part of the room is kept for them.
//!
//! A long wait alone is no overload. Proposals also wait for the next leader, and then one entry carries them all. So a
//! node is overloaded only if one entry was not enough for them. A leader does not check this for forwarded proposals,
//! because the node that forwards them has done so.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::batch::Group;
use crate::response::Unavailable;

/// Limit of the whole queue, in KiB.
const KIB_MAX: usize = 128 << 10;
/// One of this number of parts is kept for commands that begin nothing new.
const KEPT_PART: usize = 4;
/// The node is overloaded if the oldest proposal of the last batch had waited longer than this, and the batch left
/// others in the queue.
const WAIT_MAX: Duration = Duration::from_secs(1);

pub struct AdmissionControl {
    kib: Arc<Semaphore>,
    /// Time that the oldest proposal of the last batch had waited, in milliseconds. 0 if the batch left none in the
    /// queue.
    waited_ms: AtomicU64,
    is_closed: AtomicBool,
}

impl AdmissionControl {
    pub fn new() -> AdmissionControl {
        AdmissionControl {
            kib: Arc::new(Semaphore::new(KIB_MAX)),
            waited_ms: AtomicU64::new(0),
            is_closed: AtomicBool::new(false),
        }
    }

    /// Takes room for a group, which it keeps until the permit is dropped. The queue has `places`, of which some are
    /// `free`.
    pub fn admit(
        &self,
        group: &Group,
        forwarded: bool,
        places: usize,
        free: usize,
    ) -> Result<OwnedSemaphorePermit, Unavailable> {
        if self.is_closed.load(Ordering::Relaxed) {
            return Err(Unavailable::Stopping);
        }
        let is_full = free <= places / KEPT_PART || self.kib.available_permits() <= KIB_MAX / KEPT_PART;
        if group.begins() && (is_full || (!forwarded && self.is_slow())) {
            return Err(Unavailable::Overloaded);
        }
        let kib = (group.bytes() / 1024 + 1) as u32;
        self.kib.clone().try_acquire_many_owned(kib).map_err(|_| Unavailable::Overloaded)
    }

    /// Records the time that the oldest proposal of a batch had waited, and whether the batch left others in the queue.
    pub fn left_after(&self, waited: Duration, leaves_others: bool) {
        let waited_ms = if leaves_others { waited.as_millis() as u64 } else { 0 };
        self.waited_ms.store(waited_ms, Ordering::Relaxed);
    }

    fn is_slow(&self) -> bool {
        self.waited_ms.load(Ordering::Relaxed) > WAIT_MAX.as_millis() as u64
    }

    /// Takes all room, and resolves when no proposal has any.
    pub async fn closed(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
        if let Ok(everything) = self.kib.acquire_many(KIB_MAX as u32).await {
            everything.forget();
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::command::{Actor, Command, Submitted};
    use holdfast_ledger::id::{OrderId, TicketId};

    use super::*;

    fn group(command: Command) -> Group {
        Group::encode(&[Submitted { actor: Actor::System, idempotency: None, command }])
    }

    #[test]
    fn an_overloaded_node_rejects_orders_and_accepts_payments() {
        let (new, payment) = (
            group(Command::JoinLine { ticket: TicketId::default() }),
            group(Command::BeginPayment { order: OrderId::default(), token: "tok_visa".into() }),
        );
        let room = AdmissionControl::new();
        let takes = |group, free| room.admit(group, false, 100, free).is_ok();
        assert!(takes(&new, 99) && takes(&payment, 99));
        assert!(!takes(&new, 25) && takes(&payment, 25), "the last quarter is kept");

        room.left_after(WAIT_MAX * 2, true);
        assert!(!takes(&new, 99) && takes(&payment, 99), "others have waited too long");
        assert!(room.admit(&new, true, 100, 99).is_ok(), "another node has admitted it");
        assert!(room.admit(&new, true, 100, 25).is_err(), "the last quarter is kept on the leader too");
        room.left_after(WAIT_MAX / 2, true);
        assert!(takes(&new, 99));
        room.left_after(WAIT_MAX * 2, false);
        assert!(takes(&new, 99), "one entry carries all that waited for a leader");
    }

    #[test]
    fn a_short_queue_has_room_for_new_commands() {
        let new = group(Command::JoinLine { ticket: TicketId::default() });
        for places in 1..=4 {
            assert!(AdmissionControl::new().admit(&new, false, places, places).is_ok(), "{places} places");
        }
    }
}
