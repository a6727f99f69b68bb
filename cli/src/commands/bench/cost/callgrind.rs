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
        -E ALLOCATED_DIR="$here" -E LD_PRELOAD="$here/allocated.so" \
        valgrind --tool=callgrind --quiet --fair-sched=yes --compress-strings=no --dump-line=no \
        --vgdb-prefix="$here/vgdb" --callgrind-out-file="$here/callgrind.%p" "$here/measured" "$@" ;;
esac
exec "$here/measured" "$@"
"#;

/// The source and the name of the library that counts allocations.
const COUNTER_SOURCE: &str = include_str!("allocated.c");
const COUNTER: &str = "allocated.so";

/// Returns the instructions in a profile, without those of the library that counts allocations.
///
/// In Callgrind's format (<https://valgrind.org/docs/manual/cl-format.html>), a line without a name has a position and
/// the instructions there, which include those of the called function after a line `calls=`.
fn instructions(profile: &str) -> Option<u64> {
    let (mut total, mut of_counter, mut is_counter, mut is_call) = (None, 0, false, false);
    for line in profile.lines() {
        if let Some(object) = line.strip_prefix("ob=") {
            is_counter = object.ends_with(COUNTER);
        } else if let Some(count) = line.strip_prefix("totals: ") {
            total = count.trim().parse::<u64>().ok();
        } else if let Some((position, count)) = line.split_once(' ').filter(|_| is_counter && !is_call) {
            of_counter += if position.contains('=') { 0 } else { count.parse().unwrap_or(0) };
        }
        is_call = line.starts_with("calls=");
    }
    total?.checked_sub(of_counter)
}

pub struct Callgrind {
    dir: PathBuf,
}

impl Callgrind {
    /// Prepares `dir` for the processes of `program`.
    pub async fn prepare(program: &Path, dir: &Path) -> Result<Callgrind, Failure> {
        for tool in ["valgrind", "strace", "cc"] {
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
            fs::write(dir.join("allocated.c"), COUNTER_SOURCE)?;
            fs::write(callgrind.launcher(), LAUNCHER)?;
            fs::set_permissions(callgrind.launcher(), fs::Permissions::from_mode(0o755))
        };
        write().map_err(|error| Failure::cannot_start(format!("{}: {error}", dir.display())))?;
        callgrind.compile_counter().await?;
        Ok(callgrind)
    }

    async fn compile_counter(&self) -> Result<(), Failure> {
        let to_failure = |error: &dyn std::fmt::Display| Failure::cannot_start(format!("compiling {COUNTER}: {error}"));
        let arguments = ["-shared", "-fPIC", "-O2", "-o", COUNTER, "allocated.c"];
        let output = Command::new("cc").args(arguments).current_dir(&self.dir).output().await;
        match output.map_err(|error| to_failure(&error))? {
            output if output.status.success() => Ok(()),
            output => Err(to_failure(&String::from_utf8_lossy(&output.stderr))),
        }
    }

    /// Returns the allocations of a process since its start, and their bytes.
    pub fn allocated(&self, pid: u32) -> Result<[u64; 2], Failure> {
        let bytes = fs::read(self.dir.join(format!("allocated.{pid}"))).unwrap_or_default();
        match bytes.as_chunks() {
            (&[allocations, bytes], []) => Ok([allocations, bytes].map(u64::from_ne_bytes)),
            _ => Err(Failure::failed(format!("process {pid} does not count its allocations"))),
        }
    }

    /// Returns the file to start instead of the program.
    pub fn launcher(&self) -> PathBuf {
        self.dir.join("holdfast")
    }

    /// Returns the instructions of a process, which then counts from zero again. `copy` names a file for its profile.
    pub async fn take(&self, pid: u32, copy: Option<PathBuf>) -> Result<u64, Failure> {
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
        instructions(&text).ok_or_else(|| to_failure(&"it is incomplete"))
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

    const PROFILE: &str = "events: Ir\nob=/a/allocated.so\nfn=malloc\n0 30\ncob=/a/libc.so.6\ncfn=malloc\ncalls=2 0\n0 70\n\
                           ob=/a/libc.so.6\nfn=malloc\n3281 70\nob=/a/measured\nfn=main\n0 20\ncfn=malloc\ncalls=2 0\n0 100\n";

    #[test]
    fn the_counting_of_allocations_is_left_out() {
        assert_eq!(instructions(&format!("{PROFILE}\ntotals: 120\n")), Some(90));
    }

    #[test]
    fn a_profile_without_its_end_is_rejected() {
        assert_eq!(instructions(PROFILE), None);
    }
}
