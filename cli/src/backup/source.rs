//! The source of a backup: a snapshot on this machine, or a node behind its operator listener.

use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::manifest::{FileView, HeldView, Manifest};
use super::store::{FILE_BYTES_MAX, Store, Upload};
use crate::failure::{Exit, Failure};
use crate::hex::hex;
use crate::operator_client::{OperatorArgs, Operators};

/// The timeout for a node to take a snapshot and checksum its files.
const HOLD_WAIT: Duration = Duration::from_secs(1_800);

/// The node to copy from.
pub enum Source {
    /// A snapshot that its node keeps meanwhile.
    Local {
        directory: PathBuf,
        manifest: Manifest,
    },
    Remote {
        operators: Operators,
        address: String,
        held: HeldView,
    },
}

impl Source {
    /// Asks the first reachable node to make a snapshot and to keep it.
    pub async fn hold(reach: &OperatorArgs) -> Result<Source, Failure> {
        let operators = Operators::new(reach)?;
        let patient = Operators::with_timeout(reach, HOLD_WAIT)?;
        let mut last = Failure::usage("--operator: an address is needed");
        for address in operators.addresses.clone() {
            // A hung node would use up the whole long timeout.
            if let Err(problem) = operators.request_at::<Value>(&address, "/cluster/status", None::<&Value>).await {
                last = problem;
                continue;
            }
            match patient.query_at::<HeldView>(&address, "/backup", &Value::Null).await {
                Ok(held) => return Ok(Source::Remote { operators, address, held }),
                Err(problem) => last = problem,
            }
        }
        Err(last)
    }

    /// Returns the manifest of the snapshot, with the checksums of all files.
    pub fn manifest(&self) -> &Manifest {
        match self {
            Source::Local { manifest, .. } => manifest,
            Source::Remote { held, .. } => &held.manifest,
        }
    }

    /// Copies the file with this number into `store`, in chunks.
    pub async fn copy(&self, number: usize, file: &FileView, store: &Store) -> Result<(), Failure> {
        if file.bytes > FILE_BYTES_MAX {
            let message = format!("{}: longer than {FILE_BYTES_MAX} bytes", file.name);
            return Err(Failure::new(Exit::Storage, message));
        }
        let mut upload = store.upload(file).await?;
        match self.read_into(number, file, &mut upload).await {
            Ok(()) => upload.finish().await,
            Err(failure) => {
                upload.abort().await;
                Err(failure)
            }
        }
    }

    async fn read_into(&self, number: usize, file: &FileView, upload: &mut Upload<'_>) -> Result<(), Failure> {
        let (mut digest, mut offset) = (Sha256::new(), 0);
        while offset < file.bytes {
            let piece = self.piece(number, offset).await?;
            if piece.is_empty() {
                break;
            }
            digest.update(&piece);
            offset += piece.len() as u64;
            upload.write(piece).await?;
        }
        match hex(&digest.finalize()) == file.sha256 {
            true => Ok(()),
            false => {
                let message = format!("{}: its content differs from its description", file.name);
                Err(Failure::new(Exit::Damaged, message))
            }
        }
    }

    async fn piece(&self, number: usize, offset: u64) -> Result<Bytes, Failure> {
        match self {
            Source::Local { directory, manifest } => {
                let path = directory.join(&manifest.files[number].name);
                let read = tokio::task::spawn_blocking(move || read_piece(&path, offset)).await;
                let read = read.unwrap_or_else(|error| Err(error.into()));
                read.map_err(|error| Failure::new(Exit::Storage, format!("reading a snapshot: {error}")))
            }
            Source::Remote { operators, address, held } => {
                let path = format!("/backup/{}/{number}?offset={offset}", held.id);
                operators.bytes_at(address, &path).await
            }
        }
    }

    /// Releases the snapshot.
    pub async fn release(self) {
        if let Source::Remote { operators, address, held } = self {
            let path = format!("/backup/{}/release", held.id);
            // The node releases it by itself after a while.
            let _ = operators.request_at::<Value>(&address, &path, Some(&Value::Null)).await;
        }
    }
}

fn read_piece(path: &Path, offset: u64) -> std::io::Result<Bytes> {
    let mut file = std::fs::File::open(path)?;
    file.seek(SeekFrom::Start(offset))?;
    let mut piece = Vec::new();
    file.take(CHUNK_BYTES_MAX as u64).read_to_end(&mut piece)?;
    Ok(piece.into())
}
