//! Runs of the simulator, several at a time.

use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};
use parking_lot::Mutex;

use crate::finding::Finding;

/// Interval of progress lines if the output is no terminal.
const REPORT_EVERY: Duration = Duration::from_secs(60);

/// Shows progress: a bar on a terminal, otherwise a line a minute.
pub struct Progress {
    bar: ProgressBar,
    failed: u64,
    reported: Instant,
}

impl Progress {
    pub fn new(runs: u64) -> Progress {
        Progress::of(ProgressBar::new(runs), "{bar:30} {pos}/{len} runs, {msg}, {eta} left")
    }

    /// The same for runs whose number is not known.
    pub fn open_ended() -> Progress {
        Progress::of(ProgressBar::no_length(), "{pos} runs, {msg}")
    }

    fn of(bar: ProgressBar, template: &str) -> Progress {
        let style = ProgressStyle::with_template(template).expect("a valid template");
        Progress { bar: bar.with_style(style), failed: 0, reported: Instant::now() }
    }

    /// Counts a run, and prints its finding if it has one.
    pub fn count(&mut self, name: &str, finding: Option<&Finding>) {
        if let Some(finding) = finding {
            self.failed += 1;
            self.bar.suspend(|| eprintln!("{name}: {finding}"));
        }
        self.bar.set_message(format!("{} failed", self.failed));
        self.bar.inc(1);
        if self.bar.is_hidden() && self.reported.elapsed() >= REPORT_EVERY {
            self.reported = Instant::now();
            let of_all = self.bar.length().map_or(String::new(), |runs| format!("/{runs}"));
            eprintln!("{}{of_all} runs, {} failed", self.bar.position(), self.failed);
        }
    }
}

/// Runs `work` for each item on `jobs` threads, and passes each result to `take`, one at a time, as they become ready.
///
/// Panics if `work` or `take` does.
pub fn each<T, R: Send>(
    jobs: u32,
    items: impl IntoIterator<Item = T, IntoIter: Send>,
    work: impl Fn(&T) -> R + Sync,
    take: impl FnMut(T, R) + Send,
) {
    let items = Mutex::new(items.into_iter());
    let take = Mutex::new(take);
    let next = || items.lock().next();
    std::thread::scope(|scope| {
        for _ in 0..jobs {
            scope.spawn(|| {
                while let Some(item) = next() {
                    let result = work(&item);
                    (take.lock())(item, result);
                }
            });
        }
    });
}

#[cfg(test)]
mod tests {
    use super::each;

    #[test]
    fn every_item_is_worked_on_once() {
        let mut seen = Vec::new();
        each(3, 0..100, |item| item * 2, |item, twice| seen.push((item, twice)));
        seen.sort_unstable();
        assert_eq!(seen, (0..100).map(|item| (item, item * 2)).collect::<Vec<_>>());
    }
}
