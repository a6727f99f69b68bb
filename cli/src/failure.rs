//! Command failures: a one-line message for people, and an exit code for scripts.

use std::fmt;
use std::process::ExitCode;

use serde_json::{Value, json};

/// The exit codes of `holdfast`. 0 is success.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Exit {
    /// The command did its work, and the result is negative: lines were rejected, or an invariant is broken.
    Failed = 1,
    /// A flag, a variable or a setting is wrong. The same code as clap's own.
    Usage = 2,
    /// The environment prevents it: an address or a directory is in use, a directory is not writable, or a backup is
    /// missing.
    CannotStart = 3,
    /// No server responded, or there is no leader with a quorum.
    Unreachable = 4,
    /// The storage failed while the node was running. Nothing acknowledged is lost. The node must not continue.
    Storage = 5,
    /// The stored data is corrupt, or a command has not finished changing it. The node must not vote.
    Damaged = 6,
    /// The cluster or the broker rejects the request. Nothing was done.
    Refused = 7,
    /// The change may or may not have been made.
    Unknown = 8,
    /// The data or the cluster has a newer version than this build knows. Nothing was changed.
    Newer = 9,
}

macro_rules! error_codes {
    ($($variant:ident = $name:literal,)+) => {
        /// The stable name of a failure, which `--json` prints.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum ErrorCode {
            $($variant,)+
            /// A node's reason for a rejection, which the command only passes on.
            Other(String),
        }

        impl ErrorCode {
            pub fn as_str(&self) -> &str {
                match self {
                    $(ErrorCode::$variant => $name,)+
                    ErrorCode::Other(name) => name,
                }
            }
        }

        impl From<&str> for ErrorCode {
            fn from(name: &str) -> ErrorCode {
                match name {
                    $($name => ErrorCode::$variant,)+
                    _ => ErrorCode::Other(name.to_string()),
                }
            }
        }
    };
}

error_codes! {
    Failed = "failed",
    Usage = "usage",
    CannotStart = "cannot_start",
    Unreachable = "unreachable",
    Storage = "storage",
    Damaged = "damaged",
    Refused = "refused",
    Unknown = "unknown",
    Newer = "newer",
    NoLeader = "no_leader",
    NoQuorum = "no_quorum",
    Overloaded = "overloaded",
    Stopping = "stopping",
    InProgress = "in_progress",
    Waiting = "waiting",
    Removed = "removed",
    NotTakenOver = "not_taken_over",
    TooLarge = "too_large",
    Version = "version",
    Unavailable = "unavailable",
    TimedOut = "timed_out",
    StillLive = "still_live",
    OtherCluster = "other_cluster",
    AnotherIsFarther = "another_is_farther",
    NotConfirmed = "not_confirmed",
    Unfinished = "unfinished",
    EntryFails = "entry_fails",
    EntryApplies = "entry_applies",
}

impl From<Exit> for ErrorCode {
    fn from(exit: Exit) -> ErrorCode {
        match exit {
            Exit::Failed => ErrorCode::Failed,
            Exit::Usage => ErrorCode::Usage,
            Exit::CannotStart => ErrorCode::CannotStart,
            Exit::Unreachable => ErrorCode::Unreachable,
            Exit::Storage => ErrorCode::Storage,
            Exit::Damaged => ErrorCode::Damaged,
            Exit::Refused => ErrorCode::Refused,
            Exit::Unknown => ErrorCode::Unknown,
            Exit::Newer => ErrorCode::Newer,
        }
    }
}

/// Why a command could not do its work. The message is one line and names the flag, field or file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub exit: Exit,
    pub code: ErrorCode,
    pub message: String,
    /// Whether nothing responded at the address. `Unreachable` also covers a response from the wrong kind of server.
    pub is_no_response: bool,
}

impl Failure {
    pub fn new(exit: Exit, message: impl fmt::Display) -> Failure {
        Failure::coded(exit, exit.into(), message)
    }

    /// Makes a failure whose code says more than its exit code.
    pub fn coded(exit: Exit, code: ErrorCode, message: impl fmt::Display) -> Failure {
        // Errors of libraries may span several lines. Log lines and shells need one.
        let message = message.to_string().split_whitespace().collect::<Vec<_>>().join(" ");
        Failure { exit, code, message, is_no_response: false }
    }

    pub fn usage(message: impl fmt::Display) -> Failure {
        Failure::new(Exit::Usage, message)
    }

    pub fn cannot_start(message: impl fmt::Display) -> Failure {
        Failure::new(Exit::CannotStart, message)
    }

    pub fn unreachable(message: impl fmt::Display) -> Failure {
        Failure::new(Exit::Unreachable, message)
    }

    /// Makes the failure of a request to which nothing responded.
    pub fn no_response(message: impl fmt::Display) -> Failure {
        Failure { is_no_response: true, ..Failure::unreachable(message) }
    }

    pub fn failed(message: impl fmt::Display) -> Failure {
        Failure::new(Exit::Failed, message)
    }

    /// Makes the failure of a change that the cluster rejected. Nothing was done.
    pub fn refused(code: ErrorCode, message: impl fmt::Display) -> Failure {
        Failure::coded(Exit::Refused, code, message)
    }

    pub fn json(&self) -> Value {
        json!({ "error": { "code": self.code.as_str(), "message": self.message, "exit": self.exit as u8 } })
    }

    /// Returns whether nothing was done and a retry, perhaps at another node, can succeed.
    pub fn is_retryable(&self) -> bool {
        use ErrorCode::{InProgress, NoLeader, Overloaded, Removed, Stopping, Unreachable, Waiting};
        matches!(self.code, NoLeader | Overloaded | Stopping | Unreachable | InProgress | Waiting | Removed)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl From<holdfast_measure::process::StartError> for Failure {
    fn from(error: holdfast_measure::process::StartError) -> Failure {
        Failure::cannot_start(error.to_string())
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> ExitCode {
        ExitCode::from(exit as u8)
    }
}
