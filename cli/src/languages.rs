//! `--languages`: the operator's catalogues, for a node or the notifications service.

use std::path::Path;

use holdfast_language::Directory;

/// Adds the catalogues to this process. An error is only logged, so that a broken file stops no sale.
pub fn install(path: Option<&Path>) {
    if let Some(directory) = path.map(Directory::read) {
        directory.errors.iter().for_each(|error| tracing::warn!("--languages: ignored {error}"));
        directory.install();
    }
}
