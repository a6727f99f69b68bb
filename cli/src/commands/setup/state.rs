//! What `setup` remembers between its runs, and one run with its lock and its steps.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::ErrorKind;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};

use super::host::{self, refused};
use super::machines::Machines;
use super::paths;
use super::render::{Part, Readers};
use crate::failure::{Exit, Failure};
use crate::terminal;

/// How long a run waits for another one, such as the timer's, in seconds.
const LOCK_WAIT_S: u64 = 30;

/// Work of several steps, which has to end before other work begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Task {
    Found,
    Restore,
    TakeOver,
    Join,
    Admit,
    Alone,
    Adopt,
    Undo,
}

impl Task {
    fn command(self) -> &'static str {
        match self {
            Task::Found | Task::TakeOver | Task::Adopt => "holdfast setup",
            Task::Restore => "holdfast setup --restore",
            Task::Join => "holdfast setup join FILE",
            Task::Admit => "holdfast setup admit",
            Task::Alone => "holdfast setup alone",
            Task::Undo => "holdfast setup undo",
        }
    }
}

/// The machines that `admit` is to add.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Invited {
    /// The shop's machines afterwards.
    pub machines: Machines,
    pub newcomers: Vec<Ipv4Addr>,
    /// The node that is replaced, if there is one.
    pub in_place_of: Option<u64>,
    /// The digest of the `shop.toml` in the invitation.
    pub digest: String,
    /// The instance ids of the nodes that have joined with another invitation. Each `join` makes a new id.
    #[serde(default)]
    pub outdated: Vec<String>,
    pub file: PathBuf,
}

/// What a restore is to restore.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Restoring {
    pub store: String,
    pub cluster: String,
    /// The value of `--until`. `None`: the end.
    pub until: Option<String>,
}

/// A ledger that was moved aside, with all that `undo` needs to run it again.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Former {
    /// Its directory.
    pub ledger: String,
    /// In milliseconds since the Unix epoch.
    pub moved_ms: u64,
    /// The copies of its keys, its certificates and its `shop.toml`, by the paths of the originals.
    pub copies: BTreeMap<String, String>,
    /// `None`: it was set up by hand.
    pub machines: Option<Machines>,
    pub registered: BTreeMap<String, String>,
    /// Whether `undo` has moved it aside, so that `redo` puts it back.
    pub is_undone: bool,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct State {
    /// `None`: this machine has never been part of a shop.
    pub machines: Option<Machines>,
    /// Whether nginx serves port 443.
    pub is_open: bool,
    pub is_restored: bool,
    pub invited: Option<Invited>,
    /// The last restore that has begun.
    pub restoring: Option<Restoring>,
    /// The ledger that `undo` would put back, and the one that an unfinished `undo` is putting back.
    pub former: Option<Former>,
    pub returning: Option<Former>,
    /// The unfinished task, its steps that have ended, and the one that has begun.
    pub task: Option<Task>,
    pub done: BTreeSet<String>,
    pub begun: Option<String>,
    /// For each generated file, the digests of the contents that may be replaced without a question.
    pub written: BTreeMap<String, BTreeSet<String>>,
    /// For each part, the digest of the files with which it was started.
    pub running: BTreeMap<Part, String>,
    /// For Stripe, the mail server and the store, the digest of the settings that have passed their check.
    pub checked: BTreeMap<String, String>,
    /// For each service, the id of the key that the cluster was given. A key that is retired is not given again.
    pub registered: BTreeMap<String, String>,
}

pub struct Run {
    pub state: State,
    /// Whether the answer to all questions is yes.
    says_yes: bool,
    _lock: File,
}

fn state_file() -> PathBuf {
    Path::new(paths::OWN).join("state.json")
}

impl Run {
    pub async fn start(says_yes: bool) -> Result<Run, Failure> {
        host::check()?;
        host::make_directory(Path::new(paths::OWN), 0o700)?;
        let lock = File::open(paths::OWN).map_err(host::failed(paths::OWN))?;
        let take = async || {
            let taken = flock(&lock, FlockOperation::NonBlockingLockExclusive);
            taken.map_err(|_| Failure::cannot_start("another `holdfast setup` runs on this machine"))
        };
        host::until(LOCK_WAIT_S, take).await?;
        let corrupt = |error| Failure::new(Exit::Damaged, format!("{}: {error}", state_file().display()));
        let state = match std::fs::read(state_file()) {
            Ok(json) => serde_json::from_slice(&json).map_err(corrupt)?,
            Err(error) if error.kind() == ErrorKind::NotFound => State::default(),
            Err(error) => return Err(host::failed(state_file())(error)),
        };
        Ok(Run { state, says_yes, _lock: lock })
    }

    pub fn save(&self) -> Result<(), Failure> {
        let json = serde_json::to_vec_pretty(&self.state).expect("the state is plain JSON");
        host::write(state_file(), &json, Readers::Nobody)
    }

    pub fn machines(&self) -> Result<Machines, Failure> {
        self.state.machines.clone().ok_or_else(|| refused("this machine has no shop yet: run `holdfast setup` first"))
    }

    pub fn confirm(&self, question: &str) -> Result<(), Failure> {
        if self.says_yes { Ok(()) } else { terminal::confirm(question, "--yes") }
    }

    /// Does the same for a question that scripts of earlier releases do not expect.
    pub fn confirm_at_terminal(&self, question: &str) -> Result<(), Failure> {
        if terminal::has_person() { self.confirm(question) } else { Ok(()) }
    }

    /// Fails if a task is unfinished.
    pub fn check_idle(&self) -> Result<(), Failure> {
        let Some(task) = self.state.task else { return Ok(()) };
        let step = self.state.begun.as_ref().map(|step| format!(" at \"{step}\"")).unwrap_or_default();
        let way_back = if task == Task::Restore { ", or go back with `holdfast setup undo`" } else { "" };
        Err(refused(format!("`{}` has stopped{step}: run it again first{way_back}", task.command())))
    }

    /// Records the beginning of a task, together with all changes of the state.
    pub fn begin(&mut self, task: Task) -> Result<(), Failure> {
        self.state.task = Some(task);
        self.state.done.clear();
        self.save()?;
        host::checkpoint("after the beginning");
        Ok(())
    }

    pub fn finish(&mut self) -> Result<(), Failure> {
        self.state.task = None;
        self.state.done.clear();
        self.save()?;
        host::checkpoint("after the end");
        Ok(())
    }

    /// Runs a step that changes only what is not yet as it should be.
    pub async fn step(
        &mut self,
        name: &str,
        work: impl AsyncFnOnce(&mut Run) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        say!("{name}");
        self.state.begun = Some(name.into());
        self.save()?;
        work(self).await?;
        host::checkpoint(&format!("in: {name}"));
        self.state.begun = None;
        if self.state.task.is_some() {
            self.state.done.insert(name.into());
        }
        self.save()?;
        host::checkpoint(&format!("after: {name}"));
        Ok(())
    }

    /// Runs a step of a task, unless it has ended before.
    pub async fn once(
        &mut self,
        name: &str,
        work: impl AsyncFnOnce(&mut Run) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        if self.state.done.contains(name) { Ok(()) } else { self.step(name, work).await }
    }
}
