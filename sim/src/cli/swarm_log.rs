//! The log of all swarms, so that several add up: a file with one line for up to a thousand seeds.
//!
//! Each line names the hash of the program that ran. Seeds of another world, size or duration are counted apart; `any`
//! and 0 mean that each seed drew its own. Lines of other programs are dropped when
//! the log is written. A seed counts once, however often it ran; one that has ever failed counts as failed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io::{self, Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::{Duration, SystemTime};

use holdfast_events::wire::time::rfc3339;
use xxhash_rust::xxh3::xxh3_64;

use crate::finding::Class;
use crate::schedule::from_seed::Size;

/// The hash of this program, in hex.
pub static CODE: LazyLock<String> =
    LazyLock::new(|| format!("{:016x}", xxh3_64(&std::env::current_exe().and_then(fs::read).unwrap_or_default())));
const HEAD: &str = "# date code nodes seconds seeds failed cpu_s world\n";
/// The number of seeds in one line. A killed swarm loses at most this many.
const LINE_SEEDS_MAX: usize = 1_000;

/// The log of one size of runs.
pub struct SwarmLog {
    path: PathBuf,
    key: Key,
    /// Whether each seed so far has passed.
    passed: BTreeMap<u64, bool>,
    /// Seeds that are not written yet.
    open: Stretch,
}

/// Seeds of one key add up.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Key {
    code: String,
    nodes: u32,
    seconds: u64,
    world: &'static str,
}

/// The content of one line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Stretch {
    seeds: BTreeSet<u64>,
    failed: BTreeMap<&'static str, BTreeSet<u64>>,
    cpu_time: Duration,
}

impl SwarmLog {
    /// Opens the log at `path`, and creates it if it is missing.
    pub fn open(path: &Path, size: Size) -> io::Result<SwarmLog> {
        let mut known = String::new();
        OpenOptions::new().read(true).append(true).create(true).open(path)?.read_to_string(&mut known)?;
        let world = size.world.map_or("any", |world| world.name());
        let key = Key { code: CODE.clone(), nodes: size.nodes, seconds: size.duration_ms / 1_000, world };
        Ok(SwarmLog { path: path.into(), passed: read(&known, &key), key, open: Stretch::default() })
    }

    /// Counts a seed that has run.
    pub fn add(&mut self, seed: u64, class: Class, cpu_time: Duration) -> io::Result<()> {
        self.open.cpu_time += cpu_time;
        note(&mut self.passed, seed, class == Class::Passed);
        self.open.seeds.insert(seed);
        if class != Class::Passed {
            self.open.failed.entry(class.name()).or_default().insert(seed);
        }
        if self.open.seeds.len() < LINE_SEEDS_MAX { Ok(()) } else { self.write() }
    }

    /// Writes the seeds that are not written yet.
    pub fn write(&mut self) -> io::Result<()> {
        if self.open.seeds.is_empty() {
            return Ok(());
        }
        let now_ms = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_millis() as u64);
        let line = line(rfc3339(now_ms).as_str().split_at(10).0, &self.key, &std::mem::take(&mut self.open));
        append(&self.path, &line, &self.key.code)
    }

    /// Returns how many different seeds have run, and how many of them failed.
    pub fn sum(&self) -> (usize, usize) {
        (self.passed.len(), self.passed.values().filter(|passed| !**passed).count())
    }
}

/// Adds a line and drops those of other code. Parallel swarms may share the file, so it is locked meanwhile.
fn append(path: &Path, line: &str, code: &str) -> io::Result<()> {
    let mut file = OpenOptions::new().read(true).append(true).create(true).open(path)?;
    file.lock()?;
    let mut before = String::new();
    file.read_to_string(&mut before)?;
    let kept = current(&before, code);
    if kept == before {
        return file.write_all(line.as_bytes());
    }
    file.set_len(0)?;
    file.rewind()?;
    file.write_all((kept + line).as_bytes())
}

/// Returns a log with only the lines of `code`, below the heading.
fn current(text: &str, code: &str) -> String {
    let lines = text.lines().filter(|line| line.split(' ').nth(1) == Some(code));
    std::iter::once(HEAD.trim_end()).chain(lines).flat_map(|line| [line, "\n"]).collect()
}

/// Returns the highest memory use of this process so far, in MiB, or 0 if the system does not report it.
pub fn memory_mib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let most = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB")?.trim().parse::<u64>().ok());
    most.unwrap_or_default() / 1024
}

fn line(date: &str, key: &Key, stretch: &Stretch) -> String {
    let failed: Vec<String> =
        stretch.failed.iter().map(|(class, seeds)| format!("{class}:{}", ranges(seeds))).collect();
    let failed = if failed.is_empty() { "none".into() } else { failed.join(";") };
    let (Key { code, nodes, seconds, world }, cpu_s) = (key, stretch.cpu_time.as_secs());
    format!("{date} {code} {nodes} {seconds} {} {failed} {cpu_s} {world}\n", ranges(&stretch.seeds))
}

/// Writes seeds as `3,7-12,20`.
fn ranges(seeds: &BTreeSet<u64>) -> String {
    let mut ranges: Vec<(u64, u64)> = Vec::new();
    for seed in seeds {
        match ranges.last_mut() {
            Some((_, last)) if *last + 1 == *seed => *last = *seed,
            _ => ranges.push((*seed, *seed)),
        }
    }
    let written = ranges.iter().map(|(from, to)| if from == to { from.to_string() } else { format!("{from}-{to}") });
    written.collect::<Vec<_>>().join(",")
}

/// Reads what [`ranges`] writes.
fn seeds(ranges: &str) -> Option<Vec<u64>> {
    let range = |range: &str| {
        let (from, to) = range.split_once('-').unwrap_or((range, range));
        Some(from.parse::<u64>().ok()?..=to.parse::<u64>().ok()?)
    };
    let all: Option<Vec<_>> = ranges.split(',').map(range).collect();
    Some(all?.into_iter().flatten().collect())
}

fn note(seeds: &mut BTreeMap<u64, bool>, seed: u64, passed: bool) {
    let so_far = seeds.entry(seed).or_insert(true);
    *so_far &= passed;
}

/// Returns the seeds of the lines of this key. Skips lines that cannot be read, such as one that a full disk cut.
fn read(text: &str, key: &Key) -> BTreeMap<u64, bool> {
    let mut known = BTreeMap::new();
    for line in text.lines() {
        let columns: Vec<&str> = line.split(' ').collect();
        let [_, code, nodes, seconds, ran, failed, _, world] = columns[..] else { continue };
        if (code, nodes.parse(), seconds.parse(), world) != (&*key.code, Ok(key.nodes), Ok(key.seconds), key.world) {
            continue;
        }
        seeds(ran).into_iter().flatten().for_each(|seed| note(&mut known, seed, true));
        let failed = failed.split(';').filter_map(|class| seeds(class.split_once(':')?.1)).flatten();
        failed.for_each(|seed| note(&mut known, seed, false));
    }
    known
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(code: &str, nodes: u32, seconds: u64) -> Key {
        Key { code: code.into(), nodes, seconds, world: "any" }
    }

    fn stretch(seeds: &[u64], failed: &[(&'static str, u64)]) -> Stretch {
        let mut stretch = Stretch { seeds: seeds.iter().copied().collect(), ..Stretch::default() };
        failed.iter().for_each(|(class, seed)| {
            stretch.failed.entry(class).or_default().insert(*seed);
        });
        stretch
    }

    #[test]
    fn seeds_of_the_same_code_and_size_add_up_once_each() {
        let own = key("07", 3, 60);
        let lines = [
            line("2026-11-23", &own, &stretch(&[1, 2, 3, 9], &[("safety", 2)])),
            line("2026-11-23", &own, &stretch(&[2, 3, 4], &[])),
            line("2026-11-23", &key("08", 3, 60), &stretch(&[70], &[])),
            line("2026-11-23", &key("07", 5, 60), &stretch(&[71], &[])),
            line("2026-11-23", &key("07", 3, 6), &stretch(&[72], &[])),
        ];
        assert_eq!(lines[0], "2026-11-23 07 3 60 1-3,9 safety:2 0 any\n");
        let text = HEAD.to_string() + &lines.concat() + "2026-11-23 07 3 60 80-9";
        let expected = [(1, true), (2, false), (3, true), (4, true), (9, true)];
        assert_eq!(read(&text, &own), BTreeMap::from(expected));
    }

    #[test]
    fn a_swarm_continues_the_log_of_the_last_one() {
        let path = std::env::temp_dir().join(format!("swarms-{}.txt", std::process::id()));
        let size = Size { world: None, nodes: 3, duration_ms: 60_000 };
        let mut log = SwarmLog::open(&path, size).expect("a new log");
        for (seed, class) in [(5, Class::Passed), (6, Class::Liveness), (5, Class::Passed)] {
            log.add(seed, class, Duration::ZERO).expect("room");
        }
        log.write().expect("room");
        let again = SwarmLog::open(&path, size).expect("the log");
        let elsewhere = SwarmLog::open(&path, Size { nodes: 5, ..size }).expect("the log");
        fs::remove_file(&path).expect("the log is ours");
        assert_eq!(again.sum(), (2, 1));
        assert_eq!(elsewhere.sum(), (0, 0));
    }

    #[test]
    fn writing_drops_lines_of_other_code() {
        let path = std::env::temp_dir().join(format!("swarms-of-old-code-{}.txt", std::process::id()));
        let line = |code: &str, seed| line("2026-11-23", &key(code, 3, 60), &stretch(&[seed], &[]));
        fs::write(&path, HEAD.to_string() + &line("07", 1) + &line("08", 2) + &line("07", 3)).expect("room");
        append(&path, &line("08", 4), "08").expect("room");
        append(&path, &line("08", 5), "08").expect("room");
        let text = fs::read_to_string(&path).expect("the log");
        fs::remove_file(&path).expect("the log is ours");
        assert_eq!(text, HEAD.to_string() + &line("08", 2) + &line("08", 4) + &line("08", 5));
    }
}
