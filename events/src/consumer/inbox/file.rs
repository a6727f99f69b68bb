//! A file-backed inbox: an append-only log of fixed-length, checksummed records. It is compacted when most records are
//! outdated.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use holdfast_ledger::id::{ID_BYTES, Id};
use xxhash_rust::xxh3::xxh3_64;

use super::{Inbox, InboxError, Key, MemoryInbox};

/// A record has a kind (1 byte), an entity (12), a version or lineage (8), a checksum of these (8), and 3 spare
/// bytes.
const RECORD_BYTES: usize = 32;
const CHECKED_BYTES: usize = 24;
const CHANGE: u8 = 1;
const EXPIRATION: u8 = 2;
const LINEAGE: u8 = 3;
/// A file with fewer records than this is not compacted.
const RECORDS_MIN: usize = 4_096;

/// An inbox that survives restarts. Appends are not synced: if a power failure loses records, their events are handled
/// again.
#[derive(Debug)]
pub struct FileInbox {
    memory: MemoryInbox,
    path: PathBuf,
    file: File,
    records: usize,
}

impl FileInbox {
    /// Opens the file at `path`, or creates it. A torn or corrupt tail is truncated.
    pub fn open(path: impl Into<PathBuf>, entities_max: usize) -> Result<FileInbox, InboxError> {
        let path = path.into();
        let mut memory = MemoryInbox::new(entities_max);
        let mut file = OpenOptions::new().read(true).append(true).create(true).open(&path)?;
        let (mut records, mut record) = (0, [0; RECORD_BYTES]);
        while read_record(&mut file, &mut record)? && take_in(&record, &mut memory)? {
            records += 1;
        }
        file.set_len((records * RECORD_BYTES) as u64)?;
        Ok(FileInbox { memory, path, file, records })
    }

    fn append(&mut self, kind: u8, entity: Id, value: u64) -> Result<(), InboxError> {
        self.file.write_all(&encoded(kind, entity, value))?;
        self.records += 1;
        if self.records > RECORDS_MIN.max(2 * self.memory.entities()) {
            self.rewrite()?;
        }
        Ok(())
    }

    /// Compacts the file: writes the current versions to a new one, which replaces the old.
    fn rewrite(&mut self) -> Result<(), InboxError> {
        let new = self.path.with_extension("new");
        let mut bytes = encoded(LINEAGE, Id::default(), self.memory.lineage.into()).to_vec();
        // Oldest first, so that a reload evicts the same entries.
        for key in self.memory.by_age.values() {
            let kind = if key.is_change { CHANGE } else { EXPIRATION };
            bytes.extend(encoded(kind, key.entity, self.memory.versions[key].0));
        }
        let mut file = File::create(&new)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        fs::rename(&new, &self.path)?;
        sync_dir(&self.path)?;
        self.file = OpenOptions::new().append(true).open(&self.path)?;
        self.records = bytes.len() / RECORD_BYTES;
        Ok(())
    }
}

impl Inbox for FileInbox {
    fn lineage(&self) -> u16 {
        self.memory.lineage()
    }

    fn raise(&mut self, lineage: u16) -> Result<(), InboxError> {
        if lineage > self.memory.lineage() {
            self.memory.raise(lineage)?;
            self.append(LINEAGE, Id::default(), lineage.into())?;
        }
        Ok(())
    }

    fn seen(&self, key: Key) -> Option<u64> {
        self.memory.seen(key)
    }

    fn record(&mut self, key: Key, version: u64) -> Result<(), InboxError> {
        self.memory.record(key, version)?;
        self.append(if key.is_change { CHANGE } else { EXPIRATION }, key.entity, version)
    }
}

/// Returns whether a whole record was read.
fn read_record(file: &mut File, record: &mut [u8; RECORD_BYTES]) -> io::Result<bool> {
    match file.read_exact(record) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(false),
        Err(error) => Err(error),
    }
}

/// Returns whether the record was valid.
fn take_in(record: &[u8; RECORD_BYTES], memory: &mut MemoryInbox) -> Result<bool, InboxError> {
    let (checked, sum) = record.split_at(CHECKED_BYTES);
    if xxh3_64(checked).to_le_bytes() != sum {
        return Ok(false);
    }
    let entity: [u8; ID_BYTES] = checked[1..13].try_into().expect("twelve bytes");
    let value = u64::from_le_bytes(checked[13..21].try_into().expect("eight bytes"));
    match checked[0] {
        LINEAGE => memory.raise(value as u16)?,
        kind @ (CHANGE | EXPIRATION) => {
            let key = Key { entity: Id::from_bytes(entity), is_change: kind == CHANGE };
            memory.record(key, value)?;
        }
        _ => return Ok(false),
    }
    Ok(true)
}

fn encoded(kind: u8, entity: Id, value: u64) -> [u8; RECORD_BYTES] {
    let mut record = [0; RECORD_BYTES];
    record[0] = kind;
    record[1..13].copy_from_slice(entity.as_bytes());
    record[13..21].copy_from_slice(&value.to_le_bytes());
    let sum = xxh3_64(&record[..CHECKED_BYTES]);
    record[CHECKED_BYTES..].copy_from_slice(&sum.to_le_bytes());
    record
}

fn sync_dir(path: &Path) -> io::Result<()> {
    match path.parent().filter(|parent| !parent.as_os_str().is_empty()) {
        Some(parent) => File::open(parent)?.sync_all(),
        None => File::open(".")?.sync_all(),
    }
}
