//! The limit on the CPU time of one input. CPU time does not depend on the load of the machine.
//!
//! `RLIMIT_CPU` cannot do this: the kernel compares it with a count of timer ticks, which drifts from the precise clock by
//! seconds on a busy machine.

use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{process, thread};

use rustix::time::{ClockId, clock_gettime};

/// How often an input that does not return is looked for.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Ends the process if an input takes too long.
pub struct Watchdog {
    limit: Duration,
    /// The CPU time at which the running input began.
    began: Arc<Mutex<Option<Duration>>>,
}

impl Watchdog {
    pub fn start(limit: Duration) -> Watchdog {
        let began = Arc::new(Mutex::new(None));
        let watched = began.clone();
        thread::spawn(move || {
            loop {
                thread::sleep(POLL_INTERVAL);
                if let Some(began) = *watched.lock().expect("no panic while it is locked") {
                    check(cpu_time() - began, limit);
                }
            }
        });
        Watchdog { limit, began }
    }

    /// Runs one input, and returns its result and its CPU time.
    pub fn run<T>(&self, input: impl FnOnce() -> T) -> (T, Duration) {
        let set = |began: Option<Duration>| *self.began.lock().expect("no panic while it is locked") = began;
        let began = cpu_time();
        set(Some(began));
        let result = input();
        set(None);
        let spent = cpu_time() - began;
        check(spent, self.limit);
        (result, spent)
    }
}

fn check(spent: Duration, limit: Duration) {
    if spent >= limit {
        eprintln!("an input has exceeded its limit of {} CPU seconds", limit.as_secs());
        process::exit(1);
    }
}

pub fn cpu_time() -> Duration {
    clock_gettime(ClockId::ProcessCPUTime).try_into().expect("CPU time is not negative")
}
