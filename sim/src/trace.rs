//! The events of a run in order, with virtual times: as one hash, and as lines if requested.
//!
//! Two runs of one schedule are the same run if their hashes are equal. Every frame, call, fault and applied entry is
//! included. So a difference shows at the first event that differs, and not at its first visible effect.

use std::fmt::{self, Write};

use madsim::time::TimeHandle;
use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The highest number of stored lines. The hash covers all events.
const LINES_MAX: usize = 4_000_000;

/// The record of one run.
#[derive(Default)]
pub struct Trace {
    events: Mutex<Events>,
    keeps_lines: bool,
}

#[derive(Default)]
struct Events {
    hash: u64,
    count: u64,
    lines: Vec<String>,
    /// The buffer of the newest line, reused for each.
    line: String,
}

/// A finished trace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recorded {
    pub hash: u64,
    pub events: u64,
    /// Empty unless lines were requested.
    pub lines: Vec<String>,
}

impl Trace {
    /// Creates a trace that keeps its lines, or only their hash.
    pub fn new(keeps_lines: bool) -> Trace {
        Trace { events: Mutex::default(), keeps_lines }
    }

    /// Records an event at the current time. Must be called inside a simulation.
    pub fn note(&self, what: fmt::Arguments<'_>) {
        let mut events = self.events.lock();
        let events = &mut *events;
        // The next line reuses the memory of the last one.
        events.line.clear();
        write!(events.line, "{:>14} {what}", TimeHandle::current().elapsed().as_nanos()).expect("a text has room");
        events.hash = xxh3_64_with_seed(events.line.as_bytes(), events.hash);
        events.count += 1;
        if self.keeps_lines && events.lines.len() < LINES_MAX {
            events.lines.push(events.line.clone());
        }
    }

    /// Returns the record so far, and removes its lines.
    pub fn take(&self) -> Recorded {
        let mut events = self.events.lock();
        Recorded { hash: events.hash, events: events.count, lines: std::mem::take(&mut events.lines) }
    }
}

/// Returns the first difference between two traces with lines: its number, and the two lines.
pub fn first_difference<'a>(
    one: &'a Recorded,
    other: &'a Recorded,
) -> Option<(usize, Option<&'a str>, Option<&'a str>)> {
    let longest = one.lines.len().max(other.lines.len());
    let line = |trace: &'a Recorded, at: usize| trace.lines.get(at).map(String::as_str);
    (0..longest).map(|at| (at, line(one, at), line(other, at))).find(|(_, one, other)| one != other)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(lines: &[&str]) -> Recorded {
        Recorded { hash: 0, events: 0, lines: lines.iter().map(|line| line.to_string()).collect() }
    }

    #[test]
    fn the_first_difference_is_found() {
        assert_eq!(first_difference(&recorded(&["a", "b"]), &recorded(&["a", "b"])), None);
        assert_eq!(first_difference(&recorded(&["a", "b"]), &recorded(&["a", "c"])), Some((1, Some("b"), Some("c"))));
        assert_eq!(first_difference(&recorded(&["a"]), &recorded(&["a", "c"])), Some((1, None, Some("c"))));
    }

    #[test]
    fn the_order_of_events_counts() {
        let hash = |words: [&'static str; 2]| {
            let runtime = madsim::runtime::Runtime::with_seed_and_config(1, madsim::Config::default());
            runtime.block_on(async {
                let trace = Trace::new(false);
                words.iter().for_each(|word| trace.note(format_args!("{word}")));
                trace.take().hash
            })
        };
        assert_eq!(hash(["a", "b"]), hash(["a", "b"]));
        assert_ne!(hash(["a", "b"]), hash(["b", "a"]));
    }
}
