//! CPU-heavy work, such as hashing a password, parsing a file or decoding a picture.
//!
//! It runs off the threads that serve requests, a few jobs at a time. The queue is bounded, and so is one account's
//! share of it. A job that does not fit is rejected immediately.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_ledger::id::UserId;
use tokio::sync::Semaphore;

use crate::wire::error::ApiError;

/// The size of a pool.
#[derive(Debug, Clone, Copy)]
pub struct PoolLimits {
    /// Jobs that run at the same time. Each takes a core.
    pub running_max: usize,
    /// Jobs that run or wait.
    pub queued_max: usize,
    /// Jobs of one account that run or wait.
    pub queued_per_user_max: usize,
    /// The message of the 503 for a full queue.
    pub full: &'static str,
}

impl PoolLimits {
    /// For uploads and exports. One runs at a time, so that a node with two cores keeps one for buyers.
    pub const FILES: PoolLimits = PoolLimits {
        running_max: 1,
        queued_max: 16,
        queued_per_user_max: 4,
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
}

/// A job's share of the queue, until this is dropped.
struct Slot {
    queued: Arc<Mutex<Queued>>,
    user: Option<UserId>,
}

impl WorkerPool {
    pub fn new(limits: PoolLimits) -> WorkerPool {
        WorkerPool { limits, running: Arc::new(Semaphore::new(limits.running_max)), queued: Arc::default() }
    }

    /// Runs `job` for `user`, or for a visitor who is not signed in.
    ///
    /// Returns 503 `overloaded` if the queue is full, and 429 `too_many_jobs` if the user's share is. A job that
    /// panics, as a decoder may on hostile input, fails only its own request.
    pub async fn run<T: Send + 'static>(
        &self,
        user: Option<UserId>,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let slot = self.enqueue(user)?;
        let running = self.running.clone().acquire_owned().await.expect("the semaphore is never closed");
        // The job keeps its permits until it ends, even if its client has disconnected.
        let job = move || {
            let _permits = (slot, running);
            job()
        };
        off_thread(job).await.ok_or_else(ApiError::internal)
    }

    fn enqueue(&self, user: Option<UserId>) -> Result<Slot, ApiError> {
        let mut queued = lock(&self.queued);
        if queued.total >= self.limits.queued_max {
            return Err(ApiError::undone("overloaded", self.limits.full));
        }
        if let Some(user) = user {
            let (own, max) = (queued.by_user.entry(user).or_default(), self.limits.queued_per_user_max);
            if *own >= max {
                let message = format!("{max} of your requests are being processed, which is the limit for one account");
                return Err(ApiError::over_limit("too_many_jobs", message, 1).member("max", &max));
            }
            *own += 1;
        }
        queued.total += 1;
        Ok(Slot { queued: self.queued.clone(), user })
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut queued = lock(&self.queued);
        queued.total -= 1;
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

    use futures_util::FutureExt;
    use holdfast_ledger::id::Id;

    use super::*;

    const SMALL: PoolLimits = PoolLimits { running_max: 1, queued_max: 3, queued_per_user_max: 2, full: "Full" };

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
    async fn a_panic_fails_only_its_own_job() {
        let pool = WorkerPool::new(SMALL);
        let failed: Result<(), _> = pool.run(None, || panic!("a decoder's bug")).await;
        assert_eq!(failed.unwrap_err().first().code, "internal_error");
        assert_eq!(pool.run(None, || 7).await.unwrap(), 7);
    }
}
