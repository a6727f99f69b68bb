//! The manifests of snapshots and backups. Neither may name a file outside its directory.

use std::path::{Component, Path};

use holdfast_cli::manifest as backup;
use holdfast_ledger::version::Versions;
use holdfast_raft::format::{self, LogIdRecord, SnapshotMetaRecord, StoredMembershipRecord};
use holdfast_raft::snapshot::{FileRecord, Manifest};
use serde_json::json;

use super::{BINARY, Outcome, Target, peers, reason};

pub const SNAPSHOT: Target = Target {
    name: "snapshot-manifest",
    seeds: || vec![format::encode(&snapshot()).to_vec()],
    tokens: BINARY,
    run: |input| check_snapshot(&format::decode(input).map_err(reason)?),
};

pub const BACKUP: Target = Target {
    name: "backup-manifest",
    seeds: || {
        let file = |name: &str| json!({"name": name, "bytes": 4096, "sha256": "ab".repeat(32)});
        let manifest = json!({
            "format": backup::FORMAT, "version": "0.1.0", "cluster_id": "1f".repeat(16), "lineage": 1, "cluster_version": 5,
            "term": 3, "index": 9, "state_hash": "2e".repeat(16), "event_seq": 4, "ledger_ms": 1_900_000_000_000_u64,
            "files": [file("000012.sst"), file("CURRENT")], "digest": "",
        });
        vec![manifest.to_string().into_bytes()]
    },
    tokens: "\"¦,¦:¦{}¦[¦[]¦null¦-1¦1e99¦..¦../¦/¦\\u0000¦\\\\¦é",
    run: read_backup,
};

pub fn snapshot() -> Manifest {
    let log_id = Some(LogIdRecord { term: 3, index: 9 });
    let meta = SnapshotMetaRecord {
        last_log_id: log_id,
        membership: StoredMembershipRecord { log_id, membership: peers::membership() },
    };
    let file = |name: &str| FileRecord { name: name.into(), bytes: 4_096, crc32c: 7 };
    Manifest { meta, files: vec![file("000012.sst"), file("CURRENT")] }
}

pub fn check_snapshot(manifest: &Manifest) -> Outcome {
    manifest.check().map_err(reason)?;
    manifest.files.iter().for_each(|file| assert_is_file_name(&file.name));
    let _ = manifest.bytes();
    Ok(())
}

/// Adds a valid checksum first where it can: whoever can write a backup can compute its checksum.
fn read_backup(input: &[u8]) -> Outcome {
    let sealed =
        serde_json::from_slice(input).and_then(|manifest: backup::Manifest| serde_json::to_vec(&manifest.sealed()));
    let manifest = backup::Manifest::read("fuzzed", sealed.as_deref().unwrap_or(input)).map_err(reason)?;
    manifest.check_version(Versions::SHIPPED).map_err(reason)?;
    manifest.files.iter().for_each(|file| assert_is_file_name(&file.name));
    assert_is_file_name(&manifest.name());
    let _ = manifest.bytes();
    Ok(())
}

fn assert_is_file_name(name: &str) {
    let components: Vec<Component<'_>> = Path::new(name).components().collect();
    assert!(matches!(components[..], [Component::Normal(only)] if only == name), "{name:?} is no plain file name");
}
