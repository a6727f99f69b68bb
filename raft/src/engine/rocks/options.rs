//! The tuning of RocksDB for the log and for the state.

use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, DBRecoveryMode, LruCacheOptions, Options,
};

use crate::caches::CacheBudget;
use crate::engine::Purpose;

/// The limits of all databases of a data directory together.
#[derive(Debug, Clone, Copy, Default)]
pub struct EngineLimits {
    /// The number of open files. `None`: no limit.
    pub files_max: Option<u64>,
    /// Scales the sizes of caches and write buffers below.
    pub caches: CacheBudget,
}

/// Memory for blocks read from the state, in bytes.
const STATE_CACHE_BYTES: usize = 128 << 20;
/// Memory for blocks read from the log, which is rarely read, in bytes.
const LOG_CACHE_BYTES: usize = 8 << 20;
/// Binary logarithm of the number of shards in a cache. Each shard has its own lock. A small shard could not keep a
/// large block.
const CACHE_SHARD_BITS: i32 = 2;
/// Size of a write buffer of the log, in bytes. There are at most two.
const LOG_BUFFER_BYTES: usize = 32 << 20;
/// Size of a write buffer of the state, in bytes. A crash loses at most this much, which is applied again from Raft's
/// log.
const STATE_BUFFER_BYTES: usize = 64 << 20;
const BLOOM_BITS_PER_KEY: f64 = 10.0;
/// The part of a write buffer of the state that its filter takes.
const BUFFER_BLOOM_SHARE: f64 = 0.02;
/// Size limit of each of the two files that keep RocksDB's own messages, in bytes.
const MESSAGES_BYTES_MAX: usize = 1 << 20;
/// Number of files of the write-ahead log that are kept for reuse.
const RECYCLED_FILES: usize = 2;
/// A file of the state is compacted if this many of so many consecutive keys are deleted. Searches pass each of them.
const DELETED_KEYS: usize = 4_096;
const DELETED_AMONG: usize = 8_192;

/// Sets the options of the table files. Indexes and filters are partitioned, and the parts are read and cached like any
/// other block. Those of a large file would otherwise be blocks of megabytes, which push each other out of the cache.
/// They count against the cache, because memory would otherwise grow with the database.
fn table_options(purpose: Purpose, caches: CacheBudget) -> BlockBasedOptions {
    let mut cache = LruCacheOptions::default();
    cache.set_num_shard_bits(CACHE_SHARD_BITS);
    cache.set_capacity(caches.scale(match purpose {
        Purpose::Log => LOG_CACHE_BYTES,
        Purpose::State => STATE_CACHE_BYTES,
    }));
    let mut table = BlockBasedOptions::default();
    table.set_block_cache(&Cache::new_lru_cache_opts(&cache));
    table.set_bloom_filter(BLOOM_BITS_PER_KEY, false);
    table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    table.set_partition_filters(true);
    table.set_cache_index_and_filter_blocks(true);
    table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    table.set_pin_top_level_index_and_filter(true);
    table
}

pub fn options(purpose: Purpose, EngineLimits { files_max, caches }: EngineLimits) -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_block_based_table_factory(&table_options(purpose, caches));
    options.set_compression_type(DBCompressionType::Lz4);
    // The threads of these jobs keep their priority. RocksDB can only give them the lowest one. On a busy machine,
    // compactions would then fall behind until writes wait for them.
    options.set_max_background_jobs(2);
    options.set_bytes_per_sync(1 << 20);
    options.set_keep_log_file_num(2);
    options.set_max_log_file_size(MESSAGES_BYTES_MAX);
    match purpose {
        Purpose::Log => {
            options.set_write_buffer_size(caches.scale(LOG_BUFFER_BYTES));
            options.set_max_total_wal_size(4 * LOG_BUFFER_BYTES as u64);
            // A recycled file has its full length already, so a sync of it is one write. A sync of a growing file is
            // several.
            options.set_recycle_log_file_num(RECYCLED_FILES);
        }
        Purpose::State => {
            options.set_write_buffer_size(caches.scale(STATE_BUFFER_BYTES));
            // Most rows that are looked up are in a file, or nowhere.
            options.set_memtable_whole_key_filtering(true);
            options.set_memtable_prefix_bloom_ratio(BUFFER_BLOOM_SHARE);
            options.add_compact_on_deletion_collector_factory(DELETED_AMONG, DELETED_KEYS, 0.0);
        }
    }
    if let Some(files_max) = files_max {
        // The log has few files, because it is purged.
        let share = if purpose == Purpose::Log { files_max / 4 } else { files_max / 4 * 3 };
        options.set_max_open_files(i32::try_from(share).unwrap_or(i32::MAX));
    }
    // A crash leaves a torn tail. A write-ahead log that is missing as a whole is corruption.
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_track_and_verify_wals_in_manifest(true);
    options
}
