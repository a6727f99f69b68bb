//! Programs that do not outlive this process, however it ends.
//!
//! Each has a pipe on its standard input, which closes with this process. A node then stops by itself. Other programs
//! run under `holdfast guard`, which stops them.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

/// The time after which a program that was asked to stop is killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The reason why a program did not start.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct StartError(String);

impl StartError {
    pub(crate) fn of(program: &Path, error: impl std::fmt::Display) -> StartError {
        StartError(format!("{}: {error}", program.display()))
    }
}

/// A running program. Dropping it kills it, except while a build is trained: a killed process writes no profile.
pub struct Guarded {
    /// The program, or its guard.
    child: Child,
    pid: Pid,
    /// The signal that ends it at once.
    end: Signal,
    /// The file with its output, which other programs may share, and the position at which its own begins.
    log: PathBuf,
    log_start: u64,
}

/// Returns a command without the settings in this process's environment, which are not for it.
pub(crate) fn command(program: &Path) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("HOLDFAST_") && name != "HOLDFAST_LOG" {
            command.env_remove(name);
        }
    }
    command
}

pub fn last_line(log: &Path) -> String {
    String::from_utf8_lossy(&std::fs::read(log).unwrap_or_default()).lines().last().unwrap_or("no output").to_string()
}

impl Guarded {
    /// Starts `program` under the guard of `holdfast`.
    pub fn start<A: AsRef<OsStr>>(
        holdfast: &Path,
        program: &Path,
        args: impl IntoIterator<Item = A>,
        variables: &[(&str, &str)],
        log: &Path,
    ) -> Result<Guarded, StartError> {
        let mut command = command(holdfast);
        command.args(["guard", "--"]).arg(program).args(args).envs(variables.iter().copied());
        let mut guarded =
            Guarded::spawn(command, Some(Stdio::piped()), log).map_err(|error| StartError::of(program, error))?;
        let line = BufReader::new(guarded.child.stdout.take().expect("it is piped")).lines().next();
        let Some(pid) = line.and_then(|line| Pid::from_raw(line.ok()?.parse().ok()?)) else {
            let _ = guarded.stop();
            return Err(StartError::of(program, last_line(log)));
        };
        guarded.pid = pid;
        Ok(guarded)
    }

    /// Starts a program that stops when its standard input closes. Without `stdout`, that goes to the log too.
    pub(crate) fn spawn(mut command: Command, stdout: Option<Stdio>, log: &Path) -> io::Result<Guarded> {
        let file = File::options().create(true).append(true).open(log)?;
        let (log_start, stdout) = (file.metadata()?.len(), stdout.unwrap_or(file.try_clone()?.into()));
        let child = command.stdin(Stdio::piped()).stdout(stdout).stderr(file).spawn()?;
        Ok(Guarded { pid: Pid::from_child(&child), child, end: Signal::KILL, log: log.into(), log_start })
    }

    /// Sets another signal than `KILL`, for a program that has to end its own children.
    pub fn ended_by(mut self, end: Signal) -> Guarded {
        self.end = end;
        self
    }

    pub fn pid(&self) -> u32 {
        self.pid.as_raw_pid() as u32
    }

    pub fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(kill_process(self.pid, signal)?)
    }

    pub fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Returns the end of the output, if the program has exited.
    pub fn exit_log(&mut self) -> Option<String> {
        (!self.is_running()).then(|| format!("{} ({})", last_line(&self.log), self.log.display()))
    }

    /// Waits until the program writes a line that contains `words`, and returns that line.
    pub async fn wait_for_line(&mut self, words: &str, time_limit: Duration) -> Result<String, StartError> {
        let started = Instant::now();
        loop {
            let (exit_log, output) = (self.exit_log(), std::fs::read(&self.log).unwrap_or_default());
            let own = String::from_utf8_lossy(output.get(self.log_start as usize..).unwrap_or_default());
            // A line without its end may still grow.
            let complete = own.rsplit_once('\n').map(|(lines, _)| lines).unwrap_or_default();
            if let Some(line) = complete.lines().find(|line| line.contains(words)) {
                return Ok(line.to_string());
            }
            if let Some(last) = exit_log {
                return Err(StartError(format!("it ended before it wrote {words:?}: {last}")));
            }
            if started.elapsed() > time_limit {
                let log = self.log.display();
                return Err(StartError(format!("{words:?} was not written within {time_limit:?}: see {log}")));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Ends the program at once.
    pub fn kill(mut self) {
        let _ = self.end();
    }

    pub fn ask_to_stop(&mut self) {
        drop(self.child.stdin.take());
    }

    /// Asks the program to stop, and blocks until it has.
    pub fn stop(mut self) -> io::Result<ExitStatus> {
        self.wait_for_stop();
        self.end()
    }

    fn wait_for_stop(&mut self) {
        self.ask_to_stop();
        let asked = Instant::now();
        while self.is_running() && asked.elapsed() < STOP_TIMEOUT {
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    fn end(&mut self) -> io::Result<ExitStatus> {
        // It may have ended by itself meanwhile.
        if self.is_running() {
            let _ = self.signal(self.end);
        }
        self.child.wait()
    }
}

impl Drop for Guarded {
    fn drop(&mut self) {
        if std::env::var_os("LLVM_PROFILE_FILE").is_some() {
            self.wait_for_stop();
        }
        let _ = self.end();
    }
}
