//! How a ticket that was sold elsewhere is recognised: at the door, and in a later file. Since version 9 of the cluster.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::id::ShowId;
use crate::secret::Secret;

type Digest = [u8; 16];

/// The identity of an imported ticket within its show. The log and the state have only digests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ImportKey {
    /// The ticket has a barcode, which admits at the door. A short one can be guessed from its digest.
    Barcode(Secret<Digest>),
    /// It has none, and is known by its order and its place.
    Line(Digest),
}

impl ImportKey {
    /// Returns the key of a barcode, which is exact text. Gates compute the same digest without a network: the first
    /// half of the SHA-256 of the show's id, a colon and the barcode.
    pub fn of_barcode(show: ShowId, barcode: &str) -> ImportKey {
        ImportKey::Barcode(Secret(ImportKey::barcode_digest(show, barcode)))
    }

    pub fn barcode_digest(show: ShowId, barcode: &str) -> [u8; 16] {
        *Sha256::digest(format!("{show}:{barcode}")).first_chunk().expect("SHA-256 has 32 bytes")
    }

    /// Returns its key in `ImportedTickets`.
    pub(crate) fn bytes(&self, show: ShowId) -> Vec<u8> {
        let (kind, digest) = match self {
            ImportKey::Barcode(Secret(digest)) => (0, digest),
            ImportKey::Line(digest) => (1, digest),
        };
        [&show.as_bytes()[..], &[kind], digest].concat()
    }

    /// Returns the key with which a key of `ImportedTickets` or `ImportsByFile` ends.
    pub(crate) fn at_end(bytes: &[u8]) -> Option<ImportKey> {
        match bytes.split_last_chunk()? {
            ([.., 0], digest) => Some(ImportKey::Barcode(Secret(*digest))),
            ([.., 1], digest) => Some(ImportKey::Line(*digest)),
            _ => None,
        }
    }
}

/// The digest of a file that has created tickets. Since version 10 of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportFile(pub Digest);

impl ImportFile {
    pub fn of(parts: &[&[u8]]) -> ImportFile {
        let hash = parts.iter().fold(Sha256::new(), |hash, part| hash.chain_update(part)).finalize();
        ImportFile(*hash.first_chunk().expect("SHA-256 has 32 bytes"))
    }

    /// Returns the beginning of the keys of its tickets for a show in `ImportsByFile`.
    pub(crate) fn prefix(&self, show: ShowId) -> Vec<u8> {
        [&self.0[..], &show.as_bytes()[..]].concat()
    }

    /// Returns the key of one of its tickets in `ImportsByFile`.
    pub(crate) fn bytes(&self, show: ShowId, key: ImportKey) -> Vec<u8> {
        [&self.0[..], &key.bytes(show)[..]].concat()
    }
}
