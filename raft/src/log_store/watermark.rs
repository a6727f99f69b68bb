//! The watermark: a file outside the log that records how far the log and the vote have come.
//!
//! A database that loses its end recovers to a shorter one and calls it consistent. If the node then votes or counts
//! for a quorum, it breaks the promise that it holds all entries that it acknowledged. The watermark lags behind,
//! because it is written at most once a second, and with every vote. So it detects the loss of data that was written
//! long before. Bad disks and deleted files cause such a loss. Before entries are truncated on purpose, it is lowered
//! and synced.
//!
//! The file and its copy are opened once and overwritten in place, the copy first. A crash during either write leaves
//! the other file whole. Older builds do not know the copy, and replace only the file. So the copy counts only if the
//! file is torn.

use std::io;

use serde::{Deserialize, Serialize};

use crate::disk::{Disk, OpenFile, SharedDisk};
use crate::fault::{Corruption, StorageFault};
use crate::format;

pub const FILE: &str = "watermark";
const COPY: &str = "watermark-copy";
const CHECKSUM_BYTES: usize = 4;

/// The minimum that the node has acknowledged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Watermark {
    /// All entries with a lower index were synced.
    pub synced_end: u64,
    /// The term of the last synced vote.
    pub vote_term: u64,
}

fn writing(error: io::Error) -> StorageFault {
    StorageFault::Storage { doing: "writing the watermark", reason: error.to_string() }
}

impl Watermark {
    /// Reads the directory's watermark; `None` in a new directory.
    pub fn read(disk: &SharedDisk) -> Result<Option<Watermark>, StorageFault> {
        let read = |path| {
            disk.read(path)
                .map_err(|error| StorageFault::Storage { doing: "reading the watermark", reason: error.to_string() })
        };
        let Some(content) = read(FILE)? else { return Ok(None) };
        let found = Watermark::decode(&content);
        let copy = if found.is_err() { read(COPY)? } else { None };
        let found = copy.and_then(|copy| Watermark::decode(&copy).ok()).map_or(found, Ok);
        found.map(Some).map_err(|reason| Corruption::Unreadable { what: "the watermark".to_string(), reason }.into())
    }

    fn decode(content: &[u8]) -> Result<Watermark, String> {
        if content.len() < CHECKSUM_BYTES {
            return Err("it is too short".to_string());
        }
        let (checksum, record) = content.split_at(CHECKSUM_BYTES);
        if checksum != crc32c::crc32c(record).to_le_bytes() {
            return Err("its checksum is wrong".to_string());
        }
        format::decode(record).map_err(|error| error.to_string())
    }

    fn encode(self) -> Vec<u8> {
        let record = format::encode(&self);
        let mut content = crc32c::crc32c(&record).to_le_bytes().to_vec();
        content.extend_from_slice(&record);
        content
    }

    /// Makes the file in a directory that has none. Durable when this returns.
    pub fn begin(disk: &dyn Disk) -> io::Result<()> {
        disk.replace(FILE, &Watermark::default().encode())
    }

    /// Does the same in the subdirectory `dir`.
    pub fn begin_in(disk: &dyn Disk, dir: &str) -> io::Result<()> {
        disk.replace(&format!("{dir}/{FILE}"), &Watermark::default().encode())
    }
}

/// The watermark of an open log.
#[derive(Debug)]
pub struct OpenWatermark {
    watermark: Watermark,
    file: Box<dyn OpenFile>,
    copy: Box<dyn OpenFile>,
}

impl OpenWatermark {
    /// Writes `watermark` to the file and its copy, and keeps them open.
    pub fn open(disk: &dyn Disk, watermark: Watermark) -> Result<OpenWatermark, StorageFault> {
        let content = watermark.encode();
        let open = |path| {
            if disk.read(path)?.as_deref() != Some(&content[..]) {
                disk.replace(path, &content)?;
            }
            disk.keep_open(path)
        };
        let copy = open(COPY).map_err(writing)?;
        Ok(OpenWatermark { watermark, file: open(FILE).map_err(writing)?, copy })
    }

    pub fn get(&self) -> Watermark {
        self.watermark
    }

    /// Writes the watermark. Durable when this returns.
    pub fn set(&mut self, watermark: Watermark) -> Result<(), StorageFault> {
        if watermark == self.watermark {
            return Ok(());
        }
        let content = watermark.encode();
        self.copy.overwrite(&content).and_then(|()| self.file.overwrite(&content)).map_err(writing)?;
        self.watermark = watermark;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::disk::SimDisk;

    #[test]
    fn a_manifest_survives_encoding_and_corruption_is_seen() {
        let simulated = SimDisk::new(1);
        let disk: SharedDisk = Arc::new(simulated.clone());
        assert_eq!(Watermark::read(&disk), Ok(None));
        Watermark::begin(&*disk).expect("written");
        assert_eq!(Watermark::read(&disk), Ok(Some(Watermark::default())));
        let mark = Watermark { synced_end: 7, vote_term: 3 };
        OpenWatermark::open(&*disk, Watermark::default()).expect("written").set(mark).expect("written");
        assert_eq!(Watermark::read(&disk), Ok(Some(mark)));
        simulated.flip_bit(FILE, 6, 0).expect("is there");
        assert_eq!(Watermark::read(&disk), Ok(Some(mark)), "its copy says the same");
        simulated.flip_bit(COPY, 9, 0).expect("is there");
        assert!(matches!(Watermark::read(&disk), Err(StorageFault::Corruption(Corruption::Unreadable { .. }))));
    }

    #[test]
    fn a_crash_leaves_the_old_one_or_the_new_one() {
        let marks = [1, 0x0102_0304_0506].map(|synced_end| Watermark { synced_end, vote_term: synced_end });
        let mut found = Vec::new();
        for seed in 0..200 {
            let simulated = SimDisk::new(seed);
            let mut kept = OpenWatermark::open(&simulated, marks[0]).expect("written");
            simulated.fail_power_at(seed % 3);
            let is_told = kept.set(marks[1]).is_ok();
            let disk: SharedDisk = Arc::new(simulated.power_lost());
            let mark = Watermark::read(&disk).expect("whole").expect("is there");
            assert!(mark == marks[1] || mark == marks[0] && !is_told, "seed {seed}: {mark:?}");
            found.push(mark);
        }
        assert!(marks.iter().all(|mark| found.contains(mark)));
    }
}
