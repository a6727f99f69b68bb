//! The sizes of the storage's caches and write buffers, as metrics.
//!
//! Each has a fixed limit, and fills slowly at a low load. Without these figures, that looks like a leak.

/// Records the current size of a cache or a write buffer.
pub(crate) fn report(cache: &'static str, bytes: usize) {
    metrics::gauge!("holdfast_cache_bytes", "cache" => cache).set(bytes as f64);
}
