//! CPU-heavy work, such as hashing a password, parsing a file or decoding a picture.
//!
//! It runs off the threads that serve requests, a few jobs at a time. The queue is bounded, and so are one account's and
//! one address's shares of it. A job that does not fit is rejected immediately.
//!
//! An address has one job at a time in the running order, so addresses take turns. A job's time is charged to its
//! address, whose budget is checked before the job begins.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_ledger::id::UserId;
use tokio::sync::{OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep_until};

use super::fair_share::Work;
use super::metering::Meter;
use crate::wire::error::ApiError;

/// One address may fill this fraction of a queue.
const ADDRESS_DIVISOR: usize = 4;
/// An address's next job waits for this fraction of the last one's time, in which others' short jobs run in a row.
const REST_DIVISOR: u32 = 10;

/// The size of a pool.
#[derive(Debug, Clone, Copy)]
pub struct PoolLimits {
    /// Jobs that run at the same time. Each takes a core.
    pub running_max: usize,
    /// Jobs that run or wait.
    pub queued_max: usize,
    /// Jobs of one account that run or wait.
    pub queued_per_user_max: usize,
    /// The share of an address that the jobs are charged to.
    pub work: Work,
    /// The message of the 503 for a full queue.
    pub full: &'static str,
}

impl PoolLimits {
    /// For uploads and exports. One runs at a time, so that a node with two cores keeps one for buyers.
    pub const FILES: PoolLimits = PoolLimits {
        running_max: 1,
        queued_max: 16,
        queued_per_user_max: 4,
        work: Work::Bulk,
        full: "16 files are being processed or waiting, which is this node's limit; nothing was done",
    };
}

/// Runs jobs on blocking threads, within [`PoolLimits`].
pub struct WorkerPool {
    limits: PoolLimits,
    running: Arc<Semaphore>,
    queued: Arc<Mutex<Queued>>,
}

/// The jobs that run or wait.
#[derive(Default)]
struct Queued {
    total: usize,
    by_user: BTreeMap<UserId, usize>,
    by_address: BTreeMap<[u8; 8], (usize, AddressTurn)>,
}

/// Held by the one job of an address that runs or is next to. It has the time at which the following one may begin.
type AddressTurn = Arc<tokio::sync::Mutex<Instant>>;

/// A job's share of the queue, until this is dropped.
struct Slot {
    queued: Arc<Mutex<Queued>>,
    user: Option<UserId>,
    address: Option<([u8; 8], AddressTurn)>,
}

impl WorkerPool {
    pub fn new(limits: PoolLimits) -> WorkerPool {
        WorkerPool { limits, running: Arc::new(Semaphore::new(limits.running_max)), queued: Arc::default() }
    }

    /// Runs `job` for `user`, or for a visitor who is not signed in.
    ///
    /// Returns 503 `overloaded` if the queue is full, and 429 if the share of the user or of their address is, or if the
    /// address has used up its budget. A job that panics, as a decoder may on hostile input, fails only its own request.
    pub async fn run<T: Send + 'static>(
        &self,
        user: Option<UserId>,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let running = self.begin(user).await?;
        // The job keeps its permits until it ends, even if its client has disconnected.
        let job = move || {
            let _running = running;
            job()
        };
        off_thread(job).await.ok_or_else(ApiError::internal)
    }

    /// Waits until a job of the running request may begin.
    async fn begin(&self, user: Option<UserId>) -> Result<Running, ApiError> {
        let (meter, work) = (Meter::current(), self.limits.work);
        let slot = self.enqueue(user, meter.as_ref().map(|meter| meter.client.network))?;
        let mut charged = None;
        if let (Some(meter), Some((_, turn))) = (meter, slot.address.clone()) {
            let turn = turn.lock_owned().await;
            if Instant::now() < *turn {
                sleep_until(*turn).await;
            }
            meter.check()?;
            if work == Work::Bulk {
                meter.bulk_turn().await?;
            }
            charged = Some((meter, turn));
        }
        let permit = self.running.clone().acquire_owned().await.expect("the semaphore is never closed");
        Ok(Running { charged, work, began: Instant::now(), _slot: slot, _permit: permit })
    }

    fn enqueue(&self, user: Option<UserId>, network: Option<[u8; 8]>) -> Result<Slot, ApiError> {
        let mut queued = lock(&self.queued);
        if queued.total >= self.limits.queued_max {
            return Err(ApiError::undone("overloaded", self.limits.full));
        }
        let max = self.limits.queued_per_user_max;
        if user.and_then(|user| queued.by_user.get(&user)).is_some_and(|own| *own >= max) {
            let message = format!("{max} of your requests are being processed, which is the limit for one account");
            return Err(ApiError::over_limit("too_many_jobs", message, 1).member("max", &max));
        }
        let max = self.limits.queued_max.div_ceil(ADDRESS_DIVISOR);
        if network.and_then(|network| queued.by_address.get(&network)).is_some_and(|(own, _)| *own >= max) {
            let message = format!("{max} requests from your network address are being processed, which is its limit");
            return Err(ApiError::over_limit("too_many_jobs", message, 1).member("max", &max));
        }
        queued.total += 1;
        if let Some(user) = user {
            *queued.by_user.entry(user).or_default() += 1;
        }
        let address = network.map(|network| {
            let new = || (0, Arc::new(tokio::sync::Mutex::new(Instant::now())));
            let (own, turn) = queued.by_address.entry(network).or_insert_with(new);
            *own += 1;
            (network, turn.clone())
        });
        Ok(Slot { queued: self.queued.clone(), user, address })
    }
}

/// A job that runs. Its time is charged when this is dropped.
struct Running {
    charged: Option<(Meter, OwnedMutexGuard<Instant>)>,
    work: Work,
    began: Instant,
    _slot: Slot,
    _permit: OwnedSemaphorePermit,
}

impl Drop for Running {
    fn drop(&mut self) {
        let Some((meter, turn)) = &mut self.charged else { return };
        let cost = self.began.elapsed();
        meter.charge(self.work, cost);
        **turn = Instant::now() + cost / REST_DIVISOR;
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut queued = lock(&self.queued);
        queued.total -= 1;
        if let Some((network, _)) = &self.address {
            let (own, _) = queued.by_address.get_mut(network).expect("an address with a slot is counted");
            *own -= 1;
            if *own == 0 {
                queued.by_address.remove(network);
            }
        }
        let Some(user) = self.user else { return };
        let own = queued.by_user.get_mut(&user).expect("a user with a slot is counted");
        *own -= 1;
        if *own == 0 {
            queued.by_user.remove(&user);
        }
    }
}

fn lock(queued: &Mutex<Queued>) -> MutexGuard<'_, Queued> {
    queued.lock().expect("nothing panics while it holds the queue")
}

/// Returns `None` if the job panicked.
#[cfg(not(madsim))]
async fn off_thread<T: Send + 'static>(job: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    tokio::task::spawn_blocking(job).await.ok()
}

/// Runs `job` inline: the simulator has no other threads.
#[cfg(madsim)]
async fn off_thread<T: Send + 'static>(job: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    Some(job())
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use futures_util::FutureExt;
    use futures_util::future::join_all;
    use holdfast_ledger::id::Id;

    use super::*;
    use crate::app::metering::tests::meter;

    const SMALL: PoolLimits =
        PoolLimits { running_max: 1, queued_max: 3, queued_per_user_max: 2, work: Work::Bulk, full: "Full" };

    #[tokio::test]
    async fn a_full_queue_rejects_at_once_and_one_user_cannot_fill_it() {
        let pool = WorkerPool::new(SMALL);
        let [ann, bob, cy] = [1, 2, 3].map(|index| Some(UserId(Id::mint(0, index, 0))));
        let (release, released) = mpsc::channel::<()>();
        let mut running = Box::pin(pool.run(ann, move || released.recv().is_ok()));
        let mut second = Box::pin(pool.run(ann, || true));
        let mut third = Box::pin(pool.run(bob, || true));
        let rejection = |user| pool.run(user, || ()).now_or_never().unwrap().unwrap_err().first().code;

        assert!((&mut running).now_or_never().is_none() && (&mut second).now_or_never().is_none());
        assert_eq!(rejection(ann), "too_many_jobs");
        assert!((&mut third).now_or_never().is_none(), "it waits for the one that runs");
        assert_eq!(rejection(cy), "overloaded");

        release.send(()).unwrap();
        assert!(running.await.unwrap() && second.await.unwrap() && third.await.unwrap());
        assert!(lock(&pool.queued).by_user.is_empty());
    }

    #[tokio::test]
    async fn an_address_has_a_share_of_the_queue_and_takes_turns_with_others() {
        let pool = WorkerPool::new(PoolLimits::FILES);
        let (greedy, other) = (meter("192.0.2.1", 20_000), meter("198.51.100.1", 20_000));
        let ((release, released), order) = (mpsc::channel::<()>(), Arc::new(Mutex::new(String::new())));
        let job = |name: char| {
            let order = order.clone();
            move || order.lock().unwrap().push(name)
        };
        let mut first = Box::pin(greedy.run(false, pool.run(None, move || released.recv().is_ok())));
        assert!((&mut first).now_or_never().is_none());
        let jobs = [(&greedy, 'g'), (&greedy, 'g'), (&greedy, 'g'), (&greedy, 'g'), (&other, 'o')];
        let mut waiting = Box::pin(join_all(jobs.map(|(meter, name)| meter.run(false, pool.run(None, job(name))))));
        assert!((&mut waiting).now_or_never().is_none());
        release.send(()).unwrap();
        let errors = waiting.await.into_iter().map(|result| result.unwrap().err().map(|error| error.first().code));
        assert_eq!(errors.collect::<Vec<_>>(), [None, None, None, Some("too_many_jobs"), None]);
        assert_eq!(*order.lock().unwrap(), "oggg");
        assert!(lock(&pool.queued).by_address.is_empty());
    }

    #[tokio::test]
    async fn a_job_does_not_begin_once_earlier_ones_have_used_up_the_budget() {
        let (pool, meter) = (WorkerPool::new(PoolLimits::FILES), meter("192.0.2.1", 200));
        let job = || meter.run(false, pool.run(None, || std::thread::sleep(Duration::from_millis(200))));
        let (first, second) = tokio::join!(job(), job());
        assert!(first.unwrap().is_ok());
        assert_eq!(second.unwrap().unwrap_err().first().code, "rate_limited");
    }

    #[tokio::test]
    async fn a_panic_fails_only_its_own_job() {
        let pool = WorkerPool::new(SMALL);
        let failed: Result<(), _> = pool.run(None, || panic!("a decoder's bug")).await;
        assert_eq!(failed.unwrap_err().first().code, "internal_error");
        assert_eq!(pool.run(None, || 7).await.unwrap(), 7);
    }
}
