//! A data directory on a real file system, with RocksDB as its engine.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;

use super::{Disk, OpenFile, Purpose};
use crate::engine::empty::EmptyEngine;
use crate::engine::rocks::{EngineLimits, RocksEngine};
use crate::engine::{EngineError, SharedEngine};

/// The suffix of the new file that [`Disk::replace`] writes before it takes the old one's place.
const NEW_SUFFIX: &str = ".new";

/// A directory of the file system.
#[derive(Debug, Clone)]
pub struct FsDisk {
    root: PathBuf,
    limits: EngineLimits,
}

impl FsDisk {
    /// Opens the directory `root`, and makes it if it does not exist.
    pub fn open(root: impl Into<PathBuf>) -> io::Result<FsDisk> {
        let root = root.into();
        fs::create_dir_all(&root)?;
        Ok(FsDisk { root, limits: EngineLimits::default() })
    }

    /// Limits the open files and the memory of its databases.
    pub fn with_limits(self, limits: EngineLimits) -> FsDisk {
        FsDisk { limits, ..self }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    fn path(&self, path: &str) -> PathBuf {
        self.root.join(path)
    }
}

impl OpenFile for File {
    fn overwrite(&self, content: &[u8]) -> io::Result<()> {
        self.write_all_at(content, 0)?;
        self.sync_data()
    }
}

/// Makes the names in a directory durable.
fn sync_names(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

fn parent(path: &Path) -> io::Result<&Path> {
    path.parent().ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "a path without a parent"))
}

/// Returns `None` if nothing exists at the path.
fn found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

impl Disk for FsDisk {
    fn open_engine(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError> {
        Ok(Arc::new(RocksEngine::open(&self.root, path, purpose, self.limits)?))
    }

    fn open_engine_read_only(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError> {
        Ok(match RocksEngine::open_read_only(&self.root, path, purpose, self.limits)? {
            Some(engine) => Arc::new(engine),
            None => Arc::new(EmptyEngine),
        })
    }

    fn read(&self, path: &str) -> io::Result<Option<Bytes>> {
        Ok(found(fs::read(self.path(path)))?.map(Bytes::from))
    }

    fn read_at(&self, path: &str, offset: u64, bytes: usize) -> io::Result<Bytes> {
        let mut file = File::open(self.path(path))?;
        file.seek(SeekFrom::Start(offset))?;
        let mut content = Vec::with_capacity(bytes);
        file.take(bytes as u64).read_to_end(&mut content)?;
        Ok(content.into())
    }

    fn replace(&self, path: &str, content: &[u8]) -> io::Result<()> {
        let to = self.path(path);
        let from = self.path(&format!("{path}{NEW_SUFFIX}"));
        let mut file = File::create(&from)?;
        file.write_all(content)?;
        file.sync_all()?;
        fs::rename(from, &to)?;
        sync_names(parent(&to)?)
    }

    fn keep_open(&self, path: &str) -> io::Result<Box<dyn OpenFile>> {
        Ok(Box::new(OpenOptions::new().write(true).open(self.path(path))?))
    }

    fn append(&self, path: &str, content: &[u8]) -> io::Result<()> {
        let path = self.path(path);
        fs::create_dir_all(parent(&path)?)?;
        OpenOptions::new().create(true).append(true).open(path)?.write_all(content)
    }

    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        let Some(entries) = found(fs::read_dir(self.path(dir)))? else { return Ok(Vec::new()) };
        let mut names = Vec::new();
        for entry in entries {
            names.push(entry?.file_name().to_string_lossy().into_owned());
        }
        names.sort();
        Ok(names)
    }

    fn file_bytes(&self, path: &str) -> io::Result<u64> {
        Ok(fs::metadata(self.path(path))?.len())
    }

    fn is_shared(&self, path: &str, other: &str) -> bool {
        let inode = |path: &str| fs::metadata(self.path(path)).map(|found| (found.dev(), found.ino()));
        matches!((inode(path), inode(other)), (Ok(one), Ok(other)) if one == other)
    }

    fn free_bytes(&self) -> Option<u64> {
        rustix::fs::statvfs(&self.root).ok().map(|device| device.f_bavail.saturating_mul(device.f_frsize))
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        for name in self.list(dir)? {
            File::open(self.path(dir).join(name))?.sync_all()?;
        }
        let dir = self.path(dir);
        sync_names(&dir)?;
        sync_names(parent(&dir)?)
    }

    fn rename_dir(&self, from: &str, to: &str) -> io::Result<()> {
        let (from, to) = (self.path(from), self.path(to));
        fs::create_dir_all(parent(&to)?)?;
        fs::rename(&from, &to)?;
        sync_names(parent(&to)?)?;
        sync_names(parent(&from)?)
    }

    fn remove_dir(&self, dir: &str) -> io::Result<()> {
        found(fs::remove_dir_all(self.path(dir))).map(|_| ())
    }

    fn remove_file(&self, path: &str) -> io::Result<()> {
        let path = self.path(path);
        found(fs::remove_file(&path))?;
        found(sync_names(parent(&path)?)).map(|_| ())
    }

    /// Copies a directory. Table files are linked, because RocksDB never changes them. The other files are small.
    fn copy_dir(&self, from: &str, to: &str) -> io::Result<()> {
        fs::create_dir_all(self.path(to))?;
        for name in self.list(from)? {
            let (from, to) = (self.path(from).join(&name), self.path(to).join(&name));
            if name.ends_with(".sst") && fs::hard_link(&from, &to).is_ok() {
                continue;
            }
            fs::copy(from, to)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_and_directories() {
        let root = tempfile::tempdir().expect("a directory");
        let disk = FsDisk::open(root.path().join("node")).expect("opens");
        super::super::simulated::tests::exercise(&disk);
    }

    #[test]
    fn a_copied_directory_shares_its_tables() {
        let root = tempfile::tempdir().expect("a directory");
        let disk = FsDisk::open(root.path()).expect("opens");
        for name in ["1.sst", "CURRENT"] {
            disk.append(&format!("from/{name}"), b"same").expect("written");
        }
        disk.copy_dir("from", "to").expect("copied");
        assert!(disk.is_shared("from/1.sst", "to/1.sst"));
        assert!(!disk.is_shared("from/CURRENT", "to/CURRENT"));
        assert!(!disk.is_shared("from/2.sst", "to/2.sst"), "neither exists");
    }
}
