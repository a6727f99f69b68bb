//! Questions to the person who runs a command.

use std::io::{self, IsTerminal, Write};

use clap::Args;
use rustix::process::getpgrp;
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcgetpgrp, tcsetattr};

use crate::failure::{ErrorCode, Failure};

/// The flag of a command that asks before it removes something. It never asks a script.
#[derive(Debug, Clone, Args)]
pub struct Consent {
    /// Do not ask before the change; without a terminal, nothing is asked anyway
    #[arg(long)]
    yes: bool,
}

impl Consent {
    /// Returns whether the command asks. With `--json`, its output is for a script.
    pub fn is_needed(&self, json: bool) -> bool {
        !self.yes && !json && has_person()
    }

    /// Fails if there is somebody to ask, and they do not say yes.
    pub fn ask(&self, json: bool, question: &str) -> Result<(), Failure> {
        if self.is_needed(json) { confirm(question, "--yes") } else { Ok(()) }
    }
}

/// Returns whether somebody would see a question, and could answer it. A job in the background would be stopped.
pub fn has_person() -> bool {
    io::stdout().is_terminal() && tcgetpgrp(io::stdin()).is_ok_and(|foreground| foreground == getpgrp())
}

/// Asks a question, and returns the line that the operator has typed. `None`: the input has ended.
pub fn ask(question: &str, is_secret: bool) -> Option<String> {
    let input = io::stdin();
    let shown = tcgetattr(&input).ok().filter(|_| is_secret);
    if let Some(mut hidden) = shown.clone() {
        hidden.local_modes.remove(LocalModes::ECHO);
        let _ = tcsetattr(&input, OptionalActions::Now, &hidden);
    }
    let _ = write!(io::stdout(), "{question} ").and_then(|()| io::stdout().flush());
    let mut line = String::new();
    let length = input.read_line(&mut line).unwrap_or(0);
    if let Some(shown) = &shown {
        let _ = tcsetattr(&input, OptionalActions::Now, shown);
    }
    if is_secret || !input.is_terminal() {
        say!();
    }
    (length > 0).then(|| line.trim_end_matches(['\r', '\n']).to_string())
}

/// Fails unless the operator says yes. `flag` says so in advance.
pub fn confirm(question: &str, flag: &str) -> Result<(), Failure> {
    match ask(&format!("{question} [yes/no]"), false).map(|answer| answer.trim().to_lowercase()).as_deref() {
        Some("yes" | "y") => Ok(()),
        Some(_) => Err(Failure::refused(ErrorCode::NotConfirmed, "stopped, because the answer was not yes")),
        None => Err(Failure::refused(ErrorCode::NotConfirmed, format!("nobody has answered: {flag} says yes"))),
    }
}
