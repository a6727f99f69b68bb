//! Seeds with all kinds of faults, on clusters of different sizes, two at a time. Every tenth is run twice.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::from_seed::{Size, from_seed};

const SEEDS: u64 = 300;
const JOBS: u32 = 2;
const AGAIN_EVERY: u64 = 10;

#[test]
fn seeds_keep_all_promises_and_repeat() {
    let next = AtomicU64::new(0);
    let wrong: Mutex<Vec<String>> = Mutex::default();
    std::thread::scope(|scope| {
        for _ in 0..JOBS {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= SEEDS {
                        return;
                    }
                    let schedule = from_seed(seed, Size::default());
                    let report = run(&schedule, false);
                    let says = |what: String| wrong.lock().expect("nobody panics while writing").push(what);
                    if report.class != Class::Passed {
                        says(format!("seed {seed}: {:#?}", report.findings));
                    }
                    if seed.is_multiple_of(AGAIN_EVERY) && run(&schedule, false).trace.hash != report.trace.hash {
                        says(format!("seed {seed}: two runs differ"));
                    }
                }
            });
        }
    });
    let wrong = wrong.into_inner().expect("nobody panics while writing");
    assert!(wrong.is_empty(), "{} of {SEEDS} seeds fail:\n{}", wrong.len(), wrong.join("\n"));
}
