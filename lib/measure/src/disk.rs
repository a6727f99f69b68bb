//! The disk's baseline for a throughput figure: one 8 kB write and one fdatasync, again and again.

use std::fs::File;
use std::io::{self, Seek, SeekFrom, Write};
use std::path::Path;
use std::time::{Duration, Instant};

const BLOCK_BYTES: usize = 8 << 10;
/// After this number of blocks, 64 MiB, the file is overwritten from its start.
const BLOCKS: usize = 8_192;

/// The speed of a disk's synced writes.
#[derive(Debug, Clone, Copy)]
pub struct Syncs {
    pub per_second: f64,
    /// The median time of one, in microseconds; at least 1.
    pub median_us: u64,
}

/// Writes and syncs in `dir` for `duration`, at least once.
pub fn probe(dir: &Path, duration: Duration) -> io::Result<Syncs> {
    let path = dir.join(format!("fdatasync-{}", std::process::id()));
    let result = write_and_sync(&path, duration);
    let _ = std::fs::remove_file(&path);
    result
}

fn write_and_sync(path: &Path, duration: Duration) -> io::Result<Syncs> {
    let mut file = File::options().create_new(true).write(true).open(path)?;
    let block = [0x5a; BLOCK_BYTES];
    let mut times_us = Vec::new();
    let started = Instant::now();
    while times_us.is_empty() || started.elapsed() < duration {
        if times_us.len().is_multiple_of(BLOCKS) {
            file.seek(SeekFrom::Start(0))?;
        }
        let began = Instant::now();
        file.write_all(&block)?;
        file.sync_data()?;
        times_us.push(began.elapsed().as_micros() as u64);
    }
    let per_second = times_us.len() as f64 / started.elapsed().as_secs_f64();
    times_us.sort_unstable();
    Ok(Syncs { per_second, median_us: times_us[times_us.len() / 2].max(1) })
}
