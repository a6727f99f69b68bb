//! The limits of the storage's caches and write buffers, and their sizes as metrics.
//!
//! Each fills slowly at a low load. Without the metrics, that looks like a leak.

/// The memory of all caches and write buffers of a node together, in MiB. Each gets a fixed share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheBudget(pub u32);

impl CacheBudget {
    pub const DEFAULT: CacheBudget = CacheBudget(520);

    /// Returns the limit of a cache that has `default_bytes` under the default budget.
    pub(crate) fn scale(self, default_bytes: usize) -> usize {
        (default_bytes as u64 * u64::from(self.0) / u64::from(CacheBudget::DEFAULT.0)) as usize
    }
}

impl Default for CacheBudget {
    fn default() -> CacheBudget {
        CacheBudget::DEFAULT
    }
}

/// Records the current size of a cache or a write buffer.
pub(crate) fn report(cache: &'static str, bytes: usize) {
    metrics::gauge!("holdfast_cache_bytes", "cache" => cache).set(bytes as f64);
}

/// Estimates the memory of a shared buffer of `length` bytes: the allocator rounds it up by an eighth on average, and
/// its reference count is another allocation.
pub(crate) fn buffer_bytes(length: usize) -> usize {
    (length + length / 8).next_multiple_of(16) + 32
}
