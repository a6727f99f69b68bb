//! Keeps files with buyers' data from the machine's other users.

use std::fs::{self, DirBuilder, Permissions};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::Path;

use rustix::fs::{Mode, OFlags, fchmod, fstat, open};

/// Makes every file and directory private that this process and its children create, also those of libraries.
pub fn restrict_new_files() {
    rustix::process::umask(Mode::RWXG | Mode::RWXO);
}

/// Makes an existing file or directory private, if this user may. It follows no symlink, with which a directory's owner
/// could redirect root.
pub fn restrict(path: &Path) {
    if let Ok(file) = open(path, OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC, Mode::empty())
        && let Ok(mode) = fstat(&file).map(|found| Mode::from_raw_mode(found.st_mode))
        && mode.intersects(Mode::RWXG | Mode::RWXO)
    {
        let _ = fchmod(&file, mode - Mode::RWXG - Mode::RWXO);
    }
}

/// Creates a directory that only its owner can read, if it does not exist. The ledger contains email addresses and
/// password hashes.
pub fn make_private(path: &Path) -> std::io::Result<()> {
    let is_missing = |above: &&Path| !above.as_os_str().is_empty() && !above.exists();
    let missing: Vec<&Path> = path.ancestors().skip(1).take_while(is_missing).collect();
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    // The directory may be given to another user, who must pass those above it. Some file systems have no modes.
    missing.iter().for_each(|above| _ = fs::set_permissions(above, Permissions::from_mode(0o755)));
    Ok(())
}
