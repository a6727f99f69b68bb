//! A store in a directory, which is usually the mount of another machine's disk.
//!
//! While that disk is not mounted, its mount point is an empty directory on this machine. Backups there would be lost
//! with the node.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use object_store::ObjectStore;
use object_store::local::LocalFileSystem;

use super::blobs::BLOBS;
use super::segments::ARCHIVE;
use crate::data_dir::{make_private, ownership, privacy};
use crate::failure::Failure;

const FSTAB: &str = "/etc/fstab";

/// Opens the directory. Blocks.
pub(super) fn open(place: &str, create: bool) -> Result<Arc<dyn ObjectStore>, Failure> {
    let to_failure = |error: &dyn std::fmt::Display| Failure::cannot_start(format!("{place}: {error}"));
    let path = Path::new(place);
    match (path.is_dir(), create) {
        (true, _) => {}
        (false, true) => make_private(path).map_err(|error| to_failure(&error))?,
        (false, false) => return Err(to_failure(&"no such directory")),
    }
    ownership::note(path);
    // These hold the ledger. An earlier release or a default ACL may have left them open.
    [BLOBS, ARCHIVE].iter().for_each(|name| privacy::restrict(&path.join(name)));
    Ok(Arc::new(LocalFileSystem::new_with_prefix(path).map_err(|error| to_failure(&error))?.with_fsync(true)))
}

/// Fails if `/etc/fstab` puts the directory on a file system that is not mounted. Blocks.
pub fn check_mounted(place: &str) -> Result<(), Failure> {
    let path = std::fs::canonicalize(place).or_else(|_| std::path::absolute(place)).unwrap_or_else(|_| place.into());
    match missing_mount(&path, &std::fs::read_to_string(FSTAB).unwrap_or_default()) {
        Some(point) => {
            Err(Failure::cannot_start(format!("{place}: {} is in {FSTAB}, but not mounted", point.display())))
        }
        None => Ok(()),
    }
}

/// Returns a mount point of `fstab` above `path` that is on the same device as its parent. Bind mounts may be, so they
/// are not checked.
fn missing_mount(path: &Path, fstab: &str) -> Option<PathBuf> {
    let device = |path: &Path| std::fs::metadata(path).map(|found| found.dev()).ok();
    fstab.lines().find_map(|line| {
        let [source, point, _kind, options, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        let point = PathBuf::from(point.replace("\\040", " "));
        let is_bind = options.split(',').any(|option| option == "bind" || option == "rbind");
        if source.starts_with('#') || is_bind || !path.starts_with(&point) {
            return None;
        }
        let parent = point.parent()?;
        device(&point).is_none_or(|own| Some(own) == device(parent)).then_some(point)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mount_point_without_its_file_system_is_found() {
        let dir = tempfile::tempdir().unwrap();
        let point = dir.path().join("other disk");
        std::fs::create_dir(&point).unwrap();
        let escaped = point.to_str().unwrap().replace(' ', "\\040");
        let fstab = |line: &str| format!("/dev/sda1 / ext4 defaults 0 1\nproc /proc proc defaults\n{line}\n");
        let nfs = fstab(&format!("nas:/backups {escaped} nfs nofail 0 0"));
        assert_eq!(missing_mount(&point.join("shop"), &nfs), Some(point.clone()));
        assert_eq!(missing_mount(dir.path(), &nfs), None, "it is not below the mount point");
        assert_eq!(missing_mount(Path::new("/proc/self"), &nfs), None, "that one is mounted");
        for line in [format!("#nas:/backups {escaped} nfs nofail"), format!("/srv {escaped} none ro,bind")] {
            assert_eq!(missing_mount(&point, &fstab(&line)), None, "{line}");
        }
    }
}
