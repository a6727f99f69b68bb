//! The node's data directory. One process at a time holds its lock, and it contains the node's signing key.

pub mod leftovers;
pub mod offline;
pub mod ownership;
pub mod privacy;

use std::fs::{self, File, OpenOptions};
use std::io::{ErrorKind, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};

use holdfast_raft::disk::FsDisk;
use holdfast_raft::identity::{self, Unfinished};
use holdfast_raft::recovery::SAVED_LOG_PREFIX;
use holdfast_raft::storage;
use rustix::fs::{FlockOperation, flock};

pub use self::privacy::make_private;
use crate::failure::{Exit, Failure};

/// The length of an ed25519 seed, in bytes.
pub const SEED_BYTES: usize = 32;
/// The files of the seed that signs, of the next one, and of the ids of earlier keys.
pub const KEY: &str = "signing-key";
const KEY_NEXT: &str = "signing-key.next";
const KEYS_OLD: &str = "signing-key.old";
/// Files of a data directory that belong to the machine and not to the cluster, by the beginning of their names. They
/// outlive a node's id.
pub const KEPT: [&str; 5] = [KEY, "payments-key", "notifications-key", "mail", LOCK];
/// The beginning of the name of a directory into which `cluster rejoin` has moved a node's old data.
pub const ASIDE_PREFIX: &str = "aside-";
/// A directory that the system creates in the root of a volume.
pub const LOST_AND_FOUND: &str = "lost+found";
/// The process that has locked this file holds the directory.
pub const LOCK: &str = "in-use";
/// Size limit of the list of old keys, in bytes.
const KEYS_OLD_BYTES_MAX: u64 = 64 << 10;

/// A key that signed before.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replaced {
    pub key_id: String,
    /// The time since which another key signs, in milliseconds since the Unix epoch.
    pub replaced_ms: u64,
}

/// A data directory that this process has locked. The lock is released when the process exits, however it exits.
#[derive(Debug)]
pub struct DataDir {
    path: PathBuf,
    _lock: Option<File>,
}

impl DataDir {
    /// Locks the directory for this process, and creates it if it does not exist.
    pub fn take(path: &Path) -> Result<DataDir, Failure> {
        let to_failure = |error: std::io::Error| unusable(path, &error);
        make_private(path).map_err(to_failure)?;
        DataDir::hold(path, to_failure)
    }

    /// Locks the existing directory of a stopped node.
    pub fn take_existing(path: &Path) -> Result<DataDir, Failure> {
        check_exists(path)?;
        DataDir::hold(path, |error| unusable(path, &error))
    }

    /// Keeps a node from starting on the directory while it is read, and writes nothing. Without a lock file, no
    /// process holds it.
    pub fn take_for_reading(path: &Path) -> Result<DataDir, Failure> {
        check_exists(path)?;
        let to_failure = |error: std::io::Error| unusable(path, &error);
        match File::open(path.join(LOCK)) {
            Ok(lock) => DataDir::lock(path, lock, FlockOperation::NonBlockingLockShared, to_failure),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(DataDir { path: path.to_path_buf(), _lock: None }),
            Err(error) => Err(to_failure(error)),
        }
    }

    fn hold(path: &Path, to_failure: impl Fn(std::io::Error) -> Failure) -> Result<DataDir, Failure> {
        ownership::note(path);
        // A command that root has interrupted could not hand its files over.
        if Unfinished::read(&FsDisk::open(path).map_err(&to_failure)?).is_some() {
            let prefixes = [identity::FILE, LOCK, ASIDE_PREFIX, SAVED_LOG_PREFIX];
            ownership::adopt(path, |name| storage::owns(name) || prefixes.iter().any(|it| name.starts_with(it)));
        }
        // An earlier release or a default ACL may have left the ledger open to other users.
        let is_private = |name: &str| {
            storage::owns(name) || KEPT.iter().chain(&[ASIDE_PREFIX, SAVED_LOG_PREFIX]).any(|it| name.starts_with(it))
        };
        for entry in fs::read_dir(path).map_err(&to_failure)?.flatten() {
            if entry.file_name().to_str().is_some_and(is_private) {
                privacy::restrict(&entry.path());
            }
        }
        let lock = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .mode(0o600)
            .open(path.join(LOCK))
            .map_err(&to_failure)?;
        DataDir::lock(path, lock, FlockOperation::NonBlockingLockExclusive, to_failure)
    }

    fn lock(
        path: &Path,
        lock: File,
        kind: FlockOperation,
        to_failure: impl Fn(std::io::Error) -> Failure,
    ) -> Result<DataDir, Failure> {
        match flock(&lock, kind) {
            Ok(()) => Ok(DataDir { path: path.to_path_buf(), _lock: Some(lock) }),
            Err(rustix::io::Errno::WOULDBLOCK) => Err(Failure::cannot_start(format!(
                "--data {}: another process is using this directory",
                path.display()
            ))),
            Err(error) => Err(to_failure(error.into())),
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the seed of the node's signing key. It is generated at the first use, readable only by its owner, and
    /// never leaves the directory: the log gets the public key.
    pub fn signing_seed(&self) -> Result<[u8; SEED_BYTES], Failure> {
        self.seed_or_new(KEY)
    }

    /// Returns the seed of the key of the payments service that runs in the node's process.
    pub fn payments_seed(&self) -> Result<[u8; SEED_BYTES], Failure> {
        seed_in(&self.path.join("payments-key"))
    }

    /// Returns the seed of the key of the notifications service that runs in the node's process.
    pub fn notifications_seed(&self) -> Result<[u8; SEED_BYTES], Failure> {
        seed_in(&self.path.join("notifications-key"))
    }

    /// Returns the seed that signs next, if a key rotation is in progress.
    pub fn next_seed(&self) -> Result<Option<[u8; SEED_BYTES]>, Failure> {
        self.seed(KEY_NEXT)
    }

    /// Returns the seed that signs next, and makes it if there is none.
    pub fn next_seed_or_new(&self) -> Result<[u8; SEED_BYTES], Failure> {
        self.seed_or_new(KEY_NEXT)
    }

    /// Replaces the seed that signs by the next one. The old seed is deleted.
    pub fn take_next_seed(&self) -> Result<(), Failure> {
        let moved = fs::rename(self.path.join(KEY_NEXT), self.path.join(KEY));
        moved.and_then(|()| File::open(&self.path)?.sync_all()).map_err(|error| self.to_failure(KEY_NEXT, &error))
    }

    /// Returns the keys that signed before and are not retired yet, oldest first.
    pub fn replaced(&self) -> Result<Vec<Replaced>, Failure> {
        let mut text = String::new();
        match File::open(self.path.join(KEYS_OLD)) {
            Ok(file) => file.take(KEYS_OLD_BYTES_MAX).read_to_string(&mut text),
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => Err(error),
        }
        .map_err(|error| self.to_failure(KEYS_OLD, &error))?;
        let line = |line: &str| {
            let (key_id, replaced_ms) = line.split_once(' ')?;
            Some(Replaced { key_id: key_id.into(), replaced_ms: replaced_ms.parse().ok()? })
        };
        let lines: Option<Vec<_>> = text.lines().map(line).collect();
        lines.ok_or_else(|| self.damaged(KEYS_OLD, "not a list of keys"))
    }

    pub fn put_replaced(&self, replaced: &[Replaced]) -> Result<(), Failure> {
        let text: String = replaced.iter().map(|old| format!("{} {}\n", old.key_id, old.replaced_ms)).collect();
        write_once(&self.path.join(KEYS_OLD), text.as_bytes()).map_err(|error| self.to_failure(KEYS_OLD, &error))
    }

    fn seed(&self, name: &str) -> Result<Option<[u8; SEED_BYTES]>, Failure> {
        existing_seed(&self.path.join(name))
    }

    fn seed_or_new(&self, name: &str) -> Result<[u8; SEED_BYTES], Failure> {
        seed_in(&self.path.join(name))
    }

    fn to_failure(&self, name: &str, error: &std::io::Error) -> Failure {
        Failure::cannot_start(format!("{}: {error}", self.path.join(name).display()))
    }

    fn damaged(&self, name: &str, what: &str) -> Failure {
        Failure::new(Exit::Damaged, format!("{}: {what}", self.path.join(name).display()))
    }
}

fn check_exists(path: &Path) -> Result<(), Failure> {
    match path.is_dir() {
        true => Ok(()),
        false => Err(Failure::cannot_start(format!("--data {}: no such directory", path.display()))),
    }
}

/// Returns whether a process holds the directory. Changes nothing.
pub fn is_used(path: &Path) -> std::io::Result<bool> {
    let lock = File::open(path.join(LOCK))?;
    Ok(flock(&lock, FlockOperation::NonBlockingLockShared) == Err(rustix::io::Errno::WOULDBLOCK))
}

/// Returns the seed of a key that has a separate file. The file is made at the first use, readable only by its owner.
pub fn seed_in(path: &Path) -> Result<[u8; SEED_BYTES], Failure> {
    if let Some(seed) = existing_seed(path)? {
        return Ok(seed);
    }
    let seed: [u8; SEED_BYTES] = rand::random();
    write_once(path, &seed).map_err(|error| Failure::cannot_start(format!("{}: {error}", path.display())))?;
    Ok(seed)
}

/// Returns the seed in a file, if there is one.
pub fn existing_seed(path: &Path) -> Result<Option<[u8; SEED_BYTES]>, Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("{}: {error}", path.display()));
    match File::open(path) {
        Ok(file) => {
            let mut seed = Vec::new();
            file.take(SEED_BYTES as u64 + 1).read_to_end(&mut seed).map_err(to_failure)?;
            let damaged = |_| Failure::new(Exit::Damaged, format!("{}: not a key", path.display()));
            seed.try_into().map(Some).map_err(damaged)
        }
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(to_failure(error)),
    }
}

/// Writes a small file atomically. It inherits the owner and mode of the file that it replaces, so a node that could
/// read the old file can read the new one.
pub fn write_once(path: &Path, content: &[u8]) -> std::io::Result<()> {
    let mut fresh = path.as_os_str().to_owned();
    fresh.push(".new");
    // A crash may have left this file behind. It may also be a symlink, with which the directory's owner could redirect
    // root's write.
    let _ = fs::remove_file(&fresh);
    let mut file = OpenOptions::new().create_new(true).write(true).mode(0o600).open(&fresh)?;
    file.write_all(content)?;
    if let Ok(old) = fs::metadata(path)
        && fchown(&file, Some(old.uid()), Some(old.gid())).is_ok()
    {
        file.set_permissions(old.permissions())?;
    }
    file.sync_all()?;
    fs::rename(&fresh, path)?;
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(dir)?.sync_all()
}

/// Returns the failure of a directory that cannot be opened.
fn unusable(path: &Path, error: &std::io::Error) -> Failure {
    let owners = (error.kind() == std::io::ErrorKind::PermissionDenied).then(|| ownership::describe(path)).flatten();
    Failure::cannot_start(format!("--data {}: {error}{}", path.display(), owners.unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{PermissionsExt, symlink};

    use super::*;

    #[test]
    fn a_directory_is_held_once_and_keeps_its_key() {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("node");
        let dir = DataDir::take(&path).unwrap();
        assert!(DataDir::take(&path).unwrap_err().message.contains("another process"));
        let seed = dir.signing_seed().unwrap();
        let mode = fs::metadata(path.join("signing-key")).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "the key is for the owner alone");
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o700, "and so is the ledger");
        drop(dir);
        assert_eq!(DataDir::take_existing(&path).unwrap().signing_seed().unwrap(), seed);
    }

    #[test]
    fn the_next_key_replaces_the_signing_key() {
        let root = tempfile::tempdir().unwrap();
        let dir = DataDir::take(root.path()).unwrap();
        let first = dir.signing_seed().unwrap();
        assert_eq!(dir.next_seed().unwrap(), None);
        let next = dir.next_seed_or_new().unwrap();
        assert_eq!((dir.next_seed_or_new().unwrap(), dir.signing_seed().unwrap()), (next, first));
        let mode = fs::metadata(root.path().join("signing-key.next")).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "the key is for the owner alone");
        dir.take_next_seed().unwrap();
        assert_eq!((dir.signing_seed().unwrap(), dir.next_seed().unwrap()), (next, None));

        let replaced = vec![Replaced { key_id: "k1".into(), replaced_ms: 7 }];
        dir.put_replaced(&replaced).unwrap();
        assert_eq!(dir.replaced().unwrap(), replaced);
        fs::write(root.path().join("signing-key.old"), "k1\n").unwrap();
        assert_eq!(dir.replaced().unwrap_err().exit, Exit::Damaged);
    }

    #[test]
    fn a_replaced_file_keeps_its_mode() {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("node-key.pem");
        let mode = || fs::metadata(&path).unwrap().permissions().mode() & 0o777;
        write_once(&path, b"old").unwrap();
        assert_eq!(mode(), 0o600);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        write_once(&path, b"new").unwrap();
        assert_eq!((mode(), fs::read(&path).unwrap()), (0o640, b"new".to_vec()));
    }

    #[test]
    fn a_link_in_the_way_is_not_followed() {
        let root = tempfile::tempdir().unwrap();
        let (path, other) = (root.path().join("node.pem"), root.path().join("other"));
        fs::write(&other, "other").unwrap();
        symlink(&other, root.path().join("node.pem.new")).unwrap();
        write_once(&path, b"new").unwrap();
        assert_eq!((fs::read(&path).unwrap(), fs::read(&other).unwrap()), (b"new".to_vec(), b"other".to_vec()));
    }

    #[test]
    fn a_key_of_another_length_is_corruption() {
        let root = tempfile::tempdir().unwrap();
        let dir = DataDir::take(root.path()).unwrap();
        for content in [&b"short"[..], &[7; SEED_BYTES + 1]] {
            fs::write(root.path().join("signing-key"), content).unwrap();
            assert_eq!(dir.signing_seed().unwrap_err().exit, Exit::Damaged);
        }
    }
}
