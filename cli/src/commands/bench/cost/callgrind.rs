//! Runs nodes and services under Callgrind, and reads what they have executed.

use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::{fs, io};

use tokio::process::Command;

use crate::failure::Failure;

/// Stands in for the program. Nodes and services run under Callgrind; the provider and other commands do not.
///
/// Valgrind unmaps the vDSO, while `prctl` still reports it, and rustix then crashes
/// (<https://github.com/bytecodealliance/rustix/issues/1559>). So strace lets `prctl` fail, as on older kernels.
const LAUNCHER: &str = r#"#!/bin/sh
here=$(dirname "$0")
case "$1 $2" in
"payments sandbox") ;;
"serve "* | "payments "* | "notifications "*)
    exec strace -D -f -qq --seccomp-bpf -o /dev/null -e trace=prctl -e inject=prctl:error=EINVAL \
        valgrind --tool=callgrind --quiet --fair-sched=yes --compress-strings=no --dump-line=no \
        --vgdb-prefix="$here/vgdb" --callgrind-out-file="$here/callgrind.%p" "$here/measured" "$@" ;;
esac
exec "$here/measured" "$@"
"#;

/// The functions whose calls are counted: those through which Rust's code and RocksDB allocate, the one that reads a
/// row, and the one that writes or deletes a row.
const COUNTED: [&[&str]; 3] = [
    &["mi_malloc_aligned", "mi_zalloc_aligned", "mi_realloc_aligned", "malloc", "calloc", "realloc"],
    &["<holdfast_raft::state::store::StateStore as holdfast_ledger::storage::store::Read>::get"],
    &["holdfast_raft::state::store::StateStore::set"],
];

/// What a process has executed since its last profile.
#[derive(Debug, PartialEq, Eq)]
pub struct Profile {
    pub instructions: u64,
    /// Allocations, rows read, and rows written.
    pub calls: [u64; 3],
}

impl Profile {
    /// Reads Callgrind's format, in which a line `calls=COUNT …` follows the name of the function that was called.
    fn parse(text: &str) -> Option<Profile> {
        let (mut instructions, mut calls, mut kind) = (None, [0; 3], None);
        for line in text.lines() {
            if let Some(function) = line.strip_prefix("cfn=") {
                kind = COUNTED.iter().position(|functions| functions.contains(&function));
            } else if let Some((count, kind)) = line.strip_prefix("calls=").zip(kind) {
                calls[kind] += count.split(' ').next()?.parse::<u64>().ok()?;
            } else if let Some(total) = line.strip_prefix("totals: ") {
                instructions = total.trim().parse().ok();
            }
        }
        Some(Profile { instructions: instructions?, calls })
    }
}

pub struct Callgrind {
    dir: PathBuf,
}

impl Callgrind {
    /// Prepares `dir` for the processes of `program`.
    pub async fn prepare(program: &Path, dir: &Path) -> Result<Callgrind, Failure> {
        for tool in ["valgrind", "strace"] {
            let version = Command::new(tool).arg("--version").output().await;
            version
                .map_err(|error| Failure::cannot_start(format!("{tool}: {error}; `make tools-bench` installs it")))?;
        }
        let program = program.canonicalize();
        let program = program.map_err(|error| Failure::usage(format!("--holdfast: {error}")))?;
        let callgrind = Callgrind { dir: dir.into() };
        let write = || -> io::Result<()> {
            fs::create_dir_all(dir)?;
            symlink(&program, dir.join("measured"))?;
            fs::write(callgrind.launcher(), LAUNCHER)?;
            fs::set_permissions(callgrind.launcher(), fs::Permissions::from_mode(0o755))
        };
        write().map_err(|error| Failure::cannot_start(format!("{}: {error}", dir.display())))?;
        Ok(callgrind)
    }

    /// Returns the file to start instead of the program.
    pub fn launcher(&self) -> PathBuf {
        self.dir.join("holdfast")
    }

    /// Takes the profile of a process, which then counts from zero again. `copy` names a file that keeps it.
    pub async fn take(&self, pid: u32, copy: Option<PathBuf>) -> Result<Profile, Failure> {
        let to_failure =
            |error: &dyn std::fmt::Display| Failure::failed(format!("the profile of process {pid}: {error}"));
        let prefix = format!("--vgdb-prefix={}", self.dir.join("vgdb").display());
        // A process has only one tracer, so vgdb waits until a timer wakes the process.
        let arguments = [&prefix, "--max-invoke-ms=0", &format!("--pid={pid}"), "dump"];
        let output = Command::new("vgdb").args(arguments).output().await;
        let output = output.map_err(|error| to_failure(&error))?;
        if !output.status.success() {
            return Err(to_failure(&String::from_utf8_lossy(&output.stderr)));
        }
        let text = self.remove_profile(pid).map_err(|error| to_failure(&error))?;
        if let Some(copy) = copy {
            fs::write(&copy, &text).map_err(|error| Failure::failed(format!("{}: {error}", copy.display())))?;
        }
        Profile::parse(&text).ok_or_else(|| to_failure(&"it is incomplete"))
    }

    /// Removes the file that a process has just written, and returns its text.
    fn remove_profile(&self, pid: u32) -> io::Result<String> {
        let prefix = format!("callgrind.{pid}.");
        let is_profile = |entry: &fs::DirEntry| entry.file_name().to_string_lossy().starts_with(&prefix);
        let file = fs::read_dir(&self.dir)?.flatten().find(is_profile).ok_or(io::ErrorKind::NotFound)?.path();
        let text = fs::read_to_string(&file)?;
        fs::remove_file(file)?;
        Ok(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROFILE: &str = "events: Ir\nfn=main\n0 20\ncfn=mi_malloc_aligned\ncalls=3 0\n0 90\ncfn=mi_free\ncalls=3 0\n0 40\n\
                           fn=mi_malloc_aligned\n0 90\nfn=operator new(unsigned long)\ncfn=malloc\ncalls=2 0\n0 70\n";

    #[test]
    fn only_calls_of_allocators_are_counted() {
        let profile = Profile::parse(&format!("{PROFILE}\ntotals: 220\n"));
        assert_eq!(profile, Some(Profile { instructions: 220, calls: [5, 0, 0] }));
    }

    #[test]
    fn a_profile_without_its_end_is_rejected() {
        assert_eq!(Profile::parse(PROFILE), None);
    }
}
