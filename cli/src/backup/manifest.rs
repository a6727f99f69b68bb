//! The manifest of a backup: a JSON file with a checksum for every file and one for itself.

use holdfast_ledger::version::{FIRST, Version, Versions};
use holdfast_raft::archive::Position;
use holdfast_raft::backup::Backup;
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::failure::{Exit, Failure};
use crate::hex::hex;

/// The format of the manifest that this build writes and reads.
pub const FORMAT: u32 = 1;
/// The maximum number of files in a backup. The storage engine writes files of 64 MiB.
const FILES_MAX: usize = 65_536;

/// One file of a backup. It is stored under its checksum, so that backups share equal files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileView {
    pub name: String,
    pub bytes: u64,
    /// 64 hex digits.
    pub sha256: String,
}

/// The description of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    pub format: u32,
    /// The version of the binary that created the backup.
    pub version: String,
    /// 32 hex digits.
    pub cluster_id: String,
    pub lineage: u16,
    /// The cluster's version, which determines the format of the rows. Missing in old backups, which have the first
    /// version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_version: Option<Version>,
    pub term: u64,
    /// The last log entry in the state.
    pub index: u64,
    /// 32 hex digits.
    pub state_hash: String,
    /// The number of the last event.
    pub event_seq: u64,
    /// Ledger time, in milliseconds since the Unix epoch.
    pub ledger_ms: u64,
    pub files: Vec<FileView>,
    /// The checksum of all fields above, 64 hex digits.
    pub digest: String,
}

/// The field that manifests of all formats have.
#[derive(Deserialize)]
struct Head {
    format: u32,
}

impl Manifest {
    /// Returns the manifest with its checksum.
    pub fn sealed(self) -> Manifest {
        Manifest { digest: self.computed(), ..self }
    }

    fn computed(&self) -> String {
        let unsealed = Manifest { digest: String::new(), ..self.clone() };
        sha256(&serde_json::to_vec(&unsealed).expect("a manifest is plain JSON"))
    }

    /// Returns the name of the backup. Names are in the order of lineages and log entries.
    pub fn name(&self) -> String {
        format!("{:04x}-{:012x}", self.lineage, self.index)
    }

    pub fn position(&self) -> Position {
        Position { index: self.index, time_ms: self.ledger_ms }
    }

    /// Rejects a backup whose cluster was at an unknown version, because its rows cannot be read.
    pub fn check_version(&self, known: Versions) -> Result<(), Failure> {
        let version = self.cluster_version.unwrap_or(FIRST);
        match known.contains(version) {
            true => Ok(()),
            false => Err(Failure::new(
                Exit::Newer,
                format!(
                    "backup {}: its cluster was at version {version}, and this build knows {known}: \
                     use a build that supports it; nothing was changed",
                    self.name()
                ),
            )),
        }
    }

    pub fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).fold(0, u64::saturating_add)
    }

    /// Reads a manifest, and rejects a corrupt one.
    pub fn read(name: &str, json: &[u8]) -> Result<Manifest, Failure> {
        let damaged = |reason: String| Failure::new(Exit::Damaged, format!("backup {name}: {reason}"));
        let unreadable = |error: serde_json::Error| damaged(format!("its manifest cannot be read: {error}"));
        let Head { format } = serde_json::from_slice(json).map_err(unreadable)?;
        if format > FORMAT {
            let message = format!("backup {name}: its manifest has format {format}, and this build knows {FORMAT}");
            return Err(Failure::new(Exit::Newer, format!("{message}: use a build that supports it")));
        }
        let manifest: Manifest = serde_json::from_slice(json).map_err(unreadable)?;
        if manifest.format != FORMAT {
            return Err(damaged(format!("it has format {}, this build reads {FORMAT}", manifest.format)));
        }
        if manifest.digest != manifest.computed() {
            return Err(damaged("the checksum of its manifest is wrong".into()));
        }
        let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        let is_name = |name: &str| !name.is_empty() && !name.starts_with('.') && name.bytes().all(plain);
        if manifest.files.len() > FILES_MAX || !manifest.files.iter().all(|file| is_name(&file.name)) {
            return Err(damaged("it lists files that no node creates".into()));
        }
        Ok(manifest)
    }
}

/// Returns the SHA-256 as 64 hex digits.
pub fn sha256(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

/// A snapshot that a node keeps for a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldView {
    pub id: u64,
    pub manifest: Manifest,
}

/// Reads all files of a snapshot and returns its manifest.
pub async fn described(backup: &Backup) -> Result<Manifest, Failure> {
    let mut files = Vec::new();
    for (number, file) in backup.files().iter().enumerate() {
        let (mut digest, mut offset) = (Sha256::new(), 0);
        loop {
            let piece = backup.read(number, offset, CHUNK_BYTES_MAX).await;
            let piece = piece.map_err(|error| Failure::new(Exit::Storage, format!("reading a snapshot: {error}")))?;
            if piece.is_empty() {
                break;
            }
            digest.update(&piece);
            offset += piece.len() as u64;
        }
        files.push(FileView { name: file.name.clone(), bytes: file.bytes, sha256: hex(&digest.finalize()) });
    }
    let holding = backup.holding;
    let manifest = Manifest {
        format: FORMAT,
        version: env!("CARGO_PKG_VERSION").into(),
        cluster_id: format!("{:032x}", backup.cluster_id),
        lineage: holding.lineage,
        cluster_version: Some(holding.version),
        term: holding.term,
        index: holding.index,
        state_hash: format!("{:032x}", holding.state_hash),
        event_seq: holding.event_seq,
        ledger_ms: holding.now_ms,
        files,
        digest: String::new(),
    };
    Ok(manifest.sealed())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manifest() -> Manifest {
        let file = FileView { name: "000012.sst".into(), bytes: 3, sha256: sha256(b"abc") };
        Manifest {
            format: FORMAT,
            version: "0".into(),
            cluster_id: "0".repeat(32),
            lineage: 1,
            cluster_version: Some(1),
            term: 2,
            index: 10,
            state_hash: "0".repeat(32),
            event_seq: 4,
            ledger_ms: 5,
            files: vec![file],
            digest: String::new(),
        }
        .sealed()
    }

    #[test]
    fn a_manifest_that_was_changed_is_corruption() {
        let json = serde_json::to_string(&manifest()).unwrap();
        assert_eq!(Manifest::read("x", json.as_bytes()), Ok(manifest()));
        assert_eq!(manifest().name(), "0001-00000000000a");
        let version = ("\"cluster_version\":1", "\"cluster_version\":2");
        for (from, to) in [("\"term\":2", "\"term\":3"), version, ("\"format\":1", "\"format\":0"), ("{", "")] {
            let changed = json.replacen(from, to, 1);
            assert_eq!(Manifest::read("x", changed.as_bytes()).unwrap_err().exit, Exit::Damaged, "{from}");
        }
        let outside =
            Manifest { files: vec![FileView { name: "../key".into(), bytes: 0, sha256: String::new() }], ..manifest() };
        let json = serde_json::to_vec(&outside.sealed()).unwrap();
        assert!(Manifest::read("x", &json).unwrap_err().message.contains("no node creates"));
    }

    #[test]
    fn a_backup_of_a_newer_version_or_form_is_told_from_a_corrupt_one() {
        let of = |cluster_version| Manifest { cluster_version, ..manifest() }.sealed();
        for (version, rejected) in [(None, None), (Some(1), None), (Some(2), Some(Exit::Newer))] {
            let json = serde_json::to_vec(&of(version)).unwrap();
            let read = Manifest::read("x", &json).expect("it is as it was written");
            let checked = read.check_version(Versions { min: 1, max: 1 });
            assert_eq!(checked.err().map(|failure| failure.exit), rejected, "{version:?}");
        }
        assert!(of(Some(2)).check_version(Versions { min: 1, max: 2 }).is_ok());
        // Only this field of an unknown format can be read.
        let newer = Manifest::read("x", b"{\"format\":2,\"files\":7}").unwrap_err();
        assert_eq!(newer.exit, Exit::Newer, "{newer}");
    }
}
