//! Checks of a database's files that RocksDB does not make itself.

use std::fs;
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rocksdb::DB;

use crate::engine::EngineError;

/// The file that names the database's manifest.
const CURRENT: &str = "CURRENT";
/// RocksDB keeps this file open while it may write, so its inode is not reused meanwhile.
const LOCK: &str = "LOCK";

fn io_error(path: &Path, error: &io::Error) -> EngineError {
    EngineError::Io { doing: "checking a database's files", reason: format!("{}: {error}", path.display()) }
}

fn missing(path: &Path) -> EngineError {
    EngineError::Corrupt(format!("{} is missing", path.display()))
}

/// Returns whether the directory has a database. Fails if it has rows but no `CURRENT`: RocksDB would create a new
/// database there.
pub fn has_database(directory: &Path) -> Result<bool, EngineError> {
    let current = directory.join(CURRENT);
    match current.try_exists().map_err(|error| io_error(&current, &error))? {
        false if has_rows(directory) => Err(missing(&current)),
        exists => Ok(exists),
    }
}

/// Returns whether the directory has files with rows. A database whose creation was interrupted has none.
fn has_rows(directory: &Path) -> bool {
    let Ok(files) = fs::read_dir(directory) else { return false };
    let mut names = files.flatten().map(|file| file.file_name());
    names.any(|name| Path::new(&name).extension().is_some_and(|ending| ending == "sst" || ending == "log"))
}

/// Reports a missing manifest, which RocksDB reports like any other I/O error.
pub fn missing_manifest(directory: &Path) -> Option<EngineError> {
    let named = fs::read_to_string(directory.join(CURRENT)).ok()?;
    let manifest = directory.join(named.trim());
    matches!(manifest.try_exists(), Ok(false)).then(|| missing(&manifest))
}

/// Checks that every table file exists with its recorded size, and returns their total size in bytes. With a limit on
/// open files, RocksDB opens only 16 of them at startup (`kInitialLoadLimit` in its `db/version_builder.cc`).
pub fn check_tables(db: &DB) -> Result<u64, EngineError> {
    let list =
        || db.live_files().map_err(|error| EngineError::Io { doing: "listing table files", reason: error.to_string() });
    let mut total_bytes = 0;
    for table in list()? {
        let (path, bytes) = (db.path().join(table.name.trim_start_matches('/')), table.size as u64);
        let problem = match fs::metadata(&path) {
            Ok(found) if found.len() == bytes => None,
            Ok(found) => Some(EngineError::Corrupt(format!("{} has {} of {bytes} bytes", path.display(), found.len()))),
            Err(error) if error.kind() == ErrorKind::NotFound => Some(missing(&path)),
            Err(error) => return Err(io_error(&path, &error)),
        };
        match problem {
            // A compaction may have replaced the file since it was listed.
            Some(problem) if list()?.iter().any(|live| live.name == table.name) => return Err(problem),
            _ => total_bytes += bytes,
        }
    }
    Ok(total_bytes)
}

/// The identity of an open database's directory. Writes to open files still succeed after the directory is removed, but
/// no restart would find them.
pub struct Location {
    lock: PathBuf,
    inode: (u64, u64),
}

impl Location {
    pub fn of(directory: &Path) -> Result<Location, EngineError> {
        let lock = directory.join(LOCK);
        let found = fs::metadata(&lock).map_err(|error| io_error(&lock, &error))?;
        Ok(Location { lock, inode: (found.dev(), found.ino()) })
    }

    /// Fails if the path no longer leads to the files that were opened.
    pub fn check(&self) -> Result<(), EngineError> {
        match fs::metadata(&self.lock) {
            Ok(found) if (found.dev(), found.ino()) == self.inode => Ok(()),
            Err(error) if error.kind() != ErrorKind::NotFound => Err(io_error(&self.lock, &error)),
            _ => Err(EngineError::Io {
                doing: "checking a database's files",
                reason: format!("{} was removed or replaced while the node was running", self.lock.display()),
            }),
        }
    }
}
