//! Lets the visitors of one read round share one result.
//!
//! Each visitor first waits for their own read index, and then joins a read that has not begun. That read sees a state
//! which is new enough for all who have joined, so their pages stay linearizable. Nothing is kept afterwards.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use holdfast_api::for_pages::reads;
use tokio::sync::OnceCell;

use super::visit::Visit;
use crate::client::api::ApiResponse;
use crate::client::error::PageError;

type Outcome<T> = OnceCell<Arc<T>>;

/// The reads that have not begun, by their keys. There are no more than pages in progress.
struct Joinable<T>(Mutex<BTreeMap<String, Weak<Outcome<T>>>>);

impl<T> Default for Joinable<T> {
    fn default() -> Joinable<T> {
        Joinable(Mutex::default())
    }
}

impl<T> Joinable<T> {
    fn reads(&self) -> MutexGuard<'_, BTreeMap<String, Weak<Outcome<T>>>> {
        self.0.lock().expect("no panic while the reads are locked")
    }

    fn join(&self, key: &str) -> Arc<Outcome<T>> {
        let mut reads = self.reads();
        if let Some(outcome) = reads.get(key).and_then(Weak::upgrade) {
            return outcome;
        }
        reads.retain(|_, outcome| outcome.strong_count() > 0);
        let outcome = Arc::new(OnceCell::new());
        reads.insert(key.into(), Arc::downgrade(&outcome));
        outcome
    }

    /// Returns the result of the first `read` of those who have joined. If that fails or is dropped, the next one runs.
    async fn get(&self, key: &str, read: impl Future<Output = Result<T, PageError>>) -> Result<Arc<T>, PageError> {
        let outcome = self.join(key);
        let first = async {
            // The other visitors of this round are ready to run, and join meanwhile.
            tokio::task::yield_now().await;
            self.reads().retain(|_, other| other.as_ptr() != Arc::as_ptr(&outcome));
            read.await.map(Arc::new)
        };
        outcome.get_or_try_init(|| first).await.cloned()
    }
}

impl Visit {
    /// Waits for the page's read index, and returns the log index of this node's state. `None` if the page shares no
    /// reads: it responds to a form, which must not wait for others, or the cluster is unavailable.
    pub async fn sharing_index(&self) -> Option<u64> {
        if self.method.is_safe() && !self.api.is_paused() { reads::catch_up(&self.pages.app).await } else { None }
    }

    /// Returns the result of `read`, or of another visitor's read with the same type and key. It must use the
    /// [public client](Visit::public_api), and return no translated text.
    pub async fn shared<T: Send + Sync + 'static>(
        &self,
        key: &str,
        read: impl Future<Output = Result<T, PageError>>,
    ) -> Result<Arc<T>, PageError> {
        let read = Box::pin(read);
        match self.sharing_index().await {
            Some(_) => self.pages.cache::<Joinable<T>>().get(key, read).await,
            None => read.await.map(Arc::new),
        }
    }

    /// Returns the response that an anonymous client gets for `path`.
    pub async fn shared_response(&self, path: &str) -> Result<Arc<ApiResponse>, PageError> {
        self.shared(path, self.public_api().get(path).uncounted().send()).await
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use futures_util::future::join3;
    use futures_util::poll;

    use super::*;

    #[tokio::test]
    async fn nobody_joins_a_read_that_has_begun() {
        let reads = Joinable::default();
        let mut begun = Box::pin(reads.get("show", pending()));
        let mut joined = Box::pin(reads.get("show", ready(Ok(1))));
        assert!(poll!(&mut begun).is_pending() && poll!(&mut joined).is_pending() && poll!(&mut begun).is_pending());
        assert_eq!(*reads.get("show", ready(Ok(2))).await.unwrap(), 2);
        drop(begun);
        assert_eq!(*joined.await.unwrap(), 1, "another visitor replaces one who has left");
        assert!(reads.reads().is_empty());
    }

    #[tokio::test]
    async fn a_result_is_shared_and_an_error_is_not() {
        let reads = Joinable::default();
        let get = |result| reads.get("show", ready(result));
        let (first, second, third) = join3(get(Err(PageError::no_page())), get(Ok(2)), get(Ok(3))).await;
        assert!(first.is_err());
        assert_eq!([*second.unwrap(), *third.unwrap()], [2, 2]);
    }
}
