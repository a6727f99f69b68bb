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
        let hash = Sha256::digest(format!("{show}:{barcode}"));
        ImportKey::Barcode(Secret(*hash.first_chunk().expect("SHA-256 has 32 bytes")))
    }

    /// Returns its key in `ImportedTickets`.
    pub(crate) fn bytes(&self, show: ShowId) -> Vec<u8> {
        let (kind, digest) = match self {
            ImportKey::Barcode(Secret(digest)) => (0, digest),
            ImportKey::Line(digest) => (1, digest),
        };
        [&show.as_bytes()[..], &[kind], digest].concat()
    }
}
