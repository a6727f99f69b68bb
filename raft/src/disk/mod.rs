//! A node's data directory: databases, small files and subdirectories, on a real disk or a simulated one.
//!
//! All data of a node goes through [`Disk`], so that a simulated power loss loses exactly what a real one may. Each
//! operation documents what survives. Paths are relative to the directory, with `/` between parts. Calls block;
//! [`engine`](crate::engine) names the tasks that make them.
//!
//! There are no partial overwrites. Files are appended to, replaced or overwritten as a whole, or removed.

use std::fmt::Debug;
use std::io;
use std::sync::Arc;

use bytes::Bytes;

use crate::engine::{EngineError, SharedEngine};

#[cfg(not(madsim))]
mod fs;
mod simulated;
mod watchdog;

pub use crate::engine::Purpose;
#[cfg(not(madsim))]
pub use fs::FsDisk;
pub use simulated::{DiskCopy, Latency, SimDisk};
pub use watchdog::{STALL_MS, Stall, Watchdog};

/// A node's data directory.
pub trait Disk: Debug + Send + Sync + 'static {
    /// Opens the database in the directory `path`, and makes it if it does not exist. At most one handle is open at a
    /// time.
    fn open_engine(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError>;

    /// Opens the database in the directory `path` without changing a file. One that does not exist has no rows. Opening
    /// for writing would repair a torn tail, and with it delete everything that follows a corrupt record.
    fn open_engine_read_only(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError>;

    /// Reads the whole file; `None` if it does not exist.
    fn read(&self, path: &str) -> io::Result<Option<Bytes>>;

    /// Reads at most `bytes` bytes of a file from `offset`; fewer only at its end.
    fn read_at(&self, path: &str, offset: u64, bytes: usize) -> io::Result<Bytes>;

    /// Replaces or makes a file as a whole. Durable when this returns; after a crash the file has its old or its new
    /// content.
    fn replace(&self, path: &str, content: &[u8]) -> io::Result<()>;

    /// Opens an existing file, to be overwritten repeatedly.
    fn keep_open(&self, path: &str) -> io::Result<Box<dyn OpenFile>>;

    /// Appends to a file, and makes it if it does not exist. Not durable before [`sync_dir`](Disk::sync_dir).
    fn append(&self, path: &str, content: &[u8]) -> io::Result<()>;

    /// Returns the names of the files and directories in a directory, in order; empty if it does not exist.
    fn list(&self, dir: &str) -> io::Result<Vec<String>>;

    /// Returns the size of a file in bytes.
    fn file_bytes(&self, path: &str) -> io::Result<u64>;

    /// Returns whether two paths certainly lead to one file, as after [`copy_dir`](Disk::copy_dir).
    fn is_shared(&self, _path: &str, _other: &str) -> bool {
        false
    }

    /// Returns the space that is left on the device, in bytes, if that is known.
    fn free_bytes(&self) -> Option<u64> {
        None
    }

    /// Makes a directory with all files in it, and their names, durable.
    fn sync_dir(&self, dir: &str) -> io::Result<()>;

    /// Renames a directory or a file. Durable when this returns; after a crash it has one name or the other.
    fn rename_dir(&self, from: &str, to: &str) -> io::Result<()>;

    /// Removes a directory with all its content, if it exists. A crash may leave a part.
    fn remove_dir(&self, dir: &str) -> io::Result<()>;

    /// Removes a file, if it exists. Durable when this returns.
    fn remove_file(&self, path: &str) -> io::Result<()>;

    /// Copies a directory whose files will not be appended to, and shares what can be shared. Not durable before
    /// [`sync_dir`](Disk::sync_dir).
    fn copy_dir(&self, from: &str, to: &str) -> io::Result<()>;
}

/// A file that stays open: writing it needs no file descriptor, and no new name in the directory.
pub trait OpenFile: Debug + Send {
    /// Overwrites the file with `content`, which is as long as the file. Durable when this returns; a crash may leave
    /// the old content, the new one, or a part of both.
    fn overwrite(&self, content: &[u8]) -> io::Result<()>;
}

/// A data directory that several tasks use.
pub type SharedDisk = Arc<dyn Disk>;
