//! Corruption of the data directory of a stopped machine, by bad hardware or human errors.
//!
//! The parts of a data directory differ in the effect of their loss. Without its log, vote, watermark or identity, a
//! node does not know its durable Raft state any more. It must detect that and stop. State and snapshot can be
//! recovered from each other, the log or the other machines.
//!
//! A log that has lost its last second looks like one that never had it, because the watermark lags. So bits are
//! flipped and bytes removed only where a watermark [covers](Covered) the log.

use std::collections::BTreeSet;

use bytes::Bytes;
use holdfast_raft::disk::{Disk, SimDisk};
use rand::RngExt;
use rand::rngs::SmallRng;

use crate::schedule::{Corruption, Part};

/// The log's journal, as the simulated engine keeps it.
const JOURNAL: &str = "log/journal";
const WATERMARK: &str = "watermark";
/// A node repairs its watermark from this copy, so corruption of the watermark deletes the copy as well.
const WATERMARK_COPY: &str = "watermark-copy";
pub const IDENTITY: &str = "identity";
const POINTER: &str = "state-directory";
const MANIFEST: &str = "/holdfast-manifest";
/// The key of a stored vote, which locates it in the journal. The vote follows it.
const VOTE_KEY: &[u8] = b"vote";
const VOTE_BYTES: usize = 24;

/// Returns whether a machine with this corruption may have to be replaced. Such a machine does not know its durable
/// Raft state, or its state is lost everywhere.
pub fn is_loss(harmed: &BTreeSet<Part>) -> bool {
    let has = |one, other| harmed.contains(&one) || harmed.contains(&other);
    harmed.iter().any(|part| part.holds_raft_state())
        || has(Part::State, Part::Pointer) && has(Part::Snapshot, Part::Manifest)
}

/// The part of a log's journal that the watermark on the same disk certainly covers.
#[derive(Debug, Clone, Default)]
pub struct Covered {
    watermark: Option<Bytes>,
    journal: Option<(u64, usize)>,
    covered: Option<(u64, usize)>,
}

impl Covered {
    /// Looks at the disk again. A new watermark covers the journal as it was at the previous look.
    pub fn look(&mut self, disk: &SimDisk) {
        let watermark = disk.read(WATERMARK).ok().flatten();
        if watermark != self.watermark {
            self.covered = self.journal;
        }
        self.watermark = watermark;
        self.journal = disk.extent(JOURNAL);
    }

    /// Returns the length of the journal, if there is one.
    fn bytes(&self, disk: &SimDisk) -> Option<usize> {
        let (file, bytes) = disk.extent(JOURNAL)?;
        self.covered.filter(|(of, _)| *of == file).map(|(_, covered)| covered.min(bytes)).filter(|bytes| *bytes > 0)
    }
}

/// Corrupts a part, and returns a description. `None` if the part has nothing to corrupt.
pub fn inflict(disk: &SimDisk, part: Part, harm: Corruption, covered: &Covered, rng: &mut SmallRng) -> Option<String> {
    if harm == Corruption::Lose && matches!(part, Part::Log | Part::Vote) {
        disk.lose("log");
        return Some("the log is lost".into());
    }
    let (path, range) = target(disk, part, covered, rng)?;
    if part == Part::Watermark {
        disk.lose(WATERMARK_COPY);
    }
    match harm {
        Corruption::Flip => {
            let (byte, bit) = (rng.random_range(range), rng.random_range(0..8));
            disk.flip_bit(&path, byte, bit).ok()?;
            Some(format!("bit {bit} of byte {byte} of {path} is flipped"))
        }
        Corruption::Truncate => {
            let bytes = rng.random_range(range);
            disk.shorten(&path, bytes).ok()?;
            Some(format!("{path} is cut to {bytes} bytes"))
        }
        Corruption::Lose => {
            disk.lose(&path);
            Some(format!("{path} is lost"))
        }
    }
}

/// Returns the file to corrupt, and the range of its bytes.
fn target(
    disk: &SimDisk,
    part: Part,
    covered: &Covered,
    rng: &mut SmallRng,
) -> Option<(String, std::ops::Range<usize>)> {
    let whole = |path: String| {
        let (_, bytes) = disk.extent(&path)?;
        (bytes > 0).then_some((path, 0..bytes))
    };
    let mut any = |holds: fn(&str) -> bool| {
        let paths: Vec<String> = disk.paths().into_iter().filter(|path| holds(path)).collect();
        let sound = paths.into_iter().filter(|path| disk.extent(path).is_some_and(|(_, bytes)| bytes > 0));
        let mut sound: Vec<String> = sound.collect();
        if sound.is_empty() { None } else { Some(sound.swap_remove(rng.random_range(0..sound.len()))) }
    };
    match part {
        Part::Log => Some((JOURNAL.into(), 0..covered.bytes(disk)?)),
        Part::Vote => {
            let bytes = covered.bytes(disk)?;
            let journal = disk.read_at(JOURNAL, 0, bytes).ok()?;
            let at = journal.windows(VOTE_KEY.len()).rposition(|window| window == VOTE_KEY)?;
            Some((JOURNAL.into(), at..(at + VOTE_BYTES).min(bytes)))
        }
        Part::State => any(|path| path.starts_with("state-") && path.contains('/')).and_then(whole),
        Part::Snapshot => any(|path| path.starts_with("snapshots/") && !path.ends_with(MANIFEST)).and_then(whole),
        Part::Manifest => any(|path| path.starts_with("snapshots/") && path.ends_with(MANIFEST)).and_then(whole),
        Part::Watermark => whole(WATERMARK.into()),
        Part::Identity => whole(IDENTITY.into()),
        Part::Pointer => whole(POINTER.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::stream;

    #[test]
    fn only_covered_bytes_are_corrupt() {
        let disk = SimDisk::new(1);
        let mut covered = Covered::default();
        let mut rng = stream(1, "test");
        let mut strike = |covered: &Covered| inflict(&disk, Part::Log, Corruption::Flip, covered, &mut rng);
        disk.append(JOURNAL, &[0; 10]).expect("written");
        covered.look(&disk);
        assert_eq!(strike(&covered), None, "no watermark has been written since");
        disk.append(JOURNAL, &[0; 10]).expect("written");
        disk.replace(WATERMARK, b"1").expect("written");
        covered.look(&disk);
        disk.append(JOURNAL, &[0; 10]).expect("written");
        for _ in 0..100 {
            strike(&covered).expect("there is something to strike");
        }
        let journal = disk.read(JOURNAL).expect("reads").expect("is there");
        assert!(journal[..10].iter().any(|byte| *byte != 0) && journal[10..].iter().all(|byte| *byte == 0));
        disk.lose(JOURNAL);
        assert_eq!(strike(&covered), None);
    }

    #[test]
    fn the_vote_is_corrupt_in_the_journal() {
        let disk = SimDisk::new(1);
        let mut covered = Covered::default();
        disk.append(JOURNAL, b"before vote the vote's bytes, and much that comes after it").expect("written");
        covered.look(&disk);
        disk.replace(WATERMARK, b"1").expect("written");
        covered.look(&disk);
        inflict(&disk, Part::Vote, Corruption::Flip, &covered, &mut stream(1, "test")).expect("it is there");
        let journal = disk.read(JOURNAL).expect("reads").expect("is there");
        assert_eq!(&journal[..7], b"before ");
        assert_eq!(&journal[40..], &b"before vote the vote's bytes, and much that comes after it"[40..]);
    }
}
