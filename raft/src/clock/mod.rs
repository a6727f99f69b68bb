//! Clocks, and the guard that keeps one wrong clock from moving the ledger's time.
//!
//! Only a leader stamps entries. If only its own clock counted, a clock that jumps forward would end every lease at
//! once. Ledger time never goes back, so after that no lease would end until real time had caught up with the jump.
//! Therefore all voters, not only the leader, exchange their wall clocks all the time. The stamp comes from the
//! interval on which a majority of them agrees ([`agreement`], after Marzullo). TigerBeetle guards its clock in the
//! same way. Between exchanges a stamp follows the monotonic clock.
//!
//! The stamp steps forward if the majority is ahead of it, as after an outage. It never steps back. A stamp that is
//! ahead waits until the majority has reached it. A leader that loses the majority continues by its monotonic clock,
//! and logs a warning.
//!
//! A lone voter begins at its wall clock, and follows it forward once it has been ahead for ten seconds. It holds a step
//! of more than an hour, which could end a sale for good: it goes on by its monotonic clock, also after a restart,
//! until the wall clock is set back or an operator accepts the step.
//!
//! A process that has never seen an agreement does not know how long the cluster was down. The first agreement could end
//! its locks at once. Any entry can grant a lock, to a buyer who waits for a ticket, so such a leader stamps nothing.
//!
//! The guard sets no clock, and does not choose between two halves that disagree.

pub mod agreement;
mod guard;
mod held_step;

pub use guard::ClockGuard;
pub use held_step::{ClockStep, HeldStep, HeldStepFile};

use std::time::{SystemTime, UNIX_EPOCH};

use rustix::time::{ClockId, clock_gettime};

/// The clock that also counts the time in which the machine sleeps. A lone node has no other clock to notice it by.
#[cfg(target_os = "linux")]
const SINCE_BOOT: ClockId = ClockId::Boottime;
#[cfg(not(target_os = "linux"))]
const SINCE_BOOT: ClockId = ClockId::Monotonic;

/// A node's clocks. The real one, or the simulator's, which drifts and jumps.
pub trait Clock: Send + Sync + 'static {
    /// Returns the wall clock, milliseconds since the Unix epoch. May jump.
    fn wall_ms(&self) -> u64;

    /// Milliseconds since some fixed moment. Never goes back, and goes on while the machine sleeps.
    fn monotonic_ms(&self) -> u64;

    /// Identifies that moment, if other processes count from it too.
    fn boot_id(&self) -> Option<u128> {
        None
    }
}

/// The machine's clocks.
#[derive(Debug, Clone, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn wall_ms(&self) -> u64 {
        SystemTime::now().duration_since(UNIX_EPOCH).map(|since| since.as_millis() as u64).unwrap_or_default()
    }

    fn monotonic_ms(&self) -> u64 {
        let since = clock_gettime(SINCE_BOOT);
        since.tv_sec as u64 * 1_000 + since.tv_nsec as u64 / 1_000_000
    }

    fn boot_id(&self) -> Option<u128> {
        let uuid = std::fs::read_to_string("/proc/sys/kernel/random/boot_id").ok()?;
        u128::from_str_radix(&uuid.trim().replace('-', ""), 16).ok()
    }
}

/// Clocks that follow the time of the async runtime, which a test can pause and advance.
#[derive(Debug, Clone, Copy)]
pub struct RuntimeClock {
    began: tokio::time::Instant,
    began_wall_ms: u64,
}

impl RuntimeClock {
    pub fn starting_at(wall_ms: u64) -> RuntimeClock {
        RuntimeClock { began: tokio::time::Instant::now(), began_wall_ms: wall_ms }
    }
}

impl Clock for RuntimeClock {
    fn wall_ms(&self) -> u64 {
        self.began_wall_ms + self.monotonic_ms()
    }

    fn monotonic_ms(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }
}
