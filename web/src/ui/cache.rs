//! A cache for a value that is the same for all visitors and expensive to read. A node refreshes it periodically,
//! however many visitors there are.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::client::error::PageError;

/// The usual minimum lifetime of a value.
const LIFETIME_MIN: Duration = Duration::from_secs(1);
/// A value lives this many times as long as it took to read, so reading takes a bounded share of the time.
const LIFETIME_PER_READ: u32 = 20;

/// The latest value, and when it expires.
pub struct Cached<T>(Mutex<Option<(Instant, Arc<T>)>>);

impl<T> Default for Cached<T> {
    fn default() -> Cached<T> {
        Cached(Mutex::new(None))
    }
}

impl<T> Cached<T> {
    /// Returns the value. If it has expired, `read` gets it and returns the next one. Concurrent callers share that read.
    pub async fn get<F>(&self, read: impl FnOnce(Option<Arc<T>>) -> F) -> Result<Arc<T>, PageError>
    where
        F: Future<Output = Result<T, PageError>>,
    {
        self.get_for(LIFETIME_MIN, read).await
    }

    /// Like [`Cached::get`], for a value that lives at least `lifetime_min`.
    pub async fn get_for<F>(
        &self,
        lifetime_min: Duration,
        read: impl FnOnce(Option<Arc<T>>) -> F,
    ) -> Result<Arc<T>, PageError>
    where
        F: Future<Output = Result<T, PageError>>,
    {
        let mut latest = self.0.lock().await;
        let started = Instant::now();
        if let Some((_, value)) = latest.as_ref().filter(|(expires, _)| started < *expires) {
            return Ok(value.clone());
        }
        let value = Arc::new(read(latest.as_ref().map(|(_, value)| value.clone())).await?);
        let lifetime = lifetime_min.max(started.elapsed() * LIFETIME_PER_READ);
        *latest = Some((Instant::now() + lifetime, value.clone()));
        Ok(value)
    }

    /// Invalidates the value, after a change through this node.
    pub async fn expire(&self) {
        if let Some((expires, _)) = self.0.lock().await.as_mut() {
            *expires = Instant::now();
        }
    }

    /// Returns the value if it has not expired, without reading one.
    pub fn current(&self) -> Option<Arc<T>> {
        self.0
            .try_lock()
            .ok()?
            .as_ref()
            .filter(|(expires, _)| Instant::now() < *expires)
            .map(|(_, value)| value.clone())
    }

    /// Returns the latest value without reading one; `None` while one is being read.
    pub fn peek(&self) -> Option<Arc<T>> {
        self.0.try_lock().ok()?.as_ref().map(|(_, value)| value.clone())
    }

    /// Returns whether it has no current value, and nobody is reading one.
    pub fn is_expired(&self) -> bool {
        self.0.try_lock().is_ok_and(|latest| latest.as_ref().is_none_or(|(expires, _)| *expires <= Instant::now()))
    }
}

/// At most `MAX` cached values by key, the oldest first.
pub struct KeyedCache<T, const MAX: usize>(std::sync::Mutex<VecDeque<(String, Arc<Cached<T>>)>>);

impl<T, const MAX: usize> Default for KeyedCache<T, MAX> {
    fn default() -> Self {
        KeyedCache(std::sync::Mutex::default())
    }
}

impl<T, const MAX: usize> KeyedCache<T, MAX> {
    /// Returns the entry of a key, which is added if there is none. Expired entries of other keys are dropped.
    pub fn entry(&self, key: &str) -> Arc<Cached<T>> {
        let mut entries = self.0.lock().expect("no panic while the cache is locked");
        entries.retain(|(other, value)| other == key || !value.is_expired());
        if let Some((_, value)) = entries.iter().find(|(other, _)| other == key) {
            return value.clone();
        }
        if entries.len() == MAX {
            entries.pop_front();
        }
        let value = Arc::<Cached<T>>::default();
        entries.push_back((key.to_string(), value.clone()));
        value
    }

    /// Returns the latest value of a key without reading one.
    pub fn peek(&self, key: &str) -> Option<Arc<T>> {
        let entries = self.0.lock().expect("no panic while the cache is locked");
        entries.iter().find(|(other, _)| other == key)?.1.peek()
    }
}
