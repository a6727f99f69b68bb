//! Gives files that root has written to the owner of their directory.
//!
//! A node runs as a separate user, who owns its data directory. Operators repair, restore and back up as root. The node
//! could not use root's files afterwards, and would not start.

use std::collections::BTreeSet;
use std::ffi::{CStr, OsStr};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use rustix::fs::{AtFlags, CWD, Dir, FileType, Gid, Mode, OFlags, Uid, chownat, openat, statat};
use rustix::io;
use rustix::process::geteuid;

/// The maximum directory depth that is searched. Data directories and backup stores are shallower.
const DEPTH_MAX: usize = 6;

/// A directory of another user, to which this process writes as root.
struct Shared {
    path: PathBuf,
    /// Root's files that were there before. They stay root's.
    before: BTreeSet<PathBuf>,
}

/// These belong to the process, because storage may write until the process ends.
static SHARED: Mutex<Vec<Shared>> = Mutex::new(Vec::new());

/// Records root's files in a directory, before this process writes to it.
pub fn note(dir: &Path) {
    let mut all = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    if !geteuid().is_root() || owner(dir).is_none() || all.iter().any(|shared| shared.path == dir) {
        return;
    }
    let mut before = BTreeSet::new();
    let listed = search(dir, &mut |_, _, path| {
        before.insert(path);
    });
    // Without the whole list, root's own files would look new.
    if listed.is_ok() {
        all.push(Shared { path: dir.to_path_buf(), before });
    }
}

/// Counts root's files below these names of a noted directory as added by this process.
pub fn adopt(dir: &Path, is_adopted: impl Fn(&str) -> bool) {
    let mut all = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    for shared in all.iter_mut().filter(|shared| shared.path == dir) {
        shared.before.retain(|path| !path.iter().next().and_then(OsStr::to_str).is_some_and(&is_adopted));
    }
}

/// Gives everything that root has added to the noted directories to their owners.
pub fn hand_over() {
    let shared = std::mem::take(&mut *SHARED.lock().unwrap_or_else(PoisonError::into_inner));
    for Shared { path, before } in shared {
        let Some((user, group)) = owner(&path) else { continue };
        let mut failed = None;
        let searched = search(&path, &mut |dir, name, path| {
            if !before.contains(&path) {
                let given = chownat(dir, name, Some(user), Some(group), AtFlags::SYMLINK_NOFOLLOW);
                failed = failed.or(given.err());
            }
        });
        if let Some(error) = searched.err().or(failed) {
            tracing::warn!(%error, "{}: the directory's owner may not be able to use root's new files", path.display());
        }
    }
}

/// Names the owner of a directory, or of its nearest parent that exists, the user of this process, and a remedy.
pub fn describe(dir: &Path) -> Option<String> {
    let dir = std::path::absolute(dir).ok()?;
    let (existing, found) = dir.ancestors().find_map(|path| Some((path, std::fs::metadata(path).ok()?)))?;
    let (owner, user) = (found.uid(), geteuid().as_raw());
    let path = dir.display();
    let remedy = match existing == dir {
        true if owner == user => format!("Check the modes and the owners of {path} and its files"),
        true => format!("Run it as the owner, or run `chown -R {user} {path}` as root"),
        false => format!("Run `install -d -o {user} {path}` as root"),
    };
    Some(format!(
        ": {} belongs to user {owner}, and this process runs as user {user}. {remedy}; for a container, on the volume or \
         the host's directory",
        existing.display()
    ))
}

/// Returns the owner of a directory, unless that is root.
fn owner(dir: &Path) -> Option<(Uid, Gid)> {
    let found = std::fs::metadata(dir).ok().filter(|found| found.uid() != 0)?;
    Some((Uid::from_raw(found.uid()), Gid::from_raw(found.gid())))
}

/// Calls `each` for all files and directories of root's below a directory, with the directory around it, its name and
/// its path.
fn search(dir: &Path, each: &mut impl FnMut(&OwnedFd, &CStr, PathBuf)) -> io::Result<()> {
    let opened = openat(CWD, dir, OFlags::DIRECTORY | OFlags::CLOEXEC, Mode::empty())?;
    search_in(&opened, Path::new(""), DEPTH_MAX, each)
}

/// Searches an open directory. It follows no symlinks, with which the directory's owner could redirect root to other
/// files.
fn search_in(
    dir: &OwnedFd,
    path: &Path,
    depth: usize,
    each: &mut impl FnMut(&OwnedFd, &CStr, PathBuf),
) -> io::Result<()> {
    for entry in Dir::read_from(dir)? {
        let entry = entry?;
        let name = entry.file_name();
        if name == c"." || name == c".." {
            continue;
        }
        // A running node may have removed the file meanwhile.
        let Ok(found) = statat(dir, name, AtFlags::SYMLINK_NOFOLLOW) else { continue };
        let path = path.join(OsStr::from_bytes(name.to_bytes()));
        if FileType::from_raw_mode(found.st_mode) == FileType::Directory && depth > 0 {
            let flags = OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
            if let Ok(inner) = openat(dir, name, flags, Mode::empty()) {
                search_in(&inner, &path, depth - 1, each)?;
            }
        }
        if found.st_uid == 0 {
            each(dir, name, path);
        }
    }
    Ok(())
}
