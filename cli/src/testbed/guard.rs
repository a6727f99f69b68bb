//! `holdfast guard`: runs another program that does not outlive the process that started it.
//!
//! A broker or a browser's driver does not watch its standard input as our own nodes do. A guard does it for them. It
//! starts the program, prints its process id, and ends it when its own standard input closes. That happens however its
//! parent ends. `demo` and the tests start their companions through it.
//!
//! It does not restart a program that ended. Its parent decides that.

use std::ffi::OsString;
use std::io;
use std::process::Stdio;
use std::time::Duration;

use clap::Args;
use rustix::process::{Pid, Signal, kill_process};

use crate::failure::Failure;
use crate::stop;

/// Timeout for the program to end after SIGTERM, before SIGKILL.
const STOP_TIMEOUT: Duration = Duration::from_secs(20);

/// Run another program until standard input closes
#[derive(Debug, Args)]
pub struct GuardArgs {
    /// The program and its arguments
    #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true, value_name = "PROGRAM")]
    command: Vec<OsString>,
}

/// Runs the program; returns when it has ended.
pub async fn run(args: GuardArgs) -> Result<(), Failure> {
    let name = args.command[0].display().to_string();
    let to_failure = |error: io::Error| Failure::cannot_start(format!("{name}: {error}"));
    let stderr = io::stderr();
    let stderr = std::os::fd::AsFd::as_fd(&stderr).try_clone_to_owned().map_err(to_failure)?;
    let mut child = tokio::process::Command::new(&args.command[0])
        .args(&args.command[1..])
        .stdin(Stdio::null())
        .stdout(stderr)
        .spawn()
        .map_err(to_failure)?;
    let pid = child.id().and_then(|id| Pid::from_raw(id as i32)).expect("a child that was not waited for has an id");
    say!("{}", pid.as_raw_nonzero());
    let mut closed = std::pin::pin!(stop::stdin_closed());
    // Ctrl-C reaches the whole process group. The child handles it itself, and its guard waits for it to exit.
    let mut asked = std::pin::pin!(stop::requested());
    let mut was_asked = false;
    let status = loop {
        tokio::select! {
            biased;
            status = child.wait() => break status,
            () = &mut asked, if !was_asked => was_asked = true,
            () = &mut closed => {
                let _ = kill_process(pid, Signal::TERM);
                if let Ok(status) = tokio::time::timeout(STOP_TIMEOUT, child.wait()).await {
                    break status;
                }
                child.start_kill().map_err(to_failure)?;
                break child.wait().await;
            }
        }
    };
    match status.map_err(to_failure)? {
        status if status.success() => Ok(()),
        status => Err(Failure::failed(format!("{name}: {status}"))),
    }
}
