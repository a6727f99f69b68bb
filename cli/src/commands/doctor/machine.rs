//! Checks the machine's open files and memory.

use std::fs;

use super::finding::Finding;
use crate::node::open_files::OpenFiles;

const FILES: &str = "open files";
const MEMORY: &str = "memory";
/// With fewer open files, visitors wait for each other in a busy hour.
const FILES_FEW: u64 = 4_096;
/// The memory that a node needs under load, in bytes: caches, write buffers and the hashing of passwords.
const MEMORY_FEW: u64 = 1 << 30;

pub fn check() -> Vec<Finding> {
    [Some(open_files()), memory()].into_iter().flatten().collect()
}

fn open_files() -> Finding {
    let OpenFiles { limit, visitors, .. } = OpenFiles::claim();
    let found = format!("{limit}: {visitors} connections of clients");
    match limit {
        0..FILES_FEW => {
            Finding::warning(FILES, found, "raise the hard limit: LimitNOFILE=65536 in the unit, or ulimit -Hn")
        }
        _ => Finding::good(FILES, found),
    }
}

/// Checks the machine's free memory, or the container's limit if that is less.
fn memory() -> Option<Finding> {
    let machine = fs::read_to_string("/proc/meminfo").ok()?;
    let line = machine.lines().find_map(|line| line.strip_prefix("MemAvailable:"))?;
    let free = line.split_whitespace().next()?.parse::<u64>().ok()? * 1_024;
    let limit = fs::read_to_string("/sys/fs/cgroup/memory.max").ok().and_then(|text| text.trim().parse().ok());
    let bytes = free.min(limit.unwrap_or(u64::MAX));
    let found = format!("{:.1} GiB", bytes as f64 / f64::from(1 << 30));
    Some(match bytes {
        0..MEMORY_FEW => Finding::warning(MEMORY, found, "give the node 1 GiB, or less work: --password-memory-kib"),
        _ => Finding::good(MEMORY, found),
    })
}
