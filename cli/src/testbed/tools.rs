//! Finds the other programs that `dev/scripts/tools.sh` installed.

use std::path::{Path, PathBuf};

use crate::failure::Failure;

/// Returns the path of a program: from `HOLDFAST_TOOLS`, else from `tools` or `tools/system` in the target directory
/// that `program` was built into, else from `PATH`.
pub fn find(name: &str, program: &Path) -> Result<PathBuf, Failure> {
    let told = std::env::var_os("HOLDFAST_TOOLS").map(PathBuf::from);
    let beside = program.ancestors().skip(1).take(3).flat_map(|dir| [dir.join("tools"), dir.join("tools/system")]);
    let path = std::env::var_os("PATH").unwrap_or_default();
    told.into_iter()
        .chain(beside)
        .chain(std::env::split_paths(&path))
        .map(|dir| dir.join(name))
        .find(|file| file.exists())
        .ok_or_else(|| Failure::cannot_start(format!("{name} is not installed: `make tools` does it")))
}
