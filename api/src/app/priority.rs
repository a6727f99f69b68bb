//! Puts buyers who hold tickets before new arrivals, on a node that is short of CPU.
//!
//! The runtime runs its tasks in order. A payment needs a dozen turns on several nodes, and each turn waits behind all
//! requests that are running. So while a payment waits on this node, only a few [arrivals](Arrival) run at a time. The
//! others wait here, where they cost no CPU and delay nobody else. Nothing is rejected here: they count as in flight,
//! so [load shedding](super::arrivals) bounds their number. It also bounds how long orders wait.
//!
//! The more payments wait, the fewer new orders run. Otherwise buyers would get locks faster than their payments
//! complete, and the queue would form behind the payment form instead of in front of it.
//!
//! A lock on the pages takes milliseconds, so new reads wait for its end, up to a short limit.
//!
//! If the CPU is not the bottleneck, requests are short and the limits are rarely reached.

use std::pin::pin;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, Semaphore, SemaphorePermit, watch};
use tokio::time::{Instant, timeout};

use super::arrivals::Arrival;

/// Pages and streams that run at a time, for each core. They mostly compute.
const READS_PER_CORE: usize = 4;
/// Writes that run at a time, for each core. They mostly wait for the log.
const WRITES_PER_CORE: usize = 32;
/// A request that takes longer gives up its slot and continues, so that a few slow ones cannot block the others. A
/// client decides how long a write takes to arrive, so its lease is short.
const READ_LEASE: Duration = Duration::from_secs(1);
const WRITE_LEASE: Duration = Duration::from_millis(100);
/// With more reads in flight, they are limited even without a payment. Otherwise the first payments of an on-sale would
/// wait behind all pages that arrived before them.
const READS_UNLIMITED_MAX: usize = 128;
/// The longest time for which a read waits for locks. If they follow each other without a break, its slot limits it.
const GIVE_WAY_MAX: Duration = Duration::from_millis(10);
/// The mean duration of a turn follows about this many of the last ones.
const TURNS_AVERAGED: u64 = 16;

/// The payments and locks that wait on one node, and the slots of its arrivals.
pub struct Priority {
    cores: usize,
    payments: AtomicUsize,
    /// Each lock in progress is a receiver. No value is ever sent.
    locks: watch::Sender<()>,
    reads: Lane,
    writes: Lane,
}

struct Lane {
    /// Held by the first request in the queue, so that each computes its number of slots when its turn has come.
    turn: Mutex<()>,
    slots: Semaphore,
    lease: Duration,
    /// Requests that run or wait for a slot.
    in_flight: AtomicUsize,
    /// Requests that wait for a slot.
    queued: AtomicUsize,
    /// How long the first request in the queue waits for its slots, as a moving average. Only that request writes it.
    turn_us: AtomicU64,
}

/// Counts something until it is dropped.
struct Counted<'a>(&'a AtomicUsize);

/// A buyer who waits for the decision about their payment, until this is dropped.
pub struct WaitingPayment<'a> {
    _counted: Counted<'a>,
}

/// A buyer whose lock is in progress, until this is dropped.
pub struct WaitingLock {
    _counted: watch::Receiver<()>,
}

impl Default for Priority {
    fn default() -> Priority {
        let cores = if cfg!(madsim) { 1 } else { std::thread::available_parallelism().map_or(1, usize::from) };
        let lane = |per_core, lease| Lane {
            turn: Mutex::new(()),
            slots: Semaphore::new(cores * per_core),
            lease,
            in_flight: 0.into(),
            queued: 0.into(),
            turn_us: 0.into(),
        };
        Priority {
            cores,
            payments: 0.into(),
            locks: watch::Sender::new(()),
            reads: lane(READS_PER_CORE, READ_LEASE),
            writes: lane(WRITES_PER_CORE, WRITE_LEASE),
        }
    }
}

impl Priority {
    /// Returns the number of cores that this process may use.
    pub fn cores(&self) -> usize {
        self.cores
    }

    /// Records that a buyer waits for their payment.
    pub fn payment(&self) -> WaitingPayment<'_> {
        WaitingPayment { _counted: Counted::new(&self.payments) }
    }

    /// Records that a buyer's lock is in progress.
    pub fn lock(&self) -> WaitingLock {
        WaitingLock { _counted: self.locks.subscribe() }
    }

    /// Returns whether a request of this kind needs a slot now.
    pub fn is_limited(&self, arrival: Arrival) -> bool {
        self.payments.load(Ordering::Relaxed) > 0
            || arrival != Arrival::Begin && (!self.locks.is_closed() || self.in_flight(arrival) >= READS_UNLIMITED_MAX)
    }

    /// Returns the number of requests that run or wait in the lane of this kind.
    pub fn in_flight(&self, arrival: Arrival) -> usize {
        self.lane(arrival).in_flight.load(Ordering::Relaxed)
    }

    /// Returns how long a new order is expected to wait for its slot.
    pub fn order_wait(&self) -> Duration {
        let queued = self.writes.queued.load(Ordering::Relaxed) as u64;
        Duration::from_micros(queued * self.writes.turn_us.load(Ordering::Relaxed))
    }

    /// Waits for a slot, in the order of arrival. A write takes one more for every waiting payment per core, so that
    /// in the end only one write per core runs.
    pub async fn slot(&self, arrival: Arrival) -> SemaphorePermit<'_> {
        let lane = self.lane(arrival);
        let _queued = Counted::new(&lane.queued);
        let _turn = lane.turn.lock().await;
        let began = Instant::now();
        let slots = match arrival {
            Arrival::Stream | Arrival::Look => 1,
            Arrival::Begin => (1 + self.payments.load(Ordering::Relaxed) / self.cores).min(WRITES_PER_CORE),
        };
        let permit = lane.slots.acquire_many(slots as u32).await.expect("the slots are never closed");
        // No turn takes longer than a lease, unless the process was halted.
        let turn_us = began.elapsed().min(lane.lease).as_micros() as u64;
        let earlier_us = lane.turn_us.load(Ordering::Relaxed) * (TURNS_AVERAGED - 1);
        lane.turn_us.store((earlier_us + turn_us) / TURNS_AVERAGED, Ordering::Relaxed);
        permit
    }

    /// Runs the request of an arrival, after waiting for a slot if it `needs_slot`.
    pub async fn run<F: Future>(&self, arrival: Arrival, needs_slot: bool, request: F) -> F::Output {
        let lane = self.lane(arrival);
        let _counted = Counted::new(&lane.in_flight);
        let mut request = pin!(request);
        if needs_slot {
            if arrival != Arrival::Begin && !self.locks.is_closed() {
                let _ = timeout(GIVE_WAY_MAX, self.locks.closed()).await;
            }
            let _slot = self.slot(arrival).await;
            if let Ok(response) = timeout(lane.lease, &mut request).await {
                return response;
            }
        }
        request.await
    }

    fn lane(&self, arrival: Arrival) -> &Lane {
        match arrival {
            Arrival::Stream | Arrival::Look => &self.reads,
            Arrival::Begin => &self.writes,
        }
    }
}

impl Counted<'_> {
    fn new(count: &AtomicUsize) -> Counted<'_> {
        count.fetch_add(1, Ordering::Relaxed);
        Counted(count)
    }
}

impl Drop for Counted<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}
