//! The machine below the systems: their processes, ports and directories.

mod directory;
pub mod disk;

pub use directory::WorkDir;

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_measure::ports::free_addresses;

use crate::Outcome;

/// Returns free ports of loopback.
pub fn free_ports<const N: usize>() -> Outcome<[u16; N]> {
    Ok(free_addresses()?.map(|address| address.port()))
}

/// Returns the whole path of a program, which is started from another directory.
pub fn whole_path(flag: &str, program: &Path) -> Outcome<PathBuf> {
    program.canonicalize().map_err(|error| format!("{flag} {}: {error}", program.display()).into())
}

/// Returns the first of these files that exists.
pub fn first_file(files: impl IntoIterator<Item = PathBuf>) -> Option<PathBuf> {
    files.into_iter().find(|file| file.is_file())
}

/// Returns the directories of `PATH`.
pub fn path_directories() -> Vec<PathBuf> {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()).collect()
}

/// Runs a program to its end and returns what it writes.
pub fn output_of(program: &Path, args: &[&str]) -> Outcome<String> {
    let output =
        Command::new(program).args(args).output().map_err(|error| format!("{}: {error}", program.display()))?;
    if !output.status.success() {
        let summary = String::from_utf8_lossy(&output.stderr).trim().to_string();
        return Err(format!("{} {}: {summary}", program.display(), args.join(" ")).into());
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_string())
}

/// Returns the number of CPUs and their model.
pub fn processors() -> (usize, String) {
    let count = std::thread::available_parallelism().map_or(1, usize::from);
    let text = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = text.lines().find_map(|line| line.strip_prefix("model name")?.split_once(':'));
    (count, model.map_or("unknown model", |(_, model)| model.trim()).to_string())
}

/// Returns whether this process runs as root. Some servers do not run as root.
pub fn is_root() -> bool {
    std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
}
