//! Limits the concurrent connections, and decides which email gets the next one.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore};

/// How long a place stays unused after the server has rejected its connection.
const WITHHELD: Duration = Duration::from_secs(60);

pub(super) struct Places {
    free: Arc<Semaphore>,
    used: AtomicUsize,
    /// Of the emails that can wait, only one at a time queues for a place.
    patient: Mutex<()>,
}

pub(super) struct Place<'a> {
    used: &'a AtomicUsize,
    /// `None` once it no longer counts as used.
    permit: Option<OwnedSemaphorePermit>,
}

impl Places {
    pub(super) fn new(count: u16) -> Places {
        Places { free: Arc::new(Semaphore::new(count.into())), used: AtomicUsize::new(0), patient: Mutex::default() }
    }

    pub(super) async fn take(&self, can_wait: bool) -> Place<'_> {
        let _turn = if can_wait { Some(self.patient.lock().await) } else { None };
        let permit = self.free.clone().acquire_owned().await.expect("the places are never closed");
        self.used.fetch_add(1, Ordering::Relaxed);
        Place { used: &self.used, permit: Some(permit) }
    }
}

impl Place<'_> {
    /// Keeps the place unused for a while. Returns `false` if no other is in use, so that their number is not the cause.
    pub(super) fn withhold(mut self) -> bool {
        let (permit, has_others) = (self.permit.take(), self.used.fetch_sub(1, Ordering::Relaxed) > 1);
        if has_others {
            tokio::spawn(async move {
                tokio::time::sleep(WITHHELD).await;
                drop(permit);
            });
        }
        has_others
    }
}

impl Drop for Place<'_> {
    fn drop(&mut self) {
        if self.permit.is_some() {
            self.used.fetch_sub(1, Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_buyers_email_overtakes_all_sellers_emails_but_one() {
        let (places, started) = (Places::new(1), Instant::now());
        let send = async |can_wait| {
            let _place = places.take(can_wait).await;
            sleep(Duration::from_secs(1)).await;
            started.elapsed().as_secs()
        };
        assert_eq!(futures_util::future::join_all([true, true, true, true, false].map(send)).await, [1, 2, 4, 5, 3]);
    }

    #[tokio::test(start_paused = true)]
    async fn all_places_but_the_last_can_be_withheld_for_a_while() {
        let (places, started) = (Places::new(2), Instant::now());
        assert_eq!([places.take(false).await, places.take(false).await].map(Place::withhold), [true, false]);
        let _last = places.take(false).await;
        assert_eq!(started.elapsed(), Duration::ZERO);
        places.take(false).await;
        assert_eq!(started.elapsed(), WITHHELD);
    }
}
