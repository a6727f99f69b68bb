//! The programs that are measured. None outlives this process, however it ends.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};

use crate::Outcome;

/// Lines of a log that an error shows.
const LINES_SHOWN: usize = 3;

/// A running program. Dropping it ends the program.
pub struct Process {
    child: Child,
    /// The program itself; `child` may be its guard.
    pid: Pid,
    /// The signal that ends it at once.
    end: Signal,
    /// The file with its output.
    log: PathBuf,
}

impl Process {
    /// Starts a program that stops when its standard input closes.
    pub fn start<A: AsRef<OsStr>>(program: &Path, args: &[A], log: &Path) -> Outcome<Process> {
        let mut command = command(program, log)?;
        let child = command.args(args).stdout(File::options().append(true).open(log)?).spawn();
        let child = child.map_err(|error| format!("{}: {error}", program.display()))?;
        let pid = Pid::from_raw(child.id() as i32).ok_or("a process without an id")?;
        Ok(Process { child, pid, end: Signal::KILL, log: log.to_path_buf() })
    }

    /// Starts any other program. `holdfast guard` watches over it, and ends it when this process has ended.
    pub fn guarded<A: AsRef<OsStr>>(
        holdfast: &Path,
        program: &[A],
        variables: &[(&str, &str)],
        log: &Path,
    ) -> Outcome<Process> {
        let mut command = command(holdfast, log)?;
        command.args(["guard", "--"]).args(program).envs(variables.iter().copied()).stdout(Stdio::piped());
        let mut child = command.spawn().map_err(|error| format!("{}: {error}", holdfast.display()))?;
        let mut line = String::new();
        let stdout = child.stdout.take().ok_or("a guard without an output")?;
        BufReader::new(stdout).read_line(&mut line)?;
        match line.trim().parse().ok().and_then(Pid::from_raw) {
            Some(pid) => Ok(Process { child, pid, end: Signal::KILL, log: log.to_path_buf() }),
            None => {
                child.wait()?;
                Err(last_lines(log).into())
            }
        }
    }

    /// Ends the program with another signal than SIGKILL.
    pub fn ended_by(mut self, end: Signal) -> Process {
        self.end = end;
        self
    }

    pub fn pid(&self) -> u32 {
        self.pid.as_raw_pid() as u32
    }

    pub fn signal(&self, signal: Signal) -> Outcome<()> {
        Ok(kill_process(self.pid, signal)?)
    }

    /// Returns the end of the program's log, if it has ended.
    pub fn exit_log(&mut self) -> Option<String> {
        matches!(self.child.try_wait(), Ok(Some(_))).then(|| last_lines(&self.log))
    }

    /// Ends the program and waits until it is gone.
    pub fn stop(&mut self) {
        // It may have ended by itself: its id stays its own until its parent has waited for it.
        if matches!(self.child.try_wait(), Ok(None)) {
            let _ = kill_process(self.pid, self.end);
        }
        drop(self.child.stdin.take());
        let _ = self.child.wait();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.stop();
    }
}

/// Returns a command whose errors go to `log`. It does not inherit variables for Holdfast, because they are not meant
/// for the measured program.
fn command(program: &Path, log: &Path) -> Outcome<Command> {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("HOLDFAST_") {
            command.env_remove(name);
        }
    }
    // A server that runs as another user must be able to enter the directory that it starts in.
    command.current_dir("/").stdin(Stdio::piped()).stderr(File::options().create(true).append(true).open(log)?);
    Ok(command)
}

/// Returns the last lines of a log, with the log's name. The cause stands before the guard's own line.
fn last_lines(log: &Path) -> String {
    let text = std::fs::read(log).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let lines: Vec<&str> = text.trim_end().lines().collect();
    let last = lines[lines.len().saturating_sub(LINES_SHOWN)..].join("\n");
    format!("{} ({})", if last.is_empty() { "it did not start" } else { last.as_str() }, log.display())
}

/// Returns whether this process runs as root. Some servers do not run as root.
pub fn is_root() -> bool {
    std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
}
