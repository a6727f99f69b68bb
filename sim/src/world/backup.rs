//! Backups of the simulated cluster, kept outside it: the simulated `holdfast backup create`.

use holdfast_raft::archive::Position;
use holdfast_raft::backup::StateSummary;
use holdfast_raft::node::Node;
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use serde::{Deserialize, Serialize};

/// A backup, kept outside the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    /// The ledger's lineage, and its last entry.
    pub lineage: u16,
    pub index: u64,
    pub state_hash: u128,
    /// The number of the last event.
    pub event_seq: u64,
    /// Ledger time, in milliseconds.
    pub time_ms: u64,
    /// The files of the backup, each with its name.
    pub(super) files: Vec<(String, Vec<u8>)>,
}

impl Backup {
    pub(super) fn of(state: StateSummary, files: Vec<(String, Vec<u8>)>) -> Backup {
        let StateSummary { lineage, index, state_hash, event_seq, now_ms, .. } = state;
        Backup { lineage, index, state_hash, event_seq, time_ms: now_ms, files }
    }

    pub(super) fn position(&self) -> Position {
        Position { index: self.index, time_ms: self.time_ms }
    }
}

/// Makes a backup of a node and copies its files.
pub async fn back_up(node: &Node) -> Result<Backup, String> {
    let backup = node.backup().await.map_err(|error| error.to_string())?;
    let mut files = Vec::new();
    for (number, file) in backup.files().iter().enumerate() {
        let mut content: Vec<u8> = Vec::new();
        loop {
            let piece = backup.read(number, content.len() as u64, CHUNK_BYTES_MAX).await;
            let piece = piece.map_err(|error| error.to_string())?;
            if piece.is_empty() {
                break;
            }
            content.extend_from_slice(&piece);
        }
        files.push((file.name.clone(), content));
    }
    Ok(Backup::of(backup.holding, files))
}
