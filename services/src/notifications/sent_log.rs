//! The names of sent emails and webhooks, so that a redelivered event is sent once.
//!
//! The file is a ring buffer of fixed-size records: the newest name overwrites the oldest. A record torn by a crash
//! fails its checksum and is treated as never written. So at worst something is resent under the same name. For the
//! same reason, writes are not synced.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

/// Number of the record (8), hash of the name (16), checksum of both (8).
const RECORD_BYTES: usize = 32;
const CHECKED_BYTES: usize = 24;

/// The file cannot be read or written.
#[derive(Debug, thiserror::Error)]
#[error("the log of what was sent: {0}")]
pub struct SentLogError(#[from] io::Error);

/// A log of sent names. Clones are handles to the same log.
#[derive(Clone)]
pub struct SentLog(Arc<Mutex<Log>>);

struct Log {
    names_max: u64,
    file: Option<File>,
    /// The number of the next record, from 0.
    next: u64,
    by_number: BTreeMap<u64, u128>,
    sent: BTreeSet<u128>,
    /// Being sent now.
    busy: BTreeSet<u128>,
}

/// The state of a name.
pub(super) enum SendState {
    Sent,
    /// Another task of this process is sending it.
    Busy,
    /// It was not sent yet. The caller may send it now.
    New(Sending),
}

/// An exclusive claim to send something, released on drop.
pub(super) struct Sending {
    log: SentLog,
    name: u128,
}

impl SentLog {
    /// Returns an in-memory log of at most `names_max` names.
    pub fn memory(names_max: u64) -> SentLog {
        assert!(names_max > 0, "a log remembers something");
        SentLog(Arc::new(Mutex::new(Log {
            names_max,
            file: None,
            next: 0,
            by_number: BTreeMap::new(),
            sent: BTreeSet::new(),
            busy: BTreeSet::new(),
        })))
    }

    /// Opens the file at `path`, and creates it if it does not exist. It has at most `names_max` records of 32 bytes.
    pub fn open(path: &Path, names_max: u64) -> Result<SentLog, SentLogError> {
        let file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)?;
        let log = SentLog::memory(names_max);
        {
            let mut inner = log.lock();
            let kept = file.metadata()?.len() / RECORD_BYTES as u64;
            let mut record = [0; RECORD_BYTES];
            for slot in 0..kept {
                file.read_exact_at(&mut record, slot * RECORD_BYTES as u64)?;
                if let Some((number, name)) = read(&record) {
                    inner.by_number.insert(number, name);
                    inner.sent.insert(name);
                    inner.next = inner.next.max(number + 1);
                }
            }
            inner.forget_old();
            inner.file = Some(file);
        }
        Ok(log)
    }

    pub(super) fn begin(&self, name: &str) -> SendState {
        let name = xxh3_128(name.as_bytes());
        let mut log = self.lock();
        if log.sent.contains(&name) {
            SendState::Sent
        } else if !log.busy.insert(name) {
            SendState::Busy
        } else {
            SendState::New(Sending { log: self.clone(), name })
        }
    }

    fn lock(&self) -> MutexGuard<'_, Log> {
        self.0.lock().expect("nothing panics while it holds the log")
    }
}

impl Log {
    fn forget_old(&mut self) {
        while self.by_number.len() as u64 > self.names_max
            && let Some((_, name)) = self.by_number.pop_first()
        {
            self.sent.remove(&name);
        }
    }
}

impl Sending {
    /// Records that it was sent.
    pub(super) fn done(self) -> Result<(), SentLogError> {
        let mut log = self.log.lock();
        let number = log.next;
        log.next += 1;
        log.by_number.insert(number, self.name);
        log.sent.insert(self.name);
        log.forget_old();
        if let Some(file) = &log.file {
            file.write_all_at(&written(number, self.name), number % log.names_max * RECORD_BYTES as u64)?;
        }
        Ok(())
    }
}

impl Drop for Sending {
    fn drop(&mut self) {
        self.log.lock().busy.remove(&self.name);
    }
}

fn written(number: u64, name: u128) -> [u8; RECORD_BYTES] {
    let mut record = [0; RECORD_BYTES];
    record[..8].copy_from_slice(&number.to_le_bytes());
    record[8..CHECKED_BYTES].copy_from_slice(&name.to_le_bytes());
    let sum = xxh3_64(&record[..CHECKED_BYTES]);
    record[CHECKED_BYTES..].copy_from_slice(&sum.to_le_bytes());
    record
}

fn read(record: &[u8; RECORD_BYTES]) -> Option<(u64, u128)> {
    let (checked, sum) = record.split_at(CHECKED_BYTES);
    let (number, name) = checked.split_at(8);
    // The last number has no successor, so no record of ours carries it.
    let number = u64::from_le_bytes(number.try_into().ok()?);
    (xxh3_64(checked).to_le_bytes() == sum && number < u64::MAX)
        .then_some((number, u128::from_le_bytes(name.try_into().ok()?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(log: &SentLog, name: &str) -> bool {
        match log.begin(name) {
            SendState::New(sending) => sending.done().map(|()| true).expect("written"),
            SendState::Sent => false,
            SendState::Busy => panic!("nobody else is sending {name}"),
        }
    }

    #[test]
    fn names_outlive_a_restart_and_the_oldest_are_forgotten() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("sent");
        let log = SentLog::open(&path, 3).expect("a new file");
        assert!(["a", "b", "c", "d"].iter().all(|name| send(&log, name)));
        drop(log);
        let log = SentLog::open(&path, 3).expect("the same file");
        assert!(!send(&log, "b") && !send(&log, "d"));
        assert!(send(&log, "a"), "three names are kept");
        assert_eq!(std::fs::metadata(&path).expect("there").len(), 3 * RECORD_BYTES as u64);
    }

    #[test]
    fn a_corrupt_record_counts_as_never_written() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("sent");
        let log = SentLog::open(&path, 10).expect("a new file");
        assert!(send(&log, "a") && send(&log, "b"));
        drop(log);
        let file = OpenOptions::new().write(true).open(&path).expect("there");
        file.write_all_at(&[0xff; 4], RECORD_BYTES as u64 + 10).expect("damaged");
        let log = SentLog::open(&path, 10).expect("a damaged file");
        assert!(!send(&log, "a") && send(&log, "b"));
    }

    #[test]
    fn one_task_sends_a_name_at_a_time() {
        let log = SentLog::memory(10);
        let first = log.begin("a");
        assert!(matches!(first, SendState::New(_)) && matches!(log.begin("a"), SendState::Busy));
        drop(first);
        assert!(send(&log, "a") && matches!(log.begin("a"), SendState::Sent));
    }
}
