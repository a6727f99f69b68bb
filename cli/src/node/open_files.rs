//! The process's file descriptor limit, and how it is divided between storage and connections.
//!
//! Storage comes first, because a node that cannot open a file of its log stops. Connections get the rest.

use std::time::Duration;

use holdfast_api::server::Limits;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Minimum number of files that storage needs: tables, logs and lists of two databases.
const STORAGE_MIN: u64 = 64;
const STORAGE_MAX: u64 = 1 << 20;
/// Number of files other than those of storage and clients: the process's own, connections to peers and to the broker.
const OTHERS: u64 = 64;
/// Maximum number of connections to the operator listener.
const OPERATORS_MAX: u64 = 512;
/// Minimum number of connections, whatever the limit is.
const CONNECTIONS_MIN: u64 = 16;

/// Shares of the open files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OpenFiles {
    /// The limit of the process.
    pub limit: u64,
    /// The number of files that storage keeps open.
    pub storage: u64,
    /// The number of connections to the public listener.
    pub visitors: u64,
    /// The number of connections to the operator listener.
    pub operators: u64,
}

impl OpenFiles {
    /// Raises the limit as far as the system allows, and divides it.
    pub fn claim() -> OpenFiles {
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let raised = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
        OpenFiles::of(if raised.is_ok() { maximum } else { current }.unwrap_or(u64::MAX))
    }

    fn of(limit: u64) -> OpenFiles {
        let storage = (limit / 4).clamp(STORAGE_MIN, STORAGE_MAX);
        let left = limit.saturating_sub(storage + OTHERS);
        let operators = (left / 8).clamp(CONNECTIONS_MIN, OPERATORS_MAX);
        let visitors = left.saturating_sub(operators).clamp(CONNECTIONS_MIN, Limits::default().connections_max as u64);
        OpenFiles { limit, storage, visitors, operators }
    }

    /// Returns the limits of the public listener.
    pub fn for_visitors(self, idle_timeout: Duration) -> Limits {
        Limits { connections_max: self.visitors as usize, head_wait: idle_timeout, ..Limits::default() }
    }

    /// Returns the limits of the operator listener.
    pub fn for_operators(self) -> Limits {
        Limits { connections_max: self.operators as usize, ..Limits::default() }
    }
}

/// Returns how many files this process has open, and how many it may have.
pub fn used() -> Option<(u64, u64)> {
    let open = std::fs::read_dir("/proc/self/fd").ok()?.count() as u64;
    Some((open, getrlimit(Resource::Nofile).current?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn storage_and_connections_fit_below_the_limit() {
        for limit in [256, 1_024, 4_096, 65_536, 1 << 20, u64::MAX] {
            let shares = OpenFiles::of(limit);
            let all = shares.storage + OTHERS + shares.visitors + shares.operators;
            assert!(all <= limit, "{limit}: {shares:?}");
            assert!(shares.visitors >= limit.min(60_000) / 4, "{limit}: {shares:?}");
        }
    }
}
